/**
 * The loop of a repair: observe, take the next safe action, observe again, until the cluster is healthy or a person
 * must decide.
 */
import type { NextStep, RepairAction, RepairCourse, RepairDecisions } from './nextAction';
import { decideNextStep, isAction, isActionCoveredBy, omitUsedDecisions } from './nextAction';
import type { ObservedCluster } from './observedCluster';
import type { RepairRefusal } from './repairRefusal';

/** What the loop needs from its surroundings. `Seen` is an observation with whatever `carryOut` requires. */
export interface RepairWorld<Seen extends { readonly cluster: ObservedCluster }, Stop> {
  observe(): Promise<Seen>;
  /** Returns why the loop must end; undefined if the action has made all its changes. */
  carryOut(seen: Seen, action: RepairAction): Promise<Stop | undefined>;
  /** Gives the members time to settle. */
  pause(): Promise<void>;
  /** Returns false if a healthy cluster still shows traces of its trouble, which fade. */
  isSettled(seen: Seen): boolean;
}

export interface Convergence<Seen, Stop> {
  /** The actions that have made all their changes. */
  readonly done: readonly RepairAction[];
  /** The last observation. */
  readonly seen: Seen;
  /** An action here is one that nobody has confirmed. */
  readonly end: NextStep | { readonly stop: Stop };
}

/** A member that has just started needs some seconds for its election, and its peers for their connections. */
const maxObservations = 3;

/**
 * Carries out only what a confirmed course covers, and each of its actions at most once.
 * @param first The observation from which the course was planned.
 * @throws what `world` throws.
 */
export async function converge<Seen extends { readonly cluster: ObservedCluster }, Stop>(
  course: RepairCourse,
  first: Seen,
  given: RepairDecisions,
  world: RepairWorld<Seen, Stop>,
): Promise<Convergence<Seen, Stop>> {
  const unused = [...course.actions];
  const done: RepairAction[] = [];
  let decisions = given;
  let seen = first;
  let observations = 1;
  for (;;) {
    const next = decideNextStep(seen.cluster, decisions);
    const index = isAction(next) ? unused.findIndex(confirmed => isActionCoveredBy(confirmed, next)) : -1;
    if (isAction(next) && index >= 0) {
      unused.splice(index, 1);
      const stop = await world.carryOut(seen, next);
      if (stop !== undefined) {
        return { done, seen, end: { stop } };
      }
      done.push(next);
      decisions = omitUsedDecisions(decisions, next);
      observations = 0;
    } else if (
      observations >= maxObservations ||
      (next === 'healthy' ? world.isSettled(seen) : isForeseen(course, next))
    ) {
      return { done, seen, end: next };
    } else {
      await world.pause();
    }
    seen = await world.observe();
    observations++;
  }
}

function isForeseen({ end }: RepairCourse, next: RepairAction | RepairRefusal): boolean {
  return end !== 'healthy' && !isAction(next) && next.reason === end.reason;
}
