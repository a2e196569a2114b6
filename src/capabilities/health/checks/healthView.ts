import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import type { ErrorCode } from '#core/base/errors';
import { usesPowerShell } from '#core/base/localShell';
import { shellWord } from '#core/base/shellQuoting';
import { sshHosts, wayText } from '#core/connections/connectionConfiguration';
import type { CheckAllowance, CheckLimit, CheckStatus, MemberFinding } from '#core/health/checkResult';
import { compareUrgency, isThreatToService } from '#core/health/checkTraits';
import { notAskedFact } from '#core/health/fact';
import type { HealthFacts, MemberFacts } from '#core/health/healthFacts';
import type { CheckId, CheckOf, HealthCheck } from '#core/health/healthReport';
import { findOutvoted } from '#core/health/judgeMembers';
import { needsSshToItsNode } from '#core/health/quorum';
import { spaceUses } from '#core/health/spaceUses';
import type { KnownConnections } from '#report/errors/knownConnections';
import { problemText } from '#report/errors/problemText';
import { etcdctlCommand } from '#report/etcdctlCommand';
import { withKubernetesAdvice } from '#report/kubernetesAdvice';
import { maxMembers } from '#report/membersView';
import { ageText } from '#report/messageText';
import { nameCommand } from '#report/nameCommand';
import { rootOnlyText } from '#report/rootOnlyText';
import { withoutPeriod } from '#report/sentences';
import { levelOfStatus, levelRanks } from '#report/verdictLevels';
import { type HealthResult, storesKubernetes } from './healthOutcome';
import { isOnKubernetesNodes, translateEtcdctl, writeOwnCommand } from './ownCommands';
import { checkTexts } from './texts/allCheckTexts';
import type { Advice, AdviceAction, Alert, CheckItem, CheckText, CheckTexts, Cluster } from './texts/checkText';
import { limitText, quantityText } from './texts/measureText';

/** What is needed to describe a result. */
export interface Wording {
  readonly connections: KnownConnections;
}

/** The finding of a check for one member. All of it is plain text and can come from the cluster. */
export interface MemberView {
  readonly name: string;
  readonly endpoint: string;
  readonly status: CheckStatus;
  readonly said: string;
}

/** The text of one check: plain text, except for `why` and `advice`. */
export interface CheckView {
  readonly id: CheckId;
  readonly status: CheckStatus;
  readonly name: string;
  /** The finding, or the reason why it is unknown. */
  readonly found: string;
  readonly items: readonly CheckItem[];
  readonly members: readonly MemberView[];
  readonly limit?: string;
  /** Markdown without text from the cluster. */
  readonly why: string;
  readonly advice: Advice;
  /** The buttons, in the order of their use. */
  readonly remedies: readonly AdviceAction[];
  readonly alert: Alert | undefined;
  /** A check that has no view, because this one states its finding too. */
  readonly includes?: CheckId;
}

/**
 * Returns the texts of the checks in a report, the most severe first. A member that is down is one finding, with its
 * name.
 */
export function checkViews(result: HealthResult, wording: Wording): readonly CheckView[] {
  const texts = checkTexts();
  const cluster = clusterOf(result);
  const { facts } = result;
  const views = inOrder(result.report.checks).map(check =>
    viewOf(check, textOf(check, texts), { cluster, facts, wording }),
  );
  if (!isQuorumExplained(result.report.checks)) {
    return views;
  }
  const alert = views.find(({ id }) => id === 'quorum')?.alert;
  return views
    .filter(({ id }) => id !== 'quorum')
    .map(view => (view.id === 'endpointHealth' ? { ...view, alert, includes: 'quorum' } : view));
}

/**
 * Returns true if the finding about the members says all that the one about the quorum does: who is missing, and how
 * many more can fail.
 */
function isQuorumExplained(checks: readonly HealthCheck[]): boolean {
  const quorum = checks.find(check => check.id === 'quorum');
  const members = checks.find(check => check.id === 'endpointHealth');
  return (
    quorum?.status === 'warning' &&
    members?.status === 'warning' &&
    members.measured?.unavailable?.tolerance !== undefined
  );
}

function textOf<Id extends CheckId>({ id }: Pick<CheckOf<Id>, 'id'>, texts: CheckTexts): CheckText<Id> {
  return texts[id];
}

