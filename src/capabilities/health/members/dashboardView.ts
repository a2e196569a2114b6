import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import { parseRoute } from '#core/base/routeName';
import { errorOfFact } from '#core/health/fact';
import { failedMemberStatus } from '#core/health/gradeStatus';
import type { ClusterFacts, EndpointFacts } from '#core/health/healthFacts';
import { judgeMembers } from '#core/health/judgeMembers';
import { findUnusedHosts, highestInStatuses, unusedEndpoints, wasNotAsked } from '#core/health/quorum';
import { problemText } from '#report/errors/problemText';
import { intermediaryTexts } from '#report/intermediaryText';
import {
  type DashboardView,
  type HistoryView,
  type MemberView,
  maxMembers,
  type QuorumView,
} from '#report/membersView';
import { nameText, numberText, shortened, textLanguage } from '#report/messageText';
import { nameCommand } from '#report/nameCommand';
import { unusedHostAdvice } from '#report/quorumText';
import { dateTimeText, timeText } from '#report/timeText';
import type { Level } from '#report/verdict';
import { levelOfStatus } from '#report/verdictLevels';
import { memberIdText } from '../../memberFacts';
import { isSilence, silenceText } from '../../silenceText';
import { metricsNotes } from './memberNotes';
import { findKnown, type KnownMember, memberView, noFacts } from './oneMemberView';
import { quorumView } from './quorumView';
import { tilesView } from './tilesView';
import type { ViewContext } from './viewContext';

/** The part of the view that does not depend on the panel. */
export type ClusterView = Omit<DashboardView, 'phase' | 'name' | 'connectionId' | 'isWritable'>;

export interface ClusterViewOptions {
  /** Both are absent for a single check. */
  readonly leaderChanges?: number;
  readonly intervalSeconds?: number;
  /** What earlier checks have found. */
  readonly known?: readonly KnownMember[];
  readonly history?: HistoryView;
  /** The last facts of the same cluster in which a member answered. */
  readonly lastReached?: ClusterFacts | undefined;
}

/** Returns the view of a cluster's facts. */
export function clusterView(facts: ClusterFacts, options: ClusterViewOptions, context: ViewContext): ClusterView {
  const quorum = quorumView(facts, context, options.history, options.known);
  if (quorum && options.lastReached && isUnanswered(facts)) {
    const errors = facts.unmatchedEndpoints.map(({ answeredBy }) => errorOfFact(answeredBy?.problem));
    return lastKnownView(options.lastReached, errors.every(isSilence) ? undefined : quorum, options, context);
  }
  const highestIndex = highestInStatuses(facts.members, ({ raftIndex }) => raftIndex);
  const failed = levelOfStatus(failedMemberStatus(facts.members));
  const unmatched = unmatchedViews(facts, failed, context);
  const listProblem = problemOf(facts, context);
  const problem = unmatched.some(({ notes }) => notes[0]?.text === listProblem) ? undefined : listProblem;
  return {
    facts: headFacts(facts, options, context),
    ...(problem !== undefined && { problem }),
    ...(quorum && { quorum }),
    tiles: facts.members.length === 0 ? [] : tilesView(facts, options.leaderChanges, context),
    members: [
      ...[...judgeMembers(facts)].map(([member, state]) => {
        const known = findKnown(options.known, member);
        return memberView(member, { state, known, highestIndex, failed, isOnly: facts.members.length === 1 }, context);
      }),
      ...unmatched,
    ].slice(0, maxMembers),
    metricsNotes: metricsNotes(facts, context),
  };
}

function isUnanswered({ members, unmatchedEndpoints }: ClusterFacts): boolean {
  return members.length === 0 && unmatchedEndpoints.every(({ answeredBy }) => answeredBy?.value === undefined);
}

/**
 * Returns the view of a cluster that no longer answers: one headline, and the last figures.
 * @param cause The headline, if more is known than that nothing answers.
 */
export function lastKnownView(
  last: ClusterFacts,
  cause: QuorumView | undefined,
  options: ClusterViewOptions,
  context: ViewContext,
): ClusterView {
  const { facts, tiles, members } = clusterView(
    last,
    { ...options, lastReached: undefined },
    { ...context, now: last.takenAt },
  );
  const silence = {
    level: 'bad',
    sentence: silenceText(last.takenAt, context.now),
    detail: '',
    remedy: 'diagnose',
  } as const;
  return {
    facts,
    isStale: true,
    quorum: cause ?? { ...silence, needed: 0, voters: [], learners: [], notes: [] },
    tiles,
    members: members.map(member => ({
      ...member,
      role: 'unknown',
      roleText: member.roleText && l10n.t('{role} (last known)', { role: member.roleText }),
      reach: 'unreachable',
      reachLevel: 'bad',
      reachText: l10n.t('Not reachable'),
      notes: [],
    })),
    metricsNotes: [],
  };
}

