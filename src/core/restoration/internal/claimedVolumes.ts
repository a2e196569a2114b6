/**
 * Finds out whether PersistentVolumeClaims that return get their volumes back. What exists stays bound as it is:
 * otherwise a claim, and the Pods that use it, would lose their volume. The rules are those of Kubernetes' volume
 * controller (k8s.io/kubernetes, pkg/controller/volume/persistentvolume, syncClaim and syncVolume).
 */

import { randomUUID } from 'node:crypto';
import { bytesFromText } from '../../base/bytes';
import type { CallOptions } from '../../base/keyValue';
import { type JsonObject, objectAt } from '../../formats/json';
import { keyText } from '../../keyspace/keyText';
import { type ObjectName, placesOfKind } from '../../kubernetes/objectKinds';
import type { StoredPlace } from '../../kubernetes/registryObjects';
import type { Binding, ClaimBinding } from '../../writes/binding';
import { currentFacts, nameIn, type ObjectSource } from '../../writes/objectLinks';
import type { ReturningObject, ReturningVolumeState } from '../returningObject';

export interface ReturningClaim {
  readonly key: Uint8Array;
  /** The name of the volume that it had. */
  readonly volume: string;
  readonly state: ReturningVolumeState;
  /** The claim to which a taken volume belongs, as `namespace/name`. */
  readonly holder?: string;
}

export interface ClaimFacts {
  readonly uid?: string;
  readonly volume?: string;
}

export interface VolumeFacts {
  /** The claim to which it belongs. Without a uid, it is reserved for a new claim of that name. */
  readonly claim?: { readonly namespace: string; readonly name: string; readonly uid?: string };
  /** As it is stored. */
  readonly claimRef?: JsonObject;
  /** True if Kubernetes deletes the data when the claim is deleted. */
  readonly deletesData: boolean;
  /** True if Kubernetes has found that the claim was deleted. */
  readonly isReleased: boolean;
  readonly isTerminating: boolean;
}

export function claimFacts(object: JsonObject): ClaimFacts {
  const uid = nameIn(objectAt(object, 'metadata'), 'uid');
  const volume = nameIn(objectAt(object, 'spec'), 'volumeName');
  return { ...(uid && { uid }), ...(volume && { volume }) };
}

export function volumeFacts(object: JsonObject): VolumeFacts {
  const spec = objectAt(object, 'spec');
  const claimRef = objectAt(spec, 'claimRef');
  const [namespace = '', name = '', uid] = ['namespace', 'name', 'uid'].map(field => nameIn(claimRef, field));
  const { phase } = objectAt(object, 'status');
  return {
    ...(spec.claimRef !== undefined && { claimRef, claim: { namespace, name, ...(uid && { uid }) } }),
    deletesData: spec.persistentVolumeReclaimPolicy === 'Delete' || spec.persistentVolumeReclaimPolicy === 'Recycle',
    isReleased: phase === 'Released' || phase === 'Failed',
    isTerminating: objectAt(object, 'metadata').deletionTimestamp !== undefined,
  };
}

export interface ClaimedVolumes {
  readonly claims: readonly ReturningClaim[];
  /** By `keyText`: the bindings of claims and volumes that cannot be written as they were. */
  readonly bindings: ReadonlyMap<string, Binding>;
  /** Claims and volumes that cannot be judged, because an object in the cluster is encrypted or corrupted. */
  readonly unknown: readonly Uint8Array[];
}

/** Returns the claims that get new, empty volumes. */
export function emptiedClaims({ claims }: Pick<ClaimedVolumes, 'claims'>): readonly Uint8Array[] {
  return claims.filter(({ state }) => state === 'gone' || state === 'taken').map(({ key }) => key);
}

/**
 * Compares claims that return with the volumes that they had.
 * @param volumes All volumes that return.
 * @throws {EtcdscopeError} whatever the reader throws.
 */
