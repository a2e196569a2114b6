import * as l10n from '@vscode/l10n';
import { memberCountStatus, quorumStatus, worstOfStatuses } from '#core/health/gradeStatus';
import type { ClusterFacts, MemberFacts, QuorumFacts } from '#core/health/healthFacts';
import {
  findMemberReadProblem,
  findOutvoted,
  findUnavailable,
  hasUnhealthyMember,
  judgeMembers,
} from '#core/health/judgeMembers';
import type { MemberState } from '#core/health/memberState';
import {
  hasAlarm,
  hasProvenQuorum,
  hasSharedEndpoint,
  highestInStatuses,
  isDown,
  unreachedPeers,
} from '#core/health/quorum';
import { isLeaderSlow } from '#core/health/slowLeader';
import { proxyReadsText } from '#report/intermediaryText';
import {
  adviseOnDefragmenting,
  describeCorruptAlarm,
  describeOutvoted,
  describeUnavailable,
} from '#report/memberStateText';
import { type HistoryView, maxMembers, type NoteView, type QuorumView } from '#report/membersView';
import { nameText, numberText, numberTexts, textLanguage } from '#report/messageText';
import { nameCommand } from '#report/nameCommand';
import { quantityText } from '#report/quantityText';
import { onlyEndpointAdvice, ownNodesAdvice, quorumText } from '#report/quorumText';
import { levelOfStatus } from '#report/verdictLevels';
import { memberKey, memberName } from '../../memberFacts';
import { certificateHeadline } from './certificateHeadline';
import { findKnown, type KnownMember, reachOf, roleOf, roleText } from './oneMemberView';
import { chooseLevel, type ViewContext } from './viewContext';

/**
 * The maximum number of notes about learners. By default, etcd permits one learner at a time (--max-learners, in older
 * versions --experimental-max-learners).
 */
const maxLearnerNotes = 5;

/**
 * Returns the state of the cluster in one sentence, which names the most severe problem, and the seats for the picture
 * of the quorum.
 * @param history Earlier samples, which show more than one check.
 * @param known The members when one was last reachable.
 */
export function quorumView(
  facts: ClusterFacts,
  context: ViewContext,
  history?: HistoryView,
  known: readonly KnownMember[] = [],
): QuorumView | undefined {
  const { members, quorum } = facts;
  if (!quorum) {
    return isAnyoneReachable(facts)
      ? proxyView(facts)
      : unreachableView(
          facts,
          known.map(({ member }) => member),
        );
  }
  const seats = [...judgeMembers(facts)].sort(([a], [b]) => seatRank(a) - seatRank(b));
  const drawn = (isLearner: boolean) =>
    seats
      .filter(([member]) => member.isLearner === isLearner)
      .slice(0, maxMembers)
      .map(([member, state]) => seatOf(member, state, findKnown(known, member), context));
  return {
    ...headline(facts, quorum, context, history),
    needed: quorum.quorum,
    voters: drawn(false),
    learners: drawn(true),
    notes: quorumNotes(quorum, members, context),
  };
}

type Headline = Pick<QuorumView, 'level' | 'sentence' | 'detail' | 'remedy'>;

function isAnyoneReachable({ members, unmatchedEndpoints }: ClusterFacts): boolean {
  return (
    members.some(({ endpoint }) => endpoint !== undefined) ||
    unmatchedEndpoints.some(({ answeredBy }) => answeredBy?.value !== undefined)
  );
}

/** Returns the view behind a gRPC proxy, which shows whether there is a quorum, but not of how many members. */
export function proxyView(facts: ClusterFacts): QuorumView | undefined {
  if (!hasSharedEndpoint(facts)) {
    return undefined;
  }
  const isProven = hasProvenQuorum(facts.members);
  const own: Headline = {
    level: isProven ? 'information' : 'bad',
    sentence: `${proxyReadsText(isProven)}.`,
    detail: l10n.t('The proxy does not list the members, so it is unknown how many of them can fail.'),
  };
  return { ...((isProven && alarmHeadline(facts)) || own), needed: 0, voters: [], learners: [], notes: [] };
}

