/** What a cluster must have before it can serve a snapshot. Every value counts: one that is unreadable fails a list. */

import * as l10n from '@vscode/l10n';
import { bytesFromText, startsWithBytes } from '#core/base/bytes';
import { getOrCreate, groupBy } from '#core/base/collections';
import { EtcdscopeError, throwIfUnexpected } from '#core/base/errors';
import { yieldIfDue } from '#core/base/eventLoop';
import type { KeyValue } from '#core/base/keyValue';
import { decryptAtRest, provenPlaintext } from '#core/encryption/decryptAtRest';
import {
  allKeyNames,
  describeAnyKey,
  type EncryptionConfiguration,
  type GroupResource,
  groupResourceText,
  type ResourceKey,
} from '#core/encryption/encryptionConfiguration';
import { candidatesFor, keysOfResource } from '#core/encryption/keyCandidates';
import { readEnvelope } from '#core/encryption/parseAtRest';
import { registriesAmong } from '#core/health/findRegistries';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { walkValues } from '#core/keyspace/walkValues';
import type { AtRestNames } from '#core/kubernetes/decodedValue';
import { possibleRegistryOf } from '#core/kubernetes/registryObjects';
import { isEncryptedAtRest, readAtRestNames } from '#core/values/atRestLabel';
import { firstNames, numberText } from '#report/messageText';
import { knownRegistries } from '../../knownRegistries';
import { LabelTally, type LabelUse } from './labelTally';

const maxNamedResources = 3;

/** The further API servers of OpenShift keep their keys in Secrets, which are in the snapshot. */
const openShiftPrefix = bytesFromText('/openshift.io/');

/** A cluster has a few hundred resources. */
const maxResources = 20_000;
/** Directories that look like the prefix of an API server. Each takes two reads. */
const maxPossibleRegistries = 100_000;

/** How the objects of one resource of one API server are stored. */
export interface StoredResource {
  /** Undefined for encrypted values whose keys do not show it. */
  readonly resource: GroupResource | undefined;
  /** The prefix of their keys. */
  readonly directory: Uint8Array;
  readonly uses: readonly LabelUse[];
}

export interface SnapshotNeeds {
  /** The keys of an EncryptionConfiguration that are in use. */
  readonly keyNames: readonly string[];
  readonly resources: readonly StoredResource[];
  /** True if further API servers of OpenShift have encrypted values. They are not among the resources. */
  readonly hasOpenShiftValues: boolean;
  /** Yields all values again. Only valid while the snapshot is open. */
  readonly scan: () => AsyncIterable<{ readonly keyValues: readonly KeyValue[] }>;
  /** The prefixes of its API servers. */
  readonly registries: ReadonlySet<string>;
}

/** Reads all values. @throws EtcdscopeError `snapshot.tooLarge`; any error of the reader. */
export async function readSnapshotNeeds(
  reader: KeyspaceReader,
  signal: AbortSignal | undefined,
): Promise<SnapshotNeeds> {
  const known = await knownRegistries(reader);
  const { needs, possibleRegistries } = await tallyValues(reader, new Set(known), signal);
  // The search before the scan is a quick one, which misses a small API server among many other keys.
  const missed = await registriesAmong(reader, [...possibleRegistries], signal);
  if (missed.length === 0) {
    return needs;
  }
  return (await tallyValues(reader, new Set([...known, ...missed]), signal)).needs;
}

interface Tallied extends Omit<StoredResource, 'uses'> {
  readonly labels: LabelTally;
}

async function tallyValues(
  reader: KeyspaceReader,
  registries: ReadonlySet<string>,
  signal: AbortSignal | undefined,
): Promise<{ readonly needs: SnapshotNeeds; readonly possibleRegistries: ReadonlySet<string> }> {
  const scan = () => reader.scan?.({ signal }) ?? walkValues(reader, [new Uint8Array(0)], { signal });
  const byName = new Map<string, Tallied[]>();
  const tallies: Tallied[] = [];
  const possibleRegistries = new Set<string>();
  let hasOpenShiftValues = false;

  function findTally(key: Uint8Array, described: ResourceKey | undefined): Tallied {
    const own = getOrCreate(byName, described ? groupResourceText(described) : '', () => []);
    const known = own.find(({ directory }) => startsWithBytes(key, directory));
    if (known) {
      return known;
    }
    const resource = described && { resource: described.resource, group: described.group };
    const tally = { resource, directory: findDirectory(key, described), labels: new LabelTally() };
    own.push(tally);
    tallies.push(tally);
    return tally;
  }

  for await (const { keyValues } of scan()) {
    for (const keyValue of keyValues) {
      const { key, value } = keyValue;
      if (startsWithBytes(key, openShiftPrefix)) {
        hasOpenShiftValues ||= isEncryptedAtRest(value);
        continue;
      }
      const described = describeAnyKey(key, registries);
      const registry = described ? undefined : possibleRegistryOf(key);
      if (registry !== undefined) {
        possibleRegistries.add(registry);
      }
      if (isOfApiServer(value, described)) {
        findTally(key, described).labels.add(keyValue);
      }
    }
    if (tallies.length > maxResources || possibleRegistries.size > maxPossibleRegistries) {
      throw new EtcdscopeError('snapshot.tooLarge', { limit: maxResources });
    }
  }
  const resources = tallies.map(({ labels, ...place }) => ({ ...place, uses: labels.report() }));
  const keyNames = new Set(resources.flatMap(({ uses }) => uses.flatMap(({ names }) => names?.keyName || [])));
  const needs = { keyNames: [...keyNames], resources, hasOpenShiftValues, scan, registries };
  return { needs, possibleRegistries };
}

