import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import type { HealthArea } from '#core/health/checkResult';
import { alwaysThreatensService, areaOfCheck } from '#core/health/checkTraits';
import { judgeClusterCondition } from '#core/health/clusterCondition';
import type { ClusterFacts, FirstAnswers } from '#core/health/healthFacts';
import type { CheckId } from '#core/health/healthReport';
import { about, type ButtonAbout, type PlainButton } from '#report/buttons';
import { shortenedKey } from '#report/keyInput';
import { kineSentence } from '#report/kineSentence';
import { ageText, numberText } from '#report/messageText';
import type { ReportAction, ReportFinding, ReportLine, ReportSection, ReportView } from '#report/reportView';
import { withoutPeriod } from '#report/sentences';
import { goodIfSeen, joinVerdicts, type Verdict } from '#report/verdict';
import { levelRanks } from '#report/verdictLevels';
import { isSilence, silenceText } from '../../silenceText';
import { describeArea } from '../checks/healthHeadlines';
import { storesKubernetes, takenAtOf } from '../checks/healthOutcome';
import { type HealthButton, healthReport } from '../checks/healthReportView';
import { clusterText, linkText } from '../checks/healthVerdict';
import { type CheckView, checkViews } from '../checks/healthView';
import type { ClusterKnowledge } from '../shared/clusterKnowledge';
import { finderField, glanceSections, rareFinding } from './glance';
import { emptyTile, type JudgedTile, membersTile, spaceTile } from './liveTiles';
import { backupTile, encryptionTile, leftoversTile, upgradesTile } from './savedTiles';

/** A write of this window. */
export interface OwnChange {
  readonly sentence: string;
  /** Milliseconds since 1970. */
  readonly at: number;
  /** One of its keys, if the sentence only counts them. */
  readonly firstKey?: Uint8Array | undefined;
  /** Identifies it for Undo. */
  readonly id: number;
}

/** `undo` has the id of a change. */
export type OverviewButton = HealthButton | PlainButton<'showHealth' | 'refresh'> | ButtonAbout<'undo', number>;

/** What only the Overview shows. */
export interface OverviewKnowledge extends ClusterKnowledge {
  readonly firstAnswers?: FirstAnswers | undefined;
  /** The writes of this window, newest first. */
  readonly changes?: readonly OwnChange[];
}

/** Milliseconds for which a reading of the members counts as live. */
const liveAge = 30_000;
/** Milliseconds after which the page points out that it does not follow the keys. */
const recentKeysAge = 120_000;
/** The number of problems below the headline that leave room for the tiles. */
const maxListed = 3;

/**
 * Returns the Overview of a cluster. It states each problem once: the worst in the headline, the others in a list or in
 * their tile. The checks that have passed are on the page Health.
 */
export function overviewView(known: OverviewKnowledge): ReportView<OverviewButton> {
  const { name, state, health, now } = known;
  const { report, facts, isBlocked, tiles, findings } = judge(known);
  const head = headline(known, report, findings, tiles);
  const notice = known.outdated === 'disconnected' ? report?.notice : oldKeysNotice(known);
  const glance = glanceSections(tiles.map(tile => withoutRepetition(tile, findings, head)));
  // If no member is reachable, the sections of the report contain the remedy.
  const remedies = health?.kind === 'unreached' ? (report?.sections ?? []) : [];
  return {
    title: name,
    facts: presentItems([
      state === 'kine' && 'kine',
      ...(facts ? clusterText(facts) : []),
      ...(health?.kind === 'examined' ? linkText(health.facts) : []),
      health && l10n.t('checked {0}', ageText(takenAtOf(health), now)),
    ]),
    ...(notice && { notice }),
    finder: finderField(health && storesKubernetes(health)),
    ...head,
    sections: [
      ...attentionSections(known, findings, tiles, head),
      // No other check can run during an outage.
      ...glance.filter(section => section.tiles || !isBlocked),
      ...remedies.map((section, index) => ({ ...section, isFolded: index > 0 })),
      ...changeSections(known).map(section => ({ ...section, isDimmed: isBlocked })),
    ],
    actions: report ? [{ id: 'refresh', label: l10n.t('Check Again'), isRefresh: true }] : [],
  };
}

function judge(known: OverviewKnowledge) {
  const { state, health, wording, outdated } = known;
  const report = health && healthReport(health, { wording, outdated });
  const facts = state === 'kine' ? undefined : newestFacts(known);
  const isBlocked =
    health?.kind === 'unreached' ? !facts : facts !== undefined && !!judgeClusterCondition(facts).outage;
  return { report, facts, isBlocked, tiles: tilesOf(known, facts, isBlocked), findings: readFindings(known, report) };
}

