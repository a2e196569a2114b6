import { alarmCorrupt, alarmNoSpace, alarmOther, hashKv } from './checks/alarms';
import {
  advertisedAddresses,
  endpointHealth,
  learners,
  livez,
  memberCount,
  peerUrls,
  quorum,
  readyz,
  unstartedMembers,
  unusedEndpoints,
} from './checks/availability';
import { type Check, hex } from './checks/checkTools';
import {
  appliedLag,
  leaderAgreement,
  leaderChanges,
  proposalsFailed,
  proposalsPending,
  raftIndexLag,
  raftTerm,
} from './checks/consensus';
import {
  apiServices,
  eventsShare,
  largestResource,
  memberNodes,
  restoredRevision,
  secretsEncryption,
} from './checks/kubernetes';
import { backendCommit, peerRoundTrip, readLatency, requestLatency, walFsync } from './checks/latency';
import { authentication, certificateExpiry, clientCertificate, clockSkew, plainHttp } from './checks/security';
import { compaction, databaseSize, largeObjects, quotaUse, reclaimableSpace } from './checks/space';
import { versionKnownBad, versionSupported, versionsEqual } from './checks/versions';
import type { HealthFacts } from './healthFacts';
import type { CheckId, HealthCheck, HealthReport } from './healthReport';
import { type ThresholdChanges, thresholdsWith } from './thresholds';

/** By group. `checkViews` sorts them for display. */
const checks: readonly Check[] = [
  quorum,
  endpointHealth,
  livez,
  readyz,
  advertisedAddresses,
  peerUrls,
  memberCount,
  unstartedMembers,
  unusedEndpoints,
  learners,
  memberNodes,
  leaderAgreement,
  leaderChanges,
  raftTerm,
  raftIndexLag,
  appliedLag,
  proposalsFailed,
  proposalsPending,
  clockSkew,
  readLatency,
  peerRoundTrip,
  requestLatency,
  walFsync,
  backendCommit,
  alarmNoSpace,
  quotaUse,
  databaseSize,
  reclaimableSpace,
  compaction,
  alarmCorrupt,
  hashKv,
  alarmOther,
  versionsEqual,
  versionSupported,
  versionKnownBad,
  certificateExpiry,
  clientCertificate,
  authentication,
  plainHttp,
  secretsEncryption,
  restoredRevision,
  apiServices,
  eventsShare,
  largeObjects,
  largestResource,
];

/**
 * What "healthy" says: the cluster works, keeps its data, and will not stop soon. Many other checks are unknown in a healthy cluster, such as
 * latencies that etcd measures only on request.
 */
const provingHealth: ReadonlySet<CheckId> = new Set([
  'quorum',
  'endpointHealth',
  'leaderAgreement',
  'alarmNoSpace',
  'alarmCorrupt',
  'hashKv',
  'quotaUse',
  'certificateExpiry',
  // If they were in plaintext, the report would begin with that.
  'secretsEncryption',
]);

/**
 * Evaluates the facts. The same facts always produce the same report. The report is plain data that can be serialized as
 * JSON.
 */
export function evaluateHealth(facts: HealthFacts, changes: ThresholdChanges = {}): HealthReport {
  const thresholds = thresholdsWith(changes);
  // Each check returns a result with its own id, so every result is a member of the union.
  const results = checks.flatMap(check => check(facts, thresholds) ?? []) as readonly HealthCheck[];
  const counts = { ok: 0, warning: 0, critical: 0, unknown: 0 };
  for (const { status } of results) {
    counts[status]++;
  }
  const notChecked = results
    .filter(({ id, status }) => status === 'unknown' && provingHealth.has(id))
    .map(({ id }) => id);
  return {
    verdict:
      counts.critical > 0 ? 'critical' : counts.warning > 0 ? 'warning' : notChecked.length > 0 ? 'unknown' : 'ok',
    notChecked,
    counts,
    checks: results,
    takenAt: facts.takenAt,
    durationMilliseconds: facts.durationMilliseconds,
    ...(facts.clusterId !== undefined && { clusterId: hex(facts.clusterId) }),
  };
}
