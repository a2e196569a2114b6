import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import type { Diagnosis } from '#core/diagnosis/diagnose';
import type { DiagnosedCluster } from '#core/diagnosis/diagnosedCluster';
import type { Evidence } from '#core/diagnosis/evidence';
import type { CauseId, Finding, SymptomId } from '#core/diagnosis/finding';
import { findSlowestRequests } from '#core/diagnosis/findingDetails';
import type { MemberRun } from '#core/diagnosis/memberRun';
import { buildTable } from '#report/buildTable';
import { about, type ButtonAbout, type PlainButton } from '#report/buttons';
import { bytesText, millisecondsText, numberText, shortened } from '#report/messageText';
import {
  againAction,
  exportAction,
  type Prose,
  type ReportAction,
  type ReportFinding,
  type ReportSection,
  type ReportView,
} from '#report/reportView';
import type { Level } from '#report/verdict';
import { type Words, wordsOf } from './causeText';
import { describeChecks, hasOnlySettings } from './checkedSettings';
import { describeCause } from './describeCause';
import { decideVerdict, findOnlyStall, hasMemberDown, symptomLevel } from './diagnosisVerdict';
import { directorySection } from './directorySection';
import { lanesOf } from './lanesView';
import { chooseRequest, type NextRequest } from './nextRequest';
import { nodeSection } from './nodeSection';
import { type OtherText, remarkTexts, symptomTexts } from './otherTexts';
import { namesOfMembers, type Remedy } from './remedies';
import { findOfferFor, findRepairOffers, type RepairOffer, type RepairOffers } from './repairOffer';
import { placeText, unreadSection } from './unreadSection';

const slownessIds: ReadonlySet<CauseId | SymptomId> = new Set([
  'slow',
  'slow-disk',
  'expensive-reads',
  'process-paused',
]);

const maxRows = 5;

/** `planRepair` and `planRebuild` begin with the nodes and the files that were diagnosed. */
export type DiagnosisButton =
  | PlainButton<'addFiles' | 'addPods' | 'planRebuild'>
  | ButtonAbout<'planRepair', RepairOffer['request']>
  | ButtonAbout<'addNodes', readonly string[]>
  | ButtonAbout<'openLine', Evidence>;

/** Longer steps would bury the answer. */
const maxCommandLines = 12;

function offerSection({ offers, blocker }: RepairOffers): ReportSection<DiagnosisButton> | false {
  const findings = offers.map(
    ({ title, condition, command, request }): ReportFinding<DiagnosisButton> => ({
      level: 'information',
      title,
      items: [],
      paragraphs: condition ? [{ text: [condition] }] : [],
      commands: [command],
      action: { id: 'planRepair', label: l10n.t('Plan a Repair…'), [about]: request },
    }),
  );
  if (blocker) {
    const [title, detail] = blocker;
    const finding = { level: 'warning', title, items: [], paragraphs: [{ text: [detail] }], commands: [] } as const;
    if (findings.length === 0) {
      return { title: l10n.t('What Blocks a Repair'), findings: [finding] };
    }
    findings.push(finding);
  }
  return findings.length > 0 && { title: l10n.t('Repair, After a Plan That You Confirm'), findings };
}

function requestSection(request: NextRequest | undefined): ReportSection<DiagnosisButton> | undefined {
  if (!request) {
    return undefined;
  }
  const { id, sentence, command, hosts = [] } = request;
  const actions: Readonly<Record<NextRequest['id'], ReportAction<DiagnosisButton>>> = {
    nodes: { id: 'addNodes', label: l10n.t('Diagnose the Nodes…'), [about]: hosts },
    pods: { id: 'addPods', label: l10n.t('Diagnose the Pods…') },
    log: { id: 'addFiles', label: l10n.t('Add That Log…') },
    dataDirectory: { id: 'addFiles', label: l10n.t('Add the Data Directory…') },
    health: { id: 'runHealthCheck', label: l10n.t('Run Health Check') },
  };
  const finding = { title: sentence, items: [], paragraphs: [], commands: [command], action: actions[id] };
  return { title: l10n.t('Next Step'), findings: [{ level: 'information', ...finding }] };
}

function quoteLines(lines: readonly Evidence[]): Pick<ReportFinding<DiagnosisButton>, 'items' | 'itemActions'> {
  return {
    items: lines.map((line): Prose => [{ strong: placeText(line) }, line.text && ` ${line.text}`]),
    itemActions: lines.map(line =>
      line.line > 0 ? { id: 'openLine', label: shortPlaceText(line), [about]: line } : undefined,
    ),
  };
}

