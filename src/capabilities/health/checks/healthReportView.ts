import * as l10n from '@vscode/l10n';
import { groupBy, presentItems } from '#core/base/collections';
import { alwaysThreatensService } from '#core/health/checkTraits';
import { judgeClusterCondition } from '#core/health/clusterCondition';
import { hasUnhealthyMember } from '#core/health/judgeMembers';
import { buildTable } from '#report/buildTable';
import type { PlainButton } from '#report/buttons';
import { problemText } from '#report/errors/problemText';
import { etcdctlCommand } from '#report/etcdctlCommand';
import { andMore, millisecondsText, numberText, textLanguage } from '#report/messageText';
import { forceNewClusterAdvice, onlyEndpointAdvice } from '#report/quorumText';
import {
  type Prose,
  paragraph,
  prose,
  type ReportFinding,
  type ReportSection,
  type ReportView,
} from '#report/reportView';
import { sentencesOf, withoutPeriod } from '#report/sentences';
import { dateTimeText } from '#report/timeText';
import { unconfirmed, type Verdict } from '#report/verdict';
import { levelOfStatus } from '#report/verdictLevels';
import { hasUnreadSecrets, healthHeadlines, singleHeadline } from './healthHeadlines';
import {
  type HealthOutcome,
  type HealthResult,
  type OutdatedReason,
  storesKubernetes,
  type Unreached,
} from './healthOutcome';
import { clusterText, linkText, outdatedText } from './healthVerdict';
import { type CheckView, checkViews, type MemberView, type Wording } from './healthView';
import { absentMembers, codes, memberSection } from './memberTable';
import { isOnKubernetesNodes, writeOwnCommand } from './ownCommands';
import type { AdviceAction, CheckItem } from './texts/checkText';
import { inspectProcesses } from './texts/operatorCommands';

export type HealthButton = PlainButton<'copyHealthSummary' | 'exportHealthReport'>;

/** All others change the cluster, and end with a refusal if there is no quorum. */
const possibleWithoutQuorum: ReadonlySet<AdviceAction> = new Set([
  'checkBackups',
  'diagnose',
  'editConnection',
  'planRestore',
  'saveSnapshot',
]);

/** The maximum number of members or objects listed below one check. The exported facts contain all of them. */
const maxNamed = 10;

export interface ReportOptions {
  readonly wording: Wording;
  /** Why the report may be outdated. */
  readonly outdated?: OutdatedReason | undefined;
}

/** Returns the report of a health check: the findings that require attention, then everything else, folded. */
export function healthReport(outcome: HealthOutcome, options: ReportOptions): ReportView<HealthButton> {
  return {
    title: l10n.t('Health'),
    ...(options.outdated && { notice: prose(outdatedText(options.outdated)) }),
    ...(outcome.kind === 'examined' ? examined(outcome, options) : unreached(outcome, options)),
    actions: [
      { id: 'copyHealthSummary', label: l10n.t('Copy Summary') },
      { id: 'exportHealthReport', label: l10n.t('Export…') },
      { id: 'runHealthCheck', label: l10n.t('Check Again'), isRefresh: true },
    ],
  };
}

/** Returns the report for a terminal, which omits the details of what can wait if they do not fit. */
export function healthText(outcome: HealthOutcome, options: ReportOptions): ReportView<HealthButton> {
  const view = healthReport(outcome, options);
  if (outcome.kind === 'unreached' || judgeClusterCondition(outcome.facts).outage) {
    return view;
  }
  // Then the members and the checks without a result are a warning, and not the usual gaps, such as missing metrics.
  const lacksMembers = absentMembers(outcome.facts).length > 0 || outcome.facts.intermediaries !== undefined;
  const sections = view.sections.map(section => {
    if (section.findings) {
      return { ...section, isBrief: true };
    }
    return lacksMembers ? { ...section, isFolded: false } : { ...section, isBackground: section.table !== undefined };
  });
  return { ...view, sections };
}

/** Returns the report for a tab, which folds the details of what can wait, and never calls an outdated result good. */
export function healthPage(outcome: HealthOutcome, options: ReportOptions): ReportView<HealthButton> {
  const { secondVerdict: _, ...view } = healthReport(outcome, options);
  if (outcome.kind === 'unreached') {
    return { ...view, verdictActions: [{ id: 'diagnose', label: l10n.t('Diagnose'), isPrimary: true }] };
  }
  const verdict = singleHeadline(outcome, checkViews(outcome, options.wording));
  // During an outage, the findings are expanded, so that the remedy is visible without a click.
  const isBrief = !judgeClusterCondition(outcome.facts).outage;
  return {
    ...view,
    verdict: options.outdated ? unconfirmed(verdict) : verdict,
    ...(hasUnreadSecrets(outcome) && {
      verdictActions: [{ id: 'auditEncryption', label: l10n.t('Audit Encryption…') }],
    }),
    sections: view.sections.map(section =>
      section.findings && !section.isFolded ? { ...section, isBrief } : { ...section, isFolded: true },
    ),
  };
}

