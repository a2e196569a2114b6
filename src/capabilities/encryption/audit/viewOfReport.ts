import * as l10n from '@vscode/l10n';
import { getOrCreate, presentItems } from '#core/base/collections';
import {
  type AuditReport,
  otherEntriesName,
  type ProviderCount,
  type ResourceAudit,
} from '#core/encryption/auditReport';
import { numberText, shortened } from '#report/messageText';
import { atRestText, encryptedState, plaintext } from './atRestState';
import { lacksKubernetes, type VerdictContext, verdictText } from './auditVerdict';
import {
  type AtRestState,
  type AuditView,
  atRestStates,
  type GroupView,
  type ResourceView,
  type Segment,
} from './auditView';
import { type AuditedSource, findingView } from './findingTexts';

/** What is needed to show a report. */
type AuditContext = AuditedSource & VerdictContext;

/** The maximum numbers of items that the panel displays at a time. The rest is summarized. */
const maxResources = 500;
const maxFindings = 200;
const maxNamespaces = 1_000;
/** The maximum number of segments in the bar of a resource. */
const maxSegments = 200;

/** Returns the report as the panel shows it: the same figures, with text. */
export function viewOfReport(report: AuditReport, context: AuditContext): AuditView {
  const verdict = verdictText(report, context);
  const findings = lacksKubernetes(report) ? [] : report.findings.filter(finding => !isRepetition(finding, report));
  const namespaces = namespacesOf(report, context);
  const limits = presentItems([
    findings.length > maxFindings &&
      l10n.t('{0} of {1} findings are listed.', numberText(maxFindings), numberText(findings.length)),
    report.resources.length > maxResources &&
      l10n.t('{0} of {1} resources are listed.', numberText(maxResources), numberText(report.resources.length)),
    namespaces.length > maxNamespaces &&
      l10n.t('{0} of {1} namespaces are listed.', numberText(maxNamespaces), numberText(namespaces.length)),
  ]);
  const detail = [verdict.detail, ...limits, l10n.t('The report in JSON has all of them.')].join(' ').trim();
  return {
    verdict: limits.length > 0 ? { ...verdict, detail } : verdict,
    resources: report.resources.slice(0, maxResources).map(resource => viewOfResource(resource, context)),
    findings: findings.slice(0, maxFindings).map(finding => findingView(finding, { ...context, report })),
    namespaces: namespaces.slice(0, maxNamespaces),
    types: typesOf(report, context),
  };
}

/**
 * Returns true for a violation of the policy that consists of exactly the plaintext objects, which have their own
 * finding.
 */
function isRepetition(
  { code, resource, count, facts }: AuditReport['findings'][number],
  { findings }: AuditReport,
): boolean {
  return (
    code === 'policyViolated' &&
    facts?.providers === '' &&
    findings.some(
      other =>
        other.code === 'plaintextObjects' &&
        other.severity === 'critical' &&
        other.resource === resource &&
        other.count === count,
    )
  );
}

function viewOfResource(audit: ResourceAudit, context: AuditContext): ResourceView {
  return {
    name: shortened(audit.resource),
    segments: audit.byProvider
      .flatMap(count => segmentsOf(audit.resource, count, context))
      .toSorted((a, b) => severityOf(b) - severityOf(a))
      .slice(0, maxSegments),
  };
}

/**
 * Returns the rank of a segment. The most severe come first, so that they are not cut off if there are many segments.
 */
function severityOf({ state }: Segment): number {
  return ['stale', 'unreadable', 'plaintext'].indexOf(state);
}

/** Returns the label of a provider, and the state of its objects that are neither stale nor unreadable. */
function describeProvider(
  resource: string,
  count: ProviderCount,
  { isExpected, hasConfiguration }: AuditContext,
): Pick<Segment, 'label' | 'state'> {
  if (count.provider === plaintext) {
    return isExpected(resource)
      ? { label: l10n.t('plaintext'), state: 'plaintext' }
      : { label: l10n.t('not encrypted'), state: 'plain' };
  }
  return {
    label:
      count.provider === otherEntriesName
        ? l10n.t('other keys')
        : shortened(atRestText(count)) || l10n.t('unreadable envelope'),
    state: encryptedState(hasConfiguration && canDecrypt(count)),
  };
}

const maxProviderLength = 200;

/** Returns the segments of one provider and key, one for each state. */
function segmentsOf(resource: string, count: ProviderCount, context: AuditContext): readonly Segment[] {
  const { provider, merelyStale = 0, unreadable = 0 } = count;
  const { label, state: rest } = describeProvider(resource, count, context);
  const of = (state: AtRestState, some: number, note: string): Segment => ({
    label: note === '' ? label : `${label} · ${note}`,
    provider: provider.slice(0, maxProviderLength),
    state,
    count: some,
  });
  // Each object is counted once, with its most severe state.
  return [
    of(rest, count.count - merelyStale - unreadable, ''),
    of('stale', merelyStale, l10n.t('stale')),
    of('unreadable', unreadable, l10n.t('unreadable')),
  ].filter(segment => segment.count > 0);
}

/** Without its plugin, a value of KMS only has a label. */
function canDecrypt({ provider, verified = 0 }: ProviderCount): boolean {
  return provider !== 'kms' || verified > 0;
}

/** Returns the counts by namespace over all resources, namespaces with problems first. */
function namespacesOf(
  { resources }: AuditReport,
  { isExpected, hasConfiguration }: AuditContext,
): readonly GroupView[] {
  const groups = new Map<string, Record<AtRestState, number>>();
  for (const { resource, namespaces, byProvider } of resources) {
    const encrypted = encryptedState(hasConfiguration && byProvider.every(canDecrypt));
    for (const each of namespaces) {
      const { namespace, total, merelyStale = 0, unreadable = 0, unreadablePlaintext = 0 } = each;
      const counts = getOrCreate(groups, namespace, noCounts);
      const plain = each.plaintext - unreadablePlaintext;
      counts[isExpected(resource) ? 'plaintext' : 'plain'] += plain;
      counts.stale += merelyStale;
      counts.unreadable += unreadable;
      counts[encrypted] += total - plain - merelyStale - unreadable;
    }
  }
  return [...groups]
    .map(([name, counts]) => groupOf(name, counts))
    .sort((a, b) => wrongIn(b) - wrongIn(a) || b.total - a.total || (a.name < b.name ? -1 : 1));
}

function typesOf({ resources }: AuditReport, { hasConfiguration }: AuditContext): readonly GroupView[] {
  return resources
    .flatMap(({ secretTypes = [], byProvider }) => {
      const encrypted = encryptedState(hasConfiguration && byProvider.every(canDecrypt));
      return secretTypes.map(({ type, total, plaintext: plain }) =>
        groupOf(type, { ...noCounts(), plaintext: plain, [encrypted]: Math.max(0, total - plain) }),
      );
    })
    .slice(0, 200);
}

function noCounts(): Record<AtRestState, number> {
  return { encrypted: 0, labelled: 0, stale: 0, unreadable: 0, plaintext: 0, plain: 0 };
}

function groupOf(name: string, counts: Record<AtRestState, number>): GroupView {
  return { name: shortened(name), counts, total: atRestStates.reduce((sum, state) => sum + counts[state], 0) };
}

function wrongIn({ counts }: GroupView): number {
  return counts.plaintext + counts.unreadable + counts.stale;
}
