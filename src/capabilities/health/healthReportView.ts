import * as l10n from '@vscode/l10n';
import type { CheckId } from '../../core/health';
import { problemText } from '../../report/errors/problemText';
import { etcdctlCommand } from '../../report/etcdctlCommand';
import { numberText, textLanguage } from '../../report/numberText';
import {
  type Level,
  type Prose,
  prose,
  type ReportAction,
  type ReportFinding,
  type ReportSection,
  type ReportView,
} from '../../report/reportView';
import { dateTimeText } from '../../report/timeText';
import { goodIfSeen } from '../../report/verdict';
import type { OutdatedReason } from './healthOutcome';
import { type HealthOutcome, type HealthResult, storesKubernetes, type Unreached } from './healthOutcome';
import {
  clusterText,
  countsText,
  onlyEndpointAdvice,
  outdatedText,
  verdictReasons,
  verdictWord,
} from './healthVerdict';
import { type CheckView, checkViews, type MemberView, type Wording } from './healthView';
import { absentMembers, codes, memberSection } from './memberTable';
import type { CheckItem, Remedy } from './texts/checkText';
import { millisecondsText } from './texts/measureText';
import { inspectProcesses } from './texts/operatorCommands';

/** The command that usually removes the cause of a problem. */
const usualRemedies: Readonly<Partial<Record<CheckId, Remedy>>> = {
  alarmNoSpace: 'freeSpace',
  quotaUse: 'freeSpace',
  databaseSize: 'freeSpace',
  reclaimableSpace: 'freeSpace',
  compaction: 'freeSpace',
  endpointHealth: 'replaceMember',
  unstartedMembers: 'removeMember',
  memberNodes: 'removeMember',
  peerUrls: 'editPeerUrls',
  learners: 'promoteMember',
};

/** All others change the cluster, and end with a refusal if there is no quorum. */
const possibleWithoutQuorum: ReadonlySet<Remedy> = new Set(['editConnection', 'planRestore', 'saveSnapshot']);

/** The maximum number of members or objects listed below one check. The exported facts contain all of them. */
const maxNamed = 10;

const levels: Readonly<Record<CheckView['status'], Level>> = {
  ok: 'good',
  unknown: 'information',
  warning: 'warning',
  critical: 'bad',
};

export interface ReportOptions {
  readonly wording: Wording;
  /** Why the report may be outdated. */
  readonly outdated?: OutdatedReason | undefined;
}

/** Returns the report of a health check: the findings that require attention, then everything else, folded. */
export function healthReport(outcome: HealthOutcome, options: ReportOptions): ReportView {
  return {
    title: l10n.t('Health'),
    ...(options.outdated && { notice: prose(outdatedText(options.outdated)) }),
    ...(outcome.kind === 'examined' ? examined(outcome, options) : unreached(outcome, options)),
    actions: [
      { id: 'copyHealthSummary', label: l10n.t('Copy Summary') },
      { id: 'exportHealthReport', label: l10n.t('Export…') },
      checkAction(l10n.t('Check Again')),
    ],
  };
}

/** Returns the report for a tab of an earlier window. */
export function missingReport({ name, takenAt }: { readonly name: string; readonly takenAt: number }): ReportView {
  return {
    title: l10n.t('Health'),
    facts: [name],
    verdict: {
      level: 'information',
      sentence: l10n.t('The current health is unknown.'),
      detail: l10n.t('The report of {time} was not kept when the window reloaded.', {
        time: dateTimeText(takenAt, textLanguage),
      }),
    },
    sections: [],
    actions: [checkAction(l10n.t('Check Now'))],
  };
}

function checkAction(label: string): ReportAction {
  return { id: 'runHealthCheck', label, isPrimary: true };
}

type Content = Pick<ReportView, 'facts' | 'verdict' | 'sections'>;

function examined(result: HealthResult, { wording }: ReportOptions): Content {
  const { configuration, facts, report } = result;
  const views = checkViews(result, wording);
  const [reason = '', ...others] = verdictReasons(views);
  const isGrave = report.verdict === 'critical' || report.verdict === 'warning';
  const detail = [
    ...(report.notChecked.length > 0 ? [notCheckedText(report, views)] : []),
    ...(isGrave ? others.map(sentence => `${sentence}.`) : [`${reason}.`]),
    countsText(report),
  ].join(' ');
  return {
    facts: [
      configuration.name,
      ...clusterText(facts),
      dateTimeText(report.takenAt, textLanguage),
      l10n.t('took {time}', { time: millisecondsText(report.durationMilliseconds) }),
    ],
    verdict: isGrave
      ? { level: report.verdict === 'critical' ? 'bad' : 'warning', sentence: reason, detail }
      : goodIfSeen(
          report.notChecked.length === 0,
          { sentence: verdictWord(report.verdict), detail },
          {
            level: 'information',
            sentence: l10n.t('No problem was found, but not everything could be checked'),
            detail,
          },
        ),
    sections: [
      ...findingSection(result, views),
      memberSection(result, wording),
      ...noteSection(views),
      ...unknownSection(views),
      ...passedSection(result, views),
    ],
  };
}

