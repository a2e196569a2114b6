import type { HealthResult } from '#capabilities/health/checks/healthOutcome';
import type { MemberStatus } from '#core/etcd/memberStatus';
import type { CheckStatus, MemberFinding } from '#core/health/checkResult';
import { areaOfCheck } from '#core/health/checkTraits';
import { knownFact, notAskedFact } from '#core/health/fact';
import type { HealthFacts, MemberFacts } from '#core/health/healthFacts';
import type { CheckId, CheckMeasures, CheckOf, HealthCheck, HealthReport } from '#core/health/healthReport';
import { worstStatus } from '#core/health/internal/checks/checkTools';
import { defaultThresholds } from '#core/health/thresholds';

/** What each check may have measured: a new check has no text to be tested until it stands here. */
export const sampleMeasures: CheckMeasures = {
  endpointHealth: { healthy: 2, members: 3 },
  livez: { ok: 2, asked: 3 },
  readyz: { ok: 2, asked: 3 },
  advertisedAddresses: { tried: 3, failed: 1 },
  peerUrls: { unreached: 1 },
  quorum: { voters: 3, quorum: 2, reachable: 2, notAsked: 0, tolerance: 0, isProven: true },
  memberCount: { voters: 4 },
  unstartedMembers: { unstarted: 1, learners: 0 },
  unusedEndpoints: { endpoints: ['https://10.0.0.9:2379'] },
  learners: { learners: 1, voters: 3 },
  proposalTimeout: { name: 'm1' },
  leaderAgreement: { leaders: ['1', '2'], withoutLeader: 0 },
  leaderChanges: { worst: 4 },
  raftTerm: { terms: ['7', '8'] },
  raftIndexLag: { worst: 6000 },
  appliedLag: { worst: 6000 },
  readLatency: { worst: 612.4 },
  peerRoundTrip: { worst: 51 },
  requestLatency: { worst: 1234 },
  walFsync: { worst: 64 },
  backendCommit: { worst: 128 },
  proposalsFailed: { worst: 0.5 },
  proposalsPending: { worst: 6 },
  quotaUse: { worst: 0.93 },
  databaseSize: { worst: 3 * 1024 ** 3 },
  reclaimableSpace: { worst: 0.61 },
  compaction: { revisions: 123_456, compactRevision: '1000', currentRevision: '124456', oldestAge: 90_000 },
  alarmNoSpace: { raised: 1 },
  alarmCorrupt: { raised: 1 },
  alarmOther: { raised: 1 },
  hashKv: { revision: '124456', hashes: 2, compared: 3 },
  versionsEqual: { versions: ['3.5.30', '3.4.23'] },
  versionSupported: { versions: ['3.4.23'] },
  versionKnownBad: { advisories: ['GHSA-xg4h-6gfc-h4m8'], notes: [], checkedOn: '2026-04-06', age: 30 },
  certificateExpiry: { worst: 5.5 },
  clientCertificate: { days: 5.5 },
  clockSkew: { least: 1500, max: 2600 },
  authentication: { isEnabled: false, acceptsNoCertificate: true },
  plainHttp: { endpoints: ['http://10.0.0.1:2379'] },
  memberNodes: { missing: 1 },
  apiServices: {
    unavailable: [{ name: 'v1beta1.metrics.k8s.io', service: 'kube-system/metrics-server', reason: 'ServiceNotFound' }],
  },
  webhooks: {
    byUrl: [],
    isWhole: true,
    dead: [
      {
        resource: 'validatingwebhookconfigurations',
        name: 'policy',
        service: 'policy/hook',
        reason: 'ServiceNotFound',
      },
    ],
  },
  undecodableObjects: { count: 2, objects: [{ key: '/registry/pods/shop/web', count: 2, cause: '' }], isWhole: true },
  undecryptableObjects: {
    count: 1,
    objects: [{ key: '/registry/secrets/shop/a', count: 1, cause: 'key0' }],
    isWhole: true,
  },
  sharedAddresses: {
    count: 1,
    objects: [{ key: '/registry/services/specs/shop/a', count: 1, cause: '30080' }],
    isWhole: true,
  },
  missingNamespaces: { count: 1, objects: [{ key: '/registry/pods/shop/a', count: 1, cause: 'shop' }], isWhole: true },
  backups: { status: 'warning', sentence: 'The newest backup is too old', detail: 'It is 3 days old.' },
  publishedKeys: { names: ['key1'] },
  forceNewCluster: { names: ['a'] },
  noVoter: { learners: 1 },
  stuckDeletions: {
    count: 1,
    objects: [{ key: '/registry/namespaces/shop', count: 1, cause: 'example.com/a' }],
    isWhole: true,
  },
  peerCertificates: { worst: 5, wrongHosts: 0 },
  gateway: { state: 'fails', names: ['member1'] },
  unusedLeases: { leases: 15_000, keys: 200 },
  openFiles: { worst: 0.9 },
  kineReads: { worst: 800 },
  kineSize: { worst: 3_000_000_000 },
  restoredRevision: { revision: '1469', isProven: true },
  secretsEncryption: { count: 25, sampled: 25, plaintext: 9, hasEncrypted: false },
  eventsShare: { share: 0.7, count: 120_000, estimatedBytes: 90_000_000 },
  largeObjects: {
    count: 1234,
    sampled: 100,
    largest: 1_400_000,
    objects: [{ key: '/registry/configmaps/shop/big', resource: 'configmaps', size: 1_400_000 }],
  },
  largestResource: { resource: 'replicasets.apps', count: 40_000, estimatedBytes: 400_000_000, share: 0.85 },
};

