/** What a cluster must have before it can serve a snapshot. */

import { hasCode } from '../../../core/base/errors';
import type { KeyValue } from '../../../core/base/keyValue';
import type { EncryptionConfiguration } from '../../../core/encryption/configuration/encryptionConfiguration';
import { decryptAtRest } from '../../../core/encryption/decryptAtRest';
import type { KeyspaceReader } from '../../../core/keyspace/keyspaceReader';
import { readAtRestNames } from '../../../core/kubernetes/atRest/atRestNames';
import { pagesBelow } from '../../../core/writes/changePages';

/** A rotation leaves two or three. */
const maxKeyNames = 20;

/** Returns one value for each key of an EncryptionConfiguration that a keyspace uses, by its name. Reads all values. */
export async function sampleEncryptedValues(
  reader: KeyspaceReader,
  signal: AbortSignal | undefined,
): Promise<ReadonlyMap<string, KeyValue>> {
  const samples = new Map<string, KeyValue>();
  for await (const page of pagesBelow(reader, new Uint8Array(0), { signal })) {
    for (const keyValue of page) {
      const name = readAtRestNames(keyValue.value)?.keyName;
      if (name && !samples.has(name) && samples.size < maxKeyNames) {
        samples.set(name, keyValue);
      }
    }
  }
  return samples;
}

/** Returns the names of the keys that a configuration lacks, or has with a different secret. It asks no KMS plugin. */
export async function findMissingKeys(
  samples: ReadonlyMap<string, KeyValue>,
  configuration: EncryptionConfiguration,
): Promise<readonly string[]> {
  const missing: string[] = [];
  for (const [name, { key, value }] of samples) {
    const isReadable = await decryptAtRest(key, value, configuration).then(
      ({ authenticated, looksStored }) => authenticated || looksStored,
      (error: unknown) => !hasCode(error, 'encryption.keyMissing', 'encryption.decryptionFailed'),
    );
    missing.push(...(isReadable ? [] : [name]));
  }
  return missing;
}
