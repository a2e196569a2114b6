import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import type { CheckStatus } from '#core/health/checkResult';
import type { ClusterFacts } from '#core/health/healthFacts';
import type { HealthReport } from '#core/health/healthReport';
import { intermediaryTexts } from '#report/intermediaryText';
import { millisecondsText, nameText, numberText } from '#report/messageText';
import { withoutPeriod } from '#report/sentences';
import { levelSymbols } from '#report/verdictLevels';
import type { OutdatedReason } from './healthOutcome';
import type { CheckView } from './healthView';

const maxVersions = 10;

/** Returns the number of checks of each status, the most severe first. */
export function countsText({ counts }: Pick<HealthReport, 'counts'>): string {
  const { critical, warning, unknown, ok } = counts;
  return presentItems([
    critical > 0 && l10n.t('{critical} critical', { critical: numberText(critical) }),
    warning === 1 && l10n.t('1 warning'),
    warning > 1 && l10n.t('{warning} warnings', { warning: numberText(warning) }),
    unknown > 0 && l10n.t('{unknown} unknown', { unknown: numberText(unknown) }),
    ok > 0 && l10n.t('{ok} passed', { ok: numberText(ok) }),
  ]).join(' · ');
}

export const statusSymbols: Readonly<Record<CheckStatus, string>> = {
  ok: levelSymbols.good,
  warning: levelSymbols.warning,
  critical: levelSymbols.bad,
  unknown: '?',
};

export function verdictWord(verdict: CheckStatus): string {
  const words: Readonly<Record<CheckStatus, string>> = {
    ok: l10n.t('Healthy'),
    warning: l10n.t('Needs attention'),
    critical: l10n.t('Critical'),
    unknown: l10n.t('Not fully checked'),
  };
  return words[verdict];
}

/** Returns a Markdown text that says why a report is outdated and how to get a new one. */
export function outdatedText(reason: OutdatedReason): string {
  const texts: Readonly<Record<OutdatedReason, string>> = {
    changed: l10n.t(
      'The members have changed since this check. Their state is current: refresh to repeat the other checks.',
    ),
    disconnected: l10n.t('The connection was closed after this check.'),
  };
  return texts[reason];
}

/** Returns the number of members and their versions, as far as known. */
export function clusterText({ members, memberList, intermediaries }: ClusterFacts): readonly string[] {
  const versions = [...new Set(members.flatMap(({ status }) => status.value?.version ?? []))];
  // A gRPC proxy shows one member of many.
  const count = intermediaries && !memberList.value ? 0 : members.length;
  return presentItems([
    count !== 0 && (count === 1 ? l10n.t('1 member') : l10n.t('{count} members', { count: numberText(count) })),
    versions.length !== 0 && `etcd ${versions.slice(0, maxVersions).map(nameText).join(', ')}`,
    ...intermediaryTexts(intermediaries),
  ]);
}

/** Returns the round trip to the nearest member, if one has answered. */
export function linkText({ members }: ClusterFacts): readonly string[] {
  const times = members.filter(each => !each.isLinkLowerBound).flatMap(({ linkRoundTrip }) => linkRoundTrip ?? []);
  return times.length === 0 ? [] : [l10n.t('round trip {0}', millisecondsText(Math.min(...times)))];
}

/**
 * Returns the reasons for the verdict, without a period: the most urgent finding, and the next one that is as severe as
 * the verdict.
 */
export function verdictReasons(views: readonly CheckView[]): readonly string[] {
  const [first, ...others] = views.filter(({ status }) => status === 'critical' || status === 'warning');
  if (first === undefined) {
    return [l10n.t('All completed checks passed')];
  }
  const second = others.find(({ status }) => status === 'critical') ?? others[0];
  return presentItems([first, second]).map(({ found }) => withoutPeriod(found));
}

/** Returns the same reasons in one or two sentences. */
export function verdictReason(views: readonly CheckView[]): string {
  return verdictReasons(views)
    .map(reason => `${reason}.`)
    .join(' ');
}
