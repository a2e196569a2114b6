/**
 * Decides in which form a compressed object is written. An API server before Kubernetes 1.38 cannot read it, and then
 * cannot list its resource. Every API server reads the unpacked object, and compresses it with its next write if it is
 * configured to (k8s.io/apiserver, pkg/storage/value/compression/compression.go, markStale).
 *
 * etcd does not show the release of the API servers. So we never write the first compressed object of a resource.
 */

import { equalBytes, latin1FromBytes } from '../base/bytes';
import { getOrCreate } from '../base/collections';
import { throwUnless } from '../base/errors';
import { yieldIfDue } from '../base/eventLoop';
import { prefixRange } from '../base/keyRange';
import type { CallOptions, KeyValue } from '../base/keyValue';
import { keepValue } from '../base/valueFile';
import type { KeyspaceReader } from '../keyspace/keyspaceReader';
import { findResourceDirectory } from '../kubernetes/registryObjects';
import { isEncryptedAtRest, readAtRestNames } from '../values/atRestLabel';
import { isCompressedObject } from '../values/compressedStorage';
import type { PlannedChange } from './changePlan';
import type { ValueCodec } from './valueCodec';

/** The number of stored objects that are read for a resource. Each can have 1.5 MiB. */
const maxSamples = 16;

/**
 * Returns true if one of the first objects of a resource is compressed; false also if the user may not read them.
 * @throws {EtcdscopeError} whatever else the reader throws.
 */
export async function storesCompressedObjects(
  reader: KeyspaceReader,
  codec: Pick<ValueCodec, 'isCompressed'>,
  directory: Uint8Array,
  options: CallOptions = {},
): Promise<boolean> {
  const sample = await reader
    .range({ ...prefixRange(directory), limit: maxSamples }, options)
    .catch(error => void throwUnless(error, 'auth.permissionDenied'));
  for (const { key, value } of sample?.keyValues ?? []) {
    if (await codec.isCompressed(key, value)) {
      return true;
    }
  }
  return false;
}

/** Adapts the compressed objects of one change to its cluster. It samples each resource at most once. */
export class CompressedWrites {
  private readonly resources = new Map<string, Promise<boolean>>();

  constructor(private readonly target: { readonly reader: KeyspaceReader; readonly codec: ValueCodec }) {}

  /**
   * Returns what to store for a value. That is the same array unless the value is a compressed object and its resource
   * has none, and also if it cannot be unpacked, or not be encrypted again. The review of the write reports those.
   * @param current The value that it replaces. It is returned if it has the same content and the same encryption key.
   * @throws {EtcdscopeError} whatever the reader and the codec throw.
   */
  async adapt({ key, value }: Pick<KeyValue, 'key' | 'value'>, current?: Uint8Array): Promise<Uint8Array> {
    const { reader, codec } = this.target;
    const directory = (await codec.isCompressed(key, value)) && findResourceDirectory(key, reader.etcdPrefixes);
    if (!directory) {
      return value;
    }
    const plaintext = await codec.plaintextOf(key, value);
    if (isCompressedObject(plaintext)) {
      return value;
    }
    if (
      current &&
      labelOf(current) === labelOf(value) &&
      equalBytes(await codec.plaintextOf(key, current), plaintext)
    ) {
      return current;
    }
    const keepsCompression = await getOrCreate(this.resources, latin1FromBytes(directory), () =>
      storesCompressedObjects(reader, codec, directory),
    );
    if (keepsCompression) {
      return value;
    }
    if (!isEncryptedAtRest(value)) {
      return plaintext;
    }
    const sealed = await codec
      .stored(key, plaintext, value)
      .catch(error => void throwUnless(error, 'encryption.kmsRequired', 'encryption.keyMissing'));
    return sealed && isEncryptedAtRest(sealed) ? sealed : value;
  }

  /** As {@link adapt}, for a planned change. Returns undefined if the change then changes nothing. */
  async adaptChange(change: PlannedChange): Promise<PlannedChange | undefined> {
    const { key, value, lease, before } = change;
    const adapted = value && (await this.adapt({ key, value }, before?.value));
    if (!adapted || adapted === value) {
      return change;
    }
    const isSame = lease === before?.lease && equalBytes(adapted, before.value);
    return isSame ? undefined : keepValue({ ...change, value: adapted });
  }

  /** As {@link adaptChange}. Omits the changes that change nothing. */
  async adaptAll(changes: readonly PlannedChange[]): Promise<readonly PlannedChange[]> {
    const adapted: PlannedChange[] = [];
    for (const change of changes) {
      await yieldIfDue();
      const next = await this.adaptChange(change);
      if (next) {
        adapted.push(next);
      }
    }
    return adapted;
  }
}

/** Returns the provider and the key name of a value; empty if it is not encrypted. */
function labelOf(value: Uint8Array): string {
  return latin1FromBytes(value.subarray(0, readAtRestNames(value)?.bodyStart ?? 0));
}
