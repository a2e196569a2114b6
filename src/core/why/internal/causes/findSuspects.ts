/**
 * Stage 4: gives each change that a row reaches a class of evidence. Each doubt lowers that by one class, and nothing
 * is added up.
 *
 * For example, somebody edits a ConfigMap, a pipeline restarts a Deployment, and its new Pods crash. The edit fits, and
 * the restart is only nearby. Had a Pod started and become ready in between, the edit would only be related.
 */

import { groupBy } from '../../../base/collections';
import type { FieldChange } from '../../../kubernetes/fieldChange';
import { type EvidenceClass, evidenceClasses, type TimelinePathStep } from '../../changeTimeline';
import { type Change, inOrder, undoes } from '../change';
import { isOnlyMetadata, rateRisk } from '../changeRisk';
import type { Dependent } from '../dependencies';
import { areWithin, canPrecede, isLongBefore, type Moment } from '../moment';
import type { TimelineFacts } from '../timelineFacts';
import { type CauseRow, selectRows } from './causeTable';
import { closesNode, findCreation, isScaledUp } from './changeConditions';
import type { ObjectGraph, Reached } from './objectGraph';
import { findInterval, findOrder } from './timeOrder';
import { traceOrigin } from './traceOrigin';

export interface Suspect {
  readonly change: Change;
  readonly evidence: EvidenceClass;
  /** From the unhealthy object to the changed one. */
  readonly path: readonly TimelinePathStep[];
  /** The changed field for which the row applies. */
  readonly field?: FieldChange | undefined;
  readonly doubts: readonly Doubt[];
  /** Set if it explains a different problem, from which this one follows. */
  readonly through?: Dependent | undefined;
}

/**
 * - `later`: it came after the start, or its time is so recorded.
 * - `replaced`: it was reverted or overwritten before the start.
 * - `worked`: a Pod has started after it, and become ready.
 * - `old`: running Pods have lived with it for long.
 * - `minor`: it only adds an entry, or changes something like a log level.
 * - `narrow`: it explains one workload, while a change of the same class explains several.
 */
type Doubt = 'later' | 'replaced' | 'worked' | 'old' | 'minor' | 'narrow';

export interface Findings extends Pick<TimelineFacts, 'starts'> {
  readonly graph: ObjectGraph;
  readonly changes: readonly Change[];
  readonly firstRenewal: number | undefined;
  readonly hasAuditLog: boolean;
}

const minute = 60_000;
const maxSuspects = 12;
/** Through how many other problems a path leads, and how many of them one problem can follow from. */
const maxDepth = 3;
const maxSources = 5;
/** How long before a problem a change is still nearby. */
const maxNearby = 15 * minute;
/** Without a probe, a Pod is ready until it crashes. */
const maxEarlyCrash = minute / 2;
/** See `rateRisk`. */
const minorRisk = 0.2;

export const rankEvidence = ({ evidence }: Pick<Suspect, 'evidence'>) => evidenceClasses.indexOf(evidence);

interface Source extends Pick<Suspect, 'evidence' | 'path'> {
  readonly problem: Dependent;
}

/** The changes, and the other problems, that the rows reach from one problem. */
export interface Leads {
  readonly suspects: readonly Suspect[];
  readonly sources: readonly Source[];
}

export function findLeads(findings: Findings, problem: Dependent): Leads {
  const follow = findings.graph.from(problem);
  const suspects: Suspect[] = [];
  const sources: Source[] = [];
  for (const row of selectRows(problem)) {
    for (const reached of follow(row.route)) {
      const { vertex, path } = reached;
      for (const change of vertex.changes.filter(each => row.fits?.(each, problem))) {
        suspects.push(...judgeChange(findings, problem, row, reached, change));
      }
      for (const other of vertex.problems.filter(
        each => row.symptoms?.includes(each.symptom) && canLeadTo(each, problem),
      )) {
        sources.push({ problem: other, evidence: row.evidence, path });
      }
    }
  }
  const isConsequence = sources.some(source => explainsFully(source.problem, problem));
  return {
    suspects: isConsequence ? [] : keepBest(suspects).map(each => traceOrigin(findings, each)),
    sources: sources.sort((a, b) => rankEvidence(a) - rankEvidence(b)).slice(0, maxSources),
  };
}

/**
 * Returns the suspects of a problem and of those that it follows from, the best first. A path is as weak as its weakest
 * part.
 */
