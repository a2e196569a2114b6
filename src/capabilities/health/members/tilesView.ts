import * as l10n from '@vscode/l10n';
import type { ClusterFacts, MemberFacts } from '#core/health/healthFacts';
import { memberSpaceOf } from '#core/health/memberSpace';
import { highestInStatuses } from '#core/health/quorum';
import type { TileView } from '#report/membersView';
import { bytesText, numberText, shortened, textLanguage } from '#report/messageText';
import { isRefused, memberIdText, memberName, readTimeText } from '../../memberFacts';
import { quotaText } from './quotaText';
import { rateConcerns, type ViewContext } from './viewContext';

/** Returns the four most important figures. */
export function tilesView(
  facts: ClusterFacts,
  leaderChanges: number | undefined,
  context: ViewContext,
): readonly TileView[] {
  return [
    leaderTile(facts, leaderChanges),
    slowestTile(facts.members, context),
    largestTile(facts.members, context),
    alarmTile(facts.members),
  ];
}

function leaderTile({ members, leader }: ClusterFacts, changes: number | undefined): TileView {
  const label = l10n.t('Leader');
  const seen = describeLeaderChanges(changes);
  const answering = members.filter(({ status }) => status.value);
  if (leader === undefined) {
    return answering.length === 0
      ? { label, value: '–', detail: unreportedText(members) }
      : { label, value: l10n.t('None'), detail: l10n.t('no reachable member reports a leader'), level: 'bad' };
  }
  const member = members.find(({ id }) => id === leader);
  const term = highestInStatuses(members, ({ raftTerm }) => raftTerm);
  return {
    label,
    value: member ? memberName(member) : memberIdText(leader),
    detail: `${l10n.t('term {term}', { term: term.toLocaleString(textLanguage) })}${changes === undefined ? '' : ` · ${seen}`}`,
  };
}

function describeLeaderChanges(changes: number | undefined): string {
  if (!changes) {
    return l10n.t('no leader change seen');
  }
  return changes === 1
    ? l10n.t('1 leader change seen')
    : l10n.t('{changes} leader changes seen', { changes: numberText(changes) });
}

function slowestTile(members: readonly MemberFacts[], { thresholds }: ViewContext): TileView {
  const label = l10n.t('Slowest Read');
  const slowest = largest(members, ({ linearizableRead }) => linearizableRead.value);
  return slowest === undefined
    ? { label, value: '–', detail: l10n.t('no member serves linearizable reads') }
    : {
        label,
        value: readTimeText(slowest.value, slowest.member),
        detail: l10n.t('linearizable, at {member}', { member: memberName(slowest.member) }),
        ...rateConcerns(slowest.value, thresholds.readLatency),
      };
}

function largestTile(members: readonly MemberFacts[], { thresholds }: ViewContext): TileView {
  const label = l10n.t('Largest Database');
  const found = largest(members, member => memberSpaceOf(member).size);
  const { quota, quotaSource } = found ? memberSpaceOf(found.member) : {};
  if (found === undefined || quota === undefined) {
    return { label, value: '–', detail: unreportedText(members) };
  }
  const share = found.value / quota;
  return {
    label,
    value: bytesText(found.value),
    detail: l10n.t('{share}, at {member}', { share: quotaText(share, found.member), member: memberName(found.member) }),
    ...(quotaSource !== 'assumed' && rateConcerns(share, thresholds.quotaUse)),
  };
}

function alarmTile(members: readonly MemberFacts[]): TileView {
  const label = l10n.t('Alarms');
  const asked = members.filter(({ status }) => status.value).length;
  if (asked === 0) {
    return { label, value: '–', detail: unreportedText(members) };
  }
  const raised = members.flatMap(({ alarms }) => alarms);
  if (raised.length === 0) {
    return {
      label,
      value: l10n.t('None'),
      detail: asked === 1 ? l10n.t('on 1 member') : l10n.t('on {members} members', { members: numberText(asked) }),
    };
  }
  const raisers = raised.map(({ memberId: id }) => {
    const member = members.find(each => each.id === id);
    if (member) {
      return memberName(member);
    }
    return id === 0n ? l10n.t('the whole cluster') : memberIdText(id);
  });
  return {
    label,
    value: [...new Set(raised.map(({ type }) => (type === 'unknown' ? l10n.t('Unknown') : type)))].join(', '),
    detail: shortened(l10n.t('raised for {members}', { members: [...new Set(raisers)].join(', ') })),
    level: 'bad',
  };
}

/** Returns why no member reported a value. */
function unreportedText(members: readonly MemberFacts[]): string {
  return members.some(isRefused) ? l10n.t('not permitted') : l10n.t('not reported');
}

function largest(
  members: readonly MemberFacts[],
  measure: (member: MemberFacts) => number | undefined,
): { readonly member: MemberFacts; readonly value: number } | undefined {
  const measured = members.flatMap(member => {
    const value = measure(member);
    return value === undefined ? [] : [{ member, value }];
  });
  return measured.sort((a, b) => b.value - a.value)[0];
}
