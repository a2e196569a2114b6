/**
 * Walks from each problem back to the changes that can explain it, and orders the lines: the causes of the worst
 * problem first.
 */

import { groupBy } from '../../base/collections';
import { yieldIfDue } from '../../base/eventLoop';
import { isAlarmingChange, systemWriter } from '../alarmingChanges';
import type { Symptom, TimelineRole } from '../changeTimeline';
import { assignRoles, isCauseRole, type Relation } from './causes/assignRoles';
import { isScaledUp } from './causes/changeConditions';
import {
  findLeads,
  findSuspects,
  hasStarted,
  type Leads,
  preferCommonCauses,
  type Suspect,
} from './causes/findSuspects';
import { ObjectGraph } from './causes/objectGraph';
import { type Change, inOrder, undoes } from './change';
import { rateConcerns, rateRisk, workloadKinds } from './changeRisk';
import type { Dependent } from './dependencies';
import type { FollowedProblem } from './linkedNamespaces';
import { canPrecede, hasPause, isLongBefore } from './moment';
import { maxPause, type ObjectProblem, type TimelineFacts } from './timelineFacts';

export interface RankedChange {
  readonly change: Change;
  /** Those with its most important role, the worst problem first. */
  readonly relations: readonly Relation[];
  readonly isFolded: boolean;
}

type WeighedProblem = ObjectProblem & Partial<Pick<Dependent, 'isStopped'>>;

const minorSymptoms: ReadonlySet<Symptom> = new Set(['warning', 'terminating', 'stalled', 'notEvicted', 'contested']);
/** One unhealthy Pod weighs 1. */
const weights = { node: 2.5, notInUse: 0.5, minor: 0.4, noEndpoints: 2, perDoubling: 0.25, maxEnded: 2.1 } as const;
const factors = { ongoing: 3, ended: 1.4, old: 0.2 } as const;
/** A problem is old if it began more than this many milliseconds before the span. */
const maxAgeAtStart = 60_000;

/** Returns how much a problem matters: about 3 for one Pod that is unhealthy now. */
export function weighProblem(problem: WeighedProblem, spanStart?: number): number {
  const isOld = (problem.start.time ?? Number.NaN) < (spanStart ?? 0) - maxAgeAtStart;
  const weight = weighSymptom(problem);
  // Whatever has ended weighs less than one Pod that is unhealthy now.
  const current = problem.end ? Math.min(weight, weights.maxEnded) * factors.ended : weight * factors.ongoing;
  return isOld ? current * factors.old : current;
}

function weighSymptom({ object, symptom, count, isStopped, hasNeverWorked }: WeighedProblem): number {
  if (object.kind === 'Node') {
    return weights.node;
  }
  if (isStopped || hasNeverWorked) {
    return weights.notInUse;
  }
  if (minorSymptoms.has(symptom)) {
    return weights.minor;
  }
  return symptom === 'noEndpoints' ? weights.noEndpoints : 1 + Math.log2(count) * weights.perDoubling;
}

/**
 * A rollout without a ready Pod after this many milliseconds is not a problem yet, but more suspect than other changes.
 */
const usualStart = 5000;

/** A rollout is not called healthy if a Pod fails within this many milliseconds. */
const maxFailureDelay = 60_000;

type SharesLine = (first: Change, change: Change) => boolean;

/**
 * Returns the changes with a role first, then the others by their concern. Changes of one group and one role are
 * merged, if they can share a line.
 */
