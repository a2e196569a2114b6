/** Finds out which deleted keys one source still has, and how far it can be trusted. */

import * as l10n from '@vscode/l10n';
import type { CompareProgress } from '#core/keyspace/compareKeyspaces';
import type { HeldStates } from '#core/keyspace/heldStates';
import { isIncompleteAt } from '#core/keyspace/keyspaceReader';
import { keyText } from '#core/keyspace/keyText';
import { withCurrentStates } from '#core/writes/changePlan';
import { numberText } from '#report/messageText';
import { gapSentence } from '../../completeness';
import { type AuditContext, usersOf } from '../../history/auditUsers';
import { timeOfRevision } from '../../revisionTimes';
import { type ClusterRelation, findRelation } from '../../sameCluster';
import { type Source, withHeldStates } from '../../source';
import { sourceGaps } from '../../sourceGaps';
import { maxListed } from '../compare/differenceList';
import { readKnownTimes } from '../logActivity/knownTimes';
import { estimatesText, limitsOf, unconfirmedText } from '../shared/logProblems';
import { type LinkedDeletion, readLinks } from './deletionGroups';
import { type FoundDeletion, findDeleted, type SearchedHistory } from './findDeleted';

/** The deleted keys that one source has. */
export interface SearchedSource {
  readonly connectionId: string;
  readonly name: string;
  readonly kind: Source['kind'];
  readonly keys: readonly LinkedDeletion[];
  /** True if the cluster was restored since, so that the source can have keys that never were in it. */
  readonly hasDiverged: boolean;
  /**
   * `different` if the source is from before the cluster was set up anew, or from an unrelated cluster; `unknown` if
   * nothing shows where it is from.
   */
  readonly relation: ClusterRelation;
  /** Why the search has missed deletions, as sentences. */
  readonly omissions: readonly string[];
  /** The omissions, and the gaps of the source itself. */
  readonly gaps: readonly string[];
  /** What else limits a file, as sentences. */
  readonly limits?: readonly string[];
  /** True for a log that does not have all keys of its first revisions. */
  readonly startsLate?: boolean;
  /** Absent if the source could not be read. */
  readonly history?: SearchedHistory;
  /** How far back the source reaches, in milliseconds since 1970; absent if unknown. */
  readonly startTime?: number | undefined;
}

export interface LocateOptions extends AuditContext {
  readonly prefix: Uint8Array;
  /** Returns true for the keys to keep first if there are too many. The others can still belong to their groups. */
  readonly isWanted?: (key: Uint8Array) => boolean;
  /** See `FindDeletedOptions`. */
  readonly logs?: readonly Source[];
  /** Holds the values of a cluster. */
  readonly held?: HeldStates | undefined;
  /**
   * What an earlier search of this source has found. A compaction has removed it from the history, but not from `held`.
   */
  readonly earlier?: readonly LinkedDeletion[] | undefined;
}

/**
 * Finds the keys that a source has, and that its cluster no longer has.
 * @param missingIn The source itself, or the cluster of a file.
 * @throws EtcdscopeError what the sources throw; `cancelled`.
 */
export async function locateDeleted(
  source: Source,
  missingIn: Source,
  options: LocateOptions,
): Promise<SearchedSource> {
  const { prefix, logs, held, signal } = options;
  let compared: CompareProgress | undefined;
  const onProgress = (progress: CompareProgress) => {
    compared = progress;
  };
  const { searched, keys, isLimited } = await findDeleted(source, { missingIn, logs, prefix, signal, onProgress });
  const { found, isCut } = await collectDeletions(keys, options);
  const all = [...found, ...(await findStillHeld(source, found, options))];
  const { wholeReader } = withHeldStates(source, source.store && held);
  const linked = await readLinks(wholeReader, all, { signal, holdsValues: wholeReader !== source.wholeReader });
  const hasDiverged = compared?.basis === 'values';
  const known = source === missingIn ? 'same' : await findRelation(source, missingIn);
  const omissions = describeOmissions(source, isCut ? { ...searched, limit: maxListed } : searched);
  const gaps = new Set([...omissions, ...(source.file ? sourceGaps(source).map(gapSentence) : [])]);
  if (isLimited) {
    gaps.add(gapSentence('permissions'));
  }
  return {
    connectionId: source.configuration.id,
    name: source.configuration.name,
    kind: source.kind,
    keys: await addUsers(source, linked, options),
    hasDiverged,
    // Keys that both wrote at the same revisions show one history, also without Kubernetes.
    relation: known === 'unknown' && !hasDiverged && compared?.shared ? 'same' : known,
    omissions,
    gaps: [...gaps],
    limits: describeLimits(source).filter(each => !gaps.has(each)),
    startsLate: source.kind === 'wal' && isIncompleteAt(source.file, 0n),
    history: searched,
    startTime: await readStartTime(source, searched, options),
  };
}

