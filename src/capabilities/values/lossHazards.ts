/** The part of a review that finds writes after which Kubernetes destroys or abandons other data. */

import * as l10n from '@vscode/l10n';
import type { CallOptions } from '#core/base/keyValue';
import type { JsonObject } from '#core/formats/json';
import { hasLostCleanupFinalizer } from '#core/kubernetes/finalizers';
import type { StoredPlace } from '#core/kubernetes/registryObjects';
import { ReclaimedVolumes } from '#core/restoration/reclaimedVolumes';
import { findRemainingObjects } from '#core/writes/remainingObjects';
import { namesOf, quoted } from '#report/keyInput';
import { keysText } from '#report/messageText';
import { type Hazard, type HazardTarget, unlessDenied } from './hazard';

export class LossHazards {
  private readonly volumes = new ReclaimedVolumes();
  /** The namespaces and definitions that lose the finalizer which deletes their objects. */
  private readonly containers: Uint8Array[] = [];

  constructor(private readonly target: HazardTarget) {}

  /** @param stored The object that is replaced; empty for a new key. */
  add(key: Uint8Array, place: StoredPlace, object: JsonObject, stored: JsonObject): void {
    this.volumes.add(key, place, object, stored);
    // The search for their objects reads all keys, which is too slow while somebody is typing.
    if (this.target.origin !== 'draft' && hasLostCleanupFinalizer(stored, object)) {
      this.containers.push(key);
    }
  }

  /**
   * Returns the hazards for the cluster as it is now.
   * @throws whatever the reader throws, except for missing permissions.
   */
  async find(options: CallOptions): Promise<readonly Hazard[]> {
    const found = await Promise.all([this.checkVolumes(options), this.checkContainers()]);
    return found.flat();
  }

  private async checkVolumes(options: CallOptions): Promise<readonly Hazard[]> {
    const { reader, open } = this.target;
    const codec = { plaintextOf: async (key: Uint8Array, value: Uint8Array) => (await open(key, value)).plaintext };
    const keys = await this.volumes.find({ reader, codec }, options);
    const sentence = l10n.t(
      'Kubernetes can DELETE the storage of {0} with its data, because no claim was found that uses it, and its reclaim policy is not Retain. Write its PersistentVolumeClaim together with it, or set persistentVolumeReclaimPolicy to Retain.',
      namesOf(keys),
    );
    return [{ code: 'reclaimedVolume', isBlocking: true, keys, sentence }];
  }

  private async checkContainers(): Promise<readonly Hazard[]> {
    const { containers: keys } = this;
    const remaining = await unlessDenied(findRemainingObjects(this.target.reader, { keys }));
    if (!remaining) {
      return [];
    }
    const sentence = l10n.t(
      'Without its finalizer, Kubernetes does not delete the objects of {0}. They would stay in etcd, and reappear if it is created again: {1}, such as {2}.',
      quoted(remaining.container),
      keysText(remaining.count),
      remaining.examples.map(quoted).join(', '),
    );
    return [{ code: 'abandonedObjects', isBlocking: true, keys, sentence }];
  }
}
