import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import type { HealthArea } from '#core/health/checkResult';
import { alwaysThreatensService, areaOfCheck } from '#core/health/checkTraits';
import { judgeClusterCondition } from '#core/health/clusterCondition';
import { isProblemStatus } from '#core/health/gradeStatus';
import type { ClusterFacts, FirstAnswers } from '#core/health/healthFacts';
import type { CheckId } from '#core/health/healthReport';
import type { ThresholdChanges } from '#core/health/thresholds';
import { about, type ButtonAbout, type PlainButton } from '#report/buttons';
import { shortenedKey } from '#report/keyInput';
import { kineSentence } from '#report/kineSentence';
import { ageText, keysText, numberText } from '#report/messageText';
import { nameCommand } from '#report/nameCommand';
import type { ReportAction, ReportFinding, ReportLine, ReportSection, ReportView } from '#report/reportView';
import { withoutPeriod } from '#report/sentences';
import { goodIfSeen, type Verdict } from '#report/verdict';
import { levelRanks } from '#report/verdictLevels';
import { isSilence, silenceText } from '../../silenceText';
import { healthHeadlines } from '../checks/healthHeadlines';
import {
  type HealthOutcome,
  keysReadAt,
  type OutdatedReason,
  storesKubernetes,
  takenAtOf,
} from '../checks/healthOutcome';
import { type HealthButton, healthReport } from '../checks/healthReportView';
import { clusterText, linkText } from '../checks/healthVerdict';
import { checkViews, type Wording } from '../checks/healthView';
import type { ResultsOfCluster } from '../shared/savedResults';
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
export type OverviewButton = HealthButton | PlainButton<'showHealth'> | ButtonAbout<'undo', number>;

