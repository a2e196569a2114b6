import * as l10n from '@vscode/l10n';
import type { ClusterFacts } from '../../../core/health';
import { isLeaderSlow } from '../../../core/health/members/slowLeader';
import type { HistoryView, QuorumView } from '../../../report/membersView';
import { textLanguage } from '../../../report/numberText';
import { quantityText } from '../../../report/quantityText';
import { memberKey, memberName } from './memberFacts';
import type { ViewContext } from './viewContext';

/** Milliseconds. A leader that stops for moments delays only some of the reads. */
const period = 60_000;

/** Returns the headline if the leader delays the reads of all other members, as far as the last minute shows. */
export function slowLeaderHeadline(
  { members, leader: leaderId, takenAt }: ClusterFacts,
  history: HistoryView | undefined,
  { thresholds }: ViewContext,
): Pick<QuorumView, 'level' | 'sentence' | 'detail' | 'remedy'> | undefined {
  const leader = members.find(({ id }) => id === leaderId);
  if (!leader || !history) {
    return undefined;
  }
  const start = history.times.findIndex(time => time > takenAt - period);
  const readsOf = (member: typeof leader) =>
    (history.members.find(({ key }) => key === memberKey(member))?.series.readLatency.slice(start) ?? []).filter(
      latency => latency !== null,
    );
  const followers = members
    .filter(({ id, isLearner, endpoint }) => id !== leaderId && !isLearner && endpoint !== undefined)
    .map(readsOf);
  if (start < 0 || !isLeaderSlow(readsOf(leader), followers, thresholds.readLatency)) {
    return undefined;
  }
  return {
    level: 'warning',
    sentence: l10n.t('The leader {member} is probably slow: reads at all other members take up to {time}.', {
      member: memberName(leader),
      time: quantityText(Math.max(...followers.flat()), 'milliseconds', textLanguage),
    }),
    detail: l10n.t(
      'Followers ask the leader for each linearizable read. Move the leadership to a different member, then check the machine that led before.',
    ),
    remedy: 'moveLeader',
  };
}
