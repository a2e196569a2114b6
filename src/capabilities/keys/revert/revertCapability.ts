import * as l10n from '@vscode/l10n';
import { equalBytes } from '#core/base/bytes';
import { presentItems } from '#core/base/collections';
import { yieldIfDue } from '#core/base/eventLoop';
import type { CallOptions } from '#core/base/keyValue';
import { type ShapeType, text } from '#core/base/shape';
import { keyText } from '#core/keyspace/keyText';
import { currentRevision } from '#core/keyspace/readKey';
import { hasWriteHistory } from '#core/keyspace/writeHistory';
import { type DesiredKey, withCurrentStates } from '#core/writes/changePlan';
import { formatRevisionList, parseRevisions, type RevisionList } from '#core/writes/revisionList';
import { namesOf, prefixFromInput } from '#report/keyInput';
import { bytesText, keysText, numberText, shortened } from '#report/messageText';
import type { Prose } from '#report/reportView';
import { argument, type Capability, field, inputOf, inTerminal, type RunContext, required } from '../../capability';
import { type ClusterChange, changeReport, refusedChange, unmetChange } from '../../clusterChange';
import { optionName } from '../../commandText';
import { prefixOption } from '../../nameFields';
import type { Source } from '../../source';
import { isPartlyReadable } from '../../sourceGaps';
import { keyWrites, maxWrittenBytes, type WritingTexts } from '../keyWrites';
import { type ChangedCluster, objectReader, writableCluster } from '../shared/changedCluster';
import { corruptionLines, isFromOtherCluster, openChangeSource } from '../shared/changeSource';
import { type GateOptions, skipValidationField } from '../writeGate';
import { type ChosenWrites, readChosenWrites, type WriteSelection, type WrittenKey } from './chosenWrites';
import { revertKey } from './revertKey';

/** A change of a million keys can have tens of thousands of revisions. */
const maxListLength = 1024 * 1024;

const input = inputOf({
  revisions: required(
    argument(
      field.text(
        l10n.t('Revisions and ranges of them, such as 228-385,390. The history of a prefix lists them.'),
        text(maxListLength),
      ),
    ),
  ),
  // For agents, `prefix` is the flag of the other changes.
  prefix: inTerminal(prefixOption()),
  from: field.source(l10n.t('A snapshot or a write-ahead log that has the writes, if the cluster has compacted them.')),
  skipValidation: skipValidationField(),
});

export const revertCapability: Capability<'cluster', ShapeType<typeof input>, ClusterChange> = {
  title: l10n.t('Revert Revisions'),
  description: l10n.t('Takes back the writes of some revisions, whoever made them. Later changes stay.'),
  needs: 'cluster',
  effect: 'changes',
  changesKeys: true,
  input,
  run: async (target, { revisions: typed, prefix, from, skipValidation }, context) => {
    const { signal } = context;
    const cluster = await writableCluster(target, context);
    const source = await openChangeSource(cluster, from, context);
    const newest = await currentRevision(source.reader, { signal });
    const revisions = parseRevisions(typed);
    const problem = findProblem(typed, revisions, newest);
    if (!revisions || problem) {
      return refusedChange(l10n.t('Nothing was written.'), problem);
    }
    const wanted = { revisions, prefix: prefix ? prefixFromInput(prefix) : undefined };
    return revertedWrites(cluster, source, wanted, { ...context, skipValidation });
  },
  report: change => changeReport(revertCapability.title, change),
};

export interface RevertedWrites extends Pick<WriteSelection, 'prefix' | 'includes'> {
  readonly revisions: RevisionList;
}

/** Returns the change that takes back writes. @throws EtcdscopeError whatever reading throws. */
export async function revertedWrites(
  cluster: ChangedCluster,
  source: Source,
  { revisions, prefix, includes }: RevertedWrites,
  context: RunContext & GateOptions,
): Promise<ClusterChange> {
  const { signal, progress } = context;
  const history = source.wholeReader;
  if (!hasWriteHistory(history)) {
    return refusedChange(l10n.t('Nothing was written.'), l10n.t('This source has no history of writes.'));
  }
  const writes = await readChosenWrites(history, revisions, { signal, progress, prefix, includes });
  const gap = describeGap(writes, revisions);
  if (gap) {
    return refusedChange(l10n.t('Nothing was written.'), gap);
  }
  const { desired, conflicts, notes, lacksWrites } = await revertKeys(cluster, writes.keys, { signal });
  const isBehind = (await currentRevision(cluster.store, { signal })) < (revisions.at(-1)?.[1] ?? 0n);
  if (lacksWrites || isBehind || (await isFromOtherCluster(cluster, source))) {
    return refusedChange(
      l10n.t('Nothing was written.'),
      l10n.t('This cluster has not had these writes: the source is from a different one, or it was restored since.'),
    );
  }
  const unknown = writes.keys.filter(({ omitted }) => omitted === 'unknown').map(({ key }) => key);
  const warnings = presentItems([
    conflicts.length > 0 &&
      l10n.t('Not or only partly reverted, because of later changes: {0}.', keysText(conflicts.length)),
    unknown.length > 0 && l10n.t('Not reverted, because the source lacks their values: {0}.', namesOf(unknown)),
    !prefix && isPartlyReadable(source) && l10n.t('The keys that you cannot read are not included.'),
    ...(await corruptionLines(source)),
  ]);
  const texts: WritingTexts = {
    source: l10n.t(
      'From: {0}',
      `${shortened(source.configuration.name)} @ ${shortened(formatRevisionList(revisions))}`,
    ),
    question: keys => l10n.t('Revert the writes to {0}?', keys),
    confirmLabel: l10n.t('Revert'),
    task: l10n.t('Reverting writes'),
    done: (keys, all) => l10n.t('Changed {0} of {1}.', keys, all),
    nothing: () => [l10n.t('There is nothing to revert.'), ...notes].join(' '),
    notes,
    warnings,
  };
  const change =
    desired.length === 0 && warnings.length > 0
      ? unmetChange(l10n.t('Nothing was written.'), ...warnings, ...notes)
      : await keyWrites(cluster, desired, texts, { ...context, origin: 'former' });
  const listed = conflicts.length > 0 ? [{ title: l10n.t('Conflicts, Which Stay as They Are'), items: conflicts }] : [];
  return { ...change, consequences: [...change.consequences, ...listed] };
}

