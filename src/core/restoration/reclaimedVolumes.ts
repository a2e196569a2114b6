/**
 * Finds the PersistentVolumes whose storage Kubernetes would delete as soon as they are written: their reclaim policy is
 * Delete or Recycle, and the claim that they name does not use them (k8s.io/kubernetes,
 * pkg/controller/volume/persistentvolume, syncVolume). The storage can still be in use, for example by the cluster that a
 * volume was exported from.
 */

import { throwUnless } from '../base/errors';
import type { CallOptions } from '../base/keyValue';
import type { JsonObject } from '../formats/json';
import { keyText } from '../keyspace/keyText';
import type { StoredPlace } from '../kubernetes/registryObjects';
import { currentFacts, type ObjectSource } from '../writes/objectLinks';
import { type ClaimFacts, claimFacts, keyOf, volumeFacts } from './internal/claimedVolumes';

interface DeletableVolume {
  readonly key: Uint8Array;
  readonly name: string | undefined;
  readonly claimKey: Uint8Array;
  readonly claimUid: string;
}

/** Collects the volumes and claims among some writes. */
export class ReclaimedVolumes {
  private readonly volumes: DeletableVolume[] = [];
  /** By `keyText`. */
  private readonly claims = new Map<string, ClaimFacts>();

  /**
   * Ignores objects of other kinds.
   * @param stored The object that is replaced; empty for a new key.
   */
  add(key: Uint8Array, place: StoredPlace, object: JsonObject, stored: JsonObject): void {
    if (object.apiVersion !== 'v1') {
      return;
    }
    if (object.kind === 'PersistentVolumeClaim') {
      const { uid, volume } = claimFacts(object);
      // A claim that is bound stays with its volume.
      this.claims.set(keyText(key), { uid, volume: claimFacts(stored).volume ?? volume });
    }
    if (object.kind === 'PersistentVolume') {
      this.addVolume(key, place, object, stored);
    }
  }

  /**
   * Returns the keys of the volumes, for the cluster as it is now. A claim that cannot be read protects no volume.
   * @throws {EtcdscopeError} whatever the reader throws, except for missing permissions.
   */
  async find(target: ObjectSource, options: CallOptions = {}): Promise<readonly Uint8Array[]> {
    const claimKeys = this.volumes.map(({ claimKey }) => claimKey);
    const current = await currentFacts(target, claimKeys, claimFacts, options).catch(error =>
      throwUnless(error, 'auth.permissionDenied'),
    );
    const isUsed = ({ claimKey, claimUid, name }: DeletableVolume) => {
      const claim = this.claims.get(keyText(claimKey)) ?? current?.get(keyText(claimKey));
      return claim?.uid === claimUid && (claim.volume ?? name) === name;
    };
    return this.volumes.filter(volume => !isUsed(volume)).map(({ key }) => key);
  }

  private addVolume(key: Uint8Array, place: StoredPlace, object: JsonObject, stored: JsonObject): void {
    const { claim, deletesData } = volumeFacts(object);
    const former = volumeFacts(stored);
    // Then the write changes nothing about the fate of the volume.
    const isAsBefore = former.deletesData && former.claim?.uid === claim?.uid;
    if (!deletesData || !claim?.uid || isAsBefore) {
      return;
    }
    const claimKey = keyOf(place, { ...claim, kind: 'PersistentVolumeClaim' });
    if (claimKey) {
      this.volumes.push({ key, name: place.described.name, claimKey, claimUid: claim.uid });
    }
  }
}
