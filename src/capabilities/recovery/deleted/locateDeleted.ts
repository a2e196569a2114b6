/** Finds out which of the open sources still has deleted keys, for the page Deleted. */

import * as l10n from '@vscode/l10n';
import type { CallOptions } from '../../../core/base/keyValue';
import type { CompareProgress } from '../../../core/keyspace/compare/compareKeyspaces';
import type { HeldStates } from '../../../core/keyspace/history/heldStates';
import type { KeyspaceReader } from '../../../core/keyspace/keyspaceReader';
import { keyText } from '../../../core/keyspace/keyText';
import { searchKeys } from '../../../core/keyspace/searchKeys';
import { isShortLived } from '../../../core/kubernetes/registryObjects';
import type { EtcdPrefixes } from '../../../core/kubernetes/registryPath';
import { withCurrentStates } from '../../../core/writes/changePlan';
import { numberText } from '../../../report/messageText';
import { gapSentence } from '../../completeness';
import { type AuditContext, usersOf } from '../../history/auditUsers';
import { timeOfRevision } from '../../history/revisionTimes';
import { collectPage } from '../../listed';
import { type ClusterRelation, findRelation } from '../../sameCluster';
import { keyQuery } from '../../search/keyQuery';
import type { Source } from '../../source';
import { sourceGaps } from '../../sourceGaps';
import { maxListed } from '../compare/differenceList';
import { readKnownTimes } from '../logActivity/knownTimes';
import { estimatesText, limitsOf, unconfirmedText } from '../logActivity/logProblems';
import { type DeletionGroup, deletionGroups, type LinkedDeletion, readLinks } from './deletionGroups';
import { findDeleted } from './findDeleted';

/** The deleted keys that one source has. */
export interface SearchedSource {
  readonly connectionId: string;
  readonly name: string;
  readonly kind: Source['kind'];
  readonly keys: readonly LinkedDeletion[];
  /** True if the cluster was restored since, so that the source can have keys that never were in it. */
  readonly hasDiverged: boolean;
  /**
   * `different` if the source is from before the cluster was set up anew, or from an unrelated cluster; `unknown` if nothing shows where it is
   * from.
   */
  readonly relation: ClusterRelation;
  /** Why deleted keys can be missing, as sentences. */
  readonly gaps: readonly string[];
  /** What else limits a file, as sentences. */
  readonly limits?: readonly string[];
  /** How far back the source reaches, in milliseconds since 1970; absent if unknown. */
  readonly since?: number;
}

export interface LocateOptions extends AuditContext {
  readonly prefix: Uint8Array;
  /** Holds the values of a cluster. */
  readonly held: HeldStates;
  /** What an earlier search of this source has found. A compaction has removed it from the history, but not from `held`. */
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
  const { prefix, held, earlier = [], signal } = options;
  let compared: CompareProgress | undefined;
  const { searched, keys, isLimited } = await findDeleted(source, {
    ...{ missingIn, prefix, signal },
    onProgress: progress => {
      compared = progress;
    },
  });
  const { items: found, total } = await collectPage<LinkedDeletion>(keys, { limit: maxListed });
  const names = new Set(found.map(({ key }) => keyText(key)));
  const kept = earlier.filter(({ key, leftRevision }) => !names.has(keyText(key)) && held.find(key, leftRevision));
  for await (const [each, now] of withCurrentStates(source.reader, kept, { signal, keysOnly: true })) {
    found.push({
      ...each,
      isSuperseded: each.isSuperseded || each.recreatedBy !== undefined,
      recreatedBy: now && (source.store?.hasWritten(now.createRevision) ? 'thisWindow' : 'other'),
    });
  }
  const linked = await readLinks(source.store ? held.over(source.store) : source.wholeReader, found, { signal });
  const users = options.auditLog
    ? await usersOf(
        linked.map(({ key }) => ({ key, action: 'deleted' })),
        source.etcdPrefixes,
        options,
      )
    : [];
  const hasDiverged = compared?.basis === 'values';
  const known = source === missingIn ? 'same' : await findRelation(source, missingIn);
  const [oldest] = source.kind === 'wal' ? await readKnownTimes(source.file, { signal }) : [];
  // The latest possible time, in whole seconds: nothing is known about a deletion before it.
  const start = oldest?.time ?? (await timeOfRevision(source.reader, searched.since, { signal, isExact: true }))?.to;
  const limit = total > maxListed ? maxListed : searched.limit;
  const gaps = [
    limit !== undefined &&
      l10n.t('Only {0} deleted keys are listed. Restore them, then search again for the others.', numberText(limit)),
    limit === undefined &&
      source.store &&
      !searched.isComplete &&
      l10n.t('The cluster did not confirm that it has sent all deletions. Search again.'),
    isLimited && gapSentence('permissions'),
    source.kind === 'wal' && source.file.report.unconfirmed?.newest.isDeletion && unconfirmedText(source.file),
    ...(source.file ? sourceGaps(source, 0n).map(gapSentence) : []),
  ];
  return {
    connectionId: source.configuration.id,
    name: source.configuration.name,
    kind: source.kind,
    keys: linked.map((each, index) => ({ ...each, user: users[index] })),
    hasDiverged,
    // Keys that both wrote at the same revisions show one history, also without Kubernetes.
    relation: known === 'unknown' && !hasDiverged && compared?.shared ? 'same' : known,
    gaps: [...new Set(gaps.flatMap(gap => gap || []))],
    limits:
      source.kind === 'wal'
        ? [
            unconfirmedText(source.file),
            estimatesText(source.file),
            ...limitsOf(source.file).map(each => `${l10n.t('What Is Not Shown')}: ${each}`),
          ].flatMap(each => each ?? [])
        : [],
    since: start && Math.ceil(start / 1000) * 1000,
  };
}