export function findSuspects(
  leads: ReadonlyMap<Dependent, Leads>,
  problem: Dependent,
  visited: readonly Dependent[] = [],
): readonly Suspect[] {
  const { suspects = [], sources = [] } = leads.get(problem) ?? {};
  const inherited = sources
    .filter(source => visited.length < maxDepth && !visited.includes(source.problem))
    .flatMap(source =>
      findSuspects(leads, source.problem, [...visited, problem])
        .filter(({ change, evidence }) => evidence !== 'nearby' && canPrecede(change.moment, problem.start))
        .map(each => ({
          ...each,
          evidence: rankEvidence(source) > rankEvidence(each) ? source.evidence : each.evidence,
          path: [...source.path, ...each.path],
          through: each.through ?? source.problem,
        })),
    );
  return keepBest([...suspects, ...inherited]);
}

/** One change that explains several workloads is more likely than a different change for each. */
export function preferCommonCauses(
  all: ReadonlyMap<Dependent, readonly Suspect[]>,
): ReadonlyMap<Dependent, readonly Suspect[]> {
  const isStrong = (each: Suspect) => each.evidence === 'fitting' && !isRoutine(each);
  const pairs = [...all].flatMap(([{ root, object }, suspects]) =>
    object.kind === 'Service' ? [] : suspects.filter(isStrong).map(({ change }) => ({ change, root })),
  );
  const byChange = groupBy(pairs, ({ change }) => change);
  const isCommon = (each: Suspect) =>
    isStrong(each) && new Set(byChange.get(each.change)?.map(({ root }) => root)).size > 1;
  const doubt = (each: Suspect): Suspect =>
    isStrong(each) && !isCommon(each) ? { ...each, evidence: 'related', doubts: [...each.doubts, 'narrow'] } : each;
  return new Map(
    [...all].map(([problem, suspects]) => [
      problem,
      suspects.some(isCommon) ? keepBest(suspects.map(doubt)) : suspects,
    ]),
  );
}

/** Returns true for what people do every day. Within a class, that is rather the trigger than the cause. */
export function isRoutine({ change }: Suspect): boolean {
  return isScaledUp(change) || change.cause.fields.some(({ path }) => path === 'spec.unschedulable');
}

/**
 * Returns each change with its best evidence. Within a class, a later one comes first, because only a message can have
 * made it a suspect. Then come fewer doubts, what is no routine, the riskier, and the closer.
 */
function keepBest(suspects: readonly Suspect[]): readonly Suspect[] {
  const risks = new Map(suspects.map(({ change }) => [change, rateRisk(change)]));
  const sorted = suspects.toSorted(
    (a, b) =>
      rankEvidence(a) - rankEvidence(b) ||
      Number(b.doubts.includes('later')) - Number(a.doubts.includes('later')) ||
      a.doubts.length - b.doubts.length ||
      Number(isRoutine(a)) - Number(isRoutine(b)) ||
      Number(risks.get(b.change)) - Number(risks.get(a.change)) ||
      inOrder(b.change, a.change) ||
      a.path.length - b.path.length,
  );
  return [...groupBy(sorted, ({ change }) => change).values()].slice(0, maxSuspects).flatMap(same => same.slice(0, 1));
}

/** Pods that are not ready explain an empty Service and a budget that is used up, whatever has changed about those. */
function explainsFully(ofPods: Dependent, { symptom, start }: Dependent): boolean {
  return symptom === 'notEvicted'
    ? !ofPods.end
    : symptom === 'noEndpoints' && !ofPods.created && canPrecede(ofPods.start, start);
}

function canLeadTo(other: Dependent, problem: Dependent): boolean {
  if (
    other === problem ||
    (other.end && isLongBefore(other.end, problem.start, minute)) ||
    (problem.end && !canPrecede(other.start, problem.end))
  ) {
    return false;
  }
  if (problem.symptom === 'preempted') {
    return !problem.preemptedBy && other.preemptedBy !== undefined;
  }
  // These are noticed before what they wait for.
  const isWaiting =
    ['noEndpoints', 'terminating', 'notEvicted', 'warning'].includes(problem.symptom) || other.symptom === 'waiting';
  return isWaiting || canPrecede(other.start, problem.start);
}