function isOfApiServer(value: Uint8Array, described: ResourceKey | undefined): boolean {
  return described !== undefined || Boolean(readAtRestNames(value)?.keyName);
}

const slash = 0x2f;

/** Returns a key without the namespace and the name of its object; its first segment if these are unknown. */
function findDirectory(key: Uint8Array, described: ResourceKey | undefined): Uint8Array {
  const path = [described?.namespace, described?.name].filter(part => part !== undefined).join('/');
  const end = described ? key.length - Buffer.byteLength(path) : key.indexOf(slash, 1) + 1;
  // The next page of a scan overwrites the key.
  return new Uint8Array(key.subarray(0, end));
}

export function isSecrets({ resource }: StoredResource): boolean {
  return resource !== undefined && groupResourceText(resource) === 'secrets';
}

/** Returns true if any value has the label of an encrypted one. */
export function hasEncryptedValues({ resources }: SnapshotNeeds): boolean {
  return resources.some(({ uses }) => uses.some(({ names }) => names !== undefined));
}

/**
 * Returns what the API servers need for the Secrets that are in plaintext; undefined if there are none. A cluster that
 * has turned on encryption since the backup may no longer read plaintext.
 */
export function describePlaintextNeed({ resources }: SnapshotNeeds): string | undefined {
  const hasPlaintextSecrets = resources.filter(isSecrets).some(({ uses }) => uses.some(({ names }) => !names));
  return hasPlaintextSecrets
    ? l10n.t(
        'To read its plaintext Secrets, API servers that have an EncryptionConfiguration need the identity provider.',
      )
    : undefined;
}

/** Returns what an API server needs for values with a label: a key, or `identity` if there is no label. */
export function nameNeed(names: AtRestNames | undefined): string {
  return names ? names.keyName || l10n.t('an invalid label') : 'identity';
}

/**
 * Returns what a configuration lacks, or has with a different secret, for an API server to read every value: names of
 * keys, and `identity` for plaintext. If other values are readable with it, a name is followed by those that are not.
 * It asks no KMS plugin.
 * @throws any error of the reader.
 */
export async function findMissingKeys(
  needs: SnapshotNeeds,
  configuration: EncryptionConfiguration,
): Promise<readonly string[]> {
  const unreadablePlaintext = needs.resources.flatMap(({ resource, uses }) =>
    resource && uses.some(({ names }) => !names) && !keysOfResource(configuration, resource).hasIdentity
      ? groupResourceText(resource)
      : [],
  );
  const missing = hasEncryptedValues(needs) ? await findFailingKeys(needs, configuration) : [];
  return unreadablePlaintext.length > 0
    ? [...missing, `identity (${firstNames([...new Set(unreadablePlaintext)], maxNamedResources)})`]
    : missing;
}

interface Attempts {
  readonly name: string;
  readonly resource: string;
  count: number;
  failed: number;
}

/** Decrypts every encrypted value. */
async function findFailingKeys(
  { scan, registries }: SnapshotNeeds,
  configuration: EncryptionConfiguration,
): Promise<readonly string[]> {
  const knownNames = allKeyNames(configuration).map(bytesFromText);
  const attempts = new Map<string, Attempts>();
  for await (const { keyValues } of scan()) {
    for (const keyValue of keyValues) {
      const { key, value } = keyValue;
      if (!isEncryptedAtRest(value) || startsWithBytes(key, openShiftPrefix)) {
        continue;
      }
      const described = describeAnyKey(key, registries);
      if (!isOfApiServer(value, described)) {
        continue;
      }
      const name = nameNeed(readAtRestNames(value, knownNames));
      const resource = described ? groupResourceText(described) : '';
      const own = getOrCreate(attempts, `${resource} ${name}`, () => ({ name, resource, count: 0, failed: 0 }));
      const isReadable = described
        ? opensWithOwnProviders(keyValue, described, configuration)
        : await opensWithAnyProvider(keyValue, configuration);
      own.count++;
      own.failed += isReadable ? 0 : 1;
      await yieldIfDue();
    }
  }
  return [...groupBy([...attempts.values()], ({ name }) => name)].flatMap(([name, own]) => {
    const failing = own.filter(({ failed }) => failed > 0);
    if (failing.length === 0) {
      return [];
    }
    const isAll = own.every(({ failed, count }) => failed === count);
    return isAll ? name : `${name} (${firstNames(failing, maxNamedResources, describeFailures)})`;
  });
}

function describeFailures({ resource, count, failed }: Attempts): string {
  const values = resource || l10n.t('values');
  return failed === count ? values : l10n.t('{0} of {1} {2}', numberText(failed), numberText(count), values);
}

/** An API server tries only the providers of the resource. */
function opensWithOwnProviders(
  { key, value }: KeyValue,
  resource: GroupResource,
  configuration: EncryptionConfiguration,
): boolean {
  return candidatesFor(keysOfResource(configuration, resource).candidates, value).some(candidate =>
    candidate.kind === 'kms'
      ? readEnvelope(value, [])?.body.problem === undefined
      : provenPlaintext(candidate, key, value) !== undefined,
  );
}

async function opensWithAnyProvider(
  { key, value }: KeyValue,
  configuration: EncryptionConfiguration,
): Promise<boolean> {
  try {
    const { authenticated, looksStored } = await decryptAtRest(key, value, configuration);
    return authenticated || looksStored;
  } catch (error) {
    throwIfUnexpected(error);
    return error.code === 'encryption.kmsRequired';
  }
}
