/** The part of Find Leftovers that is a finding of health. */

import { emptyBytes } from '#core/base/bytes';
import { withinDeadline } from '#core/base/timers';
import { Deadline } from '#core/health/deadline';
import { type Fact, knownFact, mapFact, notAskedFact, settleAsFact } from '#core/health/fact';
import type { HealthFacts, ObjectProblems } from '#core/health/healthFacts';
import type { LeftoverReason } from '#core/inspection/leftoverReport';
import { keyText } from '#core/keyspace/keyText';
import type { RunContext } from '../../capability';
import type { ClusterSource } from '../../source';
import { isPartlyReadable } from '../../sourceGaps';
import { findLeftoversIn } from '../../values/undecryptable';

/**
 * Reading and decoding this takes about five seconds. A health check must not be what overloads a cluster in trouble.
 */
const maxBytes = 100 * 1024 * 1024;
const maxMilliseconds = 15_000;
/** The pages of that many bytes, one after the other. */
const maxRoundTrips = 100;

/**
 * Returns the objects that Kubernetes cannot list or delete. Undefined without Kubernetes, and without a quorum.
 * @throws EtcdscopeError `cancelled`.
 */
export async function findObjectProblems(
  source: ClusterSource,
  { kubernetes, quorum }: HealthFacts,
  { signal, decrypt, atRest }: RunContext,
): Promise<Fact<ObjectProblems> | undefined> {
  if (!kubernetes?.value || quorum?.isProven === false) {
    return undefined;
  }
  const { resources, prefixes, hasOtherRegistries } = kubernetes.value;
  if (resources.reduce((sum, { estimatedBytes }) => sum + estimatedBytes, 0) > maxBytes) {
    return notAskedFact('tooManyObjects');
  }
  const options = { registries: prefixes.map(prefix => prefix.slice(0, -1)), time: Date.now(), decrypt };
  const { total } = new Deadline(maxMilliseconds, {
    link: source.store.memberAccess.roundTrips,
    roundTrips: maxRoundTrips,
  });
  const found = await settleAsFact(
    withinDeadline(source.store.endpoints[0] ?? '', { timeoutMilliseconds: Math.round(total), signal }, limited =>
      findLeftoversIn(source, atRest, { ...options, signal: limited }),
    ),
  );
  return mapFact(found, ({ leftovers, terminating, encrypted, isEachChecked }) => {
    const objectsWith = (wanted: LeftoverReason) =>
      leftovers
        .filter(({ reason }) => reason === wanted)
        .map(({ keys: [key = emptyBytes], count, cause }) => ({ key: keyText(key), count, cause }));
    const namespaces = terminating
      .filter(({ isStuck }) => isStuck)
      .map(({ key, apis = [], waiting, finalizers }) => ({
        key: keyText(key),
        count: 1,
        cause: [
          ...new Set([...apis.map(({ name }) => name), ...waiting.flatMap(({ cause }) => cause || []), ...finalizers]),
        ].join(', '),
      }));
    const isSample = !isEachChecked || hasOtherRegistries === true;
    return knownFact({
      undecodable: [...objectsWith('corrupted'), ...objectsWith('versionGone')],
      undecryptable: objectsWith('undecryptable'),
      sharedAddresses: objectsWith('sharedAddress'),
      // An etcd for Events has no namespaces at all.
      withoutNamespace:
        resources.some(({ resource }) => resource === 'namespaces') && !isPartlyReadable(source)
          ? objectsWith('namespaceGone')
          : [],
      stuck: [...namespaces, ...objectsWith('stuckDeletion')],
      ...(isSample && { isSample }),
      isWhole:
        !isSample && encrypted.count === 0 && objectsWith('undecryptable').length === 0 && !isPartlyReadable(source),
    });
  });
}
