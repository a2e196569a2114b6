import { alarmCorrupt, alarmNoSpace, alarmOther, hashKv } from './checks/alarms';
import {
  advertisedAddresses,
  endpointHealth,
  forceNewCluster,
  learners,
  livez,
  memberCount,
  noVoter,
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
  proposalTimeout,
  raftIndexLag,
  raftTerm,
} from './checks/consensus';
import { kineReads, kineSize } from './checks/kine';
import {
  apiServices,
  eventsShare,
  largestResource,
  memberNodes,
  missingNamespaces,
  restoredRevision,
  secretsEncryption,
  sharedAddresses,
  stuckDeletions,
  undecodableObjects,
  undecryptableObjects,
  webhooks,
} from './checks/kubernetes';
import { backendCommit, peerRoundTrip, readLatency, requestLatency, walFsync } from './checks/latency';
import { openFiles, unusedLeases } from './checks/leaks';
import { gateway, peerCertificates } from './checks/ports';
import { authentication, certificateExpiry, clientCertificate, clockSkew, plainHttp } from './checks/security';
import { compaction, databaseSize, largeObjects, quotaUse, reclaimableSpace } from './checks/space';
import { versionKnownBad, versionSupported, versionsEqual } from './checks/versions';
import type { HealthFacts } from './healthFacts';
import type { CheckId, CheckStatus, HealthArea, HealthCheck, HealthReport } from './healthReport';
import { keepFindings } from './keepFindings';
import { type ThresholdChanges, thresholdsWith } from './thresholds';

const backups: Check<'backups'> = ({ backups: measured }) =>
  measured && { id: 'backups', theme: 'consistency', status: measured.status, measured };

const keyspaceChecks: readonly Check[] = [
  secretsEncryption,
  restoredRevision,
  apiServices,
  webhooks,
  undecodableObjects,
  undecryptableObjects,
  sharedAddresses,
  missingNamespaces,
  stuckDeletions,
  eventsShare,
  largeObjects,
  largestResource,
  backups,
];

const kineChecks: readonly Check[] = [kineReads, kineSize, compaction, plainHttp, ...keyspaceChecks];

/** By group. `checkViews` sorts them for display. */
const checks: readonly Check[] = [
  quorum,
  noVoter,
  forceNewCluster,
  endpointHealth,
  livez,
  readyz,
  advertisedAddresses,
  peerUrls,
  gateway,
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
  proposalTimeout,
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
  unusedLeases,
  openFiles,
  alarmCorrupt,
  hashKv,
  alarmOther,
  versionsEqual,
  versionSupported,
  versionKnownBad,
  certificateExpiry,
  peerCertificates,
  clientCertificate,
  authentication,
  plainHttp,
  ...keyspaceChecks,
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

/** Certificates are not among them, because an expired one stops the cluster. */
const aboutSecurity: ReadonlySet<CheckId> = new Set([
  'secretsEncryption',
  'authentication',
  'plainHttp',
  'versionsEqual',
  'versionSupported',
  'versionKnownBad',
]);

export function areaOfCheck(id: CheckId): HealthArea {
  return aboutSecurity.has(id) ? 'security' : 'operation';
}

/**
 * Evaluates the facts. The same facts always produce the same report. The report is plain data that can be serialized as
 * JSON.
 * @param only Omits the checks of the other area.
 * @param earlier The last report of this cluster. Its findings stay until the facts disprove them.
 */
export function evaluateHealth(
  facts: HealthFacts,
  changes: ThresholdChanges = {},
  only?: HealthArea,
  earlier?: HealthReport,
): HealthReport {
  const thresholds = thresholdsWith(changes);
  // Each check returns a result with its own id, so every result is a member of the union.
  const current = (facts.kine ? kineChecks : checks).flatMap(
    check => check(facts, thresholds) ?? [],
  ) as readonly HealthCheck[];
  const all = keepFindings(current, facts, earlier);
  const ofArea = (area: HealthArea) => all.filter(({ id }) => areaOfCheck(id) === area);
  const results = only ? ofArea(only) : all;
  const areas = only ? [only] : (['operation', 'security'] as const);
  return {
    verdict: decideVerdict(results),
    verdicts: Object.fromEntries(areas.map(area => [area, decideVerdict(ofArea(area))])),
    notChecked: results.filter(lacksProof).map(({ id }) => id),
    counts: countStatuses(results),
    checks: results,
    takenAt: facts.takenAt,
    durationMilliseconds: facts.durationMilliseconds,
    ...(facts.clusterId !== undefined && { clusterId: hex(facts.clusterId) }),
  };
}

export function countStatuses(results: readonly { readonly status: CheckStatus }[]): HealthReport['counts'] {
  const counts = { ok: 0, warning: 0, critical: 0, unknown: 0 };
  for (const { status } of results) {
    counts[status]++;
  }
  return counts;
}

function lacksProof({ id, status }: HealthCheck): boolean {
  return status === 'unknown' && provingHealth.has(id);
}

function decideVerdict(results: readonly HealthCheck[]): CheckStatus {
  const problem = (['critical', 'warning'] as const).find(status => results.some(result => result.status === status));
  return problem ?? (results.some(lacksProof) ? 'unknown' : 'ok');
}
