import { checkViews } from '#capabilities/health/checks/healthView';
import { presentItems } from '#core/base/collections';
import type { CheckTheme } from '#core/health/checkResult';
import { compareUrgency, findCheck } from '#core/health/checkTraits';
import type { CheckId, CheckMeasures, HealthCheck } from '#core/health/healthReport';
import { defaultThresholds } from '#core/health/thresholds';
import { wording } from '#test/unit/health/reportText';
import { checkIds, sampleCheck, sampleResult } from '#test/unit/health/samples';
import { escapeText, joinPage, textBlock } from './page';

const themes: Readonly<Record<CheckTheme, string>> = {
  availability: 'Availability',
  consensus: 'Consensus',
  latency: 'Latency',
  disk: 'Disks',
  space: 'Space',
  consistency: 'Consistency',
  versions: 'Versions',
  security: 'Security',
  kubernetes: 'Kubernetes',
};

/** What etcd, its clients or the API server print about the same problem. People search for these words. */
const messages: { readonly [Id in CheckId]?: readonly string[] } = {
  alarmCorrupt: ['etcdserver: corrupt cluster', 'alarm:CORRUPT'],
  alarmNoSpace: ['etcdserver: mvcc: database space exceeded', 'alarm:NOSPACE'],
  appliedLag: ['etcdserver: too many requests'],
  certificateExpiry: ['x509: certificate has expired or is not yet valid'],
  clientCertificate: ['remote error: tls: expired certificate'],
  clockSkew: ['prober found high clock drift'],
  endpointHealth: ['failed to commit proposal: context deadline exceeded', 'prober detected unhealthy status'],
  hashKv: ['found data inconsistency with peers'],
  largeObjects: ['etcdserver: request is too large'],
  leaderAgreement: ['etcdserver: no leader'],
  leaderChanges: ['etcdserver: leader changed', 'leader failed to send out heartbeat on time'],
  learners: ['etcdserver: too many learner members in cluster'],
  openFiles: ['too many open files'],
  proposalTimeout: ['etcdserver: request timed out'],
  quorum: ['context deadline exceeded', 'etcdserver: no leader'],
  readLatency: ['waiting for ReadIndex response took too long'],
  requestLatency: ['apply request took too long'],
  restoredRevision: ['Too large resource version'],
  undecryptableObjects: ['unable to transform key', 'no matching prefix found'],
  walFsync: ['slow fdatasync'],
  webhooks: ['failed calling webhook'],
};

/** Replaces those samples of the tests that are no typical finding. */
const measures: Partial<CheckMeasures> = {
  quorum: { voters: 3, quorum: 2, reachable: 1, notAsked: 0, tolerance: -1, isProven: false },
  forceNewCluster: { names: ['cp-2'] },
  proposalsFailed: { worst: 75 },
};

function describeCheck(id: CheckId): readonly string[] {
  // A member that has never started is known only by its peer URL.
  const details = id === 'unstartedMembers' ? { details: ['https://10.0.0.2:2380'] } : {};
  const member = { memberId: '2', name: 'cp-2', status: 'critical', ...details } as const;
  const check = { ...sampleCheck(id, 'critical', [member]), ...(measures[id] && { measured: measures[id] }) };
  const [view] = checkViews(sampleResult([check as HealthCheck]), wording);
  if (!view) {
    throw new Error(`The check ${id} has no text.`);
  }
  const lines = presentItems([
    `- **ID:** \`${id}\``,
    `- **Example of a finding:** ${escapeText(view.found)}`,
    view.limit !== undefined && id in defaultThresholds && `- **Default limits:** ${view.limit}`,
    `- **What to do:** ${view.advice.text}`,
  ]);
  const seen = messages[id];
  const quoted = seen ? ['Messages that you may see:', textBlock(seen.join('\n'))] : [];
  const { commands = [] } = view.advice;
  const commandBlock = commands.length > 0 ? textBlock(commands.join('\n')) : '';
  return [`### ${view.name}`, view.why, lines.join('\n'), commandBlock, ...quoted];
}

/** Returns `docs/reference/health-checks.md`, from the texts of the checks for an example of each finding. */
export function createHealthChecksPage(): string {
  const sections = Object.entries(themes).flatMap(([theme, title]) => {
    const ids = checkIds.filter(id => findCheck(id).theme === theme).sort(compareUrgency);
    return [`## Checks: ${title}`, ...ids.flatMap(describeCheck)];
  });
  return joinPage('Health checks', [
    `These are the ${checkIds.length} checks of **etcd: Run Health Check** and \`etcdscope health\`. To run them, see [Check the health of a cluster](../how-to/check-health.md).`,
    'The findings on this page are examples. In a real report, the advice and the commands fit your cluster. To change a limit, use its ID in the [setting](settings.md) `etcdscope.health.thresholds`.',
    ...sections,
  ]);
}
