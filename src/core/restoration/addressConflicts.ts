/** Finds Services and Ingresses that use an address of one that returns. */
import { bytesFromText } from '../base/bytes';
import type { CallOptions } from '../base/keyValue';
import type { JsonObject } from '../formats/json';
import { objectAt, objectsAt } from '../formats/json';
import { keyText } from '../keyspace/keyText';
import { walkValues } from '../keyspace/walkValues';
import type { StoredPlace } from '../kubernetes/registryObjects';
import { placeOfStoredKey } from '../kubernetes/registryObjects';
import type { ServiceAddress } from '../kubernetes/serviceAddresses';
import { addressesOfService, maxServiceAddresses } from '../kubernetes/serviceAddresses';
import type { ObjectSource } from '../writes/objectLinks';
import { nameIn, readObjectFacts } from '../writes/objectLinks';
import type { ReturningObject } from './returningObject';

export interface AddressConflict {
  /** The Service or Ingress that returns. */
  readonly key: Uint8Array;
  readonly address: ServiceAddress;
  /** The one that has the address now. */
  readonly holder: Uint8Array;
}

/** Where the API server stores objects with addresses, by resource. */
const directories: ReadonlyMap<string, string> = new Map([
  ['services', 'services/specs'],
  ['ingresses', 'ingress'],
]);

/** Maximum number of objects to compare with. Kubernetes supports 10,000 Services in a cluster. */
const maxCompared = 20_000;

/** Returns the addresses of a Service or an Ingress that it should not share with others. */
export function addressesOf(object: JsonObject): readonly ServiceAddress[] {
  return object.kind === 'Service' ? addressesOfService(object) : hostsOf(object);
}

function hostsOf(object: JsonObject): readonly ServiceAddress[] {
  const spec = objectAt(object, 'spec');
  const annotations = objectAt(object, 'metadata', 'annotations');
  const ingressClass = nameIn(spec, 'ingressClassName') ?? nameIn(annotations, 'kubernetes.io/ingress.class');
  const places = objectsAt(spec, 'rules').flatMap(rule => {
    const paths = objectsAt(rule, 'http', 'paths');
    return (paths.length > 0 ? paths : [{}]).map(path => ({ rule, path }));
  });
  // Joined after the limit: a rule can have a long host and many paths.
  const texts = places
    .slice(0, maxServiceAddresses)
    .map(({ rule, path }) => `${nameIn(rule, 'host') ?? '*'}${nameIn(path, 'path') ?? '/'}`);
  return [...new Set(texts)].map(text => ({ kind: 'host', text, ...(ingressClass && { ingressClass }) }));
}

/**
 * Looks for the addresses of returning objects in all others of their kinds. Each address is reported once.
 * @param returning The texts of all keys that return. Their current addresses do not count.
 * @returns also whether all objects could be compared.
 * @throws {EtcdscopeError} whatever the reader throws.
 */
export async function findAddressConflicts(
  target: ObjectSource,
  addressed: readonly ReturningObject<readonly ServiceAddress[]>[],
  returning: ReadonlySet<string>,
  { signal }: CallOptions,
): Promise<{ readonly conflicts: readonly AddressConflict[]; readonly isComplete: boolean }> {
  const wanted = new Map(
    addressed.flatMap(({ key, place, facts }) =>
      facts.map(address => [identityOf(place, address), { key, address }] as const),
    ),
  );
  const withAddresses = addressed.filter(({ facts }) => facts.length > 0);
  const prefixes = [...new Set(withAddresses.map(directoryOf))].map(bytesFromText);
  const conflicts: AddressConflict[] = [];
  let isComplete = true;
  for await (const { keyValues, walked, total } of prefixes.length > 0
    ? walkValues(target.reader, prefixes, { signal })
    : []) {
    for (const keyValue of keyValues) {
      const place = placeOfStoredKey(keyValue.key, target.reader.etcdPrefixes);
      if (!place || returning.has(keyText(keyValue.key))) {
        continue;
      }
      const addresses = await readObjectFacts(target, keyValue, addressesOf);
      isComplete &&= addresses !== undefined;
      for (const identity of addresses?.map(address => identityOf(place, address)) ?? []) {
        const found = wanted.get(identity);
        if (found) {
          conflicts.push({ ...found, holder: keyValue.key });
          wanted.delete(identity);
        }
      }
    }
    if (walked >= maxCompared && walked < total) {
      return { conflicts, isComplete: false };
    }
  }
  return { conflicts, isComplete };
}

function directoryOf({ place: { prefix, described } }: ReturningObject<unknown>): string {
  return `${prefix}/${directories.get(described.resource)}/`;
}

/** Several API servers can store their objects in one etcd. */
function identityOf({ prefix }: StoredPlace, { kind, text, ingressClass = '' }: ServiceAddress): string {
  return JSON.stringify([prefix, kind, text, ingressClass]);
}