/** The errors that an answer shows without `--all`. */
const maxShownErrors = 5;

/**
 * Returns the sections for the first errors, and for the others. Beside members that answer and have no fault, all are
 * history.
 */
function listErrorSections({ cluster, causes, symptoms, errors }: Diagnosis) {
  const count = cluster.main && causes.length + symptoms.length === 0 ? 0 : maxShownErrors;
  const lines = errors.map(line =>
    line.count > 1 ? { ...line, text: `${line.text} (${numberText(line.count)}×)` } : line,
  );
  const build = (title: string, own: readonly Evidence[]): ReportSection<DiagnosisButton> | undefined => {
    const finding = { title: l10n.t('The newest first'), ...quoteLines(own), paragraphs: [], commands: [] };
    return own.length > 0 ? { title, findings: [{ level: 'information', ...finding }] } : undefined;
  };
  const older = build(l10n.t('Older Errors'), lines.slice(count));
  return {
    newest: build(l10n.t('Also in the Logs'), lines.slice(0, count)),
    older: older && { ...older, isFolded: true, isOptional: true },
  };
}

function pointAtOffer({ offers }: RepairOffers, { title }: RepairOffer): string {
  return offers.length > 1 ? l10n.t('Run the repair "{0}" above.', title) : l10n.t('Run the repair above.');
}

/** @param offersRepair False for the diagnosis within a repair. */
export function diagnosisView(diagnosis: Diagnosis, offersRepair = true): ReportView<DiagnosisButton> {
  const { cluster, causes, symptoms, remarks } = diagnosis;
  const repair = offersRepair ? findRepairOffers(diagnosis) : { offers: [] };
  const verdict = decideVerdict(diagnosis, repair);
  const others = <Id extends string>(
    findings: readonly Finding<Id>[],
    texts: Readonly<Record<Id, (words: Words) => OtherText>>,
    level: (id: Id) => Level,
  ) =>
    findings.map((finding): ReportFinding<DiagnosisButton> => {
      const { title, advice } = texts[finding.id](wordsOf(diagnosis, finding));
      const isVerdict = title === verdict.sentence;
      return {
        level: level(finding.id),
        title: isVerdict ? l10n.t('Evidence') : title,
        ...quoteLines(finding.evidence),
        paragraphs: [{ text: [advice] }],
        commands: [],
      };
    });
  const byHand = { items: [] as Prose[], commands: [] as string[] };
  const findings = causes.map((cause): ReportFinding<DiagnosisButton> => {
    const { title, meaning, remedy, danger, commands, alternative = [], plan } = describeCause(diagnosis, cause);
    const blocks = [...commands, ...alternative];
    const offer = findOfferFor(repair, cause);
    const isRepaired = offer?.condition === '';
    const isFolded = isRepaired || blocks.join('\n').split('\n').length > maxCommandLines;
    if (isFolded) {
      byHand.commands.push(...blocks);
    }
    if (isRepaired) {
      byHand.items.push([remedy]);
    }
    const paragraphs = presentItems([
      meaning ? { text: [meaning] } : undefined,
      { label: l10n.t('Warning'), text: [danger] },
      { label: l10n.t('What to do'), text: [isRepaired ? pointAtOffer(repair, offer) : remedy] },
    ]);
    // The verdict has the title of a single cause.
    const heading = causes.length === 1 && title === verdict.sentence ? l10n.t('Evidence') : title;
    return {
      level: 'bad',
      title: heading,
      ...quoteLines(cause.evidence),
      paragraphs,
      commands: isFolded ? [] : blocks,
      action: plan && !offer ? planAction(plan) : undefined,
    };
  });
  const lanes = lanesOf(cluster, findOnlyStall(diagnosis)?.periods?.find(({ from }) => from > 0)?.from);
  const isSlow = [...causes, ...symptoms].some(({ id }) => slownessIds.has(id));
  const remarkSection = remarks.length > 0 && {
    title: l10n.t('Worth Knowing'),
    findings: others(remarks, remarkTexts, () => 'information'),
  };
  const checks = describeChecks(cluster).map(sentence => [sentence]);
  const checkSection = checks.length > 0 && { title: l10n.t('What Was Checked in the Settings'), items: checks };
  // Without a log, these two sections are the answer.
  const isAboutSettings = hasOnlySettings(cluster);
  const background: readonly (ReportSection<DiagnosisButton> | false | undefined)[] = [
    lanes && { title: l10n.t('Timeline'), lanes },
    isSlow && costSection(cluster, l10n.t('Slowest Ranges'), run => run.ranges),
    isSlow && costSection(cluster, l10n.t('Slowest Clients'), run => run.callers),
    !isAboutSettings && remarkSection,
    !isAboutSettings && checkSection,
  ];
  const members = nodeSection(diagnosis);
  const errors = listErrorSections(diagnosis);
  const request = offersRepair ? chooseRequest(diagnosis) : undefined;
  const sections: readonly (ReportSection<DiagnosisButton> | false | undefined)[] = [
    offerSection(repair),
    findings.length > 0 && { title: causes.length === 1 ? l10n.t('Cause') : l10n.t('Causes'), findings },
    byHand.items.length + byHand.commands.length > 0 && {
      title: l10n.t('The Steps by Hand'),
      contentName: l10n.t('the commands'),
      isFolded: true,
      isOptional: true,
      ...byHand,
    },
    symptoms.length > 0 && {
      title: l10n.t('Problems'),
      findings: others(symptoms, symptomTexts, id => symptomLevel(cluster, id)),
    },
    isAboutSettings && remarkSection,
    isAboutSettings && checkSection,
    requestSection(request),
    errors.newest,
    ...directorySection(cluster),
    members,
    ...background,
    errors.older,
    unreadSection(diagnosis),
  ];
  const { size: length } = new Set(cluster.files.map(({ name }) => name));
  const shown = repair.interruption ? [offerSection(repair), members, unreadSection(diagnosis)] : sections;
  // Logs also name the members of earlier times.
  const present =
    cluster.main || cluster.members.some(({ node }) => node) ? [...diagnosis.states.keys()] : cluster.members;
  const view: ReportView<DiagnosisButton> = {
    title: l10n.t('Diagnosis'),
    facts: [namesOfMembers(present), length === 1 ? l10n.t('1 file') : l10n.t('{0} files', numberText(length))],
    verdict,
    hasFailed: hasMemberDown(diagnosis),
    sections: shown.filter(section => section !== false && section !== undefined),
    actions: [
      { id: againAction, label: l10n.t('Diagnose Again'), isRefresh: true },
      { id: exportAction, label: l10n.t('Export…') },
      { id: 'addFiles', label: l10n.t('Add Logs or Files…') },
    ],
  };
  // Without a finding, the errors and the members are the answer.
  const dispensable = [...background, ...(causes.length + symptoms.length > 0 ? [members, errors.newest] : [])];
  const marked = view.sections.map(each => (dispensable.includes(each) ? { ...each, isBackground: true } : each));
  return { ...view, sections: marked };
}