/** Returns the view of a cluster without any reachable member. Not even its members are known. */
function unreachableView(facts: ClusterFacts, known: readonly MemberFacts[]): QuorumView {
  const headline = describeUnreachable(facts, known);
  return { level: 'bad', ...headline, remedy: 'diagnose', needed: 0, voters: [], learners: [], notes: [] };
}

function describeUnreachable(
  facts: ClusterFacts,
  known: readonly MemberFacts[],
): Pick<QuorumView, 'sentence' | 'detail'> {
  const names = facts.lastMemberList?.map(({ name }) => nameText(name)) ?? known.map(memberName);
  const [only] = names.length === 1 ? names : [];
  const hasOneEndpoint = facts.configuredEndpoints.length === 1;
  const problems = facts.unmatchedEndpoints.map(({ answeredBy }) => answeredBy?.problem?.code);
  if (problems.length > 0 && problems.every(code => code?.startsWith('tls.'))) {
    return {
      sentence: l10n.t('No TLS connection to a member can be established.'),
      detail: l10n.t('The servers respond, but a certificate has expired or is not accepted.'),
    };
  }
  if (only) {
    return { sentence: l10n.t('{0}, the only member, is not reachable.', only), detail: onlyEndpointAdvice(true) };
  }
  return hasOneEndpoint
    ? { sentence: l10n.t('The only endpoint of this connection is not reachable.'), detail: onlyEndpointAdvice() }
    : {
        sentence: l10n.t('No member is reachable.'),
        detail: l10n.t(
          'Check that the members are running, that this machine can reach them, and that they can reach each other. After its start, a member does not answer until there is a quorum.',
        ),
      };
}

/**
 * Returns the headline. A lost quorum is the most severe problem, then an alarm, which blocks all writes, then data
 * that differs, then a certificate without which nobody can connect, then a slow leader, then a peer URL, then the
 * number of members that can still fail.
 */
function headline(
  facts: ClusterFacts,
  quorum: QuorumFacts,
  context: ViewContext,
  history: HistoryView | undefined,
): Headline {
  const own: Headline = {
    level: quorumLevel(facts, quorum, context),
    sentence: `${describeMembers(facts, quorum)}.`,
    detail: quorumDetail(quorum),
    ...adviseOnUnavailable(facts),
  };
  const graver =
    own.level === 'bad'
      ? undefined
      : (alarmHeadline(facts) ??
        dataHeadline(facts) ??
        certificateHeadline(facts, context) ??
        slowLeaderHeadline(facts, history, context) ??
        peerHeadline(facts));
  return graver ? { ...graver, detail: `${graver.detail} ${own.sentence}` } : own;
}

/**
 * Returns the state of the quorum, without a period. It names the members if counting those that are reachable would
 * hide the problem.
 */
export function describeMembers(facts: ClusterFacts, quorum: QuorumFacts): string {
  const unavailable = findUnavailable(facts);
  const isRunning = unavailable?.members.some(({ reason }) => reason === 'cutOff' || reason === 'defragmenting');
  if (unavailable && quorum.isProven && (isRunning || quorumStatus(quorum) === 'ok')) {
    return describeUnavailable(unavailable);
  }
  const learner = facts.members.find(({ isLearner, isStarted }) => isLearner && !isStarted);
  return learner && quorumStatus(quorum) === 'ok'
    ? l10n.t('{0} was added as a learner, and has never started: it blocks every join', memberName(learner))
    : quorumText(quorum);
}

function adviseOnUnavailable(facts: ClusterFacts): Partial<Headline> {
  const unavailable = findUnavailable(facts)?.members;
  if (unavailable?.every(({ reason }) => reason === 'defragmenting')) {
    return facts.quorum?.isProven ? { detail: adviseOnDefragmenting() } : {};
  }
  return unavailable || facts.members.some(isDown) ? { remedy: 'diagnose' } : {};
}