/** Returns the rows of endpoints that lead to no member. A cause that several share is explained in the first one. */
function unmatchedViews(facts: ClusterFacts, failed: Level, context: ViewContext): readonly MemberView[] {
  const unused = unusedEndpoints(facts);
  const said = new Set<string>();
  return facts.unmatchedEndpoints.map(each => {
    const view = unused.includes(each) ? unusedView(each, facts, context) : endpointView(each, failed, context);
    const notes = view.notes.filter(({ text }) => !said.has(text));
    for (const { text } of notes) {
      said.add(text);
    }
    return { ...view, notes };
  });
}

function headFacts(
  { members, clusterId, configuredEndpoints, intermediaries }: ClusterFacts,
  { intervalSeconds }: ClusterViewOptions,
  { now }: ViewContext,
): readonly string[] {
  const statuses = members.flatMap(({ status }) => status.value ?? []);
  const versions = [...new Set(statuses.map(({ version }) => version).filter(Boolean))];
  const revision = highestInStatuses(members, ({ header }) => header.revision);
  return presentItems([
    versions.length !== 0 && l10n.t('etcd {versions}', { versions: shortened(versions.map(nameText).join(', ')) }),
    clusterId !== undefined && l10n.t('cluster {id}', { id: memberIdText(clusterId) }),
    revision !== 0n && l10n.t('revision {revision}', { revision: revision.toLocaleString(textLanguage) }),
    ...intermediaryTexts(intermediaries),
    configuredEndpoints.length === 1 &&
      !intermediaries &&
      members.length > 1 &&
      !members.some(wasNotAsked) &&
      l10n.t('one endpoint; the other members are contacted at the addresses that they advertise'),
    intervalSeconds === undefined
      ? dateTimeText(now, textLanguage)
      : l10n.t('updated {time}, every {seconds} s', {
          time: timeText(now, textLanguage),
          seconds: numberText(intervalSeconds),
        }),
  ]);
}

function problemOf({ memberList, members }: ClusterFacts, context: ViewContext): string | undefined {
  if (!memberList.problem) {
    return undefined;
  }
  const { sentence } = problemText(memberList.problem, context);
  return members.length === 0
    ? sentence
    : `${l10n.t('The list of members is unknown, so only members that answer are shown.')} ${sentence}`;
}

/** Returns the row of an endpoint that leads to no known member. */
function endpointView({ url, answeredBy }: EndpointFacts, failed: Level, context: ViewContext): MemberView {
  const problem = answeredBy?.problem && problemText(answeredBy.problem, context);
  const level = answeredBy?.value === undefined ? failed : 'warning';
  const text =
    answeredBy?.value === undefined
      ? (problem?.sentence ?? '')
      : l10n.t('A member of a different cluster answers here: {id}.', { id: memberIdText(answeredBy.value) });
  return {
    key: `endpoint ${url}`.slice(0, 100),
    // A name has little room, and two endpoints may only differ in the port at the end.
    name: shortened(url.replace(/^https?:\/\//, '')),
    id: '',
    endpoints: [shortened(url)],
    role: 'unknown',
    roleText: l10n.t('Endpoint'),
    reach: 'unreachable',
    reachText: problem?.summary ?? l10n.t('Not a member'),
    reachLevel: level,
    facts: noFacts,
    notes: text === '' ? [] : [{ level, text }],
  };
}

/** Returns the row of an endpoint that remained after its member was replaced or removed. */
function unusedView(endpoint: EndpointFacts, facts: ClusterFacts, context: ViewContext): MemberView {
  const view = endpointView(endpoint, 'warning', context);
  if (findUnusedHosts(facts).includes(parseRoute(endpoint.url).via ?? '')) {
    return { ...view, notes: [...view.notes, { level: 'warning', text: unusedHostAdvice() }] };
  }
  const text = facts.members.some(({ isStarted }) => !isStarted)
    ? l10n.t(
        'This can be the endpoint of the member that was added and has not joined yet. Run {0}.',
        nameCommand('health'),
      )
    : l10n.t(
        'All members were found at other addresses. If the member at this one was replaced or removed, stop using its endpoint.',
      );
  return { ...view, notes: [...view.notes, { level: 'warning', text }] };
}
