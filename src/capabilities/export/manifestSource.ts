/** What to export: the keys of a row in the tree, of a whole namespace, or those that another feature lists. */

import { emptyBytes } from '#core/base/bytes';
import { throwIfAborted } from '#core/base/errors';
import { yieldIfDue } from '#core/base/eventLoop';
import type { KeyValue } from '#core/base/keyValue';
import { BatchedReader } from '#core/keyspace/batchedReader';
import { type KeyspaceReader, readerAtRevision } from '#core/keyspace/keyspaceReader';
import { currentRevision, type PastKey, readKeyAtRevision } from '#core/keyspace/readKey';
import { walkValues } from '#core/keyspace/walkValues';
import { ManifestList } from '#core/kubernetes/manifests';
import { isInNamespace, namespaceOfKey } from '#core/kubernetes/registryObjects';
import { describeRegistryKey } from '#core/kubernetes/registryPath';
import { decodeValue } from '#core/values/decodeValue';
import { listUnnamedFields } from '#core/values/unnamedFields';
import type { RunContext } from '../capability';
import { readShownContent } from '../keyContent';

/** The keys without a value that a file names. */
const maxNamed = 100;

/** The key of a namespace selects all of its objects. */
export type ManifestTarget =
  | { readonly keys: readonly PastKey[] }
  | { readonly key: Uint8Array }
  | { readonly prefix: Uint8Array };

export interface ReadObjects {
  readonly list: ManifestList;
  /** The number of Secrets among the objects that cannot be decrypted. */
  readonly encryptedSecrets: number;
  /** The first keys whose values can no longer be read. */
  readonly withoutValue: readonly Uint8Array[];
}

/** Reads the objects of some targets. Call `knownRegistries` before. @throws what the reader throws; `cancelled`. */
export async function collectManifests(
  current: KeyspaceReader,
  targets: readonly ManifestTarget[],
  context: RunContext,
): Promise<ReadObjects> {
  const { signal, progress } = context;
  // Objects refer to each other, so they must be of one revision. A compaction in the meantime is an error.
  const pinned = readerAtRevision(current, await currentRevision(current, context));
  const list = new ManifestList();
  const named: Uint8Array[] = [];
  let encryptedSecrets = 0;
  for (const [index, target] of targets.entries()) {
    // Listed keys have their own revisions.
    const reader = 'keys' in target ? current : pinned;
    for await (const { keyValues, withoutValue, share } of readTarget(reader, target, signal)) {
      for (const keyValue of keyValues) {
        const { key } = keyValue;
        const decoded = decodeValue(key, await readShownContent(keyValue, context));
        const countBefore = list.count;
        list.add(key, decoded);
        if (list.count > countBefore) {
          context.unnamedFields?.add(key, listUnnamedFields(decoded));
        }
        if (decoded.format === 'encrypted' && describeRegistryKey(key, reader.etcdPrefixes)?.resource === 'secrets') {
          encryptedSecrets++;
        }
        await yieldIfDue();
        throwIfAborted(signal);
      }
      list.omit('compacted', withoutValue.length);
      named.push(...withoutValue.slice(0, maxNamed - named.length));
      progress?.((index + share) / targets.length);
    }
  }
  return { list, encryptedSecrets, withoutValue: named };
}

interface ManifestPage {
  readonly keyValues: readonly KeyValue[];
  /** Further keys, whose values can no longer be read. */
  readonly withoutValue: readonly Uint8Array[];
  /** The part of all keys that was read, from 0 to 1. */
  readonly share: number;
}

/**
 * Yields the keys and values of a target, in pages.
 * @param reader Reads at the revision that the tree shows.
 */
async function* readTarget(
  reader: KeyspaceReader,
  target: ManifestTarget,
  signal: AbortSignal | undefined,
): AsyncGenerator<ManifestPage, void, undefined> {
  const namespace = 'key' in target ? namespaceOfKey(target.key, reader.etcdPrefixes) : undefined;
  if ('keys' in target) {
    let read = 0;
    const batched = new BatchedReader(reader, { signal });
    const readState = async ({ key, revision }: PastKey) => ({
      key,
      state: await readKeyAtRevision(batched, key, { revision }),
    });
    for await (const page of batched.pages(target.keys, readState)) {
      read += page.length;
      yield {
        keyValues: page.flatMap(({ state }) => (typeof state === 'object' ? state : [])),
        withoutValue: page.filter(({ state }) => state === 'compacted').map(({ key }) => key),
        share: read / target.keys.length,
      };
    }
  } else if (namespace !== undefined) {
    const keys: Uint8Array[] = [];
    for await (const { keyValues } of walkValues(reader, [emptyBytes], { keysOnly: true, signal })) {
      keys.push(...keyValues.map(({ key }) => key).filter(key => isInNamespace(key, namespace, reader.etcdPrefixes)));
    }
    yield* readKeys(reader, keys, signal);
  } else if ('key' in target) {
    yield* readKeys(reader, [target.key], signal);
  } else {
    const pages = walkValues(reader, [target.prefix], { signal, allowsMissingValues: true });
    for await (const { keyValues, walked, total } of pages) {
      yield pageOf(keyValues, total === 0 ? 1 : walked / total);
    }
  }
}

async function* readKeys(
  reader: KeyspaceReader,
  keys: readonly Uint8Array[],
  signal: AbortSignal | undefined,
): AsyncGenerator<ManifestPage, void, undefined> {
  const batched = new BatchedReader(reader, { signal });
  let read = 0;
  for await (const results of batched.pages(keys, key => batched.range({ key, allowsMissingValues: true }))) {
    read += results.length;
    yield pageOf(
      results.flatMap(result => result.keyValues),
      read / keys.length,
    );
  }
}

function pageOf(keyValues: readonly KeyValue[], share: number): ManifestPage {
  return {
    keyValues: keyValues.filter(({ isValueMissing }) => !isValueMissing),
    withoutValue: keyValues.filter(({ isValueMissing }) => isValueMissing).map(({ key }) => key),
    share,
  };
}