export const checkIds = Object.keys(sampleMeasures) as readonly CheckId[];

export function sampleCheck(id: CheckId, status: CheckStatus, members?: readonly MemberFinding[]): HealthCheck {
  const threshold = Object.entries(defaultThresholds).find(([name]) => name === id)?.[1];
  const check: CheckOf<CheckId> = {
    id,
    theme: 'availability',
    status,
    ...(status === 'unknown'
      ? { problem: { code: 'notAsked', facts: { reason: 'memberUnreachable' } } }
      : { measured: sampleMeasures[id] }),
    ...(threshold && { threshold }),
    ...(members && { members }),
  };
  return check as HealthCheck;
}

export function sampleReport(checks: readonly HealthCheck[]): HealthReport {
  const counts = { ok: 0, warning: 0, critical: 0, unknown: 0 };
  for (const { status } of checks) {
    counts[status]++;
  }
  const verdict = (['critical', 'warning', 'ok'] as const).find(status => counts[status] > 0) ?? 'unknown';
  const verdicts = Object.fromEntries(
    checks
      .map(({ id }) => areaOfCheck(id))
      .map(area => [area, worstStatus(checks.filter(({ id }) => areaOfCheck(id) === area).map(check => check.status))]),
  );
  return {
    verdict,
    verdicts,
    notChecked: [],
    counts,
    checks,
    takenAt: Date.UTC(2026, 4, 6, 3, 7, 8),
    durationMilliseconds: 812,
  };
}

const status: MemberStatus = {
  header: { clusterId: 7n, memberId: 0x8e9e05c52164694dn, revision: 124456n, raftTerm: 7n },
  version: '3.5.30',
  databaseSize: 1_900_000_000n,
  databaseSizeInUse: 700_000_000n,
  leader: 0x8e9e05c52164694dn,
  raftIndex: 130_001n,
  raftTerm: 7n,
  raftAppliedIndex: 130_001n,
  isLearner: false,
  errors: [],
};

export function sampleMember(changes: Partial<MemberFacts> = {}): MemberFacts {
  return {
    id: 0x8e9e05c52164694dn,
    name: 'etcd-1',
    peerUrls: ['https://10.0.0.1:2380'],
    clientUrls: ['https://10.0.0.1:2379'],
    isLearner: false,
    isStarted: true,
    endpoints: [{ url: 'https://10.0.0.1:2379', isConfigured: true, isAdvertised: true }],
    endpoint: 'https://10.0.0.1:2379',
    status: knownFact(status),
    role: 'leader',
    linearizableRead: knownFact(1.7),
    serializableRead: knownFact(0.4),
    alarms: [],
    metrics: notAskedFact('notWanted'),
    clock: notAskedFact('notWanted'),
    ...changes,
  };
}

export function sampleStatus(changes: Partial<MemberStatus>): MemberStatus {
  return { ...status, ...changes };
}

export function sampleResult(checks: readonly HealthCheck[], facts: Partial<HealthFacts> = {}): HealthResult {
  const report = sampleReport(checks);
  return {
    kind: 'examined',
    configuration: { id: 'prod', name: 'production', endpoints: ['https://10.0.0.1:2379'] },
    report,
    facts: {
      takenAt: report.takenAt,
      durationMilliseconds: report.durationMilliseconds,
      configuredEndpoints: ['https://10.0.0.1:2379'],
      memberList: knownFact([]),
      members: [sampleMember()],
      unmatchedEndpoints: [],
      leader: 0x8e9e05c52164694dn,
      hasCredentials: false,
      hasClientCertificate: true,
      alarmList: knownFact([]),
      authentication: knownFact({ isEnabled: false }),
      consistency: knownFact({ revision: 124456n }),
      compaction: knownFact({ currentRevision: 124456n, compactRevision: 1000n }),
      ...facts,
    },
  };
}