/** Returns the problems that the Overview shows, the most urgent first. */
export function listProblems(known: ClusterKnowledge): readonly Problem[] {
  const { findings, tiles } = judge(known);
  return problemsOf(findings, tiles);
}

/** The headline follows the members and the Secrets within seconds, so all of it would seem to be current. */
function oldKeysNotice({ health, changes = [], now }: OverviewKnowledge): ReportView['notice'] {
  if (health?.kind !== 'examined') {
    return undefined;
  }
  const { takenAt } = health.facts;
  if (now - takenAt >= recentKeysAge) {
    return [l10n.t('Only what is marked as live is current: the other checks ran {0}.', ageText(takenAt, now))];
  }
  return changes.some(({ at }) => at > takenAt) ? [l10n.t('You have changed keys since the last check.')] : undefined;
}

interface CheckFinding extends ReportFinding<HealthButton> {
  readonly check: CheckId;
  readonly alert: CheckView['alert'];
  /** Milliseconds since 1970. */
  readonly readAt: number;
}

function readFindings(
  { health, wording }: ClusterKnowledge,
  report: ReportView<HealthButton> | undefined,
): readonly CheckFinding[] {
  const section = report?.sections.find(({ findings, isFolded }) => findings && !isFolded);
  if (health?.kind !== 'examined' || !section?.findings) {
    return [];
  }
  const views = checkViews(health, wording);
  return section.findings.map((finding, index) => {
    const { id: check = 'quorum', alert } = views[index] ?? {};
    return { ...finding, check, alert, readAt: health.facts.takenAt };
  });
}

function isHeadline(sentence: string, { verdict }: Headline): boolean {
  return withoutPeriod(verdict.sentence) === withoutPeriod(sentence);
}

/**
 * Returns the problem of a subject without a tile, unless the health check has found it too, or an outage has made it
 * unimportant.
 */
function unlistedFinding(tile: JudgedTile, findings: readonly CheckFinding[]): ReportFinding | undefined {
  return tile.isDimmed || findings.some(({ check }) => tile.checks?.includes(check)) ? undefined : rareFinding(tile);
}

function attentionSections(
  { health }: ClusterKnowledge,
  findings: readonly CheckFinding[],
  tiles: readonly JudgedTile[],
  head: Headline,
): readonly ReportSection<OverviewButton>[] {
  const title = l10n.t('Needs Attention');
  const isOther = ({ title }: ReportFinding<HealthButton>) => !isHeadline(title, head);
  const others = findings.filter(isOther);
  const ofTiles = tiles.flatMap(tile => unlistedFinding(tile, findings) ?? []).filter(isOther);
  const isOutage = health?.kind === 'examined' && judgeClusterCondition(health.facts).outage !== undefined;
  const worst = findings.find(finding => withoutPeriod(finding.title) === withoutPeriod(head.verdict.sentence));
  // During an outage, the remedy is visible without a click. The headline has its title and its buttons.
  const remedies = isOutage && worst ? [remedySection(worst)] : [];
  if (others.length + ofTiles.length === 0) {
    return remedies;
  }
  const listed = others.slice(0, maxListed).map(finding => ({ ...finding, isUrgent: isOutage && finding.isUrgent }));
  const label = l10n.t('Show {0} More in Health', numberText(others.length - listed.length));
  const tasks = others.length > listed.length ? [{ id: 'showHealth', label, isLink: true } as const] : undefined;
  return [...remedies, { title, findings: [...listed, ...ofTiles], isBrief: true, tasks }];
}

function remedySection({ items, paragraphs, commands }: ReportFinding<HealthButton>): ReportSection {
  const advice = paragraphs.slice(0, 2).flatMap(({ text }) => [...text, ' ']);
  return { title: l10n.t('What to Do'), text: advice, items, commands };
}

/** Leaves only the figure of a tile whose problem is stated elsewhere. */
function withoutRepetition(tile: JudgedTile, findings: readonly CheckFinding[], head: Headline): JudgedTile {
  const { problem, checks = [], level } = tile;
  const own: readonly CheckId[] = problem === undefined && checks.includes('quorum') ? ['memberCount'] : checks;
  const isFound = findings.some(finding => finding.level === level && own.includes(finding.check));
  return isFound || (problem !== undefined && isHeadline(problem, head)) ? { ...tile, detail: '' } : tile;
}

/** Returns the latest facts about the members; undefined if a later check has reached none of them. */
function newestFacts({ live, health }: ClusterKnowledge): ClusterFacts | undefined {
  if (!health || (live && live.takenAt >= takenAtOf(health))) {
    return live;
  }
  return health.kind === 'examined' ? health.facts : undefined;
}

