/** Finds the unnamed fields of the values that an answer describes without decoding them itself. */

import { batchesOf, presentItems } from '#core/base/collections';
import { yieldIfDue } from '#core/base/eventLoop';
import { keysPerTransaction } from '#core/keyspace/keyspaceReader';
import { describeRegistryKey } from '#core/kubernetes/registryPath';
import { readFormerStates } from '#core/restoration/usableStates';
import { findUnnamedFields } from '#core/values/unnamedFields';
import type { RunContext } from './capability';
import { readPlaintext } from './keyContent';
import type { Source } from './source';

/** The keys whose values are in memory at a time. They are read in one round trip. */
const readTogether = { ...keysPerTransaction, maxItems: 100 };

/** @param values Stored values of the key. */
export async function noteUnnamedFields(
  key: Uint8Array,
  values: readonly (Uint8Array | undefined)[],
  context: RunContext,
): Promise<void> {
  for (const value of presentItems(values)) {
    await yieldIfDue();
    context.unnamedFields?.add(key, findUnnamedFields(await readPlaintext({ key, value }, context)));
  }
}

/** Reads the Kubernetes objects among some keys for that. @throws any error of the reader. */
export async function readUnnamedFields(
  { wholeReader, etcdPrefixes }: Source,
  keys: readonly { readonly key: Uint8Array; readonly revision: bigint }[],
  context: RunContext,
): Promise<void> {
  const objects = keys.filter(({ key }) => describeRegistryKey(key, etcdPrefixes)?.name !== undefined);
  for (const batch of batchesOf(objects, readTogether)) {
    for (const state of await readFormerStates(wholeReader, batch, { signal: context.signal })) {
      if (typeof state === 'object') {
        await noteUnnamedFields(state.key, [state.value], context);
      }
    }
  }
}