/** Returns what is missing before the cluster can be called healthy. */
function notCheckedText({ notChecked }: HealthResult['report'], views: readonly CheckView[]): string {
  const names = views.filter(({ id }) => notChecked.includes(id)).map(({ name }) => name);
  return l10n.t('Not checked: {names}.', { names: names.join(', ') });
}

function findingSection({ facts }: HealthResult, views: readonly CheckView[]): readonly ReportSection[] {
  const isPossible = (remedy: Remedy) => possibleWithoutQuorum.has(remedy) || facts.quorum?.isProven !== false;
  const urgent = views.filter(({ status }) => status === 'critical' || status === 'warning');
  const shown = new Set<string>();
  const findings = urgent.map(({ status, found, limit, why, advice, ...view }): ReportFinding => {
    const named = [...membersOf(view).map(memberLine), ...view.items.map(itemLine)];
    // Identical commands are listed once.
    const commandsToShow = (advice.commands ?? []).filter(command => !shown.has(command));
    for (const command of commandsToShow) {
      shown.add(command);
    }
    return {
      level: levels[status],
      title: found,
      items: shortList(named),
      paragraphs: [
        { text: prose(why) },
        { label: l10n.t('What to do'), text: prose(advice.text) },
        ...(limit === undefined ? [] : [{ label: l10n.t('Limits'), text: [limit] }]),
      ],
      // As one block: the commands build on each other.
      commands: commandsToShow.length === 0 ? [] : [commandsToShow.join('\n')],
      ...actionsOf((advice.remedies ?? usualRemedy(view)).filter(isPossible)),
    };
  });
  return findings.length === 0 ? [] : [{ title: l10n.t('What needs attention'), findings }];
}

function usualRemedy(view: Pick<CheckView, 'id' | 'members'>): readonly Remedy[] {
  // An endpoint of the connection that leads to no member is no member to replace.
  const isAboutMember = view.members.length === 0 || membersOf(view).some(({ name }) => name !== '');
  const remedy = isAboutMember ? usualRemedies[view.id] : undefined;
  return remedy ? [remedy] : [];
}

function actionsOf(remedies: readonly Remedy[]): Pick<ReportFinding, 'action' | 'nextAction'> {
  const labels: Readonly<Record<Remedy, string>> = {
    editConnection: l10n.t('Edit Connection…'),
    editPeerUrls: l10n.t('Edit Peer URLs…'),
    freeSpace: l10n.t('Free Space…'),
    moveLeader: l10n.t('Move Leader…'),
    planRestore: l10n.t('Restore Plan…'),
    promoteMember: l10n.t('Promote Member…'),
    removeMember: l10n.t('Remove Member…'),
    replaceMember: l10n.t('Replace Member…'),
    saveSnapshot: l10n.t('Save Snapshot…'),
  };
  const [action, nextAction] = remedies.map(remedy => ({ id: remedy, label: labels[remedy] }));
  return { ...(action && { action }), ...(nextAction && { nextAction }) };
}

function shortList(lines: readonly Prose[]): readonly Prose[] {
  const more = lines.length - maxNamed;
  return more > 0 ? [...lines.slice(0, maxNamed), [l10n.t('and {count} more', { count: numberText(more) })]] : lines;
}

/** Returns the members with a problem, or all members if the problem is a difference between them. */
function membersOf({ members }: Pick<CheckView, 'members'>): readonly MemberView[] {
  const wrong = members.filter(({ status }) => status === 'warning' || status === 'critical');
  return wrong.length > 0 ? wrong : members;
}

function memberLine({ name, endpoint, said }: MemberView): Prose {
  return joined([
    ...(name === '' ? [] : [{ code: name }]),
    ...(endpoint === '' ? [] : [{ code: endpoint }]),
    ...(said === '' ? [] : [said]),
  ]);
}

