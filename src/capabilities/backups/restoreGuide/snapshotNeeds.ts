/** What a cluster must have before it can serve a snapshot. */

import { bytesFromText, startsWithBytes } from '../../../core/base/bytes';
import { hasCode } from '../../../core/base/errors';
import type { KeyValue } from '../../../core/base/keyValue';
import type { EncryptionConfiguration } from '../../../core/encryption/configuration/encryptionConfiguration';
import { decryptAtRest } from '../../../core/encryption/decryptAtRest';
import type { KeyspaceReader } from '../../../core/keyspace/keyspaceReader';
import { walkValues } from '../../../core/keyspace/walkValues';
import { readAtRestNames } from '../../../core/kubernetes/atRest/atRestNames';

/** A rotation leaves two or three. */
const maxKeyNames = 20;

/** The further API servers of OpenShift keep their keys in Secrets, which are in the snapshot. */
const openShiftPrefix = bytesFromText('/openshift.io/');

/** By the name of a key of an EncryptionConfiguration. If its secret was ever replaced, one of the two values shows it. */
export type EncryptedSamples = ReadonlyMap<string, readonly [oldest: KeyValue, newest: KeyValue]>;

/** Reads all values. */
export async function sampleEncryptedValues(
  reader: KeyspaceReader,
  signal: AbortSignal | undefined,
): Promise<EncryptedSamples> {
  const samples = new Map<string, readonly [KeyValue, KeyValue]>();
  for await (const { keyValues } of reader.scan?.({ signal }) ?? walkValues(reader, [new Uint8Array(0)], { signal })) {
    for (const keyValue of keyValues) {
      const name = readAtRestNames(keyValue.value)?.keyName;
      if (
        !name ||
        startsWithBytes(keyValue.key, openShiftPrefix) ||
        (!samples.has(name) && samples.size >= maxKeyNames)
      ) {
        continue;
      }
      // The next page of a scan overwrites this one.
      const copy = () => ({ ...keyValue, key: new Uint8Array(keyValue.key), value: new Uint8Array(keyValue.value) });
      const [oldest, newest] = samples.get(name) ?? [copy(), copy()];
      samples.set(name, [
        keyValue.modRevision < oldest.modRevision ? copy() : oldest,
        keyValue.modRevision > newest.modRevision ? copy() : newest,
      ]);
    }
  }
  return samples;
}

/** Returns the names of the keys that a configuration lacks, or has with a different secret. It asks no KMS plugin. */
export async function findMissingKeys(
  samples: EncryptedSamples,
  configuration: EncryptionConfiguration,
): Promise<readonly string[]> {
  const isReadable = ({ key, value }: KeyValue) =>
    decryptAtRest(key, value, configuration).then(
      ({ authenticated, looksStored }) => authenticated || looksStored,
      (error: unknown) => !hasCode(error, 'encryption.keyMissing', 'encryption.decryptionFailed'),
    );
  const missing: string[] = [];
  for (const [name, values] of samples) {
    missing.push(...((await Promise.all(values.map(isReadable))).every(Boolean) ? [] : [name]));
  }
  return missing;
}
