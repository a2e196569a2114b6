import * as l10n from '@vscode/l10n';
import type { AppliedChange } from '#core/writes/applyChanges';
import { quoted } from '#report/keyInput';
import { keysText } from '#report/messageText';

type Outcome = AppliedChange['outcome'];

/** The keys of a plan that had the same outcome. */
export interface OutcomeGroup {
  readonly count: number;
  /** One of them, if it is known. */
  readonly first?: Uint8Array;
  /** True if the first one was to be deleted. */
  readonly isDeletion?: boolean;
}

/**
 * Says what happened to the keys of a plan.
 *
 * @param all The number of keys that were to be written.
 * @param done The sentence about those that were. After a lost response it is omitted if it would count 0, which reads
 * as if nothing was written.
 */
export function outcomeSentences(changes: readonly AppliedChange[], all: number, done: string): readonly string[] {
  const groups = new Map<Outcome, OutcomeGroup>();
  for (const { outcome, change } of changes) {
    const group = groups.get(outcome) ?? { count: 0, first: change.key, isDeletion: change.value === undefined };
    groups.set(outcome, { ...group, count: group.count + 1 });
  }
  return groupSentences(groups, all, done);
}

/** As {@link outcomeSentences}, for more keys than a report lists. */
export function groupSentences(
  groups: ReadonlyMap<Outcome, OutcomeGroup>,
  all: number,
  done: string,
): readonly string[] {
  const [conflict, leaseGone, tooLarge] = (['conflict', 'leaseGone', 'tooLarge'] as const).map(outcome =>
    namesOf(groups.get(outcome)),
  );
  const unknown = groups.get('unknown');
  const isNoneConfirmed = unknown !== undefined && !groups.has('done');
  return [
    unknown && unknownSentence(unknown),
    isNoneConfirmed ? undefined : done,
    isNoneConfirmed && unknown.count < all ? l10n.t('The other keys are as they were.') : undefined,
    conflict && l10n.t('Left as they were, because another client has written them in the meantime: {0}.', conflict),
    leaseGone && l10n.t('Left as they were, because their leases do not exist in this cluster: {0}.', leaseGone),
    tooLarge && l10n.t('Left as they were, because the server refuses their size: {0}.', tooLarge),
  ].filter(sentence => sentence !== undefined);
}

function namesOf(group: OutcomeGroup | undefined): string | undefined {
  if (!group?.first) {
    return group && keysText(group.count);
  }
  return group.count === 1
    ? quoted(group.first)
    : l10n.t('{0}, such as {1}', keysText(group.count), quoted(group.first));
}

function unknownSentence({ count, first, isDeletion }: OutcomeGroup): string {
  const key = first ? quoted(first) : '';
  if (count === 1) {
    return isDeletion
      ? l10n.t('It is unknown whether {0} was deleted.', key)
      : l10n.t('It is unknown whether {0} was written.', key);
  }
  return isDeletion
    ? l10n.t('It is unknown whether {0} were deleted, such as {1}.', keysText(count), key)
    : l10n.t('It is unknown whether {0} were written, such as {1}.', keysText(count), key);
}
