import { numberAt, objectsAt, textAt, timeAt } from '../formats/json';
import { describeRegistryKey, type EtcdPrefixes } from '../kubernetes/registryPath';
import { decodeValue } from '../values/decodeValue';

/** Milliseconds by which the clock of this machine can be behind that of the cluster. */
const maxClockSkew = 60_000;

/**
 * Returns true for a Job that Kubernetes cleans up: it has finished, and its `ttlSecondsAfterFinished` have passed
 * (kubernetes/kubernetes, pkg/controller/ttlafterfinished).
 * @param now Milliseconds since 1970.
 */
export function isExpiredJob(
  key: Uint8Array,
  value: Uint8Array,
  etcdPrefixes: EtcdPrefixes,
  now = Date.now(),
): boolean {
  if (describeRegistryKey(key, etcdPrefixes)?.resource !== 'jobs') {
    return false;
  }
  const { object } = decodeValue(key, value);
  const seconds = numberAt(object, 'spec', 'ttlSecondsAfterFinished');
  const end = objectsAt(object, 'status', 'conditions').find(
    each => ['Complete', 'Failed'].includes(textAt(each, 'type') ?? '') && textAt(each, 'status') === 'True',
  );
  const finishedAt = timeAt(end, 'lastTransitionTime');
  return seconds !== undefined && finishedAt !== undefined && finishedAt + seconds * 1000 <= now + maxClockSkew;
}
