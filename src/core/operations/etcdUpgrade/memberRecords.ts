import { rm } from 'node:fs/promises';
import type { ClusterMember, EtcdReader } from '../../etcd';
import { collectMembers } from '../../health/members/collectMembers';
import { describeSnapshot, type SnapshotMember } from '../../snapshot';
import { saveSnapshot } from '../saveSnapshot';
import { snapshotSources } from '../snapshotSources';

/** What the database of a member says about the members, if it disagrees with the cluster. */
export interface RecordDifferences {
  /** Members that were removed, and would return. */
  readonly removed: readonly SnapshotMember[];
  /** Members that the database does not have, and that would be missing. */
  readonly missing: readonly ClusterMember[];
  /** Voting members that would become learners. */
  readonly learners: readonly ClusterMember[];
}

/**
 * Compares the members of a cluster with the bucket `members` in the database. etcd 3.5 reads its members from the
 * older v2 store, and 3.6 from that bucket. Bugs let the two disagree (etcd-io/etcd#19557, #20793, #20967), and the
 * cluster then changes during the upgrade.
 */
export function compareRecords(
  members: readonly ClusterMember[],
  records: readonly SnapshotMember[],
): RecordDifferences {
  const recorded = new Map(records.map(record => [record.id, record]));
  return {
    removed: records.filter(({ id }) => !members.some(member => member.id === id)),
    missing: members.filter(({ id }) => !recorded.has(id)),
    learners: members.filter(({ id, isLearner }) => !isLearner && recorded.get(id)?.isLearner === true),
  };
}

/** The members that the database of one member lists. */
export interface MemberRecords {
  /** The name of the member. */
  readonly source: string;
  readonly members: readonly SnapshotMember[];
}

export interface ReadRecordsOptions {
  readonly signal?: AbortSignal;
  /** Called with a number from 0 to 1, and with the name of the member that is being read. */
  readonly onProgress?: (share: number, source: string) => void;
}

/**
 * Reads the members that the database of each member lists. No call returns them, so that each member has to send a
 * snapshot.
 * @param path a file for the snapshots. It is deleted.
 * @throws EtcdscopeError the errors of `saveSnapshot`.
 */
export async function readMemberRecords(
  store: EtcdReader,
  path: string,
  { signal, onProgress }: ReadRecordsOptions = {},
): Promise<readonly MemberRecords[]> {
  const sources = snapshotSources(await collectMembers(store, { isBrief: true, signal }));
  const records: MemberRecords[] = [];
  for (const [index, { endpoint, name, id }] of sources.entries()) {
    const source = name || id.toString(16);
    let members: readonly SnapshotMember[] = [];
    try {
      await saveSnapshot(store, path, {
        member: endpoint,
        memberId: id,
        signal,
        onProgress: ({ done, total }) => onProgress?.((index + done / Math.max(total, 1)) / sources.length, source),
        inspect: async database => {
          ({ members } = await describeSnapshot(database, { signal }));
        },
      });
    } finally {
      await rm(path, { force: true });
    }
    records.push({ source, members });
  }
  return records;
}