/** A group of deletions, and the source to restore it from. */
export interface DeletedRow extends DeletionGroup {
  readonly source: SearchedSource;
  /** True if a different source has a later value of one of its keys. */
  readonly isOutdated: boolean;
}

/** Returns true if the revisions of a source are those of the cluster. */
export function isOfCluster({ relation, hasDiverged }: SearchedSource): boolean {
  return relation === 'same' && !hasDiverged;
}

/** Returns the groups of all sources, the newest first, without those that add nothing to the others. Doubtful sources come last. */
export function deletedRows(
  sources: readonly SearchedSource[],
  includes: (key: Uint8Array) => boolean,
  etcdPrefixes: EtcdPrefixes,
): readonly DeletedRow[] {
  const all = sources.flatMap(source =>
    deletionGroups(
      source.keys.filter(({ key, recreatedBy }) => recreatedBy !== 'thisWindow' && includes(key)),
      etcdPrefixes,
    ).map(group => ({ ...group, source, isOutdated: false })),
  );
  const latest = new Map<string, bigint>();
  const writtenAt = ({ left, isValueMissing }: LinkedDeletion) =>
    isValueMissing ? 0n : BigInt(left?.modRevision ?? 0);
  const latestOf = ({ key }: LinkedDeletion) => latest.get(keyText(key)) ?? -1n;
  const rows: DeletedRow[] = [];
  // A compaction in the middle of a deletion leaves the cluster a part of what the log has as a whole.
  for (const row of all
    .filter(({ source }) => isOfCluster(source))
    .sort((a, b) => b.keys.length - a.keys.length || Number(b.revision - a.revision))) {
    const later = row.keys.filter(each => writtenAt(each) > latestOf(each));
    for (const each of later) {
      latest.set(keyText(each.key), writtenAt(each));
    }
    rows.push(...(later.length > 0 ? [row] : []));
  }
  return rows
    .map(row => ({ ...row, isOutdated: row.keys.some(each => writtenAt(each) < latestOf(each)) }))
    .sort((a, b) => Number(b.revision - a.revision))
    .concat(all.filter(({ source }) => !isOfCluster(source)));
}

/** Keys that exist and match what somebody believes to be deleted. */
export interface ExistingKeys {
  readonly count: number;
  /** True if there are more than were counted. */
  readonly isMore: boolean;
  readonly first: Uint8Array;
}

const maxExisting = 100;

/** Returns the existing keys that match a text for `keyQuery`, without Events and the like; undefined if there are none. */
export async function findExisting(
  reader: KeyspaceReader,
  text: string,
  options: CallOptions,
): Promise<ExistingKeys | undefined> {
  let count = 0;
  let first: Uint8Array | undefined;
  for await (const { key } of searchKeys(reader, keyQuery(text, reader.etcdPrefixes).matches, options)) {
    if (isShortLived(key, reader.etcdPrefixes)) {
      continue;
    }
    if (count === maxExisting) {
      return first && { count, isMore: true, first };
    }
    first ??= key;
    count++;
  }
  return first && { count, isMore: false, first };
}
