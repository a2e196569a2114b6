/**
 * Says what each suspect is to a problem. A likely cause is alone in the best class, and that is one of the first two.
 */

import type { TimelineRole } from '../../changeTimeline';
import { type Change, inOrder, undoes } from '../change';
import { rateRisk } from '../changeRisk';
import type { Dependent } from '../dependencies';
import { areWithin, canPrecede, isLongBefore } from '../moment';
import { findCreation } from './changeConditions';
import { isRoutine, type Suspect } from './findSuspects';
import type { ObjectGraph } from './objectGraph';

/** What a change is to one problem. */
export interface Relation extends Partial<Omit<Suspect, 'change'>> {
  readonly change: Change;
  readonly role: TimelineRole;
  readonly problem: Dependent;
  /** Among the suspects of the problem, from 0. */
  readonly place: number;
  readonly trigger?: Change | undefined;
}

export function isCauseRole(role: TimelineRole | undefined): boolean {
  return role === 'likely' || role === 'possible';
}

const maxPossible = 3;
/** Milliseconds from a request to its Pods. A rollout that is stuck creates them later. */
const maxPodDelay = 15_000;
const maxStuckDelay = 60_000;
/** See `rateRisk`: that of an annotation, and of a restart. */
const noRisk = 0.05;
const lowRisk = 0.1;

/** @param triggers The changes of the workload and those that have displaced its Pods, in their order. */
export function assignRoles(
  graph: ObjectGraph,
  problem: Dependent,
  suspects: readonly Suspect[],
  triggers: readonly Change[],
): readonly Relation[] {
  const [first] = suspects;
  const inRole = (role: TimelineRole, change: Change | undefined) =>
    change ? [{ change, role, problem, place: 0 }] : [];
  if (!first || first.evidence === 'nearby') {
    const before = suspects.filter(
      ({ change }) => rateRisk(change) > lowRisk || areWithin(change.moment, problem.start, maxStuckDelay),
    );
    return [
      ...before.map(({ change }, place): Relation => ({ change, role: 'before', problem, place })),
      ...inRole('trigger', first && triggers.findLast(each => hasAskedForPods(each, problem))),
    ];
  }
  const trigger = findTrigger(problem, first, triggers);
  const isRival = (each: Suspect) =>
    !areTwins(first, each) && each.evidence === first.evidence && !(each.change === trigger && isRoutine(each));
  const isLikely = first.evidence !== 'related' && !first.doubts.includes('later') && !suspects.some(isRival);
  const causes = suspects.flatMap((suspect, place): readonly Relation[] => {
    if (areTwins(first, suspect)) {
      return [{ ...suspect, role: isLikely ? 'likely' : 'possible', problem, place: 0, trigger }];
    }
    // A rollback of the last change would return to this template, which has not worked either.
    const isEarlierTry = suspect.change.traits.isStuck && suspect.change.id === first.change.id;
    const isOpen = isRival(suspect) || (suspect.evidence !== 'nearby' && (isEarlierTry || isRunnerUp(first, suspect)));
    return suspect.doubts.includes('later') || (place < maxPossible && isOpen)
      ? [{ ...suspect, role: 'possible', problem, place }]
      : [];
  });
  const repair =
    problem.end &&
    graph.find(first.change.id)?.changes.find(each => inOrder(each, first.change) > 0 && undoes(each, first.change));
  return [...causes, ...inRole('trigger', trigger), ...inRole('repair', repair)];
}

/** One command can taint three nodes. */
function areTwins(a: Suspect, b: Suspect): boolean {
  const { group, cause } = b.change;
  const isOfGroup = group !== '' && group === a.change.group && ['Node', 'Pod'].includes(cause.object?.kind ?? '');
  return a === b || (isOfGroup && a.evidence === b.evidence);
}

/**
 * A program can fail some time after a healthy start. Unless a message decides, such a change is still worth a look.
 */
function isRunnerUp(first: Suspect, { doubts }: Suspect): boolean {
  return first.evidence === 'fitting' && !first.through && doubts.join() === 'worked';
}

/** Returns the later change that has made the problem appear. */
function findTrigger(
  problem: Dependent,
  { change: cause, through, path }: Suspect,
  triggers: readonly Change[],
): Change | undefined {
  const isReadAtStart =
    ['mounts', 'readsVariables', 'runsAs'].includes(path[0]?.edge ?? '') && problem.state?.kind === 'Pod';
  const created = isReadAtStart ? findCreation(problem) : problem.created;
  // If nothing dates the loss of a Pod, every earlier rollout would pass for its trigger.
  const isDated = (problem.start.time ?? problem.start.revision) !== undefined;
  const asked =
    created ?? (isDated && ['notCreated', 'terminating'].includes(problem.symptom) ? problem.start : undefined);
  if (!asked || through || cause.root === problem.root) {
    return undefined;
  }
  // The real trigger can be compacted.
  const isTooEarly = ({ cause: { isRecorded }, moment, traits }: Change) =>
    isRecorded && isLongBefore(moment, asked, traits.isStuck ? maxStuckDelay : maxPodDelay);
  return triggers.findLast(
    each =>
      each !== cause &&
      rateRisk(each) > noRisk &&
      canPrecede(cause.moment, each.moment) &&
      canPrecede(each.moment, asked) &&
      !isTooEarly(each),
  );
}

/** Without a cause, the restart or the scaling that has asked for the failing Pods is the best clue. */
function hasAskedForPods({ cause, traits, moment }: Change, problem: Dependent): boolean {
  const asked = problem.symptom === 'notCreated' ? problem.start : findCreation(problem);
  return (cause.action === 'restarted' || traits.scaled === 'up') && areWithin(moment, asked, maxPodDelay);
}
