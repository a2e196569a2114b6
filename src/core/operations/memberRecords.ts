/** Compares the member list in the database with that in the v2 store. */

import { rm } from 'node:fs/promises';
import type { EtcdReader } from '../etcd/etcdReader';
import type { ClusterMember } from '../etcd/memberStatus';
import { collectMembers } from '../health/collectMembers';
import { describeSnapshot } from '../snapshot/openSnapshot';
import type { SnapshotMember } from '../snapshot/snapshotDescription';
import { saveSnapshot } from './saveSnapshot';
import { snapshotSources } from './snapshotSources';

/** What the database of a member says about the members, if it disagrees with the cluster. */
export interface RecordDifferences {
  /** Members that were removed, and would return. */
  readonly removed: readonly SnapshotMember[];
  /** Members that the database does not have, and that would be missing. */
  readonly missing: readonly ClusterMember[];
  /** Voting members that would become learners. */
  readonly learners: readonly ClusterMember[];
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