type Content = Pick<ReportView, 'facts' | 'takenAt' | 'verdict' | 'secondVerdict' | 'hasFailed' | 'sections'>;

function examined(result: HealthResult, { wording }: ReportOptions): Content {
  const { configuration, facts, report } = result;
  const views = checkViews(result, wording);
  const [verdict, secondVerdict] = healthHeadlines(result, views).values();
  return {
    facts: presentItems([
      configuration.name,
      ...(facts.kine ? ['kine'] : clusterText(facts)),
      ...linkText(facts),
      dateTimeText(report.takenAt, textLanguage),
      l10n.t('took {time}', { time: millisecondsText(report.durationMilliseconds) }),
    ]),
    takenAt: report.takenAt,
    verdict: verdict as Verdict,
    ...(secondVerdict && { secondVerdict }),
    // As Diagnose and Repair do, although the cluster still works.
    hasFailed: report.verdicts.operation !== undefined && hasUnhealthyMember(facts),
    sections: presentItems([
      nodeSection(result),
      ...findingSection(result, views),
      !facts.kine && memberSection(result, wording),
      ...noteSection(views),
      ...unknownSection(views),
      ...passedSection(result, views),
    ]),
  };
}

function nodeSection(result: HealthResult): ReportSection | undefined {
  const faults = result.nodes?.faults ?? [];
  if (faults.length === 0) {
    return undefined;
  }
  return {
    title: l10n.t('On the Nodes'),
    text: [l10n.t('Begin with the diagnosis, which shows the evidence and what to do.')],
    // The headline has a single fault.
    items: faults.length > 1 ? shortList(faults.map(fault => [fault])) : [],
    commands: [writeOwnCommand(result, ['diagnose'])],
  };
}

function findingSection({ facts }: HealthResult, views: readonly CheckView[]): readonly ReportSection[] {
  const isPossible = (remedy: AdviceAction) => possibleWithoutQuorum.has(remedy) || facts.quorum?.isProven !== false;
  const urgent = views.filter(({ status }) => status === 'critical' || status === 'warning');
  const shown = new Set<string>();
  const findings = urgent.map(({ status, found, limit, why, advice, ...view }, index): ReportFinding => {
    const named = [...membersOf(view).map(memberLine), ...view.items.map(itemLine)];
    // Identical commands are listed once.
    const commandsToShow = [...new Set(advice.commands)].filter(command => !shown.has(command));
    for (const command of commandsToShow) {
      shown.add(command);
    }
    return {
      level: levelOfStatus(status),
      title: found,
      items: shortList(named),
      paragraphs: presentItems([
        paragraph(why),
        { label: l10n.t('What to do'), text: prose(advice.text) },
        limit !== undefined && { label: l10n.t('Limits'), text: [limit] },
      ]),
      // As one block: the commands build on each other.
      commands: commandsToShow.length === 0 ? [] : [commandsToShow.join('\n')],
      ...actionsOf(view.remedies.filter(isPossible)),
      isUrgent: index === 0 || status === 'critical' || alwaysThreatensService(view.id),
    };
  });
  return findings.length === 0 ? [] : [{ title: l10n.t('What Needs Attention'), findings }];
}

function actionsOf(remedies: readonly AdviceAction[]): Pick<ReportFinding, 'action' | 'nextActions'> {
  const labels: Readonly<Record<AdviceAction, string>> = {
    checkBackups: l10n.t('Check Backups'),
    diagnose: l10n.t('Diagnose'),
    editConnection: l10n.t('Edit Connection…'),
    editPeerUrls: l10n.t('Edit Peer URLs…'),
    findLeftovers: l10n.t('Find Leftovers'),
    freeSpace: l10n.t('Free Space…'),
    moveLeader: l10n.t('Move Leader…'),
    planRestore: l10n.t('Restore Plan…'),
    promoteMember: l10n.t('Promote Member…'),
    removeMember: l10n.t('Remove Member…'),
    saveSnapshot: l10n.t('Save Snapshot…'),
  };
  const [action, ...nextActions] = remedies.map(remedy => ({ id: remedy, label: labels[remedy] }));
  return { ...(action && { action }), ...(nextActions.length > 0 && { nextActions }) };
}

function shortList(lines: readonly Prose[]): readonly Prose[] {
  return [...lines.slice(0, maxNamed), ...andMore(lines.length - maxNamed).map(text => [text])];
}

/** Returns the members with a problem, or all members if the problem is a difference between them. */
function membersOf({ members }: Pick<CheckView, 'members'>): readonly MemberView[] {
  const wrong = members.filter(({ status }) => status === 'warning' || status === 'critical');
  return wrong.length > 0 ? wrong : members;
}

