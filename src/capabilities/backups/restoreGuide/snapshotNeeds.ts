/** What a cluster must have before it can serve a snapshot. */

import * as l10n from '@vscode/l10n';
import { bytesFromText, startsWithBytes } from '#core/base/bytes';
import { getOrCreate, groupBy } from '#core/base/collections';
import { EtcdscopeError, hasCode } from '#core/base/errors';
import type { KeyValue } from '#core/base/keyValue';
import { decryptAtRest } from '#core/encryption/decryptAtRest';
import {
  type EncryptionConfiguration,
  type GroupResource,
  groupResourceText,
  resourceOfKey,
} from '#core/encryption/encryptionConfiguration';
import { candidatesFor, keysOfResource } from '#core/encryption/keyCandidates';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { walkValues } from '#core/keyspace/walkValues';
import { readAtRestNames } from '#core/kubernetes/atRestLabel';
import { firstNames } from '#report/messageText';
import { knownRegistries } from '../../knownRegistries';

/** A rotation leaves two or three. */
export const maxKeyNames = 20;
const maxNamedResources = 3;

/** The further API servers of OpenShift keep their keys in Secrets, which are in the snapshot. */
const openShiftPrefix = bytesFromText('/openshift.io/');

/** Bytes. Real samples take a few megabytes. */
const maxSampleBytes = 512 * 1024 ** 2;
/** A cluster has a few hundred resources. */
const maxSamples = 20_000;

/** The values of one resource that are stored in the same way. */
interface Sample {
  /** Undefined if their keys do not show it. */
  readonly resource: GroupResource | undefined;
  /** Undefined for plaintext. */
  readonly keyName: string | undefined;
  /**
   * The oldest and the newest, if they are encrypted. If the secret of a key was ever replaced, one of the two shows
   * it.
   */
  readonly values: KeyValue[];
}

export interface EncryptedSamples {
  /** The keys of an EncryptionConfiguration that are in use. */
  readonly keyNames: readonly string[];
  readonly hasKms: boolean;
  readonly samples: readonly Sample[];
}

/** Reads all values. @throws EtcdscopeError `snapshot.tooLarge`; any error of the reader. */
export async function sampleEncryptedValues(
  reader: KeyspaceReader,
  signal: AbortSignal | undefined,
): Promise<EncryptedSamples> {
  const samples = new Map<string, Sample>();
  const keyNames = new Set<string>();
  let hasKms = false;
  let bytes = 0;
  await knownRegistries(reader);
  for await (const { keyValues } of reader.scan?.({ signal }) ?? walkValues(reader, [new Uint8Array(0)], { signal })) {
    for (const keyValue of keyValues) {
      const label = readAtRestNames(keyValue.value);
      const keyName = label?.keyName;
      const resource = resourceOfKey(keyValue.key, reader.etcdPrefixes);
      const isOmitted = keyName ? !keyNames.has(keyName) && keyNames.size >= maxKeyNames : label || !resource;
      if (isOmitted || startsWithBytes(keyValue.key, openShiftPrefix)) {
        continue;
      }
      const id = `${resource && groupResourceText(resource)} ${label?.provider} ${keyName}`;
      const sample = getOrCreate(samples, id, () => ({ resource, keyName, values: [] }));
      if (keyName) {
        keyNames.add(keyName);
        hasKms ||= label.provider === 'kms';
        bytes += keepIfOutermost(sample.values, keyValue);
      }
      if (bytes > maxSampleBytes || samples.size > maxSamples) {
        throw new EtcdscopeError('snapshot.tooLarge', { limit: maxSamples });
      }
    }
  }
  return { keyNames: [...keyNames], hasKms, samples: [...samples.values()] };
}

/**
 * Returns what the API servers need for the Secrets that are in plaintext; undefined if there are none. A cluster that
 * has turned on encryption since the backup may no longer read plaintext.
 */
export function describePlaintextNeed({ samples }: EncryptedSamples): string | undefined {
  const hasPlaintextSecrets = samples.some(
    ({ resource, keyName }) => keyName === undefined && resource && groupResourceText(resource) === 'secrets',
  );
  return hasPlaintextSecrets
    ? l10n.t(
        'To read its plaintext Secrets, API servers that have an EncryptionConfiguration need the identity provider.',
      )
    : undefined;
}

/** Returns by how many bytes the values have grown. */
function keepIfOutermost(values: KeyValue[], keyValue: KeyValue): number {
  const [oldest, newest] = values;
  const { modRevision } = keyValue;
  const place = !oldest || modRevision < oldest.modRevision ? 0 : 1;
  if (place === 1 && newest && modRevision <= newest.modRevision) {
    return 0;
  }
  const before = values[place]?.value.length ?? 0;
  // The next page of a scan overwrites this one.
  values[place] = { ...keyValue, key: new Uint8Array(keyValue.key), value: new Uint8Array(keyValue.value) };
  values[1] ??= values[place];
  return keyValue.value.length - before;
}

/**
 * Returns what a configuration lacks, or has with a different secret, for an API server to read the samples: names of
 * keys, and `identity` for plaintext. If other resources are readable with it, a name is followed by those that are
 * not. It asks no KMS plugin.
 */
export async function findMissingKeys(
  { samples }: EncryptedSamples,
  configuration: EncryptionConfiguration,
): Promise<readonly string[]> {
  const missing: string[] = [];
  for (const [keyName, own] of groupBy(samples, sample => sample.keyName)) {
    const areReadable = await Promise.all(own.map(sample => isReadable(sample, configuration)));
    const unreadable = own.filter((_, index) => !areReadable[index]);
    const resources = unreadable.flatMap(({ resource }) => (resource ? groupResourceText(resource) : []));
    if (keyName !== undefined && unreadable.length === own.length) {
      missing.push(keyName);
    } else if (unreadable.length > 0) {
      missing.push(`${keyName ?? 'identity'} (${firstNames(resources, maxNamedResources)})`);
    }
  }
  return missing;
}

/** An API server tries only the providers of the resource. */
async function isReadable(
  { resource, keyName, values }: Sample,
  configuration: EncryptionConfiguration,
): Promise<boolean> {
  const own = keysOfResource(configuration, resource);
  if (keyName === undefined) {
    return own.hasIdentity;
  }
  const canDecrypt = ({ key, value }: KeyValue) =>
    decryptAtRest(key, value, configuration, { resource }).then(
      ({ authenticated, looksStored }) => authenticated || looksStored,
      (error: unknown) => !hasCode(error, 'encryption.keyMissing', 'encryption.decryptionFailed'),
    );
  const hasProviders = !resource || values.every(({ value }) => candidatesFor(own.candidates, value).length > 0);
  return hasProviders && (await Promise.all(values.map(canDecrypt))).every(Boolean);
}
