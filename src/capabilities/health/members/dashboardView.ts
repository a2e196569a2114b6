import * as l10n from '@vscode/l10n';
import { parseRoute } from '../../../core/base/routeName';
import { failedMemberStatus } from '../../../core/health/checks/checkTools';
import type { ClusterFacts, EndpointFacts } from '../../../core/health/healthFacts';
import { judgeMembers } from '../../../core/health/members/judgeMembers';
import { findUnusedHosts, highestOf, unusedEndpoints, wasNotAsked } from '../../../core/health/members/quorum';
import { problemText } from '../../../report/errors/problemText';
import { intermediaryTexts } from '../../../report/intermediaryText';
import { levelOfStatus } from '../../../report/levels';
import { type DashboardView, type HistoryView, type MemberView, maxMembers } from '../../../report/membersView';
import { nameText, numberText, shortened, textLanguage } from '../../../report/messageText';
import { nameCommand } from '../../../report/nameCommand';
import { unusedHostAdvice } from '../../../report/quorumText';
import { dateTimeText, timeText } from '../../../report/timeText';
import type { Level } from '../../../report/verdict';
import { localTime } from '../../history/timeSpanTexts';
import { memberIdText, memberKey, memberName } from './memberFacts';
import { metricsNotes } from './memberNotes';
import { findKnown, type KnownMember, maxEndpoints, memberView, noFacts, roleOf, roleText } from './memberView';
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
}

/** Returns the view of a cluster's facts. */
export function clusterView(facts: ClusterFacts, options: ClusterViewOptions, context: ViewContext): ClusterView {
  const highestIndex = highestOf(facts.members, ({ raftIndex }) => raftIndex);
  const failed = levelOfStatus(failedMemberStatus(facts.members));
  const quorum = quorumView(facts, context, options.history, options.known);
  const problem = problemOf(facts, context);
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
      ...unmatchedViews(facts, options, { failed, context }),
    ].slice(0, maxMembers),
    metricsNotes: metricsNotes(facts, context),
  };
}

/**
 * Returns the rows of endpoints that currently lead to no member, with the last known facts of the members that were reachable
 * there.
 */
function unmatchedViews(
  facts: ClusterFacts,
  { known = [] }: ClusterViewOptions,
  { failed, context }: { readonly failed: Level; readonly context: ViewContext },
): readonly MemberView[] {
  const { members, unmatchedEndpoints } = facts;
  const unused = unusedEndpoints(facts);
  const isSilent =
    members.length === 0 && unmatchedEndpoints.every(({ answeredBy }) => answeredBy?.value === undefined);
  const rows = (isSilent ? known : []).map(each => {
    const urls = new Set(each.member.endpoints.map(({ url }) => url));
    return { known: each, endpoints: unmatchedEndpoints.filter(({ url }) => urls.has(url)) };
  });
  const shown = new Set(rows.flatMap(({ endpoints }) => endpoints));
  return [
    ...rows.map(row => knownMemberView(row.known, row.endpoints, context)),
    ...unmatchedEndpoints
      .filter(each => !shown.has(each))
      .map(each => (unused.includes(each) ? unusedView(each, facts, context) : endpointView(each, failed, context))),
  ];
}

function headFacts(
  { members, clusterId, configuredEndpoints, intermediaries }: ClusterFacts,
  { intervalSeconds }: ClusterViewOptions,
  { now }: ViewContext,
): readonly string[] {
  const statuses = members.flatMap(({ status }) => status.value ?? []);
  const versions = [...new Set(statuses.map(({ version }) => version).filter(Boolean))];
  const revision = highestOf(members, ({ header }) => header.revision);
  return [
    ...(versions.length === 0
      ? []
      : [l10n.t('etcd {versions}', { versions: shortened(versions.map(nameText).join(', ')) })]),
    ...(clusterId === undefined ? [] : [l10n.t('cluster {id}', { id: memberIdText(clusterId) })]),
    ...(revision === 0n ? [] : [l10n.t('revision {revision}', { revision: revision.toLocaleString(textLanguage) })]),
    ...intermediaryTexts(intermediaries),
    ...(configuredEndpoints.length === 1 && !intermediaries && members.length > 1 && !members.some(wasNotAsked)
      ? [l10n.t('one endpoint; the other members are contacted at the addresses that they advertise')]
      : []),
    intervalSeconds === undefined
      ? dateTimeText(now, textLanguage)
      : l10n.t('updated {time}, every {seconds} s', {
          time: timeText(now, textLanguage),
          seconds: numberText(intervalSeconds),
        }),
  ];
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
        'All members were found at other addresses. If the member at this one was replaced or removed, edit the connection.',
      );
  return { ...view, notes: [...view.notes, { level: 'warning', text }] };
}

/**
 * Returns the row of a member while no member is reachable: its identity, and when it was last checked. Figures are omitted,
 * because they would be mistaken for current ones.
 * @param endpoints The endpoints where the member was reachable, with their current results.
 */
function knownMemberView(
  { member, checkedAt }: KnownMember,
  endpoints: readonly EndpointFacts[],
  context: ViewContext,
): MemberView {
  const role = roleText(roleOf(member));
  const version = member.status.value?.version;
  const time = checkedAt === undefined ? undefined : localTime(checkedAt, context.now);
  return {
    key: memberKey(member),
    name: memberName(member),
    id: memberIdText(member.id),
    endpoints: member.endpoints.slice(0, maxEndpoints).map(({ url }) => shortened(url)),
    role: 'unknown',
    roleText: role === '' ? '' : l10n.t('{role} (last known)', { role }),
    reach: 'unreachable',
    reachLevel: 'bad',
    reachText:
      time === undefined
        ? l10n.t('Not reachable')
        : l10n.t('Not reachable; this page last reached it at {time}', { time }),
    facts: {
      ...noFacts,
      ...(version !== undefined &&
        time !== undefined && {
          version: { text: shortened(version), detail: l10n.t('Last known at {time}', { time }) },
        }),
    },
    notes: endpoints.flatMap(({ answeredBy }) =>
      answeredBy?.problem ? [{ level: 'bad' as const, text: problemText(answeredBy.problem, context).sentence }] : [],
    ),
  };
}
