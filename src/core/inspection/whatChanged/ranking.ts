/** Walks from each harm back to the changes that can explain it, and orders the lines: the causes of the worst harm first. */
import { groupBy } from '../../base/collections';
import { yieldIfDue } from '../../base/yieldIfDue';
import { objectAt } from '../../kubernetes/json';
import { matchesSelector } from '../../kubernetes/references/selectors';
import { best, type Candidate, candidatesOf, hasStarted, quotedPoints, suspectPoints, undoes } from './candidates';
import { calls, creationOf, isScaledUp, likelyPoints, runsNetwork } from './causeRules';
import { type Change, canPrecede, elapsed, inOrder } from './change';
import type { Role } from './changeStory';
import { concernOf, isAlarming, riskOf, systemWriter, workloadKinds } from './concern';
import type { Dependent } from './dependencies';
import { type Harm, maxPause, type StoryFacts } from './storyFacts';

/** What a change is to one harm. */
export interface Relation extends Partial<Pick<Candidate, 'link' | 'through'>> {
  readonly role: Role;
  readonly harm: Dependent;
  readonly weight: number;
  readonly trigger?: Change | undefined;
}

export interface RankedChange {
  readonly change: Change;
  /** Those with its most important role, the worst harm first. */
  readonly relations: readonly Relation[];
  readonly isFolded: boolean;
}

/** Returns how much a harm matters: about 3 for one Pod that is unwell now. */
export function weightOf(
  { object, symptom, count, end, start, isStopped, hasNeverWorked }: Harm & Partial<Pick<Dependent, 'isStopped'>>,
  spanStart?: number,
): number {
  const base =
    symptom === 'warning' || symptom === 'terminating' ? 0.4 : symptom === 'noEndpoints' ? 2 : 1 + Math.log2(count) / 4;
  const isOld = (start.time ?? Number.NaN) < (spanStart ?? 0) - 60_000;
  const weight = object.kind === 'Node' ? 2.5 : isStopped || hasNeverWorked ? 0.5 : base;
  // Whatever has ended weighs less than one Pod that is unwell now.
  return (end ? Math.min(weight, 2.1) * 1.4 : weight * 3) * (isOld ? 0.2 : 1);
}

/** How many points a cause must have more than the next change to be likely, and how many fewer a possible cause can have. */
const [minLead, maxDeficit] = [7, 25];
/** A rollout without a ready Pod after this many milliseconds is not harm yet, but more suspect than other changes. */
const usualStart = 5000;

type SharesLine = (first: Change, change: Change) => boolean;

