/** Reads the writes of some revisions, and joins those of a key that no other write separates. */

import { getOrCreate } from '#core/base/collections';
import type { HistoryWrite, ReadWrites, WriteHistory } from '#core/keyspace/writeHistory';
import { describeRegistryKey } from '#core/kubernetes/registryPath';
import type { RevisionList } from '#core/writes/revisionList';
import type { ChangeControl } from '../../clusterChange';
import { maxWrittenBytes } from '../keyWrites';

/** Consecutive writes of a key. The values are as they were stored, and undefined if the key did not exist. */
export interface WriteRun {
  readonly before: Uint8Array | undefined;
  after: Uint8Array | undefined;
  /** Identifies the key that these writes have left, as opposed to one that was created again later. */
  createRevision: bigint | undefined;
  readonly formerCreateRevision: bigint | undefined;
}

export interface WrittenKey {
  readonly key: Uint8Array;
  /** The oldest first. */
  readonly runs: WriteRun[];
  /** Why its writes are not taken back. `unknown`: the source lacks one of the values. */
  omitted?: 'leased' | 'routine' | 'unknown';
  /** Of the last of its chosen writes. */
  revision: bigint;
  /** True if its last write is among the chosen ones. */
  isOpen: boolean;
}

export interface ChosenWrites extends ReadWrites {
  readonly keys: readonly WrittenKey[];
  readonly isTooLarge: boolean;
}

export interface WriteSelection {
  readonly prefix: Uint8Array | undefined;
  /** Returns false for the writes of a chosen revision that stay. */
  readonly includes?: ((key: Uint8Array, revision: bigint) => boolean) | undefined;
}

/** @throws EtcdscopeError whatever reading throws. */
export async function readChosenWrites(
  history: WriteHistory,
  revisions: RevisionList,
  { includes, ...options }: WriteSelection & ChangeControl,
): Promise<ChosenWrites> {
  const keys = new Map<string, WrittenKey>();
  const span = { ...options, since: (revisions[0]?.[0] ?? 1n) - 1n, until: revisions.at(-1)?.[1] };
  let range = 0;
  let bytes = 0;
  const read = await history.readWrites(span, write => {
    while ((revisions[range]?.[1] ?? write.revision) < write.revision) {
      range++;
    }
    const isInRange = write.revision >= (revisions[range]?.[0] ?? write.revision + 1n);
    if (isInRange && includes?.(write.key, write.revision) !== false && bytes <= maxWrittenBytes) {
      const { id, key, revision } = write;
      const written = getOrCreate(keys, id, () => ({ key: key.slice(), runs: [], revision, isOpen: false }));
      written.revision = revision;
      written.omitted ??= findOmission(write, history);
      bytes += written.omitted ? 0 : addWrite(written, write);
      return;
    }
    const other = keys.get(write.id);
    if (other) {
      other.isOpen = false;
    }
  });
  return { ...read, keys: [...keys.values()], isTooLarge: bytes > maxWrittenBytes };
}

function findOmission(write: HistoryWrite, { etcdPrefixes }: WriteHistory): WrittenKey['omitted'] {
  const { what } = describeRegistryKey(write.key, etcdPrefixes) ?? {};
  if (what === 'event' || what === 'lease') {
    return 'routine';
  }
  if (write.lease() !== 0n || (write.stateBefore?.()?.lease ?? 0n) !== 0n) {
    return 'leased';
  }
  const lacksValue = (write.action !== 'created' && !write.before()) || (write.action !== 'deleted' && !write.value());
  return lacksValue ? 'unknown' : undefined;
}

/** Returns by how many bytes the runs have grown. */
function addWrite(written: WrittenKey, write: HistoryWrite): number {
  const formerCreateRevision = write.stateBefore?.()?.createRevision;
  const createRevision = write.action === 'created' ? write.revision : formerCreateRevision;
  // The memory of a value can belong to a whole response.
  const after = copyOf(write.value());
  const run = written.isOpen ? written.runs.at(-1) : undefined;
  written.isOpen = true;
  if (run) {
    const grown = (after?.length ?? 0) - (run.after?.length ?? 0);
    run.after = after;
    run.createRevision = createRevision ?? run.createRevision;
    return grown;
  }
  const before = copyOf(write.before());
  written.runs.push({ before, after, createRevision, formerCreateRevision });
  return write.key.length + (before?.length ?? 0) + (after?.length ?? 0);
}

function copyOf(bytes: Uint8Array | undefined): Uint8Array | undefined {
  return bytes && new Uint8Array(bytes);
}
