/** etcd does not know the configuration of the API servers. Only what they have written shows what they can read. */

import { bytesFromText } from '#core/base/bytes';
import { digestOfValue } from '#core/base/checksums';
import { prefixRange } from '#core/base/keyRange';
import type { CallOptions, KeyValue } from '#core/base/keyValue';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { hasWriteHistory } from '#core/keyspace/writeHistory';
import { isEncryptedAtRest } from '#core/values/atRestLabel';
import type { Encryption } from '../encryption/shared/atRestValues';
import { findStoredWith, isStoredWith, plaintextProvider } from '../encryption/shared/encryptionInUse';

type Sample = Pick<KeyValue, 'key' | 'value'>;

/** Objects that show how the API servers store one resource. */
export interface EncryptionEvidence {
  /**
   * `stored`: its objects. `deleted`: it has none, but the history has. `wildcard`: the namespaces are encrypted, so all
   * resources probably are. `none`: nothing indicates encryption. `unknown`: its objects can have been compacted.
   */
  readonly source: 'stored' | 'deleted' | 'wildcard' | 'none' | 'unknown';
  /**
   * Returns a few objects that are stored in one way.
   * @param encryption Without it, any encryption counts.
   */
  find(encryption?: Encryption): Promise<readonly Sample[]>;
}

export interface EvidenceRequest extends CallOptions {
  /** The prefix of the API server. */
  readonly registry: string;
  /** The prefix of all objects of the resource. */
  readonly directory: Uint8Array;
  /** True to replay the history if no object is left, which is costly for a member. */
  readonly usesHistory: boolean;
}

/** @throws whatever the reader throws. */
export async function readEvidence(reader: KeyspaceReader, request: EvidenceRequest): Promise<EncryptionEvidence> {
  const { registry, directory, usesHistory, signal } = request;
  const readFirst = async (prefix: Uint8Array) =>
    (await reader.range({ ...prefixRange(prefix), limit: 1 }, { signal })).keyValues[0];
  const first = await readFirst(directory);
  if (first) {
    // On most clusters, this one read answers for all resources but the Secrets.
    const find = async (encryption?: Encryption) =>
      encryption === plaintextProvider && !isEncryptedAtRest(first.value)
        ? [first]
        : findStoredWith(reader, directory, encryption);
    return { source: 'stored', find };
  }
  const past = usesHistory ? await readPastValues(reader, directory, { signal }) : undefined;
  if (past?.sample) {
    const { sample } = past;
    return { source: 'deleted', find: async encryption => (isStoredWith(sample.value, encryption) ? [sample] : []) };
  }
  const namespaces = bytesFromText(`${registry}/namespaces/`);
  const namespace = await readFirst(namespaces);
  if (namespace && isEncryptedAtRest(namespace.value)) {
    return { source: 'wildcard', find: encryption => findStoredWith(reader, namespaces, encryption) };
  }
  return { source: past?.isComplete === false ? 'unknown' : 'none', find: async () => [] };
}

/** What the history of a cluster has of one resource. */
export interface PastValues {
  /**
   * The last encrypted value, or else the last plaintext one. Plaintext that follows encrypted values proves nothing:
   * it may have been deleted because no API server could read it.
   */
  readonly sample?: Sample | undefined;
  /** The digests of all encrypted values. */
  readonly digests: ReadonlySet<string>;
  /** False if a part of the history was compacted, or was not read. */
  readonly isComplete: boolean;
}

/** @throws whatever the reader throws. */
export async function readPastValues(
  reader: KeyspaceReader,
  directory: Uint8Array,
  { signal }: CallOptions,
): Promise<PastValues> {
  const digests = new Set<string>();
  if (!hasWriteHistory(reader)) {
    return { digests, isComplete: false };
  }
  let sample: Sample | undefined;
  const { since, gap } = await reader.readWrites({ prefix: directory, signal }, write => {
    for (const value of [write.before(), write.value()]) {
      if (value && isEncryptedAtRest(value)) {
        digests.add(digestOfValue(value));
        sample = { key: write.key, value };
      } else if (value && digests.size === 0) {
        sample = { key: write.key, value };
      }
    }
  });
  return { sample, digests, isComplete: since <= 1n && gap === undefined };
}
