/**
 * Finds the changes of many keys that were interrupted, so that they can be finished or undone. A note exists while the
 * keys are written, and stays if the process is killed. It contains keys and revisions, never values.
 */

import type { BatchLimits } from '../base/collections';
import { batchesOf } from '../base/collections';
import { nextKey, prefixRange } from '../base/keyRange';
import type { KeyValue } from '../base/keyValue';
import { anyText, count, record, type Shape } from '../base/shape';
import type { Note } from '../base/workNotes';
import { leftNotes, sharedFolder, writeNote } from '../base/workNotes';
import type { EtcdReader } from '../etcd/etcdReader';
import type { HistoryMark } from '../etcd/historyMark';
import { withCurrentStates } from './changePlan';

export interface MoveRequest {
  /** A key, or the prefix of many. */
  readonly from: Uint8Array;
  /** What replaces it at the beginning of each key. */
  readonly to: Uint8Array;
  /** True to move every key that begins with `from`. */
  readonly isPrefix: boolean;
  /** True to leave the keys where they are, and create copies. */
  readonly isCopy: boolean;
}

type KeyState = Pick<KeyValue, 'key' | 'modRevision'>;

export interface JournaledChange {
  readonly connectionId: string;
  /** What is done, for a message: `Importing keys`. */
  readonly task: string;
  /** The keys that are written or deleted, with their mod revisions before; 0n for a new key. */
  readonly keys?: readonly KeyState[];
  /** The number of all keys, if {@link keys} are only the first ones. */
  readonly count?: number;
  /** The prefix below which keys are created, if {@link keys} are unknown. */
  readonly createsBelow?: Uint8Array;
  /** The move or copy, if it can be finished by doing it again. */
  readonly move?: MoveRequest;
  /** True if the same command completes the change, and skips what is done. */
  readonly isRepeatable?: boolean;
}

export interface InterruptedChange extends JournaledChange {
  /** Milliseconds since 1970. */
  readonly startedAt: number;
  /** The state of the cluster before. */
  readonly history: HistoryMark;
  /** The number of all keys. Of many, {@link keys} are the first ones, which are also written first. */
  readonly count: number;
}

const mark = record({ revision: (value): value is bigint => typeof value === 'bigint' });
const changeNote = record({ connectionId: anyText, task: anyText, startedAt: count, history: mark });

/** The keys that a note names. Each needs about 60 bytes besides its name. */
const noted: BatchLimits<KeyState> = { maxItems: 20_000, maxSize: 1024 * 1024, sizeOf: ({ key }) => key.length };
/** The maximum number of interrupted changes that wait for their clusters. */
const maxWaiting = 100;

/**
 * Carries out a change. If the process is killed in the middle, {@link interruptedChanges} returns it.
 * @param folder Defaults to one that all processes of the user share.
 */
export async function runWithJournal<T>(
  store: Pick<EtcdReader, 'history'>,
  change: JournaledChange,
  job: () => Promise<T>,
  folder = sharedFolder('changes'),
): Promise<T> {
  if (change.keys && change.keys.length <= 1) {
    // One key is written or not, and nothing is left to finish.
    return job();
  }
  const { known: history } = store.history;
  const keys = batchesOf(change.keys ?? [], noted)[0]?.map(({ key, modRevision }) => ({ key, modRevision }));
  const content = { ...change, keys, count: change.count ?? change.keys?.length ?? 0, startedAt: Date.now(), history };
  // Without a note, such as on a full disk, the change itself is as safe.
  const note = await writeNote(folder, content).catch(() => undefined);
  try {
    return await job();
  } finally {
    await note?.remove();
  }
}

/**
 * Yields the changes of this cluster that were interrupted, each in one window only.
 * @param isConcerned returns true if the caller reports this change.
 * @throws any error of the store.
 */
export async function* interruptedChanges(
  store: Pick<EtcdReader, 'history' | 'continues'>,
  isConcerned: (change: JournaledChange) => boolean,
  folder = sharedFolder('changes'),
): AsyncGenerator<InterruptedChange & Note, void, undefined> {
  let waiting = 0;
  for await (const { content, take, remove } of leftNotes('changes', changeNote as Shape<InterruptedChange>, folder)) {
    if (++waiting > maxWaiting) {
      await remove();
    } else if (content.history.clusterId === store.history.known?.clusterId && isConcerned(content)) {
      const key = content.createsBelow ?? content.keys?.[0]?.key ?? Uint8Array.of(0);
      // After a restore from a backup, nothing is left to finish.
      const isSameHistory = await store.continues(content.history, { key });
      const note = await take();
      if (note && isSameHistory) {
        yield { ...content, ...note };
      } else {
        await note?.remove();
      }
    }
  }
}

/** The number of keys that are read at once below a prefix, and the maximum number of such pages. */
const pageSize = 5000;
const maxPages = 100;

export interface WrittenKeys {
  readonly written: readonly Uint8Array[];
  /** False if only the first keys of the change were checked. */
  readonly isComplete: boolean;
}

/**
 * Returns the keys of an interrupted change that have been written or deleted since it began, by itself or by other
 * clients.
 * @throws any error of the store.
 */
export async function writtenKeysOfJournal(
  store: Pick<EtcdReader, 'range' | 'ranges'>,
  { keys = [], count, createsBelow, history }: InterruptedChange,
): Promise<WrittenKeys> {
  const written: Uint8Array[] = [];
  for await (const [{ key, modRevision }, state] of withCurrentStates(store, keys, { keysOnly: true })) {
    if ((state?.modRevision ?? 0n) !== modRevision) {
      written.push(key);
    }
  }
  let range = createsBelow && prefixRange(createsBelow);
  for (let page = 0; range && page < maxPages; page++) {
    const { keyValues, more } = await store.range({ ...range, keysOnly: true, limit: pageSize });
    written.push(...keyValues.filter(each => each.createRevision > history.revision).map(({ key }) => key));
    const last = keyValues.at(-1);
    range = more && last ? { ...range, key: nextKey(last.key) } : undefined;
  }
  return { written, isComplete: keys.length === count && range === undefined };
}