/** Returns why a check could not read all of its facts; undefined if nothing prevented that. */
function explainProblem(
  { members = [], problem }: Pick<HealthCheck, 'members' | 'problem'>,
  { facts, wording }: Pick<MemberContext, 'facts' | 'wording'>,
): string | undefined {
  // Prefers the problem of a member that is reachable: unreachable members are reported by another check.
  const cause = members.find(finding => finding.endpoint !== undefined && finding.problem)?.problem ?? problem;
  const isAnyReachable = facts.members.some(({ endpoint }) => endpoint !== undefined);
  const isForRoot =
    cause?.code === 'auth.permissionDenied' && facts.members.some(({ status }) => status.problem?.code === cause.code);
  if (isForRoot) {
    return rootOnlyText();
  }
  return cause || !isAnyReachable
    ? problemText(cause ?? notAskedFact('memberUnreachable').problem, wording).sentence
    : undefined;
}

function viewOf<Id extends CheckId>(
  check: CheckOf<Id>,
  text: CheckText<Id>,
  { cluster, facts, wording }: { readonly cluster: Cluster } & MemberContext,
): CheckView {
  const { id, status, measured, members = [], threshold, foundAt } = check;
  const found = measured === undefined ? undefined : text.found(measured, check);
  const reason = explainProblem(check, { facts, wording });
  const seen = check.isSample && found !== undefined ? describeSample(found, text.fullCheck) : found;
  const sentence = (status === 'unknown' ? (reason ?? seen) : (found ?? reason)) ?? l10n.t('This is unknown.');
  const advice = text.advice(check, cluster);
  return {
    id,
    status,
    name: text.name,
    found:
      foundAt === undefined
        ? sentence
        : l10n.t('{0} (found {1}, could not be checked again)', withoutPeriod(sentence), ageText(foundAt)),
    items: measured === undefined ? [] : (text.items?.(measured) ?? []),
    members: members.map(member => memberView(member, text, check, { facts, wording })).sort(byName),
    ...(threshold && hasNumber(threshold) && { limit: limitOf(threshold, check.allowance, text) }),
    why: withKubernetesAdvice(cluster.hasKubernetes, text.why, text.whyInKubernetes),
    advice,
    remedies: advice.remedies ?? text.usualRemedies,
    alert: status === 'warning' || status === 'critical' ? text.alerts[status] : undefined,
  };
}

/** Adds to the result of a sample how to check everything. */
function describeSample(found: string, fullCheck: CheckText<CheckId>['fullCheck']): string {
  return fullCheck
    ? `${withoutPeriod(found)}. ${l10n.t('To check everything, run {0}.', nameCommand(fullCheck))}`
    : found;
}

function limitOf<Id extends CheckId>(
  threshold: CheckLimit,
  allowance: CheckAllowance | undefined,
  text: CheckText<Id>,
): string {
  const amount = allowance && quantityText(allowance.value, allowance.unit);
  return limitText(threshold, amount && (text.allowance?.(amount) ?? amount));
}

function hasNumber({ warning, critical }: CheckLimit): boolean {
  return warning !== undefined || critical !== undefined;
}

interface MemberContext {
  readonly facts: HealthFacts;
  readonly wording: Wording;
}

function memberView<Id extends CheckId>(
  finding: MemberFinding,
  { said }: CheckText<Id>,
  { threshold }: CheckOf<Id>,
  { facts, wording }: MemberContext,
): MemberView {
  const { memberId, name, endpoint, status, value, basis, details = [], problem } = finding;
  const words = said
    ? [said(finding)]
    : presentItems([
        value === undefined || threshold === undefined ? undefined : quantityText(value, threshold.unit),
        ...details,
      ]);
  const rest = presentItems([
    basis === 'sinceStart' && l10n.t('since it started'),
    problem !== undefined && problemText(problem, wording).summary,
  ]);
  return {
    name: name || memberId,
    endpoint: endpoint ?? addressOf(facts, memberId),
    status,
    said: [...words.filter(word => word !== ''), ...rest].join(', '),
  };
}

/** Returns the configured endpoint of a member that does not respond, or the client URL that it advertises. */
function addressOf({ members }: HealthFacts, memberId: string): string {
  const member = members.find(({ id }) => id.toString(16) === memberId);
  return member?.endpoints[0]?.url ?? member?.clientUrls[0] ?? '';
}

/** Returns an address of each member. If the members are unknown, those of the connection. */
function addressesOf(configured: readonly string[], facts: HealthFacts): readonly string[] {
  const known = facts.members
    .filter(member => !needsSshToItsNode(member))
    .map(({ id }) => addressOf(facts, id.toString(16)))
    .filter(address => address !== '');
  return known.length > 0 ? known : configured;
}