export function rank(
  facts: TimelineFacts,
  { relations: found, problems }: Causes,
  spanStart: number | undefined,
  isWanted: (relation: Relation) => boolean,
  canShareLine: SharesLine,
): readonly RankedChange[] {
  const changes = facts.changes.filter(({ isDropped }) => !isDropped);
  const relations = groupBy(found.filter(isWanted), ({ change }) => change);
  const problemsByRoot = groupBy(problems, ({ root }) => root);
  const pendingFor = (change: Change) => (hasStarted(facts, change) ? undefined : facts.pending.get(change.root));
  // A Pod can fail seconds after it was ready, and scaling up a stuck rollout adds failing Pods beside ready ones.
  const hasFailedSince = (change: Change, { start, end }: ObjectProblem) =>
    !end &&
    (canPrecede(change.moment, start) ? !isLongBefore(change.moment, start, maxFailureDelay) : isScaledUp(change));
  // Folded, the reversal of a cause would leave the reader to believe that the cause is still in place.
  const causes = groupBy([...relations.keys()], ({ id }) => id);
  const isReversal = (change: Change) =>
    causes
      .get(change.id)
      ?.some(each => isCauseRole(relations.get(each)?.[0]?.role) && inOrder(change, each) > 0 && undoes(change, each));
  const isHealthy = (change: Change) =>
    !isReversal(change) &&
    (problemsByRoot.get(change.root) ?? []).every(
      problem => hasStarted(facts, change) && !hasFailedSince(change, problem),
    ) &&
    pendingFor(change) === undefined;
  const concerns = new Map(rateConcerns(changes));
  for (const change of changes.filter(each => (pendingFor(each) ?? 0) >= usualStart && hasLeftNoTrouble(each, true))) {
    concerns.set(change, (concerns.get(change) ?? 0) + rateRisk(change));
  }
  return ordered(changes, { relations, concerns }, each => weighRelation(each, spanStart), isHealthy, canShareLine);
}

/** What the rules have found for some problems. */
export interface Causes {
  readonly problems: readonly Dependent[];
  readonly relations: readonly Relation[];
  /** Returns some of the problems, and all from which they can follow. */
  follow(first: readonly Dependent[]): readonly FollowedProblem[];
}

export async function findCauses(facts: TimelineFacts, problems: readonly Dependent[]): Promise<Causes> {
  const changes = facts.changes.filter(({ isDropped }) => !isDropped);
  const graph = new ObjectGraph(problems.length > 0 ? facts.listWithEffects() : [], problems);
  const findings = {
    graph,
    changes,
    starts: facts.starts,
    firstRenewal: facts.clock.first,
    hasAuditLog: facts.options.auditLog !== undefined,
  };
  const leads = new Map<Dependent, Leads>();
  for (const problem of problems) {
    await yieldIfDue();
    leads.set(problem, findLeads(findings, problem));
  }
  const byRoot = groupBy(changes, ({ root }) => root);
  const found = new Map<Dependent, readonly Suspect[]>();
  for (const problem of problems) {
    await yieldIfDue();
    found.set(problem, findSuspects(leads, problem));
  }
  const relations = [...preferCommonCauses(found)].flatMap(([problem, suspects]) => {
    const triggers = [...(byRoot.get(problem.root) ?? []), facts.displaced.get(problem.root) ?? []]
      .flat()
      .filter(({ isDropped }) => !isDropped)
      .sort(inOrder);
    return assignRoles(graph, problem, suspects, triggers);
  });
  const follow = (first: readonly Dependent[]) => {
    const followed = new Set(first);
    // The loop also visits the problems that it adds.
    for (const problem of followed) {
      for (const source of leads.get(problem)?.sources ?? []) {
        followed.add(source.problem);
      }
    }
    return [...followed].map(problem => ({ problem, suspects: found.get(problem) ?? [] }));
  };
  return { problems, relations, follow };
}

/**
 * Returns how far up a role moves a line. It decides nothing about causes: the first suspect of a problem comes before
 * its second.
 */
function weighRelation({ role, problem, place }: Relation, spanStart: number | undefined): number {
  const ofProblem = weighProblem(problem, spanStart);
  return {
    likely: ofProblem,
    possible: ofProblem * (place === 0 ? 0.7 : 0.15 / place),
    trigger: 0.6,
    repair: 0.5,
    before: ofProblem / 20,
  }[role];
}

const roles: readonly TimelineRole[] = ['likely', 'possible', 'trigger', 'repair', 'before'];

