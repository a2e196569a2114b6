import * as l10n from '@vscode/l10n';
import { getOrCreate } from '#core/base/collections';
import type { Problem } from '#core/health/fact';
import type { AlarmType, ClusterFacts, EndpointFacts, MemberFacts } from '#core/health/healthFacts';
import { findMemberReadProblem } from '#core/health/judgeMembers';
import { alarmOfError } from '#core/health/statusAlarms';
import { problemText } from '#report/errors/problemText';
import { adviseOnDefragmenting } from '#report/memberStateText';
import type { NoteView } from '#report/membersView';
import { shortened } from '#report/messageText';
import { nameCommand } from '#report/nameCommand';
import { rootOnlyText } from '#report/rootOnlyText';
import type { Level } from '#report/verdict';
import { levelRanks } from '#report/verdictLevels';
import { memberIdText, memberName } from '../../memberFacts';
import type { ViewContext } from './viewContext';

const maxNotes = 20;

/**
 * Returns the problems of a member, and the reasons why facts about it are unknown, the most severe first.
 * @param failed The level to show if this member has failed.
 */
export function memberNotes(member: MemberFacts, failed: Level, context: ViewContext): readonly NoteView[] {
  const notes = [
    ...reachNotes(member, failed, context),
    ...alarmNotes(member),
    ...errorNotes(member),
    ...member.endpoints.flatMap(endpoint => endpointNotes(endpoint, member, context)),
  ];
  return notes.sort((a, b) => levelRanks[a.level] - levelRanks[b.level]).slice(0, maxNotes);
}

function reachNotes(member: MemberFacts, failed: Level, context: ViewContext): readonly NoteView[] {
  const { endpoint, status } = member;
  if (status.problem?.facts.isDefragmenting) {
    return [
      { level: failed, text: `${l10n.t('{0} is defragmenting', memberName(member))}. ${adviseOnDefragmenting()}` },
    ];
  }
  if (status.problem?.code === 'connection.notEtcd' && status.problem.facts.answer === 'closed') {
    const text = l10n.t(
      '{0} does not answer: the connection was closed. A tunnel or a load balancer does that if the member behind it is down.',
      memberName(member),
    );
    return [{ level: failed, text }];
  }
  if (status.problem) {
    const { sentence } = problemText(status.problem, context);
    if (endpoint === undefined) {
      // A member that was not contacted may be healthy.
      return [{ level: status.problem.code === 'notAsked' ? 'information' : failed, text: sentence }];
    }
    return [{ level: 'warning', text: status.problem.code === 'auth.permissionDenied' ? rootOnlyText() : sentence }];
  }
  const problem = findMemberReadProblem(member);
  return problem ? [{ level: failed, text: problemText(problem, context).sentence }] : [];
}

function alarmNotes({ id, alarms }: MemberFacts): readonly NoteView[] {
  return alarms
    .filter(({ memberId }) => memberId === id)
    .map(({ type }) => ({ level: 'bad', text: alarmSentence(type) }));
}

function alarmSentence(type: AlarmType): string {
  switch (type) {
    case 'NOSPACE':
      return l10n.t(
        'NOSPACE alarm: raised when the database of this member reached its quota. Keys cannot be created or updated until it is disarmed. Run {0}.',
        nameCommand('free-space'),
      );
    case 'CORRUPT':
      return l10n.t(
        'CORRUPT alarm: this member disagrees with the others about the data. Run {0} for the repair steps.',
        nameCommand('health'),
      );
    case 'unknown':
      return l10n.t('An unknown alarm is active. Run etcdctl alarm list for its name.');
  }
}

/** Returns errors as etcd reports them. Alarms are omitted, because they have separate messages. */
function errorNotes({ status }: MemberFacts): readonly NoteView[] {
  const errors = status.value?.errors ?? [];
  return errors
    .filter(text => alarmOfError(text) === undefined)
    .slice(0, maxNotes)
    .map(text => ({ level: 'warning', text: shortened(text) }));
}

/**
 * Returns notes about addresses that are unreachable or lead to a different member, while this member is reachable at
 * another address.
 */
function endpointNotes(
  { url, answeredBy }: EndpointFacts,
  { id, endpoint }: MemberFacts,
  context: ViewContext,
): readonly NoteView[] {
  if (endpoint === undefined || url === endpoint || !answeredBy) {
    return [];
  }
  const address = shortened(url);
  if (answeredBy.problem) {
    const { summary } = problemText(answeredBy.problem, context);
    const text = l10n.t('{address} cannot be used from here: {reason}. These figures come from {endpoint}.', {
      address,
      reason: summary,
      endpoint: shortened(endpoint),
    });
    return [{ level: 'information', text }];
  }
  return answeredBy.value === id
    ? []
    : [
        {
          level: 'warning',
          text: l10n.t('{address} leads to a different member, {id}.', { address, id: memberIdText(answeredBy.value) }),
        },
      ];
}

/**
 * Returns which data the charts lack because /metrics is not available, grouped by reason: if no member serves it,
 * there is only one note.
 */
export function metricsNotes({ members }: ClusterFacts, context: ViewContext): readonly NoteView[] {
  const answering = members.filter(({ endpoint }) => endpoint !== undefined);
  const byReason = new Map<string, { readonly problem: Problem; readonly members: MemberFacts[] }>();
  for (const member of answering) {
    const { problem } = member.metrics;
    if (problem) {
      getOrCreate(byReason, problem.code, () => ({ problem, members: [] })).members.push(member);
    }
  }
  return [...byReason.values()].map(({ problem, members: lacking }) => {
    const { summary } = problemText(problem, context);
    const text =
      lacking.length === answering.length
        ? l10n.t(
            'No member serves /metrics on the client port ({reason}), so the charts from WAL Fsync on are empty. If etcd runs with --listen-metrics-urls, name them in metricsEndpoints of the connection.',
            { reason: summary },
          )
        : l10n.t(
            'The /metrics of {members} cannot be read: {reason}. The charts from WAL Fsync on do not include them.',
            { members: lacking.map(memberName).join(', '), reason: summary },
          );
    return { level: 'information', text };
  });
}