/** Compares names, with numbers by value: etcd-2 comes before etcd-10. */
export function byName(a: { readonly name: string }, b: { readonly name: string }): number {
  return a.name.localeCompare(b.name, 'en', { numeric: true });
}

function clusterOf(result: HealthResult): Cluster {
  const { configuration, facts } = result;
  const leader = facts.leader?.toString(16);
  // With several hosts, the commands begin with ssh.
  const runsHere = wayText(configuration) === undefined || sshHosts(configuration).length > 1;
  const reached = facts.members.flatMap(({ endpoint }) => endpoint ?? []);
  const own = facts.configuredEndpoints.filter(endpoint => reached.includes(endpoint));
  // A command for the whole cluster needs an endpoint that responds, even if it is not one of the connection.
  const [responding] = [own, reached].filter(({ length }) => length > 0);
  const usesOwnCommands = isOnKubernetesNodes(result);
  return {
    etcdctl: (args, endpoint) => {
      if (!usesOwnCommands) {
        return etcdctlCommand(args, configuration, endpoint === undefined ? responding : endpoint.split(','));
      }
      const member = facts.members.find(each => endpoint !== undefined && each.endpoint === endpoint);
      return writeOwnCommand(result, translateEtcdctl(args, member?.id.toString(16)));
    },
    usesOwnCommands,
    addresses: addressesOf(facts.configuredEndpoints, facts),
    members: facts.members.flatMap(({ id, endpoint, isLearner }) =>
      endpoint === undefined || isLearner ? [] : [{ memberId: id.toString(16), endpoint }],
    ),
    hasQuorum: facts.quorum?.isProven !== false,
    hasInvalidCertificate: facts.members.some(({ status }) => invalidCertificate.has(status.problem?.code)),
    outvoted: findOutvoted(facts).map(member => identifyMember(member, facts)),
    onNodes: (command, args = []) =>
      ['etcdscope', command, ...listHostOptions(result), ...args.map(shellWord)].join(' '),
    isKine: facts.kine !== undefined,
    hasTls: reached.every(endpoint => endpoint.startsWith('https:')),
    isFullOfCurrentData: isFullOfCurrentData(facts),
    statusOf: id => result.report.checks.find(check => check.id === id)?.status ?? 'unknown',
    hasKubernetes: storesKubernetes(result),
    asksForPassword: configuration.username !== undefined,
    isForPowerShell: usesPowerShell() && runsHere,
    ...(leader !== undefined && { leader }),
  };
}

/** Returns the name of a member, or its ID if the name is ambiguous, or would not be one word in a list. */
function identifyMember({ id, name }: MemberFacts, { members }: HealthFacts): string {
  const isUsable = /^\w[\w.-]*$/.test(name) && members.filter(other => other.name === name).length === 1;
  return isUsable ? name : id.toString(16);
}

/** Returns one `--ssh` for each member: the hosts of the connection if it has them all, or else placeholders. */
function listHostOptions({ configuration, facts }: HealthResult): readonly string[] {
  const hosts = sshHosts(configuration);
  const started = facts.members.filter(({ isStarted }) => isStarted).slice(0, maxMembers);
  const all = hosts.length >= started.length ? hosts : started.map((_, index) => `NODE${index + 1}`);
  return all.map(host => `--ssh ${shellWord(host)}`);
}

/** bbolt needs up to twice the size of its values, so little can be freed if they take most of the file. */
function isFullOfCurrentData(facts: HealthFacts): boolean {
  const current = spaceUses(facts).reduce((sum, { estimatedBytes }) => sum + estimatedBytes, 0);
  const sizes = facts.members.flatMap(({ status }) => (status.value ? [Number(status.value.databaseSize)] : []));
  return sizes.length > 0 && current > 0.6 * Math.max(...sizes);
}

const invalidCertificate: ReadonlySet<unknown> = new Set<ErrorCode>([
  'tls.wrongHost',
  'tls.invalidCertificate',
  'tls.expired',
  'tls.notYetValid',
]);

/**
 * Returns the checks in display order: threats to the service first, then by severity, then by urgency. A member that
 * is down is only a warning, but more urgent than plaintext Secrets, which stay critical until they are encrypted.
 */
function inOrder(checks: readonly HealthCheck[]): readonly HealthCheck[] {
  return checks.toSorted(
    (a, b) =>
      Number(isThreatToService(b)) - Number(isThreatToService(a)) ||
      levelRanks[levelOfStatus(a.status)] - levelRanks[levelOfStatus(b.status)] ||
      compareUrgency(a.id, b.id),
  );
}
