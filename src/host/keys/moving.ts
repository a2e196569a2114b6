import * as l10n from '@vscode/l10n';
import { concatBytes, emptyBytes } from '../../core/base/bytes';
import { prefixRange } from '../../core/base/keyValue';
import type { CopyRewrite, LeftKeys, MoveReport, MoveRequest } from '../../core/changes';
import { sampleKeys } from '../../core/keyspace/countKeys';
import { keyText } from '../../core/keyspace/keyText';
import { loadChanges } from '../../core/lazy';
import { errorSentence } from '../../report/errors/errorSentences';
import { numberText } from '../../report/numberText';
import { liveStore } from '../connections/liveStore';
import { confirmDanger } from '../dialogs/confirmation';
import { showInformationMessage, showWarningMessage } from '../dialogs/dialogs';
import { withCancellableProgress } from '../dialogs/progress';
import type { Services } from '../services';
import { confirmChange } from './confirmChange';
import { connectionLine, kubernetesLine } from './deletionQuestion';
import { quoted } from './keyInput';
import { keysText } from './objectDetailTexts';

/** The maximum number of keys that a question names. */
const maxNamed = 5;

/** The values of copies that differ from the originals. */
export interface ChangedCopies {
  readonly rewrite: CopyRewrite;
  readonly count: number;
  /** What the user must know before. */
  readonly notes: readonly string[];
}

/**
 * Shows how many keys a request would move, and which names are taken. Returns the number; undefined if the user declines, or if there is
 * nothing to move.
 */
export async function confirmMove(
  services: Services,
  connectionId: string,
  request: MoveRequest,
  changed?: ChangedCopies,
): Promise<number | undefined> {
  const { from, to, isPrefix, isCopy } = request;
  const { configuration } = services.connections.find(connectionId) ?? {};
  const reader = await services.connections.reader(connectionId);
  const { keys, count } = isPrefix ? await sampleKeys(reader, from, maxNamed) : { keys: [from], count: 1 };
  if (count === 0) {
    void showInformationMessage(l10n.t('There are no keys with the prefix {0}.', quoted(from)));
    return undefined;
  }
  const title = l10n.t('Looking for names that are taken');
  const conflicts = isPrefix
    ? await withCancellableProgress(title, undefined, async (_report, signal) =>
        (await loadChanges()).moveConflicts(reader, request, { signal }),
      )
    : { count: 0 };
  const free = count - conflicts.count;
  if (free <= 0) {
    void showInformationMessage(l10n.t('Nothing was changed: all of these names are taken in {0}.', quoted(to)));
    return undefined;
  }
  const question = isCopy
    ? l10n.t('Copy {0} from {1} to {2}?', keysText(free), quoted(from), quoted(to))
    : l10n.t('Move {0} from {1} to {2}?', keysText(free), quoted(from), quoted(to));
  const detail = [
    configuration && connectionLine(configuration),
    kubernetesLine(from) || kubernetesLine(to)
      ? l10n.t('This changes the state of a Kubernetes cluster without its API server.')
      : undefined,
    conflicts.count > 0
      ? l10n.t(
          'Left as it is, because the new name is taken: {0}, such as {1}',
          keysText(conflicts.count),
          quoted(concatBytes(to, conflicts.first ?? emptyBytes)),
        )
      : undefined,
    ...(isPrefix && conflicts.count === 0
      ? [...keys.map(quoted), ...(count > keys.length ? [l10n.t('and {0} more', numberText(count - keys.length))] : [])]
      : []),
    ...(changed?.notes ?? []),
    changed
      ? l10n.t(
          'Copies with changed values: {0}. The leases are the same: a copy with a lease expires with the original.',
          keysText(changed.count),
        )
      : isCopy
        ? l10n.t('The copies have the same values and leases. A copy with a lease expires with the original.')
        : l10n.t('Values and leases stay the same.'),
    l10n.t('You can undo this until you close the window.'),
  ];
  const isConfirmed = await confirmDanger({
    message: question,
    detail: detail.filter(line => line !== undefined).join('\n'),
    confirmLabel: isCopy ? l10n.t('Copy') : l10n.t('Move'),
  });
  const existingKeys = isCopy ? 0 : free;
  return isConfirmed && (await confirmChange(question, configuration, { existingKeys })) ? free : undefined;
}

/**
 * Moves or copies keys, and says what was done, with a button that undoes it.
 * @param count the number of keys that the user has confirmed.
 * @throws {EtcdscopeError} whatever the store throws before anything is written. Later errors are in the report.
 */