/** Keeps at most `maxListed` keys. Those that are transient or are not wanted give way to the others. */
async function collectDeletions(
  keys: AsyncIterable<FoundDeletion>,
  { isWanted = () => true }: LocateOptions,
): Promise<{ readonly found: readonly FoundDeletion[]; readonly isCut: boolean }> {
  const wanted: FoundDeletion[] = [];
  const others: FoundDeletion[] = [];
  let total = 0;
  for await (const deleted of keys) {
    const list = !deleted.isTransient && isWanted(deleted.key) ? wanted : others;
    if (list.length < maxListed) {
      list.push(deleted);
    }
    total++;
  }
  return { found: [...wanted, ...others].slice(0, maxListed), isCut: total > maxListed };
}

/** Returns the keys of an earlier search that were not found again, but whose values are held. */
async function findStillHeld(
  source: Source,
  found: readonly FoundDeletion[],
  { earlier = [], held, signal }: LocateOptions,
): Promise<readonly LinkedDeletion[]> {
  const names = new Set(found.map(({ key }) => keyText(key)));
  const lost = earlier.filter(({ key, leftRevision }) => !names.has(keyText(key)) && held?.find(key, leftRevision));
  const kept: LinkedDeletion[] = [];
  for await (const [each, now] of withCurrentStates(source.reader, lost, { signal, keysOnly: true })) {
    kept.push({
      ...each,
      isSuperseded: each.isSuperseded || each.recreatedBy !== undefined,
      recreatedBy: now && (source.store?.hasWritten(now.createRevision) ? 'thisWindow' : 'other'),
    });
  }
  return kept;
}

async function addUsers(
  source: Source,
  keys: readonly LinkedDeletion[],
  options: LocateOptions,
): Promise<readonly LinkedDeletion[]> {
  if (!options.auditLog) {
    return keys;
  }
  // The audit log can continue after a file ends, with later deletions of the same objects.
  const last = keys.reduce((max, each) => (!each.isAfterEnd && each.leftRevision > max ? each.leftRevision : max), 0n);
  const end = await timeOfRevision(source.reader, last + 1n, { signal: options.signal, isExact: true });
  const users = await usersOf(
    keys.map(({ key, isAfterEnd }) => ({ key, action: 'deleted', to: isAfterEnd ? undefined : end?.to })),
    source.etcdPrefixes,
    options,
  );
  return keys.map((each, index) => ({ ...each, user: users[index] }));
}

function describeOmissions(source: Source, { limit, isComplete }: SearchedHistory): readonly string[] {
  const omissions: string[] = [];
  if (limit !== undefined) {
    omissions.push(
      l10n.t(
        'Only {0} deleted keys are listed. For the others, search a longer prefix, or restore these and search again.',
        numberText(limit),
      ),
    );
  } else if (!isComplete) {
    omissions.push(
      source.store
        ? l10n.t('The cluster did not confirm that it has sent all deletions. Search again.')
        : l10n.t('There can be more: not all deletions were read.'),
    );
  }
  const unconfirmed =
    source.kind === 'wal' && source.file.report.unconfirmed?.newest.isDeletion && unconfirmedText(source.file);
  if (unconfirmed) {
    omissions.push(unconfirmed);
  }
  return omissions;
}

function describeLimits(source: Source): readonly string[] {
  if (source.kind !== 'wal') {
    return [];
  }
  const notShown = limitsOf(source.file).map(each => `${l10n.t('What Is Not Shown')}: ${each}`);
  return [unconfirmedText(source.file), estimatesText(source.file), ...notShown].filter(each => each !== undefined);
}

/** Returns the latest possible time, in whole seconds: nothing is known about a deletion before it. */
async function readStartTime(
  source: Source,
  { since }: SearchedHistory,
  { signal }: LocateOptions,
): Promise<number | undefined> {
  const [oldest] = source.kind === 'wal' ? await readKnownTimes(source.file, { signal }) : [];
  const start = oldest?.time ?? (await timeOfRevision(source.reader, since, { signal, isExact: true }))?.to;
  return start && Math.ceil(start / 1000) * 1000;
}