export async function findVolumes(
  target: ObjectSource,
  claims: readonly ReturningObject<ClaimFacts>[],
  volumes: readonly ReturningObject<VolumeFacts>[],
  options: CallOptions,
): Promise<ClaimedVolumes> {
  const existingVolumes = volumes.filter(({ exists }) => exists);
  const claimKeys = claims.filter(({ exists }) => exists).map(({ key }) => key);
  const volumeKeys = [...claims.flatMap(claim => volumeKeyOf(claim) ?? []), ...existingVolumes.map(({ key }) => key)];
  const known: KnownObjects = {
    claims: await currentFacts(target, claimKeys, claimFacts, options),
    volumes: await currentFacts(target, volumeKeys, volumeFacts, options),
    created: new Map(volumes.filter(({ exists }) => !exists).map(({ key, facts }) => [keyText(key), facts])),
  };
  const found: ReturningClaim[] = [];
  const bindings = new Map<string, Binding>();
  const unknown: Uint8Array[] = [];
  for (const { key, facts } of existingVolumes) {
    const current = known.volumes.get(keyText(key));
    if (!current) {
      unknown.push(key);
    } else if (current.claim?.uid !== facts.claim?.uid) {
      bindings.set(keyText(key), { claimRef: current.claimRef });
    }
  }
  for (const claim of claims) {
    const { key, facts } = claim;
    const judgement = claim.exists ? judgeExisting(claim, known) : judgeDeleted(claim, known);
    if (judgement === 'unknown') {
      unknown.push(key);
    } else if (judgement) {
      const { binding, ...rest } = judgement;
      if (facts.volume !== undefined) {
        found.push({ key, volume: facts.volume, ...rest });
      }
      if (binding) {
        bindings.set(keyText(key), binding);
      }
    }
  }
  return { claims: found, bindings, unknown };
}

/** What the cluster has, by `keyText`; undefined for what is encrypted or corrupted. */
interface KnownObjects {
  readonly claims: ReadonlyMap<string, ClaimFacts | undefined>;
  readonly volumes: ReadonlyMap<string, VolumeFacts | undefined>;
  /** The volumes that do not exist yet, but return. */
  readonly created: ReadonlyMap<string, VolumeFacts>;
}

interface Judgement extends Pick<ReturningClaim, 'state' | 'holder'> {
  /** Absent if the claim can be written as it was. */
  readonly binding?: ClaimBinding;
}

function judgeExisting(
  { key, facts }: ReturningObject<ClaimFacts>,
  { claims }: KnownObjects,
): Judgement | 'unknown' | undefined {
  const current = claims.get(keyText(key));
  if (!current) {
    return 'unknown';
  }
  return current.volume === facts.volume
    ? undefined
    : { state: 'replaced', binding: current.volume === undefined ? {} : { volumeName: current.volume } };
}

function judgeDeleted(
  item: ReturningObject<ClaimFacts>,
  { volumes, created }: KnownObjects,
): Judgement | 'unknown' | undefined {
  const { described } = item.place;
  const { uid, volume: volumeName } = item.facts;
  if (volumeName === undefined) {
    return undefined;
  }
  const volumeKey = keyText(volumeKeyOf(item) ?? item.key);
  const returns = created.has(volumeKey);
  const volume = created.get(volumeKey) ?? volumes.get(volumeKey);
  if (!volume && volumes.has(volumeKey)) {
    return 'unknown';
  }
  if (!volume || (volume.isTerminating && volume.isReleased)) {
    return { state: 'gone', binding: {} };
  }
  const { claim } = volume;
  const isReserved = claim !== undefined && claim.uid === undefined;
  const isNamed = claim?.namespace === described.namespace && claim?.name === described.name;
  if (claim && (isReserved ? !isNamed : claim.uid !== uid)) {
    // The volume can have the name that a new one would get. That is made of the uid.
    return { state: 'taken', holder: `${claim.namespace}/${claim.name}`, binding: { uid: randomUUID() } };
  }
  const state = judgeAvailableVolume(volume, returns);
  // The controller completes a reservation only for a claim that was not bound before.
  return { state, ...(isReserved && { binding: { volumeName } }) };
}

function judgeAvailableVolume({ claim, deletesData, isReleased }: VolumeFacts, returns: boolean): Judgement['state'] {
  if (deletesData && (returns || isReleased)) {
    return 'doubtful';
  }
  if (returns) {
    return 'returns';
  }
  return claim ? 'kept' : 'free';
}

function volumeKeyOf({ place, facts: { volume } }: ReturningObject<ClaimFacts>): Uint8Array | undefined {
  return volume === undefined ? undefined : keyOf(place, { kind: 'PersistentVolume', name: volume });
}

/** Returns the key of an object of the core group; undefined if its name cannot be part of a key. */
export function keyOf({ prefix }: StoredPlace, name: ObjectName): Uint8Array | undefined {
  const [path] = placesOfKind({ ...name, group: '' }).paths;
  return path === undefined ? undefined : bytesFromText(`${prefix}/${path}`);
}