export async function moveAndReport(
  services: Services,
  connectionId: string,
  request: MoveRequest,
  count: number,
  changed?: ChangedCopies,
): Promise<MoveReport> {
  const { connections, keyChanges, log, recentWrites } = services;
  const { from, to, isPrefix, isCopy } = request;
  const store = await liveStore(connections, connectionId);
  const { generation } = connections.find(connectionId) ?? {};
  const { isRepeatable, journaled, moveKeys } = await loadChanges();
  const title = isCopy ? l10n.t('Copying keys') : l10n.t('Moving keys');
  // Finishing it later would copy the other keys with their former values.
  const move = changed || !isRepeatable(request) ? {} : { move: request };
  const places = isPrefix ? { createsBelow: to, ...move } : { keys: [{ key: to, modRevision: 0n }] };
  const report = await withCancellableProgress(title, undefined, (show, signal) =>
    journaled(store, { connectionId, task: title, ...places }, () =>
      moveKeys(store, request, {
        signal,
        onProgress: moved => show({ share: moved / Math.max(1, count) }),
        ...(changed && { rewrite: changed.rewrite }),
      }),
    ),
  ).finally(() => {
    for (const place of isCopy ? [to] : [from, to]) {
      keyChanges.fire({ connectionId, ...(isPrefix ? prefixRange(place) : { key: place }) });
    }
  });
  const { moved, left, outcome, revisions, reason, unknown } = report;
  log.info(`Moved ${moved} keys from ${keyText(from)} to ${keyText(to)} on ${connectionId}, copies: ${isCopy}`);
  const sentence = [doneSentence(request, moved), ...deletedSentences(report, count)].join(' ');
  // Undo finds out whether the unknown ones were moved.
  if (moved + unknown.length > 0) {
    const revision = [...revisions].at(-1) ?? 0n;
    const range = isPrefix ? prefixRange(to) : { key: to };
    const write = { connectionId, generation, sentence, range, revision, move: { request, report } };
    if (left.length === 0 && outcome === 'done') {
      void (await recentWrites()).announce(write);
      return report;
    }
    (await recentWrites()).add(write);
  }
  void showWarningMessage(
    [
      ...left.filter(({ why }) => why === 'unknown').map(leftSentence),
      // After a lost response, "Nothing was moved." can be wrong.
      moved === 0 && unknown.length > 0 ? undefined : sentence,
      ...left.filter(({ why }) => why !== 'unknown').map(leftSentence),
      outcome === 'done' ? undefined : l10n.t('The other keys are where they were.'),
      reason && errorSentence(reason, connections),
    ]
      .filter(Boolean)
      .join(' '),
  );
  return report;
}

function doneSentence({ from, to, isPrefix, isCopy }: MoveRequest, moved: number): string {
  if (moved === 0) {
    return isCopy ? l10n.t('Nothing was copied.') : l10n.t('Nothing was moved.');
  }
  if (isPrefix) {
    return isCopy
      ? l10n.t('Copied {0} to {1}.', keysText(moved), quoted(to))
      : l10n.t('Moved {0} to {1}.', keysText(moved), quoted(to));
  }
  return isCopy
    ? l10n.t('Copied {0} to {1}.', quoted(from), quoted(to))
    : l10n.t('Renamed {0} to {1}.', quoted(from), quoted(to));
}

/** Returns a sentence if fewer keys existed than the user has confirmed. */
function deletedSentences({ moved, left, outcome }: MoveReport, confirmed: number): readonly string[] {
  const deleted = left.reduce((rest, { count }) => rest - count, confirmed - moved);
  // The confirmed number does not include names that were taken.
  return outcome === 'done' && deleted > 0 && !left.some(({ why }) => why === 'exists')
    ? [l10n.t('Deleted by other clients in the meantime: {0}.', keysText(deleted))]
    : [];
}

function leftSentence({ why, count, first }: LeftKeys): string {
  const keys = count === 1 ? quoted(first) : l10n.t('{0}, such as {1}', keysText(count), quoted(first));
  switch (why) {
    case 'exists':
      return l10n.t('Left as it was, because the new name is taken: {0}.', keys);
    case 'changed':
      return l10n.t('Left as it was, because other clients are writing it: {0}.', keys);
    case 'encrypted':
      return l10n.t('Left as it was, because it can only be decrypted under its own name: {0}.', keys);
    case 'kubernetes':
      return l10n.t('Left as it was, because the name, namespace and kind are also part of the object: {0}.', keys);
    case 'unnamed':
      return l10n.t('Left as it was, because nothing would be left of its name: {0}.', keys);
    case 'unreviewed':
      return l10n.t('Not copied, because other clients have changed it since you reviewed the changes: {0}.', keys);
    case 'skipped':
      return l10n.t('Left as it was, because the search takes too long in its value: {0}.', keys);
    case 'leaseGone':
      return l10n.t('Gone, because its lease has expired: {0}.', keys);
    case 'tooLarge':
      return l10n.t('Left as it was, because the server refuses its size: {0}.', keys);
    case 'unknown':
      return count === 1
        ? l10n.t('The server did not confirm whether it was moved: {0}.', keys)
        : l10n.t('The server did not confirm whether they were moved: {0}.', keys);
  }
}