function tilesOf(known: OverviewKnowledge, facts: ClusterFacts | undefined, isBlocked: boolean): readonly JudgedTile[] {
  const { state, health, secrets, kept, thresholds, now } = known;
  const isLive = state === 'connected' && facts !== undefined && now - facts.takenAt < liveAge;
  const age = describeAge(facts, isLive, now);
  // A good result that is no longer live is shown as neutral.
  const aged = (tile: JudgedTile): JudgedTile =>
    isLive || tile.level !== 'good' ? tile : { ...tile, level: 'information', dots: [] };
  const dimmed = (tile: JudgedTile): JudgedTile => ({ ...tile, isDimmed: isBlocked });
  // An outage replaces the health check, which can have refuted a good result that was saved earlier.
  const unconfirmed = (tile: JudgedTile): JudgedTile =>
    isBlocked && (tile.level === 'good' || tile.level === 'information') && !(health && storesKubernetes(health))
      ? { ...emptyTile(tile), isRare: tile.isRare }
      : dimmed(tile);
  const has = { kubernetes: !health || storesKubernetes(health) !== false, etcd: state !== 'kine' && state !== 'file' };
  const first = state === 'connected' && !facts && !health ? known.firstAnswers : undefined;
  const current = spaceTile(facts, age, thresholds, first);
  const last = current.isEmpty && isBlocked ? known.lastReached : undefined;
  // An earlier size must not become the headline of an outage.
  const space = last ? { ...spaceTile(last, ageText(last.takenAt, now), thresholds), isThreat: false } : current;
  return presentItems([
    has.etcd && aged(membersTile(facts, age, thresholds, first)),
    dimmed(aged(space)),
    has.kubernetes && unconfirmed(encryptionTile(kept, secrets, now)),
    has.etcd && backupTile(kept, health, now),
    dimmed(upgradesTile(kept, has, now)),
    has.kubernetes && unconfirmed(leftoversTile(kept, health, now)),
  ]);
}

function describeAge(facts: ClusterFacts | undefined, isLive: boolean, now: number): string {
  if (isLive) {
    return l10n.t('live');
  }
  return facts ? ageText(facts.takenAt, now) : '';
}

export interface Problem {
  readonly level: 'warning' | 'bad';
  readonly sentence: string;
  readonly actions: readonly ReportAction<OverviewButton>[];
  readonly area: HealthArea;
  readonly check: CheckId | undefined;
  /** What it means for the availability, in a few words. */
  readonly alert?: CheckView['alert'];
  readonly isThreat?: boolean | undefined;
  /** When it was found, in milliseconds since 1970. Absent if it is followed. */
  readonly readAt: number | undefined;
}

type Headline = Pick<ReportView<OverviewButton>, 'verdict' | 'verdictActions'>;

function headline(
  known: ClusterKnowledge,
  report: ReportView<HealthButton> | undefined,
  findings: readonly CheckFinding[],
  tiles: readonly JudgedTile[],
): Headline {
  const { state, failure, health } = known;
  const edit: ReportAction = { id: 'editConnection', label: l10n.t('Edit Connection…') };
  const diagnose: ReportAction = { id: 'diagnose', label: l10n.t('Diagnose'), isPrimary: true };
  const connect: ReportAction = { id: 'connect', label: l10n.t('Connect'), isPrimary: true };
  if (state === 'disconnected') {
    const verdict = { level: 'information', sentence: l10n.t('Not connected'), detail: '' } as const;
    return { verdict, verdictActions: [connect] };
  }
  if (report && health?.kind === 'unreached') {
    const { lastReached } = known;
    const verdict =
      lastReached && isSilence(health.error)
        ? { ...report.verdict, sentence: silenceText(lastReached.takenAt, known.now), detail: '' }
        : report.verdict;
    return { verdict, verdictActions: [diagnose, edit] };
  }
  if (failure !== undefined) {
    const sentence = l10n.t('The cluster cannot be checked');
    return {
      verdict: { level: 'bad', sentence, detail: failure.sentence },
      verdictActions: [diagnose, edit, { ...connect, isPrimary: false }],
    };
  }
  const problems = problemsOf(findings, tiles);
  const [worst] = problems;
  // Until the health check has ended, only a threat that the members report can become the headline.
  if (!health && state !== 'kine' && !tiles.some(({ problem, isThreat }) => problem && isThreat)) {
    const sentence = state === 'connecting' ? l10n.t('Connecting…') : l10n.t('Checking the cluster…');
    return { verdict: { level: 'information', sentence, detail: '' } };
  }
  if (!worst) {
    return { verdict: calmVerdict(known) };
  }
  // The problems of both areas are listed below. That etcd works is not, although it is the first question.
  const working = problems.some(({ area }) => area === 'operation') ? undefined : workingVerdict(known);
  return {
    verdict: joinVerdicts({ level: worst.level, sentence: worst.sentence, detail: '' }, working),
    verdictActions: worst.actions.map((action, index) => ({ ...action, isPrimary: index === 0 })),
  };
}