function findProblem(typed: string, revisions: RevisionList | undefined, newest: bigint): string | undefined {
  const isKnown = (list: RevisionList | undefined) => list !== undefined && (list.at(-1)?.[1] ?? 0n) <= newest;
  // Reports print revisions with separators, and users paste them.
  const joined = typed.replaceAll(/\b\d{1,3}(?:,\d{3})+\b/g, number => number.replaceAll(',', ''));
  if (joined !== typed && isKnown(parseRevisions(joined))) {
    return l10n.t(
      '{0} can also mean {1}. Write a number without commas, or put a space after each comma of a list.',
      shortened(typed),
      shortened(joined),
    );
  }
  if (!revisions) {
    return l10n.t('Give revisions and ascending ranges of them, such as 228-385,390.');
  }
  return isKnown(revisions)
    ? undefined
    : l10n.t(
        'The source ends at revision {0}, before these writes. To go back to a former state, use restore.',
        String(newest),
      );
}

/** Taking back only a part of a change would leave keys in a state that they never had together. */
function describeGap({ since, until, gap, isTooLarge }: ChosenWrites, revisions: RevisionList): string | undefined {
  const first = revisions[0]?.[0] ?? 0n;
  if (isTooLarge) {
    return l10n.t('These writes have more than {0}. Revert one prefix at a time.', bytesText(maxWrittenBytes));
  }
  if (since >= first && gap !== 'limit') {
    return l10n.t(
      'The history begins after revision {0}, so the writes from {1} on are missing. Give a snapshot or a write-ahead log that has them, with {2}.',
      String(since),
      String(first),
      optionName('from'),
    );
  }
  const isWhole =
    since < first && until >= (revisions.at(-1)?.[1] ?? 0n) && gap !== 'overtaken' && gap !== 'unconfirmed';
  return isWhole
    ? undefined
    : l10n.t('Not all writes of these revisions could be read. Try fewer revisions at a time.');
}

/** Returns what to write, a line for each key with a conflict, and the sentences that count what is left out. */
async function revertKeys(cluster: ChangedCluster, keys: readonly WrittenKey[], options: CallOptions) {
  const { codec } = objectReader(cluster);
  const desired: DesiredKey[] = [];
  const conflicts: Prose[] = [];
  const counts = { leased: 0, routine: 0, unknown: 0 };
  for (const { omitted } of keys) {
    if (omitted) {
      counts[omitted]++;
    }
  }
  let lacksWrites = false;
  const chosen = keys.filter(({ omitted }) => !omitted);
  for await (const [written, current] of withCurrentStates(cluster.store, chosen, options)) {
    await yieldIfDue();
    const { key } = written;
    lacksWrites ||= current !== undefined && current.modRevision < written.revision;
    if (current?.lease) {
      counts.leased++;
      continue;
    }
    const { value, conflicts: fields, isOnlyStatus } = await revertKey(cluster, codec, written, current);
    counts.routine += isOnlyStatus ? 1 : 0;
    if (fields.length > 0) {
      conflicts.push([{ code: keyText(key) }, `: ${fields.join(', ')}`]);
    }
    if (value && current ? !equalBytes(value, current.value) : value || current) {
      desired.push({ key, value, basedOn: { state: current } });
    }
  }
  const notes = presentItems([
    counts.leased > 0 && l10n.t('Left out, because they have a lease: {0}.', keysText(counts.leased)),
    counts.routine > 0 &&
      l10n.t('Events, Leases and statuses of Kubernetes that are left out: {0}.', numberText(counts.routine)),
  ]);
  return { desired, conflicts, notes, lacksWrites };
}