/** Returns no suspect if the order of events rules the change out. */
function judgeChange(
  findings: Findings,
  problem: Dependent,
  row: CauseRow,
  { vertex, path }: Reached,
  change: Change,
): readonly Suspect[] {
  const order = findOrder(findInterval(change, findings.firstRenewal), problem.start);
  if (row.evidence === 'nearby') {
    const isNear = order === 'before' && !change.origin && !isLongBefore(change.moment, problem.start, maxNearby);
    return isNear ? [{ change, evidence: 'nearby', path, doubts: [] }] : [];
  }
  const successors = vertex.changes.filter(other => inOrder(other, change) > 0 && supersedes(other, change));
  // The scheduler keeps trying, so a node that was closed later also keeps the Pod waiting.
  const isObstacle =
    problem.symptom === 'unschedulable' &&
    !problem.end &&
    row.evidence !== 'related' &&
    closesNode(change, problem) &&
    successors.length === 0;
  const isLater = order === 'after' || (order === 'around' && change.cause.isVague === true);
  // An audit log would have the earlier request itself.
  const canBeEarlier = order === 'around' && row.evidence === 'named' && !findings.hasAuditLog;
  if (isLater && !isObstacle && !canBeEarlier) {
    return [];
  }
  const isNamed = row.evidence === 'named';
  const doubts = (
    [
      isLater && 'later',
      (successors.some(other => findOrder(findInterval(other, findings.firstRenewal), problem.start) !== 'after') ||
        change.isUndone ||
        (change.cause.existsAgain && !problem.end && !isNamed)) &&
        'replaced',
      (!isNamed || (change.id === problem.root && problem.symptom !== 'memory')) &&
        hasWorked(findings, change, problem) &&
        'worked',
      isOld(change, problem) && 'old',
      !isNamed && change.cause.action === 'changed' && !change.origin && rateRisk(change) === minorRisk && 'minor',
    ] as const
  ).flatMap(each => each || []);
  const evidence = order === 'after' ? 'related' : (evidenceClasses[rankEvidence(row) + doubts.length] ?? 'nearby');
  const { cause, traits, moment, size } = change;
  const field = cause.fields.find(each =>
    row.fits?.({ cause: { ...cause, fields: [each] }, traits, moment, size }, problem),
  );
  return [{ change, evidence, path, field, doubts }];
}

/** An object that a client has created again is not the one that was deleted. A restore records no writer. */
function supersedes(later: Change, earlier: Change): boolean {
  if (earlier.cause.action === 'deleted') {
    return (
      undoes(later, earlier) &&
      later.cause.writer === undefined &&
      !later.origin &&
      later.cause.object?.kind !== 'ServiceAccount'
    );
  }
  return undoes(later, earlier) || (earlier.cause.action === 'created' && rateRisk(later) > minorRisk);
}

function hasWorked(findings: Findings, change: Change, problem: Dependent): boolean {
  const isOfStart = ['image', 'configuration', 'crash', 'memory', 'notReady', 'notCreated'].includes(problem.symptom);
  const { action, isVague, object } = change.cause;
  // A Pod can be ready before its first call, and the first Pods fit into a quota that the last ones exceed.
  const actsLater =
    (!problem.created && /Policy$|Role|^Service$/.test(object?.kind ?? '')) || problem.text.includes('exceeded quota');
  if (action === 'missing' || actsLater || !(isOfStart || (isVague && isOnlyMetadata(change)))) {
    return false;
  }
  const { time } = problem.start;
  const isEarlyCrash = problem.symptom === 'crash' && areWithin(findCreation(problem), problem.start, maxEarlyCrash);
  return hasStarted(
    findings,
    change,
    problem.root,
    isEarlyCrash ? (problem.created ?? { time: time && time - maxEarlyCrash }) : problem.start,
  );
}

/** A change reaches a running Pod within minutes or never, and a wrong selector empties its Service at once. */
function isOld({ cause, moment, id }: Change, { symptom, created, start, root }: Dependent): boolean {
  const wasRunning = !created && ['crash', 'notReady', 'memory', 'noEndpoints'].includes(symptom);
  if (cause.action === 'created') {
    return (wasRunning || id === root) && isLongBefore(moment, start, 3 * minute);
  }
  return wasRunning && isLongBefore(moment, start, symptom === 'noEndpoints' && id === root ? minute : 10 * minute);
}

/** Returns true if a Pod of a workload has started since a change, and was ready before a moment. */
export function hasStarted(
  { starts }: Pick<TimelineFacts, 'starts'>,
  { moment, root, traits }: Change,
  of = root,
  before?: Moment,
): boolean {
  // Times have whole seconds, so those of a Pod and of its own rollout can be equal.
  const isSince = (created: Moment) => (of === root ? canPrecede(moment, created) : !canPrecede(created, moment));
  return (
    !traits.isStuck &&
    (starts.get(of) ?? []).some(({ created, ready }) => isSince(created) && !(before && canPrecede(before, ready)))
  );
}
