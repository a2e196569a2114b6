import type { JsonObject } from '../formats/json';
import { fieldAt, numberAt, textAt } from '../formats/json';
import { matchesSelector } from '../kubernetes/labelSelectors';
import { allowsNoEviction } from './internal/blockedDrains';
import { podLabelsOf } from './internal/writtenObject';
import type { ObjectReader } from './objectReader';

export interface Waiting {
  readonly focusState?: 'blocking' | 'blocksDrain' | 'cordoned' | 'rollingOut' | undefined;
  /**
   * The names of the first 500 PodDisruptionBudgets that allow no eviction: those of a workload, or all for a cordoned
   * node. Absent if none was read.
   */
  readonly blockingBudgets?: readonly string[] | undefined;
}

/**
 * Returns what a rollout or a drain waits for. etcd has no trace of a refused eviction, but it has the conditions for
 * one.
 */
export async function findWaiting(
  objects: ObjectReader,
  registry: string,
  object: JsonObject,
  revision: bigint,
): Promise<Waiting> {
  const list = (directory: string) => objects.list(`${registry}/${directory}/`, revision);
  const namesOf = ({ metadata }: JsonObject) => [textAt(metadata, 'namespace'), textAt(metadata, 'name')];
  const blocking = (all: readonly JsonObject[]) => all.filter(waitingState).map(each => namesOf(each).join('/'));
  const focusState = waitingState(object);
  // A drain ignores DaemonSets.
  if (focusState || (object.kind !== 'Deployment' && object.kind !== 'StatefulSet')) {
    const all = focusState === 'cordoned' ? await list('poddisruptionbudgets') : [];
    return { focusState, blockingBudgets: all.length > 0 ? blocking(all) : undefined };
  }
  const [namespace, name] = namesOf(object);
  const selectorOf = (owner: JsonObject) => fieldAt(owner, ['spec', 'selector']);
  const budgets = await list(`poddisruptionbudgets/${namespace}`);
  const blockingBudgets = blocking(budgets.filter(each => matchesSelector(selectorOf(each), podLabelsOf(object))));
  if (blockingBudgets.length === 0) {
    return {};
  }
  const cordoned = (await list('minions')).filter(waitingState).map(node => textAt(node, 'metadata', 'name'));
  const { pods } = await objects.pods({ registry, namespace, name }, [selectorOf(object)], revision);
  return pods.some(pod => cordoned.includes(textAt(pod, 'spec', 'nodeName')))
    ? { focusState: 'blocksDrain', blockingBudgets }
    : {};
}

/** Returns a state that is not a problem, but can be what somebody is waiting for. */
function waitingState(object: JsonObject | undefined): Waiting['focusState'] {
  const count = (...path: string[]) => numberAt(object, ...path) ?? 0;
  switch (object?.kind) {
    case 'PodDisruptionBudget':
      return allowsNoEviction(object) ? 'blocking' : undefined;
    case 'Deployment':
      return count('status', 'updatedReplicas') < count('spec', 'replicas') ? 'rollingOut' : undefined;
    default:
      return object?.kind === 'Node' && fieldAt(object, ['spec', 'unschedulable']) ? 'cordoned' : undefined;
  }
}