/** Keeps the host of a file that was fetched. A link needs no more to be told apart. */
function shortPlaceText(line: Evidence): string {
  const [first = '', ...rest] = placeText(line).split('/');
  const isLocal = /^(?:|[A-Za-z]:)$/.test(first);
  return (isLocal ? rest.slice(-3) : presentItems([first, rest.length > 2 && '…', ...rest.slice(-2)])).join('/');
}

function planAction(plan: NonNullable<Remedy['plan']>): ReportAction<DiagnosisButton> {
  const actions: Readonly<Record<typeof plan, ReportAction<DiagnosisButton>>> = {
    members: { id: 'showDashboard', label: l10n.t('Show Members') },
    restore: { id: 'planRestore', label: l10n.t('Plan a Restore…') },
    rebuild: { id: 'planRebuild', label: l10n.t('Rebuild Snapshot…') },
    freeSpace: { id: 'freeSpace', label: l10n.t('Free Space…') },
  };
  return actions[plan];
}

function costSection(
  cluster: DiagnosedCluster,
  title: string,
  costs: (run: MemberRun) => MemberRun['ranges'],
): ReportSection | false {
  const table = buildTable(findSlowestRequests(cluster, costs).slice(0, maxRows), [
    { title: '', cell: ({ name }) => [{ code: shortened(name) || '…' }] },
    { title: l10n.t('Slow requests'), cell: ({ count }) => numberText(count), isNumber: true },
    { title: l10n.t('Total time'), cell: ({ total }) => millisecondsText(total), isNumber: true },
    { title: l10n.t('Largest response'), cell: ({ maxBytes }) => bytesText(maxBytes), isNumber: true },
  ]);
  return table.rows.length > 0 && { title, table };
}