function ordered(
  changes: readonly Change[],
  {
    relations,
    concerns,
  }: { readonly relations: ReadonlyMap<Change, readonly Relation[]>; readonly concerns: ReadonlyMap<Change, number> },
  weigh: (relation: Relation) => number,
  isHealthy: (change: Change) => boolean,
  canShareLine: SharesLine,
): readonly RankedChange[] {
  const groups = new Map<string, RankedChange & { score: number }>();
  const lines: (RankedChange & { score: number })[] = [];
  for (const change of changes) {
    const all = relations.get(change) ?? [];
    const role = roles.find(each => all.some(relation => relation.role === each));
    const own = all.filter(each => each.role === role).sort((a, b) => weigh(b) - weigh(a));
    const isCause = isCauseRole(role);
    const weight = (isCause ? own : own.slice(0, 1)).reduce((sum, each) => sum + weigh(each), 0);
    const concern = concerns.get(change) ?? 0;
    const isFolded = (role === undefined || role === 'before') && hasLeftNoTrouble(change, isHealthy(change));
    const line = {
      change,
      relations: isFolded ? [] : own,
      isFolded,
      score: isCause ? 1 + weight + concern / 10 : weight + concern,
    };
    const id = `${change.group} ${role} ${isFolded} ${role && role !== 'before' && change.cause.object?.kind}`;
    const earlier =
      change.group === '' || (role && role !== 'before' && change.cause.object?.kind !== 'Node')
        ? undefined
        : groups.get(id);
    const isSimilar =
      earlier &&
      (Math.abs(earlier.score - line.score) < 0.08 || role !== undefined || change.cause.action !== 'changed');
    if (
      isSimilar &&
      !hasPause(earlier.change.last, change.moment, maxPause) &&
      // What only the objects record is added last, but is older.
      !hasPause(change.moment, earlier.change.moment, maxPause) &&
      isMerged(earlier.change, change) &&
      canShareLine(earlier.change, change)
    ) {
      earlier.change.join(change);
      const known = earlier.relations.map(({ problem }) => problem);
      Object.assign(earlier, {
        score: Math.max(earlier.score, line.score),
        relations: [...earlier.relations, ...own.filter(({ problem }) => !known.includes(problem))],
      });
    } else {
      groups.set(id, line);
      lines.push(line);
    }
  }
  // With equal scores, the later line comes first, because it is more likely what the user is asking about.
  return lines.sort((a, b) => b.score - a.score || b.change.number - a.change.number);
}

/**
 * A new policy, a needed object and a change of a key outside of Kubernetes keep their own lines: they can matter even
 * if no problem points to them.
 */
function isMerged(first: Change, change: Change): boolean {
  const { action, object, neededBy, trafficRisk } = change.cause;
  if (action === 'changed') {
    return object !== undefined && first.cause.object?.name !== object.name && !trafficRisk;
  }
  return !(action === 'created' && rateRisk(change) > 0.5) && Boolean(neededBy) === Boolean(first.cause.neededBy);
}

/** The number of objects from which the work of a controller is no routine. */
const maxRoutine = 100;

function hasLeftNoTrouble(change: Change, isHealthy: boolean): boolean {
  const { cause, root, traits, isUndone, size } = change;
  const kind = cause.object?.kind ?? '';
  if (
    isUndone ||
    (systemWriter.test(cause.writer ?? '') &&
      size + change.times / 10 < maxRoutine &&
      !isAlarmingChange(change) &&
      kind !== 'Node')
  ) {
    return true;
  }
  const isRollout =
    cause.fields.length > 0 && cause.fields.every(({ path }) => /^spec\.(template\.|replicas$)|^metadata/.test(path));
  const isRoutine =
    cause.action === 'deleted'
      ? kind === 'Pod' && root !== change.id
      : cause.action === 'created' ||
        cause.action === 'restarted' ||
        (cause.action === 'changed' && isRollout && traits.scaled !== 'toZero');
  return workloadKinds.test(kind) && isRoutine && isHealthy && !traits.isPartOfRollback;
}
