import * as l10n from '@vscode/l10n';
import { concatBytes, emptyBytes, latin1FromBytes } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import type { CallOptions } from '#core/base/keyValue';
import { keyText } from '#core/keyspace/keyText';
import type { KeySample } from '#core/keyspace/sampleKeys';
import type { LeftKeys } from '#core/writes/applyChanges';
import type { MoveRequest } from '#core/writes/changeJournal';
import { runWithJournal } from '#core/writes/changeJournal';
import { moveConflicts } from '#core/writes/moveConflicts';
import { type CopyRewrite, isMoveRepeatable, type MoveOptions, type MoveReport, moveKeys } from '#core/writes/moveKeys';
import { lastOf } from '#core/writes/revisionList';
import { quoted } from '#report/keyInput';
import { keysText } from '#report/messageText';
import { type ChangeOutcome, type ClusterChange, noChange, questionOf, refusedChange } from '../../clusterChange';
import { describeOverlap, movedPages } from '../movedPages';
import { gateChange } from '../writeGate';
import { type ChangedCluster, objectReader, undoLine, withReason } from './changedCluster';
import { bypassLine, connectionLine, unevenPrefixLine } from './changeLines';
import { containerRefusal } from './containerRefusal';
import type { ChosenPart } from './planChoices';
import { writesOfMove } from './plannedWrites';

/** Describes copies whose values differ from the originals. */
export interface ChangedCopies {
  readonly rewrite: CopyRewrite;
  /** Additional lines for the question. */
  readonly notes: readonly string[];
}

export interface MoveOutcome extends ChangeOutcome {
  readonly moved: number;
}

/** Returns the change that moves or copies keys. It overwrites none. */
export async function keyMove(
  cluster: ChangedCluster,
  request: MoveRequest,
  { changed, signal }: CallOptions & { readonly changed?: ChangedCopies | undefined },
): Promise<ClusterChange<MoveOutcome>> {
  const { from, to, isPrefix, isCopy } = request;
  const { store } = cluster;
  const counted = await store.range({ ...(isPrefix ? prefixRange(from) : { key: from }), countOnly: true });
  const { revision } = counted;
  const count = isPrefix ? counted.count : 1;
  if (count === 0) {
    return noChange(l10n.t('There are no keys with the prefix {0}.', quoted(from)));
  }
  const conflicts = isPrefix ? await moveConflicts(store, request, { signal }) : { count: 0 };
  if (count <= conflicts.count) {
    return refusedChange(l10n.t('Nothing was changed: all of these names are taken in {0}.', quoted(to)));
  }
  const refusal = isCopy ? undefined : await containerRefusal(cluster, isPrefix ? { prefix: from } : { keys: [from] });
  if (refusal) {
    return refusal;
  }
  return describeMove(cluster, request, { count, revision, conflicts, changed }, { signal });
}

/** What was read about the keys of a move. */
interface FoundKeys extends Pick<KeySample, 'count' | 'revision'> {
  readonly conflicts: { readonly count: number; readonly first?: Uint8Array | undefined };
  readonly changed: ChangedCopies | undefined;
}