/** Returns the changes with a role first, then the others by their concern. Changes of one group and one role are merged, if they can share a line. */
export async function rank(
  facts: StoryFacts,
  harms: readonly Dependent[],
  spanStart: number | undefined,
  isWanted: (relation: Relation, change: Change) => boolean,
  canShareLine: SharesLine,
): Promise<readonly RankedChange[]> {
  const changes = facts.changes.filter(({ isDropped }) => !isDropped);
  const byKind = groupBy(changes, ({ cause }) => cause.object?.kind);
  const byRoot = groupBy(changes, ({ root }) => root);
  const direct = new Map<Dependent, readonly Candidate[]>();
  for (const harm of harms) {
    await yieldIfDue();
    direct.set(harm, candidatesOf(facts, harm, byKind, byRoot));
  }
  // One change that explains several workloads is more likely than a different change for each.
  const roots = new Map<Change, Set<string>>();
  for (const [{ root }, candidates] of direct) {
    for (const { change } of candidates.filter(({ points, link }) => points >= likelyPoints / 2 && link !== 'room')) {
      roots.set(change, (roots.get(change) ?? new Set()).add(root));
    }
  }
  const shared = (each: Candidate) => ({
    ...each,
    points:
      each.points +
      (each.link === 'nearby' ? 0 : 5 * Math.min(2, Math.max(0, (roots.get(each.change)?.size ?? 0) - 1))),
  });
  const behind = new Map(harms.map(harm => [harm, harmsBehind(harm, harms).slice(0, 5)]));
  const all = (harm: Dependent, path: readonly Dependent[]): readonly Candidate[] => {
    const others = (path.length < 3 ? (behind.get(harm) ?? []) : []).filter(([other]) => !path.includes(other));
    // Pods that had stopped being ready explain an empty Service, whatever has changed about the Service.
    const isConsequence =
      harm.symptom === 'noEndpoints' && others.some(([other]) => !other.created && canPrecede(other.start, harm.start));
    return [
      ...(isConsequence ? [] : (direct.get(harm) ?? [])).map(shared),
      ...others
        .flatMap(([other, share]) =>
          best(all(other, [...path, harm])).map(each => ({
            ...each,
            points: each.points * share,
            through: each.through ?? other,
          })),
        )
        .filter(({ change, link }) => link !== 'nearby' && canPrecede(change.moment, harm.start)),
    ];
  };
  const harmsByRoot = groupBy(harms, ({ root }) => root);
  const relations = new Map<Change, Relation[]>();
  for (const harm of harms) {
    await yieldIfDue();
    const triggers = [...(byRoot.get(harm.root) ?? []), facts.displaced.get(harm.root) ?? []]
      .flat()
      .filter(({ isDropped }) => !isDropped)
      .sort(inOrder);
    const weight = weightOf(harm, spanStart);
    const found = relationsOf(harm, best(all(harm, [])), { byRoot, triggers }, weight);
    for (const [change, relation] of found.filter(([change, relation]) => isWanted(relation, change))) {
      relations.set(change, [...(relations.get(change) ?? []), relation]);
    }
  }
  const pendingFor = (change: Change) => (hasStarted(facts, change) ? undefined : facts.pending.get(change.root));
  // A Pod can fail seconds after it was ready, and scaling up a stuck rollout adds failing Pods beside ready ones.
  const hasFailedSince = (change: Change, { start, end }: Harm) =>
    !end && (canPrecede(change.moment, start) ? (elapsed(change.moment, start) ?? 0) <= 60_000 : isScaledUp(change));
  // Folded, the reversal of a cause would leave the reader to believe that the cause is still in place.
  const causes = groupBy([...relations.keys()], ({ id }) => id);
  const isReversal = (change: Change) =>
    causes
      .get(change.id)
      ?.some(
        each =>
          /^(likely|possible)$/.test(relations.get(each)?.[0]?.role ?? '') &&
          inOrder(change, each) > 0 &&
          undoes(change, each),
      );
  const isWell = (change: Change) =>
    !isReversal(change) &&
    (harmsByRoot.get(change.root) ?? []).every(harm => hasStarted(facts, change) && !hasFailedSince(change, harm)) &&
    pendingFor(change) === undefined;
  const concerns = new Map(concernOf(changes));
  for (const change of changes.filter(each => (pendingFor(each) ?? 0) >= usualStart && hasLeftNoTrouble(each, true))) {
    concerns.set(change, (concerns.get(change) ?? 0) + riskOf(change));
  }
  return ordered(changes, { relations, concerns }, isWell, canShareLine);
}

/** Returns the harms from which this one can follow, each with the share of their points that their causes keep. */
function harmsBehind(harm: Dependent, harms: readonly Dependent[]): readonly (readonly [Dependent, number])[] {
  const preemptor = harms.find(({ root, preemptedBy }) => root === harm.root && preemptedBy)?.preemptedBy;
  const nodeLabels = ({ state }: Dependent) => objectAt(state, 'spec', 'nodeSelector');
  // Displaced Pods take the room of others only on a node that suits both, and a known preemptor has taken it itself.
  const canTakeRoom = (other: Dependent) =>
    /Insufficient/.test(harm.text) &&
    (preemptor ?? other.root) === other.root &&
    Object.entries(nodeLabels(other)).every(([name, value]) => (nodeLabels(harm)[name] ?? value) === value);
  const shareOf = (other: Dependent) => {
    if (harm.symptom === 'noEndpoints') {
      const isSelected = harm.selector !== undefined && matchesSelector({ matchLabels: harm.selector }, other.labels);
      return isSelected && other.object.namespace === harm.object.namespace ? 1 : 0;
    }
    if (other.symptom === 'preempted' && harm.symptom === 'preempted') {
      // Of many victims, the scheduler reports only some in Events.
      return !harm.preemptedBy && other.preemptedBy ? 0.9 : 0;
    }
    if (!canPrecede(other.start, harm.start) && other.symptom !== 'waiting') {
      return 0;
    }
    if (other.symptom === 'noEndpoints' && calls(harm, other.object)) {
      return /failed calling webhook/.test(harm.text) ? 1 : /^(crash|notReady)$/.test(harm.symptom) ? 0.85 : 0;
    }
    if (runsNetwork(other.object) && !runsNetwork(harm.object) && /^(crash|notReady)$/.test(harm.symptom)) {
      return 0.95;
    }
    const isDisplaced = /^(preempted|evicted)$/.test(other.symptom) && harm.symptom === 'unschedulable';
    if (other.root === harm.root) {
      return isDisplaced || harm.symptom === 'warning' ? 1 : harm.symptom === 'preempted' ? 0 : 0.7;
    }
    return harm.uses.has(other.root) ? 1 : isDisplaced && canTakeRoom(other) ? 0.85 : 0;
  };
  const overlaps = (other: Dependent) =>
    (!other.end || (elapsed(other.end, harm.start) ?? 0) <= 60_000) && (!harm.end || canPrecede(other.start, harm.end));
  return harms
    .filter(other => other !== harm && other.registry === harm.registry && overlaps(other))
    .map(other => [other, shareOf(other)] as const)
    .filter(([, share]) => share > 0)
    .sort(([, a], [, b]) => b - a);
}

