/** The writes of changes, for their review. If a change keeps no values in memory, only those of Kubernetes are read. */

import { bytesFromText, concatBytes, latin1FromBytes, startsWithBytes } from '#core/base/bytes';
import { batchesOf } from '#core/base/collections';
import type { KeyValue } from '#core/base/keyValue';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { keysPerTransaction } from '#core/keyspace/keyspaceReader';
import { keyText } from '#core/keyspace/keyText';
import { placeOfStoredKey } from '#core/kubernetes/registryObjects';
import { type EtcdPrefixes, registryPrefixes } from '#core/kubernetes/registryPath';
import type { RestorationPlan, RestorationSource } from '#core/restoration/restoration';
import { readFormerStates } from '#core/restoration/usableStates';
import { isEncryptedAtRest } from '#core/values/atRestLabel';
import type { MoveRequest } from '#core/writes/changeJournal';
import type { DesiredKey, PlannedChange } from '#core/writes/changePlan';
import { CompressedWrites } from '#core/writes/compressedWrites';
import { keyOrPrefix, keyPagesOf } from '#core/writes/keyPages';
import { findRenameObstacle, type MoveOptions } from '#core/writes/moveKeys';
import type { Rewrite, RewriteRequest } from '#core/writes/rewriteValues';
import { valueToWrite } from '#core/writes/valueToWrite';
import type { CheckedWrite } from '../../values/shared/reviewWrites';
import type { UndoableWrite } from './undoableWrite';

type Selection = Pick<RewriteRequest, 'prefix'> & { readonly keys: readonly Pick<KeyValue, 'key'>[] };

/** Returns false if no key with a prefix can belong to an API server. */
function canHaveObjects(prefix: Uint8Array, etcdPrefixes: EtcdPrefixes): boolean {
  const registries = Array.from(etcdPrefixes ?? registryPrefixes, registry => bytesFromText(`${registry}/`));
  return registries.some(registry => startsWithBytes(prefix, registry) || startsWithBytes(registry, prefix));
}

async function* readObjects(
  reader: KeyspaceReader,
  { prefix, keys }: Selection,
  revision?: bigint,
): AsyncGenerator<KeyValue> {
  if (prefix && !canHaveObjects(prefix, reader.etcdPrefixes)) {
    return;
  }
  const isObject = ({ key }: Pick<KeyValue, 'key'>) => placeOfStoredKey(key, reader.etcdPrefixes) !== undefined;
  for await (const page of keyPagesOf(reader, { prefix, keys: keys.filter(isObject) }, { revision })) {
    yield* page.filter(isObject);
  }
}

/**
 * Returns the writes of an import or a copy. Definitions come first, because their objects are checked against them.
 * Encrypted values that are already stored are included, because they show that the source has the cluster's keys.
 * @param different All desired keys that differ from the stored ones.
 */
export function* writesOfPlan(
  desired: readonly DesiredKey[],
  different: readonly PlannedChange[],
  written: readonly PlannedChange[],
): Generator<CheckedWrite> {
  const isDefinition = ({ key }: PlannedChange) => keyText(key).includes('/customresourcedefinitions/');
  yield* written.filter(isDefinition);
  yield* written.filter(change => !isDefinition(change));
  if (different.length === desired.length) {
    return;
  }
  const changed = new Set(different.map(({ key }) => latin1FromBytes(key)));
  for (const { key, value } of desired.filter(each => !changed.has(latin1FromBytes(each.key)))) {
    if (value && isEncryptedAtRest(value)) {
      yield { key, value, before: { value } };
    }
  }
}

export async function* writesOfMove(
  reader: KeyspaceReader,
  { from, to, isPrefix }: MoveRequest,
  { rewrite, isOmitted }: Pick<MoveOptions, 'rewrite' | 'isOmitted'> = {},
): AsyncGenerator<CheckedWrite> {
  if (!canHaveObjects(to, reader.etcdPrefixes)) {
    return;
  }
  for await (const page of keyPagesOf(reader, keyOrPrefix(from, isPrefix), {})) {
    for (const original of page) {
      const key = concatBytes(to, original.key.subarray(from.length));
      if (!isOmitted?.(key) && !findRenameObstacle(original, key, reader.etcdPrefixes)) {
        yield { key, value: (await rewrite?.(original)) ?? original.value };
      }
    }
  }
}

export async function* writesOfRewrite(
  reader: KeyspaceReader,
  request: RewriteRequest,
  rewrite: Rewrite,
): AsyncGenerator<CheckedWrite> {
  for await (const before of readObjects(reader, request)) {
    const value = await rewrite(before);
    if (typeof value === 'object') {
      yield { key: before.key, value, before };
    }
  }
}

export async function* writesOfRestoration(
  { reader: source, codec }: RestorationSource,
  target: KeyspaceReader,
  { parts, uids }: RestorationPlan,
): AsyncGenerator<CheckedWrite> {
  const objects = parts.flat().filter(({ key }) => placeOfStoredKey(key, target.etcdPrefixes));
  const compression = new CompressedWrites({ reader: target, codec });
  for (const batch of batchesOf(objects, keysPerTransaction)) {
    const dropped = batch.filter(({ state }) => !state);
    const read = await readFormerStates(source, dropped, {});
    const existing = batch.filter(({ exists }) => exists);
    const current = existing.length > 0 ? await target.ranges(existing.map(({ key }) => ({ key }))) : [];
    for (const planned of batch) {
      const state = planned.state ?? read[dropped.indexOf(planned)];
      if (typeof state === 'object') {
        const value = await valueToWrite(codec, state, { uids });
        const { key } = planned;
        const before = current[existing.indexOf(planned)]?.keyValues[0];
        yield { key, value: await compression.adapt({ key, value }, before?.value), before };
      }
    }
  }
}

/** @throws EtcdscopeError `revision.compacted`, as the Undo itself would. */
export async function* writesOfUndo(reader: KeyspaceReader, write: UndoableWrite): AsyncGenerator<CheckedWrite> {
  const { applied = [], deletedPrefix, move, rewrite, revision } = write;
  yield* applied.map(({ change: { key, before, value } }) => ({
    key,
    value: before?.value,
    before: value && { value },
  }));
  if (deletedPrefix) {
    yield* readObjects(reader, { prefix: deletedPrefix, keys: [] }, revision - 1n);
  }
  if (move && !move.request.isCopy) {
    yield* writesOfMove(reader, { ...move.request, from: move.request.to, to: move.request.from });
  }
  if (rewrite) {
    yield* readObjects(reader, rewrite.request, rewrite.request.revision);
  }
}
