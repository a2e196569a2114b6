/** Ranks several clusters by how urgently they need attention. */

import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import { numberText, shortened } from '#report/messageText';

/**
 * The levels of urgency, highest first. Problems of availability rank above findings that can wait, such as those about
 * security.
 */
const urgencies = ['outage', 'threat', 'findings', 'fine', 'unchecked', 'closed'] as const;
export type Urgency = (typeof urgencies)[number];

export interface ClusterSummary {
  readonly urgency: Urgency;
  /** A few words, for example "9 Secrets in plaintext". Like all texts here, they can come from the cluster. */
  readonly summary: string;
  /** One sentence for each problem that the Overview shows, the most urgent first. */
  readonly problems: readonly string[];
  /** True if one of the problems is critical. Like an outage, that is shown in red. */
  readonly isCritical: boolean;
  /** When the facts of the summary were read, in milliseconds since 1970. Absent if they are followed. */
  readonly readAt?: number | undefined;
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