function relationsOf(
  harm: Dependent,
  candidates: readonly Candidate[],
  {
    byRoot,
    triggers,
  }: { readonly byRoot: ReadonlyMap<string, readonly Change[]>; readonly triggers: readonly Change[] },
  weight: number,
): readonly (readonly [Change, Relation])[] {
  const [first] = candidates;
  if (!first) {
    return [];
  }
  // One command can taint three nodes. A Pod that was only created in the same second has no part in the harm.
  const isTwin = ({ change, link }: Candidate) =>
    change === first.change ||
    (change.group !== '' &&
      change.group === first.change.group &&
      (link === 'nearby' ? /^Node$/ : /^(Node|Pod)$/).test(change.cause.object?.kind ?? ''));
  const rival = candidates.find(each => !isTwin(each) && !each.isObstacle)?.points ?? 0;
  // Anything can make a running program fail. Unless a message points to one change, it must be the only suspect.
  const isGuess = /^(crash|notReady)$/.test((first.through ?? harm).symptom) && first.fit < quotedPoints;
  const isSuspect = (each: Candidate) =>
    !isTwin(each) && each.fit >= suspectPoints && riskOf(each.change) >= 0.5 && each.points >= likelyPoints / 2;
  const isLikely =
    !first.isObstacle &&
    first.points >= likelyPoints &&
    first.points - rival >= minLead &&
    !(isGuess && candidates.some(isSuspect));
  const created = first.link === 'firstUsed' ? creationOf(harm) : harm.created;
  // If nothing dates the loss of a Pod, every earlier rollout would pass for its trigger.
  const isDated = (harm.start.time ?? harm.start.revision) !== undefined;
  const isNew = created !== undefined || (harm.symptom === 'notCreated' && isDated);
  const trigger = triggers.findLast(
    each =>
      isNew &&
      !first.through &&
      first.change.root !== harm.root &&
      riskOf(each) > 0.05 &&
      each !== first.change &&
      canPrecede(first.change.moment, each.moment) &&
      canPrecede(each.moment, created ?? harm.start) &&
      // The real trigger can be compacted.
      !(
        each.cause.isRecorded &&
        (elapsed(each.moment, created ?? harm.start) ?? 0) > (each.traits.isStuck ? 60_000 : 15_000)
      ),
  );
  const repair =
    harm.end &&
    byRoot
      .get(first.change.root)
      ?.find(each => each.id === first.change.id && inOrder(each, first.change) > 0 && undoes(each, first.change));
  const isExplained = first.points >= likelyPoints / 2;
  // Without a cause, the restart or the scaling that has asked for the failing Pods is the best clue.
  const asked = harm.symptom === 'notCreated' ? harm.start : creationOf(harm);
  const hasCreatedPods = ({ cause, traits, moment }: Change) =>
    (cause.action === 'restarted' || traits.scaled === 'up') &&
    Math.abs(elapsed(moment, asked) ?? Number.NaN) <= 15_000;
  const shownTrigger = isExplained ? trigger : triggers.findLast(hasCreatedPods);
  return [
    ...candidates.flatMap((candidate, place): (readonly [Change, Relation])[] => {
      const { change, points, fit, link, through } = candidate;
      const isClose = points >= likelyPoints / 2 && points >= first.points - (isLikely ? maxDeficit / 2 : maxDeficit);
      // A rollback of the last change would return to this template, which has not worked either.
      const isEarlierTry =
        change.traits.isStuck && link === 'own' && first.change.id === change.id && fit >= suspectPoints;
      const isPossible = candidate.isObstacle || (place < 3 && (isClose || isEarlierTry));
      const role = isLikely && isTwin(candidate) ? 'likely' : isPossible ? 'possible' : 'before';
      const share = {
        likely: 1,
        possible: isTwin(candidate) ? 0.7 : (0.15 * points) / first.points,
        before: points / 200,
      }[role];
      const relation = {
        role,
        harm,
        link,
        through,
        weight: weight * share,
        trigger: change === first.change ? trigger : undefined,
      } as const;
      const isEarlier = elapsed(change.moment, harm.start) !== undefined && canPrecede(change.moment, harm.start);
      return role === 'before' && (isExplained || points < 7 || !isEarlier) ? [] : [[change, relation]];
    }),
    ...(shownTrigger ? [[shownTrigger, { role: 'trigger', harm, weight: 0.6 }] as const] : []),
    ...(repair && isExplained ? [[repair, { role: 'repair', harm, weight: 0.5 }] as const] : []),
  ];
}