/** Returns whether etcd works, for a cluster that has problems only with its security or its versions. */
function workingVerdict({ health, wording, outdated }: ClusterKnowledge): Verdict | undefined {
  if (health?.kind !== 'examined' || outdated === 'disconnected') {
    return undefined;
  }
  const own = describeArea('operation', health, checkViews(health, wording));
  // As in `calmVerdict`, "works" does not claim that the members hold the same data.
  const isSeen = health.report.notChecked.every(id => id === 'hashKv' || areaOfCheck(id) === 'security');
  // Below a finding about security, "No problem was found" would contradict the headline.
  const partly = { ...own, sentence: l10n.t('Some checks of whether the cluster works could not be run') };
  return goodIfSeen(
    isSeen,
    { sentence: l10n.t('The cluster works'), detail: own.detail },
    own.level === 'information' ? partly : own,
  );
}

/** Returns the problems: what threatens the service first, then by severity. */
function problemsOf(findings: readonly CheckFinding[], tiles: readonly JudgedTile[]): readonly Problem[] {
  const ids = findings.map(({ check }) => check);
  const found = findings.map(({ check, level, title, action, nextActions = [], alert, readAt }): Problem => {
    const audit: ReportAction | false = check === 'secretsEncryption' && {
      id: 'auditEncryption',
      label: l10n.t('Audit Encryption…'),
    };
    return {
      level: level === 'bad' ? level : 'warning',
      sentence: withoutPeriod(title),
      area: areaOfCheck(check),
      check,
      alert,
      readAt: check === 'secretsEncryption' ? tiles.find(tile => tile.checks?.includes(check))?.readAt : readAt,
      actions: [action, ...nextActions, audit, { id: 'showHealth', label: l10n.t('Show Details') } as const].flatMap(
        each => each || [],
      ),
    };
  });
  // Without a health check, only the tiles know of a problem.
  const ofTiles = tiles.flatMap(({ level, problem, actions, checks = [], isThreat, isDimmed, readAt }): Problem[] => {
    const isFound = found.some((each, index) => each.level === level && checks.some(id => id === ids[index]));
    // Below an outage, the advice of an earlier check would read as its remedy.
    if (!problem || isFound || (isDimmed && !isThreat) || (level !== 'bad' && level !== 'warning')) {
      return [];
    }
    const [check] = checks;
    const area = areaOfCheck(check ?? 'quorum');
    return [{ level, sentence: problem, actions: actions.slice(0, 1), isThreat, area, check, readAt }];
  });
  // The health check lists threats to the service first, regardless of their severity. This counts them.
  const threats = Math.max(
    ids.findLastIndex(id => alwaysThreatensService(id)) + 1,
    found.findIndex(({ level }) => level === 'bad'),
  );
  const bySeverity = (problems: readonly Problem[]) =>
    problems.toSorted((a, b) => levelRanks[a.level] - levelRanks[b.level]);
  return [
    ...bySeverity([...found.slice(0, threats), ...ofTiles.filter(({ isThreat }) => isThreat)]),
    ...bySeverity([...found.slice(threats), ...ofTiles.filter(({ isThreat }) => !isThreat)]),
  ];
}

/** Returns the verdict if no problem is known. It names the checks without a result. */
function calmVerdict({ name, health, wording }: ClusterKnowledge): ReportView['verdict'] {
  if (health?.kind !== 'examined') {
    return { level: 'information', sentence: l10n.t('No problem is known'), detail: kineSentence(name) };
  }
  const { notChecked } = health.report;
  const names = checkViews(health, wording).flatMap(({ id, name }) => (notChecked.includes(id) ? [name] : []));
  const detail = names.length > 0 ? l10n.t('Not checked: {names}.', { names: names.join(', ') }) : '';
  return goodIfSeen(
    // "Works" does not claim that the members hold the same data, which only a full check finds out.
    notChecked.every(id => id === 'hashKv'),
    { sentence: l10n.t('The cluster works, and no check has found a problem'), detail },
    { level: 'information', sentence: l10n.t('No problem was found, but not everything could be checked'), detail },
  );
}

/** Returns the section with the writes of this window. Those of other clients are in History. */
function changeSections({ changes = [], now }: OverviewKnowledge): readonly ReportSection<OverviewButton>[] {
  const own = changes.map(
    ({ sentence, at, firstKey, id }): ReportLine<OverviewButton> => ({
      text: sentence,
      detail: presentItems([firstKey && shortenedKey(firstKey), ageText(at, now)]).join(' · '),
      action: { id: 'undo', label: l10n.t('Undo'), [about]: id },
    }),
  );
  return own.length > 0 ? [{ title: l10n.t('Your Changes'), lines: own }] : [];
}
