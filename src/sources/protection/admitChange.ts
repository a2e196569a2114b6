/**
 * The one gate of all changes: it hands out the writer of a cluster, and admits the Pod that reads certificates. A
 * front end asks its question first, with the protection that it knows. The gate then decides again, because the
 * settings and the members can have changed since.
 */

import { mayBeProduction, refuseIfReadOnly, unknownProtectionError, withProtection } from '#capabilities/protection';
import type { ClusterSource } from '#capabilities/source';
import { EtcdscopeError } from '#core/base/errors';
import { type ConnectionConfiguration, describeAddress } from '#core/connections/connectionConfiguration';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { lockValues } from '#core/etcd/valueLock';
import { writerKey } from '#core/etcd/writerKey';
import { decideProtection } from './decideProtection';
import { type Membership, membershipOf } from './matchCluster';

/** The id of the connection that a repair opens to a node. No connection of the settings can have it. */
export const repairConnectionId = ':repair';

export interface ChangeRequest {
  /** Returns all connections of the settings as they are now, also the invalid ones. */
  readEntries(): Promise<readonly ConnectionConfiguration[]>;
  /** True if the person has confirmed the change as production requires it. */
  readonly isConfirmedForProduction: boolean;
}

/** Returns the store that changes a cluster. It writes no value without a review. Throws as {@link admitChange} does. */
export async function grantWriter({ configuration, store }: ClusterSource, request: ChangeRequest): Promise<EtcdStore> {
  await admitChange(configuration, membershipOf(store), request);
  return lockValues(store[writerKey]);
}

/**
 * Resolves if the protection of a cluster allows a change. If it is unknown, the strictest mark that could apply counts.
 * @throws EtcdscopeError `store.readOnly`; `store.protectionUnknown`; `connection.edited` if the cluster has become
 * production since the question; the errors of `readEntries`.
 */
export async function admitChange(
  given: ConnectionConfiguration,
  membership: Membership,
  { readEntries, isConfirmedForProduction }: ChangeRequest,
): Promise<void> {
  const connectionId = given.id;
  const entries = await readEntries();
  const current = withProtection(given, await decideProtection(given, entries, membership));
  // A member that does not answer can delay the decision by many seconds.
  if (describeMarks(await readEntries()) !== describeMarks(entries)) {
    throw new EtcdscopeError('connection.edited', { connectionId });
  }
  // A repair exists for clusters that do not answer. Its own question has settled the doubt, with a typed name.
  const decided = connectionId === repairConnectionId ? { ...current, protectionDoubt: undefined } : current;
  refuseIfReadOnly(decided);
  if (!mayBeProduction(decided) || isConfirmedForProduction) {
    return;
  }
  throw decided.protectionDoubt
    ? unknownProtectionError(connectionId, decided.protectionDoubt)
    : new EtcdscopeError('connection.edited', { connectionId });
}

function describeMarks(entries: readonly ConnectionConfiguration[]): string {
  const marked = entries.filter(({ file, readOnly, production }) => !file && (readOnly || production));
  return JSON.stringify(marked.map(each => [describeAddress(each), each.readOnly, each.production]));
}