const roles: readonly Role[] = ['likely', 'possible', 'trigger', 'repair', 'before'];

function ordered(
  changes: readonly Change[],
  {
    relations,
    concerns,
  }: { readonly relations: ReadonlyMap<Change, readonly Relation[]>; readonly concerns: ReadonlyMap<Change, number> },
  isWell: (change: Change) => boolean,
  canShareLine: SharesLine,
): readonly RankedChange[] {
  const groups = new Map<string, RankedChange & { score: number }>();
  const lines: (RankedChange & { score: number })[] = [];
  for (const change of changes) {
    const all = relations.get(change) ?? [];
    const role = roles.find(each => all.some(relation => relation.role === each));
    const own = all.filter(each => each.role === role).sort((a, b) => b.weight - a.weight);
    const isCause = role === 'likely' || role === 'possible';
    const weight = isCause ? all.reduce((sum, each) => sum + each.weight, 0) : (own[0]?.weight ?? 0);
    const concern = concerns.get(change) ?? 0;
    const isFolded = (role === undefined || role === 'before') && hasLeftNoTrouble(change, isWell(change));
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
      (elapsed(earlier.change.last, change.moment) ?? 0) <= maxPause &&
      // What only the objects record is added last, but is older.
      (elapsed(change.moment, earlier.change.moment) ?? 0) <= maxPause &&
      isMerged(earlier.change, change) &&
      canShareLine(earlier.change, change)
    ) {
      earlier.change.join(change);
      const known = earlier.relations.map(({ harm }) => harm);
      Object.assign(earlier, {
        score: Math.max(earlier.score, line.score),
        relations: [...earlier.relations, ...own.filter(({ harm }) => !known.includes(harm))],
      });
    } else {
      groups.set(id, line);
      lines.push(line);
    }
  }
  // With equal scores, the later line comes first, because it is more likely what the user is asking about.
  return lines.sort((a, b) => b.score - a.score || b.change.number - a.change.number);
}

/** A new policy, a needed object and a change of a key outside of Kubernetes keep their own lines: no harm may point to them. */
function isMerged(first: Change, change: Change): boolean {
  const { action, object, neededBy, trafficRisk } = change.cause;
  if (action === 'changed') {
    return object !== undefined && first.cause.object?.name !== object.name && !trafficRisk;
  }
  return !(action === 'created' && riskOf(change) > 0.5) && Boolean(neededBy) === Boolean(first.cause.neededBy);
}

/** The number of objects from which the work of a controller is no routine. */
const maxRoutine = 100;

function hasLeftNoTrouble(change: Change, isWell: boolean): boolean {
  const { cause, root, traits, isUndone, size } = change;
  const kind = cause.object?.kind ?? '';
  if (
    isUndone ||
    (systemWriter.test(cause.writer ?? '') &&
      size + change.times / 10 < maxRoutine &&
      !isAlarming(change) &&
      kind !== 'Node')
  ) {
    return true;
  }
  const isRollout =
    cause.fields.length > 0 && cause.fields.every(({ path }) => /^spec\.(template\.|replicas$)|^metadata/.test(path));
  const isRoutine =
    cause.action === 'deleted'
      ? kind === 'Pod' && root !== change.id
      : /^(created|restarted)$/.test(cause.action) ||
        (cause.action === 'changed' && isRollout && traits.scaled !== 'toZero');
  return workloadKinds.test(kind) && isRoutine && isWell && !traits.isPartOfRollback;
}