function alarmHeadline(facts: ClusterFacts): Headline | undefined {
  if (hasAlarm(facts, 'CORRUPT')) {
    const outvoted = findOutvoted(facts).map(memberName);
    return {
      level: 'bad',
      sentence: `${describeCorruptAlarm(outvoted)}.`,
      ...(outvoted.length > 0 && { remedy: 'diagnose' }),
      detail: l10n.t(
        'The whole cluster refuses writes, and reads may be wrong. Run {0} for the repair steps.',
        nameCommand('health'),
      ),
    };
  }
  if (hasAlarm(facts, 'NOSPACE')) {
    return {
      level: 'bad',
      sentence: l10n.t('NOSPACE alarm: keys cannot be created or updated.'),
      detail: l10n.t(
        'Deletions still work. The alarm was raised when a database reached its quota, and stays until it is disarmed.',
      ),
      remedy: 'freeSpace',
    };
  }
  return undefined;
}

function dataHeadline(facts: ClusterFacts): Headline | undefined {
  const outvoted = findOutvoted(facts).map(memberName);
  return (
    facts.revisionGap && {
      level: 'bad',
      sentence: outvoted.length > 0 ? `${describeOutvoted(outvoted)}.` : l10n.t('The members hold different data.'),
      ...(outvoted.length > 0 && { remedy: 'diagnose' }),
      detail: l10n.t(
        'They have applied the same writes, but are at different revisions. What a client reads depends on the member that answers. Run {0} for the repair steps.',
        nameCommand('health'),
      ),
    }
  );
}

function peerHeadline({ members }: ClusterFacts): Headline | undefined {
  // The metrics can be some seconds old. A member that had no connections itself then was down or cut off, and has just
  // returned.
  const [member] = unreachedPeers(members).filter(({ metrics }) => metrics.value?.activePeers?.length);
  return (
    member && {
      level: 'warning',
      sentence: l10n.t('The other members cannot connect to the peer URL of {member}.', { member: memberName(member) }),
      detail: l10n.t(
        'It works, but cannot catch up if it falls far behind. Run {0} for the repair steps.',
        nameCommand('health'),
      ),
    }
  );
}

/** Returns the same verdict as the health report. */
export function quorumLevel(
  facts: ClusterFacts,
  quorum: QuorumFacts,
  { thresholds }: Pick<ViewContext, 'thresholds'>,
): QuorumView['level'] {
  const status = worstOfStatuses([
    quorumStatus(quorum),
    memberCountStatus(quorum, thresholds.memberCount),
    hasUnhealthyMember(facts) ? 'warning' : 'ok',
  ]);
  return levelOfStatus(status === 'ok' && quorum.notAsked > 0 ? 'unknown' : status);
}

function quorumDetail({ voters, quorum, reachable, notAsked, needsHosts, tolerance, isProven }: QuorumFacts): string {
  if (notAsked > 0 && reachable + notAsked >= quorum) {
    if (needsHosts) {
      return ownNodesAdvice();
    }
    return isProven
      ? l10n.t(
          'How many more members can fail is unknown. Add the endpoints of the members that were not asked to this connection.',
        )
      : l10n.t('The members that were not asked may still have a quorum. Add their endpoints to this connection.');
  }
  if (tolerance < 0 && isProven) {
    return l10n.t(
      'Linearizable reads succeed, so there is a quorum. How many more members can fail is unknown from here.',
    );
  }
  if (tolerance < 0) {
    const missing = quorum - reachable;
    return missing === 1
      ? l10n.t('Writes and linearizable reads are blocked until one more member is back.')
      : l10n.t('Writes and linearizable reads are blocked until {missing} more members are back.', {
          missing: numberText(missing),
        });
  }
  if (!isProven) {
    return l10n.t(
      'Writes are blocked too. If an election is in progress, this is over in a few seconds. Otherwise, check the connections between the members on their peer ports.',
    );
  }
  return voters === 1
    ? l10n.t('One member tolerates no failures; three tolerate one, five tolerate two.')
    : l10n.t('Quorum is {quorum} of {voters} voting members.', numberTexts({ quorum, voters }));
}

