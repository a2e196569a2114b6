/** The tiles that are refreshed automatically, because the members can answer them without reading keys. */

import * as l10n from '@vscode/l10n';
import type { ClusterFacts, FirstAnswers } from '#core/health/healthFacts';
import type { CheckId } from '#core/health/healthReport';
import { findOutvoted, findUnavailable, judgeMembers } from '#core/health/judgeMembers';
import { memberSpaceOf } from '#core/health/memberSpace';
import type { MemberState } from '#core/health/memberState';
import { hasAlarm } from '#core/health/quorum';
import { type ThresholdChanges, thresholdsWith } from '#core/health/thresholds';
import { describeCorruptAlarm } from '#report/memberStateText';
import { bytesText, numberText, numberTexts, textLanguage } from '#report/messageText';
import { shareText } from '#report/quantityText';
import type { ReportAction, ReportTile } from '#report/reportView';
import { withoutPeriod } from '#report/sentences';
import type { Level } from '#report/verdict';
import { memberName } from '../../memberFacts';
import { describeMembers, proxyView, quorumLevel } from '../members/quorumView';

export interface JudgedTile extends ReportTile {
  /** The sentence for the headline, if it shows a problem. */
  readonly problem?: string;
  /** When its facts were read, in milliseconds since 1970. Absent for the members, which are followed. */
  readonly readAt?: number;
  /** The health checks that find the same problem. */
  readonly checks?: readonly CheckId[];
  /** True if the problem can stop the cluster. */
  readonly isThreat?: boolean;
  /** True if it has nothing to show. */
  readonly isEmpty?: boolean;
  /** True for a subject that gets no tile. Only its problem is shown. */
  readonly isRare?: boolean;
  /** The links to the checks that have not run. */
  readonly unchecked?: readonly ReportAction[];
}

/** The maximum number of members that are drawn. etcd recommends at most seven. */
const maxDots = 9;

export function membersTile(
  facts: ClusterFacts | undefined,
  age: string,
  thresholds: ThresholdChanges,
  first?: FirstAnswers,
): JudgedTile {
  const actions: readonly ReportAction[] = [{ id: 'showDashboard', label: l10n.t('Show Members') }];
  const checks = ['quorum', 'endpointHealth', 'alarmCorrupt'] as const;
  const tile = { title: l10n.t('Members'), age, actions, checks, isThreat: true };
  if (first) {
    const { reachable, voters } = first;
    return pending(tile, l10n.t('{reachable} of {voters} reachable', numberTexts({ reachable, voters })));
  }
  const proxy = facts && !facts.quorum && proxyView(facts);
  if (proxy) {
    const isBad = proxy.level === 'bad';
    const detail = withoutPeriod(proxy.sentence);
    return {
      ...tile,
      level: isBad ? 'bad' : 'unknown',
      figure: l10n.t('Behind a proxy'),
      detail,
      ...(isBad && { problem: detail }),
    };
  }
  if (!facts?.quorum) {
    return facts?.members.every(({ endpoint }) => endpoint === undefined)
      ? {
          ...tile,
          level: 'bad',
          figure: l10n.t('Not reachable'),
          detail: '',
          problem: l10n.t('No member is reachable'),
        }
      : emptyTile(tile);
  }
  const { quorum } = facts;
  const { voters, reachable, notAsked, isProven } = quorum;
  const isCorrupt = hasAlarm(facts, 'CORRUPT');
  const isMissing = reachable + notAsked < voters || findUnavailable(facts) !== undefined;
  const sentence = isCorrupt
    ? describeCorruptAlarm(findOutvoted(facts).map(memberName))
    : describeMembers(facts, quorum);
  const isFine = isProven && !isMissing && !isCorrupt;
  const level = isCorrupt ? 'bad' : quorumLevel(facts, quorum, { thresholds: thresholdsWith(thresholds) });
  const isTolerant = level === 'good' && quorum.tolerance > 0;
  return {
    ...tile,
    level,
    figure: l10n.t('{reachable} of {voters} reachable', numberTexts({ reachable, voters })),
    detail: isTolerant ? l10n.t('{0} can fail', numberText(quorum.tolerance)) : sentence,
    dots: [...judgeMembers(facts)]
      .filter(([{ isLearner }]) => !isLearner)
      .slice(0, maxDots)
      .map(([, state]) => rateMember(state)),
    ...(!isFine && { problem: sentence }),
  };
}

function rateMember({ kind }: MemberState): Level | 'unknown' {
  switch (kind) {
    case 'serving':
      return 'good';
    case 'cutOff':
    case 'busy':
      return 'warning';
    case 'notAsked':
      return 'unknown';
    default:
      return 'bad';
  }
}

export function spaceTile(
  facts: ClusterFacts | undefined,
  age: string,
  thresholds: ThresholdChanges,
  first?: FirstAnswers,
): JudgedTile {
  const analyze: ReportAction = { id: 'analyzeSpace', label: l10n.t('Analyze Space…') };
  const tile = { title: l10n.t('Space'), age, actions: [analyze] };
  if (first?.size) {
    return pending(tile, bytesText(first.size));
  }
  const [fullest] = (facts?.members ?? [])
    .map(memberSpaceOf)
    .flatMap(({ size, quota, quotaSource }) =>
      size === undefined || quota === undefined ? [] : [{ size, quota, quotaSource, share: size / quota }],
    )
    .sort((a, b) => b.share - a.share);
  if (!facts || !fullest) {
    return emptyTile(tile);
  }
  const isFull = hasAlarm(facts, 'NOSPACE');
  const isAssumed = fullest.quotaSource === 'assumed';
  const size = bytesText(fullest.size);
  if (isAssumed && !isFull) {
    return { ...tile, level: 'information', figure: size, detail: l10n.t('The members do not report their quota') };
  }
  const { share } = fullest;
  const quota = bytesText(fullest.quota);
  const measured = isAssumed ? { figure: size } : { figure: l10n.t('{size} of {quota}', { size, quota }), share };
  const { warning = 1, critical = 1 } = thresholdsWith(thresholds).quotaUse;
  const used = l10n.t('{0} of the quota is used', shareText(share, textLanguage));
  if (!isFull && share <= Math.min(warning, critical)) {
    return { ...tile, ...measured, level: 'good', detail: used };
  }
  const problem = isFull ? l10n.t('Out of space: the cluster refuses writes') : used;
  const actions: readonly ReportAction[] = [{ id: 'freeSpace', label: l10n.t('Free Space…') }, analyze];
  const level = isFull || share > critical ? 'bad' : 'warning';
  const checks = ['alarmNoSpace', 'quotaUse'] as const;
  return { ...tile, ...measured, level, detail: problem, problem, actions, checks, isThreat: level === 'bad' };
}

/** Returns a tile that has its figure, but no verdict yet. */
function pending(tile: Pick<JudgedTile, 'title' | 'age' | 'actions'>, figure: string): JudgedTile {
  return { ...tile, level: 'unknown', figure, detail: l10n.t('Checking the cluster…') };
}

/** Returns the tile of a subject about which nothing is known. Its link runs its first action. */
export function emptyTile(tile: Pick<JudgedTile, 'title' | 'actions' | 'checks'>): JudgedTile {
  const unchecked = tile.actions.slice(0, 1).map(action => ({ ...action, label: tile.title }));
  return { ...tile, level: 'unknown', age: '', figure: '', detail: '', isEmpty: true, unchecked };
}
