/**
 * Finds out what became of writes that the cluster did not confirm, for all commands: the store reports each of them.
 * As soon as the cluster responds again, the tree and the documents update, and the user can undo what was written.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import * as l10n from '@vscode/l10n';
import { singleWrite } from '#capabilities/keys/shared/undoableWrite';
import { emptyBytes, equalBytes } from '#core/base/bytes';
import type { Disposable } from '#core/base/disposable';
import { hasCode, isOutage } from '#core/base/errors';
import { type KeyRange, prefixRange } from '#core/base/keyRange';
import type { EtcdReader } from '#core/etcd/etcdReader';
import type { GuardedWrite, LostWrite } from '#core/etcd/lostWrite';
import { readKeyAtRevision } from '#core/keyspace/readKey';
import { sampleKeys } from '#core/keyspace/sampleKeys';
import { knownStatesOf } from '#core/writes/knownStates';
import { quoted } from '#report/keyInput';
import { keysText } from '#report/messageText';
import { forEachStore } from '../connections/forEachStore';
import { showInformationMessage, showWarningMessage, withCancellableProgress } from '../dialogs/dialogs';
import type { Services } from '../services';
import type { RecentWrite } from './recentWrites';

/** Milliseconds between two attempts to find out, and how long it is tried. */
const pauseTime = 1000;
const maxTime = 60 * 60_000;
/**
 * Milliseconds for which a cluster that responds again can still carry out a write that it had received. etcd gives up
 * after 5 s and two elections (etcd-io/etcd, server/config/config.go, ReqTimeout).
 */
const maxLate = 10_000;
/** The number of deleted keys that show later whether the cluster still has the same history. */
const sampleSize = 10;

/** The writes that a cluster can still carry out. */
const unsettled = new Set<Lost>();

/**
 * Waits until the cluster can no longer carry out a write that it did not confirm. Undo would find nothing to take
 * back, and the write would follow it.
 * @throws {EtcdscopeError} errors of reading while the cluster does not respond; `cancelled`.
 */
export async function untilSettled(connectionId: string, store: EtcdReader): Promise<void> {
  const title = l10n.t('Waiting for writes that the cluster can still carry out');
  const nextKey = () => [...unsettled].find(lost => lost.connectionId === connectionId)?.write.ranges[0]?.key;
  await withCancellableProgress(title, async (_report, signal) => {
    for (let key = nextKey(); key; key = nextKey()) {
      // Only to fail if the cluster does not respond.
      await store.range({ key, countOnly: true }, { signal });
      await sleep(pauseTime);
    }
  });
}

/** Follows the writes of all connections to clusters. */
export function followLostWrites(services: Services): Disposable {
  return forEachStore(services.connections, (store, id) => {
    store.onDidLoseWrite(write => {
      settle(services, { connectionId: id, store, write }).catch(error => {
        services.log.error('Finding out what became of a write', error);
        // Whoever closes the connection, or restores the cluster, expects no more about it.
        if (!write.isReported && !hasCode(error, 'connection.closed', 'cluster.replaced')) {
          void showWarningMessage(l10n.t('It is still unknown whether this went through: {0}.', nameOf(write)));
        }
      });
    });
  });
}

interface Lost {
  readonly connectionId: string;
  readonly store: EtcdReader;
  readonly write: LostWrite;
}

