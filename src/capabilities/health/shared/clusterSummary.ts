/** Ranks several clusters by how urgently they need attention. */

import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import { nameText, numberText, shortened } from '#report/messageText';

/**
 * The levels of urgency, highest first. Problems of availability rank above findings that can wait, such as those about
 * security.
 */
const urgencies = ['outage', 'threat', 'findings', 'fine', 'unchecked', 'closed'] as const;
export type Urgency = (typeof urgencies)[number];

/** The last result of one kind of check of a cluster. All texts can come from the cluster. */
export interface CheckResult {
  /** A few words, for example "9 Secrets in plaintext". */
  readonly summary: string;
  /** A problem that can become an outage, in a few words. The summary names it even if there are other problems. */
  readonly threat?: string | undefined;
  /** One sentence for each problem, the most severe first. */
  readonly problems: readonly string[];
  /** True if one of them is that Secrets are in plaintext, which both the health check and the audit find. */
  readonly hasPlaintext?: boolean;
  /** True for a check of one subject, whose good result says nothing about the health of the cluster. */
  readonly isPartial?: boolean;
  /** True for a lost quorum or an alarm: etcd does not accept writes, or its data must not be trusted. */
  readonly isOutage: boolean;
  /** True if one of the problems is critical. Like an outage, that is shown in red. */
  readonly isCritical?: boolean;
}

/** What the connection itself knows, without a check. */
export interface ConnectionSigns {
  readonly isClosed: boolean;
  /** Why the cluster refuses writes, in a few words. */
  readonly outage?: string | undefined;
  /** Why connecting has failed, in a few words. The cluster itself may be fine. */
  readonly failure?: string | undefined;
  /** The names of the members that do not answer. */
  readonly unreachable: readonly string[];
}

export interface ClusterSummary {
  readonly urgency: Urgency;
  readonly summary: string;
}

/** The maximum length of a summary, in characters. A longer one is replaced with the number of problems. */
const maxSummary = 30;

/** Sorts results, the most severe first. */
export function bySeverity<Result extends CheckResult>(results: readonly Result[]): readonly Result[] {
  return results.toSorted((a, b) => rankSeverity(b) - rankSeverity(a));
}

function rankSeverity({ isOutage, problems }: CheckResult): number {
  if (isOutage) {
    return 2;
  }
  return problems.length > 0 ? 1 : 0;
}

export function summaryOfCluster(signs: ConnectionSigns, results: readonly CheckResult[]): ClusterSummary {
  const checked = summaryOfChecks(bySeverity(results));
  if (signs.isClosed) {
    return { urgency: 'closed', summary: results.length > 0 ? checked.summary : l10n.t('disconnected') };
  }
  const { outage, failure, unreachable } = signs;
  const missing =
    unreachable.length > 1
      ? l10n.t('{0} members not reachable', numberText(unreachable.length))
      : unreachable.map(name => l10n.t('{0} not reachable', nameText(name)))[0];
  const threat = failure ?? missing;
  const signed: readonly ClusterSummary[] = presentItems([
    outage !== undefined && ({ urgency: 'outage', summary: outage } as const),
    threat !== undefined && ({ urgency: 'threat', summary: threat } as const),
  ]);
  return byUrgency([checked, ...signed])[0] ?? checked;
}

function summaryOfChecks(results: readonly CheckResult[]): ClusterSummary {
  const [worst] = results;
  if (!worst) {
    return { urgency: 'unchecked', summary: l10n.t('not checked') };
  }
  const repeated = results.filter(({ hasPlaintext }) => hasPlaintext).slice(1).length;
  const count = results.reduce((sum, { problems }) => sum + problems.length, 0) - repeated;
  if (worst.isOutage || count === 0) {
    const calm = results.every(({ isPartial }) => isPartial) ? 'unchecked' : 'fine';
    return { urgency: worst.isOutage ? 'outage' : calm, summary: shortened(worst.summary) };
  }
  const threat = results.find(result => result.threat)?.threat;
  if (threat) {
    const summary = count === 1 ? threat : l10n.t('{0}, {1} more', threat, numberText(count - 1));
    return { urgency: 'threat', summary };
  }
  const one = worst.summary.length <= maxSummary ? worst.summary : l10n.t('1 problem');
  return { urgency: 'findings', summary: count === 1 ? one : l10n.t('{0} problems', numberText(count)) };
}

/** Sorts clusters, the most urgent first. */
export function byUrgency<Each extends ClusterSummary>(standings: readonly Each[]): readonly Each[] {
  return standings.toSorted((a, b) => urgencies.indexOf(a.urgency) - urgencies.indexOf(b.urgency));
}

export function isAboutAvailability({ urgency }: ClusterSummary): boolean {
  return urgency === 'outage' || urgency === 'threat';
}

/**
 * Returns one line about all clusters. It names the most urgent one if its availability is in danger, and counts the
 * others.
 */
export function allClustersText(standings: readonly (ClusterSummary & { readonly name: string })[]): string {
  const [first, ...others] = byUrgency(standings).filter(isAboutAvailability);
  const counted = (urgency: Urgency, text: (count: string) => string) => {
    const { length } = standings.filter(each => each.urgency === urgency);
    return length > 0 ? [text(numberText(length))] : [];
  };
  return presentItems([
    first && `${shortened(first.name)}: ${first.summary}`,
    others.length > 0 && l10n.t('{0} more down or at risk', numberText(others.length)),
    ...counted('findings', count => l10n.t('{0} with findings', count)),
    ...counted('fine', count => l10n.t('{0} without findings', count)),
    ...counted('unchecked', count => l10n.t('{0} not checked', count)),
    ...counted('closed', count => l10n.t('{0} not connected', count)),
  ]).join(' · ');
}