/** What is known about a cluster so far. The parts arrive independently. */
export interface ClusterKnowledge {
  readonly name: string;
  readonly state: 'connected' | 'kine' | 'connecting' | 'disconnected' | 'failed';
  /** Why the connection or its check has failed, as a sentence. */
  readonly failure?: string | undefined;
  readonly health?: HealthOutcome | undefined;
  readonly outdated?: OutdatedReason | undefined;
  /** The latest state of the members, which is polled while the Overview is visible. */
  readonly live?: ClusterFacts | undefined;
  /** The last of these states in which a member answered. */
  readonly lastReached?: ClusterFacts | undefined;
  readonly firstAnswers?: FirstAnswers | undefined;
  readonly kept: ResultsOfCluster;
  /** The writes of this window, newest first. */
  readonly changes: readonly OwnChange[];
  readonly thresholds: ThresholdChanges;
  readonly wording: Wording;
  /** Milliseconds since 1970. */
  readonly now: number;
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
export function overviewView(known: ClusterKnowledge): ReportView<OverviewButton> {
  const { name, state, health, wording, outdated, now } = known;
  const report = health && healthReport(health, { wording, outdated });
  const facts = state === 'kine' ? undefined : newestFacts(known);
  const isBlocked =
    health?.kind === 'unreached' ? !facts : facts !== undefined && !!judgeClusterCondition(facts).outage;
  const tiles = tilesOf(known, facts, isBlocked);
  const findings = readFindings(known, report, tiles);
  const head = headline(known, report, findings, tiles);
  const notice = report?.notice ?? oldKeysNotice(known);
  const glance = glanceSections(tiles.map(tile => withoutRepetition(tile, findings, head)));
  // If no member is reachable, the sections of the report contain the remedy.
  const remedies = health?.kind === 'unreached' ? (report?.sections ?? []) : [];
  return {
    title: name,
    facts: presentItems([
      state === 'kine' && 'kine',
      ...(facts ? clusterText(facts) : []),
      ...keyCount(health),
      ...(health?.kind === 'examined' ? linkText(health.facts) : []),
      health && l10n.t('checked {0}', ageText(keysReadAt(health), now)),
    ]),
    ...(notice && { notice }),
    finder: finderField(),
    ...head,
    sections: [
      ...attentionSections(known, [...findings, ...tiles.flatMap(tile => unlistedFinding(tile, findings) ?? [])], head),
      // No other check can run during an outage.
      ...glance.filter(section => section.tiles || !isBlocked),
      ...remedies.map((section, index) => ({ ...section, isFolded: index > 0 })),
      ...changeSections(known).map(section => ({ ...section, isDimmed: isBlocked })),
    ],
    actions: report ? [{ id: 'runHealthCheck', label: l10n.t('Run Health Check'), isRefresh: true }] : [],
  };
}

/** The headline follows the members within seconds, so all of it would seem to be current. */
function oldKeysNotice({ health, now }: ClusterKnowledge): ReportView['notice'] {
  if (health?.kind !== 'examined' || now - keysReadAt(health) < recentKeysAge) {
    return undefined;
  }
  return [
    l10n.t(
      'Keys and values were last checked {0}. Run {1} to read them again.',
      ageText(keysReadAt(health), now),
      nameCommand('health'),
    ),
  ];
}

interface CheckFinding extends ReportFinding<HealthButton> {
  readonly check: CheckId;
}

/**
 * Returns the findings of the health check. An audit that has counted all plaintext Secrets replaces the count of a
 * sample.
 */
function readFindings(
  { health, wording }: ClusterKnowledge,
  report: ReportView<HealthButton> | undefined,
  tiles: readonly JudgedTile[],
): readonly CheckFinding[] {
  const [first] = report?.sections ?? [];
  if (health?.kind !== 'examined' || !first?.findings || first.isFolded) {
    return [];
  }
  const views = checkViews(health, wording);
  const { sampled = 0, count = 0 } = health.facts.kubernetes?.value?.secrets ?? {};
  const audit = tiles.find(
    ({ checks, level }) => sampled < count && level === 'bad' && checks?.includes('secretsEncryption'),
  );
  return first.findings.map((finding, index) => {
    const check = views[index]?.id ?? 'quorum';
    return { ...finding, check, ...(check === 'secretsEncryption' && audit?.problem && { title: audit.problem }) };
  });
}

function isHeadline(sentence: string, { verdict, secondVerdict }: Headline): boolean {
  return [verdict, secondVerdict].some(each => each && withoutPeriod(each.sentence) === withoutPeriod(sentence));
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
  findings: readonly ReportFinding<HealthButton>[],
  head: Headline,
): readonly ReportSection<OverviewButton>[] {
  const title = l10n.t('Needs Attention');
  const others = findings.filter(finding => !isHeadline(finding.title, head));
  const isOutage = health?.kind === 'examined' && judgeClusterCondition(health.facts).outage !== undefined;
  const worst = findings.find(finding => withoutPeriod(finding.title) === withoutPeriod(head.verdict.sentence));
  // During an outage, the remedy is visible without a click. The headline has its title and its buttons.
  const remedies = isOutage && worst ? [remedySection(worst)] : [];
  if (others.length === 0) {
    return remedies;
  }
  const listed = others.slice(0, maxListed).map(finding => ({ ...finding, isUrgent: isOutage && finding.isUrgent }));
  const label = l10n.t('Show {0} More in Health', numberText(others.length - listed.length));
  const tasks = others.length > listed.length ? [{ id: 'showHealth', label, isLink: true } as const] : undefined;
  return [...remedies, { title, findings: listed, isBrief: true, tasks }];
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

/**
 * Returns true if this window has written since the health check, or if a tile has an outage or a newer result for one
 * of its problems.
 */
export function isHealthOvertaken({ health, live, kept, changes, thresholds, now }: ClusterKnowledge): boolean {
  if (health?.kind !== 'examined') {
    return false;
  }
  const { report, facts } = health;
  const spaceProblem = (of: ClusterFacts) => spaceTile(of, '', thresholds).problem;
  const results = presentItems([
    { at: kept.encryption?.at, tile: encryptionTile(kept, undefined, 0) },
    { at: kept.leftovers?.at, tile: leftoversTile(kept, undefined, 0) },
    // The delay bounds the load if the readings keep contradicting the checks.
    live && spaceProblem(facts) && !spaceProblem(live)
      ? { at: live.takenAt - liveAge, tile: spaceTile(facts, '', thresholds) }
      : undefined,
  ]);
  const isNewer = (at: number) => at > facts.takenAt && at <= now;
  return (
    changes.some(({ at }) => isNewer(at)) ||
    (!!live &&
      !!judgeClusterCondition(live).outage &&
      !judgeClusterCondition(facts).outage &&
      isNewer(live.takenAt - liveAge)) ||
    results.some(
      ({ at = 0, tile }) =>
        isNewer(at) && report.checks.some(({ id, status }) => tile.checks?.includes(id) && isProblemStatus(status)),
    )
  );
}

/** Returns the latest facts about the members; undefined if a later check has reached none of them. */
function newestFacts({ live, health }: ClusterKnowledge): ClusterFacts | undefined {
  if (!health || (live && live.takenAt >= takenAtOf(health))) {
    return live;
  }
  return health.kind === 'examined' ? health.facts : undefined;
}

function tilesOf(known: ClusterKnowledge, facts: ClusterFacts | undefined, isBlocked: boolean): readonly JudgedTile[] {
  const { state, health, kept, thresholds, now } = known;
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
  const has = { kubernetes: !health || storesKubernetes(health) !== false, etcd: state !== 'kine' };
  const first = state === 'connected' && !facts && !health ? known.firstAnswers : undefined;
  const current = spaceTile(facts, age, thresholds, first);
  const last = current.isEmpty && isBlocked ? known.lastReached : undefined;
  // An earlier size must not become the headline of an outage.
  const space = last ? { ...spaceTile(last, ageText(last.takenAt, now), thresholds), isThreat: false } : current;
  return presentItems([
    has.etcd && aged(membersTile(facts, age, thresholds, first)),
    dimmed(aged(space)),
    has.kubernetes && unconfirmed(encryptionTile(kept, health, now)),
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

interface Problem {
  readonly level: 'warning' | 'bad';
  readonly sentence: string;
  readonly actions: readonly ReportAction<OverviewButton>[];
  readonly area: HealthArea;
}

type Headline = Pick<ReportView<OverviewButton>, 'secondVerdict' | 'verdict' | 'verdictActions'>;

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
      verdict: { level: 'bad', sentence, detail: failure },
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
  const verdictOf = (area: HealthArea) => problemVerdict(problems.filter(problem => problem.area === area));
  const otherArea = worst.area === 'security' ? 'operation' : 'security';
  const secondVerdict = verdictOf(otherArea) ?? (otherArea === 'operation' ? workingVerdict(known) : undefined);
  return {
    verdict: verdictOf(worst.area) as Verdict,
    verdictActions: worst.actions.map((action, index) => ({ ...action, isPrimary: index === 0 })),
    ...(secondVerdict && { secondVerdict }),
  };
}

function problemVerdict([worst]: readonly Problem[]): Verdict | undefined {
  return worst && { level: worst.level, sentence: worst.sentence, detail: '' };
}

/** Returns whether etcd works, for a cluster that has problems only with its security or its versions. */
function workingVerdict({ health, wording, outdated }: ClusterKnowledge): Verdict | undefined {
  if (health?.kind !== 'examined' || outdated) {
    return undefined;
  }
  const own = healthHeadlines(health, checkViews(health, wording)).get('operation');
  // As in `calmVerdict`, "works" does not claim that the members hold the same data.
  const isSeen = health.report.notChecked.every(id => id === 'hashKv' || areaOfCheck(id) === 'security');
  return own && goodIfSeen(isSeen, { sentence: l10n.t('The cluster works'), detail: own.detail }, own);
}

/** Returns the problems: what threatens the service first, then by severity. */
function problemsOf(findings: readonly CheckFinding[], tiles: readonly JudgedTile[]): readonly Problem[] {
  const ids = findings.map(({ check }) => check);
  const found = findings.map(({ check, level, title, action, nextActions = [] }): Problem => {
    const audit: ReportAction | false = check === 'secretsEncryption' && {
      id: 'auditEncryption',
      label: l10n.t('Audit Encryption…'),
    };
    return {
      level: level === 'bad' ? level : 'warning',
      sentence: withoutPeriod(title),
      area: areaOfCheck(check),
      actions: [action, ...nextActions, audit, { id: 'showHealth', label: l10n.t('Show Details') } as const].flatMap(
        each => each || [],
      ),
    };
  });
  // The members are read more often than the health check runs, so their tiles can know of a problem first.
  const ofTiles = tiles.flatMap(({ level, problem, actions, checks = [], isThreat, isDimmed }) => {
    const isFound = found.some((each, index) => each.level === level && checks.some(id => id === ids[index]));
    // Below an outage, the advice of an earlier check would read as its remedy.
    return problem && !isFound && (isThreat || !isDimmed) && (level === 'bad' || level === 'warning')
      ? [{ level, sentence: problem, actions: actions.slice(0, 1), isThreat, area: areaOfCheck(checks[0] ?? 'quorum') }]
      : [];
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

function keyCount(health: HealthOutcome | undefined): readonly string[] {
  const count = health?.kind === 'examined' ? health.facts.valueSizes?.value?.count : undefined;
  return count === undefined ? [] : [keysText(count)];
}

/** Returns the section with the writes of this window. Those of other clients are in History. */
function changeSections({ changes, now }: ClusterKnowledge): readonly ReportSection<OverviewButton>[] {
  const own = changes.map(
    ({ sentence, at, firstKey, id }): ReportLine<OverviewButton> => ({
      text: sentence,
      detail: presentItems([firstKey && shortenedKey(firstKey), ageText(at, now)]).join(' · '),
      action: { id: 'undo', label: l10n.t('Undo'), [about]: id },
    }),
  );
  return own.length > 0 ? [{ title: l10n.t('Your Changes'), lines: own }] : [];
}