async function settle(services: Services, lost: Lost): Promise<void> {
  const { connectionId, store, write } = lost;
  const { connections, keyChanges, log } = services;
  const recentWrites = await services.recentWrites();
  const { generation } = connections.find(connectionId) ?? {};
  const name = nameOf(write);
  const [range = prefixRange(emptyBytes)] = write.ranges;
  // Until the outcome is known, Undo must not offer an earlier change instead.
  const pending: RecentWrite = { connectionId, generation, sentence: name, range, revision: 0n, isPending: true };
  if (!write.isReported) {
    recentWrites.add(pending);
  }
  const finding = findOut(write);
  unsettled.add(lost);
  // Closing a connection does not take back what the cluster has received.
  void finding.catch(() => sleep(maxLate, undefined, { ref: false })).then(() => unsettled.delete(lost));
  const found = await finding.finally(() => {
    recentWrites.take(pending);
    for (const each of write.ranges) {
      keyChanges.fire({ connectionId, ...each, isByOtherClient: true });
    }
  });
  log.info(
    `An unconfirmed write on ${connectionId} ${found ? `is revision ${found.revision}` : 'was not carried out'}`,
  );
  if (write.isReported) {
    return;
  }
  if (!found) {
    void showInformationMessage(l10n.t('Nothing was changed. This did not go through: {0}.', name));
    return;
  }
  const sentence = l10n.t('This went through after all: {0}.', nameOf(write, found.deleted));
  const undo = await prepareUndo(store, write, found.revision);
  if (undo) {
    void recentWrites.announce({ connectionId, generation, sentence, ...undo });
  } else {
    void showInformationMessage(sentence);
  }
}

/** Waits until the cluster responds, and until it is certain whether the write was carried out. */
async function findOut(write: LostWrite): ReturnType<LostWrite['find']> {
  const end = performance.now() + maxTime;
  let respondsSince: number | undefined;
  for (;;) {
    try {
      const found = await write.find();
      respondsSince ??= performance.now();
      if (found || performance.now() - respondsSince > maxLate) {
        return found;
      }
    } catch (error) {
      if (!isOutage(error) || performance.now() > end) {
        throw error;
      }
      respondsSince = undefined;
    }
    await sleep(pauseTime, undefined, { ref: false });
  }
}

/** Returns what a write does, for a sentence. */
function nameOf({ ranges: [range], writes }: LostWrite, deleted?: number): string {
  const [write] = writes ?? [];
  if (write) {
    return write.value
      ? l10n.t('the write of {0}', quoted(write.key))
      : l10n.t('the deletion of {0}', quoted(write.key));
  }
  const prefix = range && prefixOf(range);
  const keys = deleted === undefined ? l10n.t('all keys') : keysText(deleted);
  return prefix?.length
    ? l10n.t('the deletion of {0} with the prefix {1}', keys, quoted(prefix))
    : l10n.t('the deletion of {0}', keys);
}

/** Returns the prefix that a range consists of. */
function prefixOf({ key, rangeEnd }: KeyRange): Uint8Array | undefined {
  return [key, emptyBytes].find(prefix => {
    const range = prefixRange(prefix);
    return rangeEnd && equalBytes(range.key, key) && equalBytes(range.rangeEnd, rangeEnd);
  });
}

/** Returns what Undo requires; undefined if the former state is not known. */
async function prepareUndo(
  store: EtcdReader,
  { ranges: [range], writes }: LostWrite,
  revision: bigint,
): Promise<Pick<RecentWrite, 'range' | 'revision' | 'applied' | 'deletedPrefix' | 'deletedSample'> | undefined> {
  if (writes) {
    return writes[0] && undoOfKey(store, writes[0], revision);
  }
  const deletedPrefix = range && prefixOf(range);
  if (!deletedPrefix) {
    return undefined;
  }
  const options = { withValues: true, revision: revision - 1n };
  const sample = await sampleKeys(store, deletedPrefix, sampleSize, options).catch(() => undefined);
  return sample && { range, revision, deletedPrefix, deletedSample: knownStatesOf(sample) };
}

async function undoOfKey(
  store: EtcdReader,
  { key, value, expectedModRevision, expectedValue }: GuardedWrite,
  revision: bigint,
): ReturnType<typeof prepareUndo> {
  const written = value && { value };
  if (expectedModRevision === 0n) {
    return singleWrite(key, { ...written, revision });
  }
  // Commands that do not know the value, such as the release of a lock, offer no Undo.
  const before =
    expectedValue && (await readKeyAtRevision(store, key, { revision: expectedModRevision }).catch(() => undefined));
  return before && before !== 'compacted' ? singleWrite(key, { before, ...written, revision }) : undefined;
}
