/** Why a cluster is not as a plan expects. */

import { EtcdscopeError } from '../base/errors';
import type { ClusterFacts } from '../health/healthFacts';
import { hasSharedEndpoint } from '../health/quorum';

/** Why the cluster is not as the plan expects. `member` is the one concerned. */
export interface Surprise {
  readonly reason:
    | 'clusterReplaced'
    | 'membersChanged'
    | 'memberUnreachable'
    /** Its addresses are not safe to contact. */
    | 'memberNotAsked'
    /** It listens only on its own node, to which the connection does not lead. */
    | 'memberOnOwnNode'
    /** The user may not read the status of the member. */
    | 'notPermitted'
    | 'memberBehind'
    | 'noQuorum'
    | 'leaderChanged'
    | 'corrupt'
    | 'aboveQuota'
    | 'quotaUnknown'
    /** The endpoint leads to different members, as behind a load balancer. */
    | 'endpointShared'
    /** A defragmentation would wait for its end, and the member would answer nobody until then. */
    | 'snapshotInProgress'
    /** The defragmentation made the database no smaller, although it had free pages. */
    | 'notFreed'
    /** It was added, and has not been started yet. */
    | 'memberNotStarted'
    /** It was dead when the plan was made, and answers again. */
    | 'memberReturned'
    /** Too few voting members would answer after the step. */
    | 'quorumAtRisk'
    /** etcd changes its members only after they have been connected to each other for a few seconds. */
    | 'notConnected'
    /** A different process has begun to work on the cluster, for example while this machine slept. */
    | 'takenOver';
  readonly member?: bigint;
}

/** @throws {EtcdscopeError} `operation.badInput` if a call can reach any member, so that none can be chosen. */
export function requireOwnEndpoints(facts: ClusterFacts): void {
  if (hasSharedEndpoint(facts)) {
    throw new EtcdscopeError('operation.badInput', { reason: 'throughProxy' });
  }
}