function quorumNotes(
  { voters }: QuorumFacts,
  members: readonly MemberFacts[],
  context: ViewContext,
): readonly NoteView[] {
  const notes: NoteView[] = [];
  if (voters % 2 === 0) {
    const text =
      voters === 2
        ? l10n.t('Two voting members tolerate no failures, like one. Use three.')
        : l10n.t(
            '{voters} voting members tolerate no more failures than {fewer}. Use an odd number.',
            numberTexts({ voters, fewer: voters - 1 }),
          );
    notes.push({ level: 'warning', text });
  }
  const left = members.filter(({ isLearner }) => isLearner);
  notes.push(...left.slice(0, maxLearnerNotes).map(learner => learnerNote(learner, members, context)));
  const unstarted = members.filter(({ isStarted, isLearner }) => !isStarted && !isLearner).length;
  if (unstarted > 0) {
    const text = l10n.t('A member that was added and has not started yet counts as failed.');
    notes.push({ level: 'warning', text });
  }
  return notes;
}

/**
 * Returns a note about a learner. If it stays a learner, its promotion was probably forgotten: it receives a full copy
 * of the data, but does not increase the number of failures that the cluster tolerates.
 */
function learnerNote(learner: MemberFacts, members: readonly MemberFacts[], { thresholds }: ViewContext): NoteView {
  const name = memberName(learner);
  if (!learner.isStarted) {
    const text = l10n.t(
      'The learner {name} was added and has never started. By default, no other learner can join until it is removed.',
      { name },
    );
    return { level: 'warning', text };
  }
  const own = learner.status.value?.raftIndex;
  const behind = own === undefined ? undefined : highestInStatuses(members, ({ raftIndex }) => raftIndex) - own;
  const text = describeLearnerProgress(name, behind, thresholds);
  return { level: 'warning', text };
}

function describeLearnerProgress(
  name: string,
  behind: bigint | undefined,
  thresholds: ViewContext['thresholds'],
): string {
  if (behind === undefined) {
    return l10n.t('The learner {name} has no vote. Its progress is unknown.', { name });
  }
  return chooseLevel(Number(behind), thresholds.raftIndexLag) === 'good'
    ? l10n.t('The learner {name} has caught up, and has no vote until it is promoted.', { name })
    : l10n.t('The learner {name} is {entries} entries behind, and has no vote until it is promoted.', {
        name,
        entries: behind.toLocaleString(textLanguage),
      });
}

/** Returns true if the member is reachable and serves reads, so that it can be part of a quorum. */
function isServing(member: MemberFacts): boolean {
  return member.endpoint !== undefined && findMemberReadProblem(member) === undefined;
}

/** The order of the seats: members that serve reads, other reachable members, unreachable ones. */
function seatRank(member: MemberFacts): number {
  if (isServing(member)) {
    return 0;
  }
  return member.endpoint !== undefined ? 1 : 2;
}

function seatOf(
  member: MemberFacts,
  state: MemberState,
  known: KnownMember | undefined,
  context: ViewContext,
): QuorumView['voters'][number] {
  const role = roleOf(member);
  const isUp = isServing(member);
  return {
    key: memberKey(member),
    name: memberName(member),
    role,
    isUp,
    isReachable: member.endpoint !== undefined,
    stateText:
      isUp && state.kind !== 'diverged' ? roleText(role) : reachOf(member, { state, known }, context).reachText,
  };
}

/** Milliseconds. A leader that stops for moments delays only some of the reads. */
const period = 60_000;

/** Returns the headline if the leader delays the reads of all other members, as far as the last minute shows. */
function slowLeaderHeadline(
  { members, leader: leaderId, takenAt }: ClusterFacts,
  history: HistoryView | undefined,
  { thresholds }: ViewContext,
): Headline | undefined {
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