function memberLine({ name, endpoint, said }: MemberView): Prose {
  return joined([name && { code: name }, endpoint && { code: endpoint }, said].filter(part => part !== ''));
}

function itemLine({ name, text }: CheckItem): Prose {
  return joined(presentItems([name !== undefined && { code: name }, text]));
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
      paragraphs: [paragraph(advice.text)],
      commands: [],
    }),
  );
  const title = notes.length === 1 ? l10n.t('1 note') : l10n.t('{count} notes', { count: numberText(notes.length) });
  return findings.length === 0
    ? []
    : [{ title, isFolded: true, isOptional: true, contentName: l10n.t('the notes'), findings }];
}

/** Returns the checks without a result, grouped by reason. */
function unknownSection(views: readonly CheckView[]): readonly ReportSection[] {
  const unknown = views.filter(({ status }) => status === 'unknown');
  const items = [...groupBy(unknown, ({ found }) => found)].map(
    ([reason, checks]): Prose => [{ strong: `${checks.map(({ name }) => name).join(', ')}.` }, ' ', reason],
  );
  const title =
    unknown.length === 1 ? l10n.t('1 unknown') : l10n.t('{count} unknown', { count: numberText(unknown.length) });
  return items.length === 0
    ? []
    : [{ title, isFolded: true, contentName: l10n.t('the checks without a result'), items }];
}

function passedSection({ facts }: HealthResult, views: readonly CheckView[]): readonly ReportSection[] {
  const passed = views.filter(({ status }) => status === 'ok');
  if (passed.length === 0) {
    return [];
  }
  const absent = new Set(absentMembers(facts));
  const describeFound = ({ found, members }: CheckView): Prose => {
    const silent = members.filter(member => member.status === 'unknown' && !absent.has(member.name));
    if (silent.length === 0) {
      return [found];
    }
    return [found, ` (${l10n.t('unknown for')} `, ...codes(silent.map(member => member.name)), ')'];
  };
  return [
    {
      title: passed.length === 1 ? l10n.t('1 passed') : l10n.t('{count} passed', { count: numberText(passed.length) }),
      isOptional: true,
      contentName: l10n.t('the checks that have passed'),
      isFolded: true,
      ...(absent.size > 0 && {
        text: [l10n.t('Members that are not reachable are not included:'), ' ', ...codes([...absent]), '.'],
      }),
      table: buildTable(passed, [
        { title: l10n.t('Check'), cell: ({ name }) => name },
        { title: l10n.t('Found'), cell: describeFound },
        { title: l10n.t('Limits'), cell: ({ limit }) => limit ?? '' },
      ]),
    },
  ];
}

/** Returns the report for a cluster without a reachable member. */
function unreached(outcome: Unreached, { wording }: ReportOptions): Content {
  const { configuration, error, takenAt } = outcome;
  const isWaiting = error.code === 'cluster.noLeader' || error.facts.isAccepted;
  const [sentence = '', ...others] = sentencesOf(problemText(error, wording).sentence);
  return {
    facts: [configuration.name, dateTimeText(takenAt, textLanguage)],
    takenAt,
    verdict: { level: 'bad', sentence: withoutPeriod(sentence), detail: others.join(' ') },
    sections: presentItems([
      {
        title: l10n.t('What to Do'),
        text: [adviseOnUnreached(configuration, Boolean(isWaiting))],
        items: configuration.endpoints.map(endpoint => [{ code: endpoint }]),
      },
      // After a restart, a member without a quorum does not even list the members.
      isWaiting &&
        configuration.endpoints.length <= 2 && {
          title: l10n.t('If a Second Member Was Added to a Single One, but Never Started'),
          text: prose(
            `${l10n.t('Start the second one. If that is not possible, the first one can continue alone.')} ${forceNewClusterAdvice()}`,
          ),
        },
      {
        title: l10n.t('On the Machines of the Cluster'),
        text: [
          l10n.t(
            'Run the following on a machine that runs etcd. If it works there, check the network between that machine and this one. Otherwise, check the members themselves.',
          ),
        ],
        commands: [
          [
            isOnKubernetesNodes(outcome)
              ? 'etcdscope diagnose'
              : etcdctlCommand(['endpoint', 'health', '-w', 'table'], configuration),
            ...inspectProcesses(storesKubernetes(outcome)),
          ].join('\n'),
        ],
      },
    ]),
  };
}

function adviseOnUnreached(configuration: Unreached['configuration'], isWaiting: boolean): string {
  if (isWaiting) {
    return l10n.t(
      'Check that a majority of the members is running, and that they can connect to each other on their peer port, usually 2380. With TLS, each needs a valid peer certificate with its own address. These endpoints were tried:',
    );
  }
  return configuration.endpoints.length === 1
    ? `${l10n.t('The only endpoint of this connection is not reachable.')} ${onlyEndpointAdvice()}`
    : l10n.t('None of these endpoints is reachable from this machine:');
}
