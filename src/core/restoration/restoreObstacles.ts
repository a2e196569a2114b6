/**
 * Finds out what will not be as it was when deleted Kubernetes objects return.
 */
import { throwUnless } from '../base/errors';
import type { CallOptions } from '../base/keyValue';
import type { JsonObject } from '../formats/json';
import { objectAt, objectsAt } from '../formats/json';
import { keyText } from '../keyspace/keyText';
import { placeOfStoredKey } from '../kubernetes/registryObjects';
import type { ObjectSource } from '../writes/objectLinks';
import { currentFacts, formerFacts, whatItDependsOn } from '../writes/objectLinks';
import { replaceUids } from '../writes/replaceUids';
import type { AddressConflict } from './addressConflicts';
import { addressesOf, findAddressConflicts } from './addressConflicts';
import type { ClaimedVolumes } from './internal/claimedVolumes';
import { claimFacts, findVolumes, volumeFacts } from './internal/claimedVolumes';
import type { RestorationPlan } from './restoration';

export interface Obstacles extends ClaimedVolumes {
  /**
   * Objects that could not be decrypted, among custom resources that return with new uids. Kubernetes deletes those
   * that such a resource owns, and its operator creates new ones: with new passwords.
   */
  readonly ownersUnknown: readonly Uint8Array[];
  /** Addresses of Services and Ingresses that others have now. */
  readonly conflicts: readonly AddressConflict[];
  /** The keys of the namespaces and definitions that returning objects require, and that neither exist nor return. */
  readonly required: readonly Uint8Array[];
  /**
   * Jobs that were not finished, and run again. Those of a CronJob are included: they do so regardless of its schedule.
   */
  readonly jobs: readonly Uint8Array[];
  /** CronJobs that are not suspended. They start at once if they have missed a run. */
  readonly cronJobs: readonly Uint8Array[];
  /** Objects that were not checked, because they, or what they depend on, are encrypted or corrupted. */
  readonly unknown: readonly Uint8Array[];
  /** False if there can be more conflicts, because not all Services and Ingresses of the cluster could be compared. */
  readonly isComplete: boolean;
}

/**
 * Compares the objects of a plan with the cluster that they return to. Nothing is written.
 * @throws {EtcdscopeError} whatever the readers throw; `cancelled`.
 */
export async function findRestoreObstacles(
  { reader, codec }: ObjectSource,
  target: ObjectSource,
  { parts, uids }: Pick<RestorationPlan, 'parts' | 'uids'>,
  options: CallOptions = {},
): Promise<Obstacles> {
  const planned = parts.flat().flatMap(each => {
    const place = placeOfStoredKey(each.key, target.reader.etcdPrefixes);
    return place ? [{ ...each, place }] : [];
  });
  const written: ObjectSource = {
    reader,
    codec: { plaintextOf: async (key, value) => replaceUids(await codec.plaintextOf(key, value), uids) },
  };
  const unknown: Uint8Array[] = [];
  const read = async <Facts>(resource: string, factsOf: (object: JsonObject) => Facts) => {
    const items = planned.filter(
      ({ place: { described } }) => described.resource === resource && described.what !== 'customResource',
    );
    const found = await formerFacts(written, items, factsOf, options);
    return found.flatMap(({ facts, ...item }) => {
      if (facts === undefined) {
        unknown.push(item.key);
      }
      return facts === undefined ? [] : [{ ...item, facts }];
    });
  };
  const claims = await read('persistentvolumeclaims', claimFacts);
  const volumes = await read('persistentvolumes', volumeFacts);
  const addressed = [...(await read('services', addressesOf)), ...(await read('ingresses', addressesOf))];
  const jobs = await read('jobs', isUnfinished);
  const cronJobs = await read('cronjobs', object => objectAt(object, 'spec').suspend !== true);
  const claimed = await findVolumes(target, claims, volumes, options);
  const ownersIn = new Set(
    planned.flatMap(({ place, exists }) =>
      place.described.what === 'customResource' && !exists ? [place.described.namespace] : [],
    ),
  );
  const ownersUnknown = planned.filter(
    ({ links, exists, place }) => links.isUnreadable && !exists && ownersIn.has(place.described.namespace),
  );
  const returning = new Set(planned.map(({ key }) => keyText(key)));
  const parents = planned
    // The objects of OpenShift have their namespaces below a different prefix.
    .flatMap(({ place, exists }) =>
      exists || place.prefix === '/openshift.io' ? [] : Object.values(whatItDependsOn(place)),
    )
    .filter(key => !returning.has(keyText(key)));
  const required = [...new Map(parents.map(key => [keyText(key), key])).values()];
  const existing = await currentFacts(target, required, () => true, options).catch(error =>
    throwUnless(error, 'auth.permissionDenied'),
  );
  return {
    ...claimed,
    required: required.filter(key => existing && !existing.has(keyText(key))),
    ...(await findAddressConflicts(target, addressed, returning, options)),
    ownersUnknown: ownersUnknown.map(({ key }) => key),
    jobs: jobs.filter(({ facts }) => facts).map(({ key }) => key),
    cronJobs: cronJobs.filter(({ facts }) => facts).map(({ key }) => key),
    unknown: [...unknown, ...claimed.unknown],
  };
}

/** The conditions after which the controller starts no more Pods (k8s.io/api, batch/v1, JobConditionType). */
const endings: ReadonlySet<unknown> = new Set(['Complete', 'Failed', 'SuccessCriteriaMet', 'FailureTarget']);

function isUnfinished(object: JsonObject): boolean {
  const conditions = objectsAt(object, 'status', 'conditions');
  return (
    objectAt(object, 'spec').suspend !== true &&
    !conditions.some(({ type, status }) => endings.has(type) && status === 'True')
  );
}
