import { type JsonObject, numberAt, textAt } from '../../formats/json';
import { ownerOf, type Place } from './timelineFacts';

const maxOwners = 200_000;

/** A controller that has stopped, or has lost its rights, leaves a status that counts Pods which are gone. */
export class PodCounts {
  private readonly byOwner = new Map<string | undefined, number>();
  private isComplete = true;
  /** The registry of the last Pod. */
  private registry: string | undefined;

  /**
   * Takes the objects in the order of their keys, in which Pods come before ReplicaSets and StatefulSets.
   * @param object Undefined if it cannot be decoded.
   * @returns how many Pods such a workload wants and reports, but does not have.
   */
  take({ registry, resource, what }: Place, object: JsonObject | undefined): number {
    const uid = textAt(resource === 'pods' ? ownerOf(object) : object?.metadata, 'uid')?.slice(0, 36);
    const count = this.byOwner.get(uid) ?? 0;
    if (resource === 'pods' && this.isComplete) {
      this.isComplete = object !== undefined && this.byOwner.set(uid, count + 1).size <= maxOwners;
      this.registry = registry;
    }
    // Without any Pod, the Pods can be in a different etcd.
    const isCounted =
      this.isComplete && this.registry === registry && what === 'workload' && /^(replica|stateful)sets$/.test(resource);
    return isCounted ? Math.min(...['spec', 'status'].map(part => numberAt(object, part, 'replicas') ?? 0)) - count : 0;
  }
}