function itemLine({ name, text }: CheckItem): Prose {
  return joined([...(name === undefined ? [] : [{ code: name }]), ...(text === undefined ? [] : [text])]);
}

function joined(parts: Prose): Prose {
  return parts.flatMap((part, index) => (index === 0 ? [part] : [' · ', part]));
}

/** Returns details of passed checks that are useful, but require no attention. */
function noteSection(views: readonly CheckView[]): readonly ReportSection[] {
  const notes = views.filter(({ status, items }) => status === 'ok' && items.length > 0);
  const findings = notes.map(
    ({ found, items, advice }): ReportFinding => ({
      level: 'information',
      title: found,
      items: items.slice(0, maxNamed).map(itemLine),
      paragraphs: [{ text: prose(advice.text) }],
      commands: [],
    }),
  );
  const title = notes.length === 1 ? l10n.t('1 note') : l10n.t('{count} notes', { count: numberText(notes.length) });
  return findings.length === 0 ? [] : [{ title, isFolded: true, findings }];
}

/** Returns the checks without a result, grouped by reason. */
function unknownSection(views: readonly CheckView[]): readonly ReportSection[] {
  const unknown = views.filter(({ status }) => status === 'unknown');
  const reasons = new Map<string, string[]>();
  for (const { name, found } of unknown) {
    reasons.set(found, [...(reasons.get(found) ?? []), name]);
  }
  const items = [...reasons].map(([reason, names]): Prose => [{ strong: `${names.join(', ')}.` }, ' ', reason]);
  const title =
    unknown.length === 1 ? l10n.t('1 unknown') : l10n.t('{count} unknown', { count: numberText(unknown.length) });
  return items.length === 0 ? [] : [{ title, isFolded: true, items }];
}

function passedSection({ facts }: HealthResult, views: readonly CheckView[]): readonly ReportSection[] {
  const passed = views.filter(({ status }) => status === 'ok');
  if (passed.length === 0) {
    return [];
  }
  const absent = new Set(absentMembers(facts));
  const rows = passed.map(({ name, found, limit, members }): readonly Prose[] => {
    const silent = members.filter(member => member.status === 'unknown' && !absent.has(member.name));
    const without =
      silent.length === 0 ? [] : [` (${l10n.t('unknown for')} `, ...codes(silent.map(member => member.name)), ')'];
    return [[name], [found, ...without], [limit ?? '']];
  });
  return [
    {
      title: passed.length === 1 ? l10n.t('1 passed') : l10n.t('{count} passed', { count: numberText(passed.length) }),
      isFolded: true,
      ...(absent.size > 0 && {
        text: [l10n.t('Members that are not reachable are not included:'), ' ', ...codes([...absent]), '.'],
      }),
      table: { head: [[l10n.t('Check')], [l10n.t('Found')], [l10n.t('Limits')]], rows },
    },
  ];
}

/** Returns the report for a cluster without a reachable member. */
function unreached(outcome: Unreached, { wording }: ReportOptions): Content {
  const { configuration, error, takenAt } = outcome;
  const [sentence = '', ...others] = problemText(error, wording).sentence.split(/(?<=\.) /);
  return {
    facts: [configuration.name, dateTimeText(takenAt, textLanguage)],
    verdict: { level: 'bad', sentence: sentence.replace(/\.$/, ''), detail: others.join(' ') },
    sections: [
      {
        title: l10n.t('What to do'),
        text: [
          error.code === 'cluster.noLeader' || error.facts.isAccepted
            ? l10n.t(
                'Check that a majority of the members is running, and that they can connect to each other on their peer port, usually 2380. With TLS, each needs a valid peer certificate with its own address. These endpoints were tried:',
              )
            : configuration.endpoints.length === 1
              ? `${l10n.t('The only endpoint of this connection is not reachable.')} ${onlyEndpointAdvice()}`
              : l10n.t('None of these endpoints is reachable from this machine:'),
        ],
        items: configuration.endpoints.map(endpoint => [{ code: endpoint }]),
      },
      {
        title: l10n.t('On the machines of the cluster'),
        text: [
          l10n.t(
            'Run the following on a machine that runs etcd. If it works there, check the network between that machine and this one. Otherwise, check the members themselves.',
          ),
        ],
        commands: [
          [
            etcdctlCommand(['endpoint', 'health', '-w', 'table'], configuration),
            ...inspectProcesses(storesKubernetes(outcome)),
          ].join('\n'),
        ],
      },
    ],
  };
}