async function describeMove(
  cluster: ChangedCluster,
  request: MoveRequest,
  found: FoundKeys,
  { part, signal }: CallOptions & { readonly part?: ChosenPart },
): Promise<ClusterChange<MoveOutcome>> {
  const { from, to, isPrefix, isCopy } = request;
  const { count, revision, conflicts, changed } = found;
  const { configuration, store } = cluster;
  const omitted = part?.omitted.size ?? 0;
  const free = count - conflicts.count - omitted;
  const chosen: Pick<MoveOptions, 'rewrite' | 'isOmitted'> = {
    isOmitted: key => part?.omitted.has(latin1FromBytes(key)) === true,
    rewrite: async original =>
      part?.values.get(latin1FromBytes(concatBytes(to, original.key.subarray(from.length)))) ??
      changed?.rewrite(original),
  };
  const question = isCopy
    ? l10n.t('Copy {0} from {1} to {2}?', keysText(free), quoted(from), quoted(to))
    : l10n.t('Move {0} from {1} to {2}?', keysText(free), quoted(from), quoted(to));
  const lines = [
    connectionLine(configuration),
    isPrefix && unevenPrefixLine(request, configuration),
    bypassLine([{ key: from }, { key: to }], store.etcdPrefixes),
    conflicts.count > 0
      ? l10n.t(
          'Left as it is, because the new name is taken: {0}, such as {1}',
          keysText(conflicts.count),
          quoted(concatBytes(to, conflicts.first ?? emptyBytes)),
        )
      : undefined,
    ...(changed?.notes ?? []),
    describeValuesAndLeases(request, changed),
    undoLine(cluster, 'memory'),
  ];
  const confirmLabel = isCopy ? l10n.t('Copy') : l10n.t('Move');
  const task = isCopy ? l10n.t('Copying keys') : l10n.t('Moving keys');
  const change: ClusterChange<MoveOutcome> = {
    ...questionOf(configuration, { question, confirmLabel, lines, extent: { existingKeys: isCopy ? 0 : free } }),
    task,
    plan: {
      cluster,
      count: free,
      inexactReason: await describeOverlap(store, request),
      pages: options => movedPages(store, request, { ...options, ...chosen, revision }),
    },
    choices: isPrefix
      ? { verb: confirmLabel, narrow: (part, options) => describeMove(cluster, request, found, { ...options, part }) }
      : undefined,
    apply: async ({ signal, progress, writer }) => {
      const current = await writer(cluster);
      // Resuming from the journal would take all remaining keys, with their original values.
      const move = changed || omitted > 0 || !isMoveRepeatable(request) ? {} : { move: request };
      const places = isPrefix ? { createsBelow: to, ...move } : { keys: [{ key: to, modRevision: 0n }] };
      const options = { signal, onProgress: (moved: number) => progress?.(moved / free), ...chosen };
      const report = await runWithJournal(current, { connectionId: configuration.id, task, ...places }, () =>
        moveKeys(current, request, { ...options, shown: { ...objectReader(cluster, current), revision } }),
      );
      return outcomeOf(cluster, request, report, free);
    },
  };
  const writes = writesOfMove(store, request, chosen);
  return gateChange(cluster, { change, writes, origin: 'copied' }, { signal });
}

function describeValuesAndLeases({ isCopy }: MoveRequest, changed: ChangedCopies | undefined): string {
  if (changed) {
    return l10n.t('The copies have the same leases. A copy with a lease expires with the original.');
  }
  return isCopy
    ? l10n.t('The copies have the same values and leases. A copy with a lease expires with the original.')
    : l10n.t('Values and leases stay the same.');
}

/**
 * Returns the outcome of a move.
 * @param confirmed The number of keys that the user has confirmed.
 */
function outcomeOf(cluster: ChangedCluster, request: MoveRequest, report: MoveReport, confirmed: number): MoveOutcome {
  const { from, to, isPrefix, isCopy } = request;
  const { moved, left, outcome, revisions, reason, unknown } = report;
  const rangeOf = (place: Uint8Array) => (isPrefix ? prefixRange(place) : { key: place });
  const sentence = [doneSentence(request, moved), ...deletedSentences(report, confirmed)].join(' ');
  const sentences = [
    ...left.filter(({ why }) => why === 'unknown').map(leftSentence),
    // After a lost response, "Nothing was moved." can be wrong.
    moved === 0 && unknown.length > 0 ? undefined : sentence,
    ...left.filter(({ why }) => why !== 'unknown').map(leftSentence),
    outcome === 'done' ? undefined : l10n.t('The other keys are where they were.'),
  ];
  const undo = { sentence, range: rangeOf(to), revision: lastOf(revisions), move: { request, report } };
  // Moves that the server has not confirmed count as written. Undo checks whether they took place.
  const isWritten = moved + unknown.length > 0;
  return {
    level: isWritten && left.length === 0 && outcome === 'done' ? 'good' : 'bad',
    sentence: withReason(cluster, sentences, reason),
    logLine: `Moved ${moved} keys from ${keyText(from)} to ${keyText(to)} on ${cluster.configuration.id}, copies: ${isCopy}`,
    changed: (isCopy ? [to] : [from, to]).map(rangeOf),
    undo: isWritten ? undo : undefined,
    revisions,
    moved,
  };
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
      return l10n.t('Gone, because its lease has ended: {0}.', keys);
    case 'tooLarge':
      return l10n.t('Left as it was, because the server refuses its size: {0}.', keys);
    case 'unknown':
      return count === 1
        ? l10n.t('The server did not confirm whether it was moved: {0}.', keys)
        : l10n.t('The server did not confirm whether they were moved: {0}.', keys);
  }
}
