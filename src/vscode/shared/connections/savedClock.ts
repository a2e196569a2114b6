import type * as vscode from 'vscode';
import { isRecord } from '#core/base/collections';
import type { EtcdReader } from '#core/etcd/etcdReader';
import type { OpenedConnection } from '#sources/openedConnection';
import { Poller } from './poller';
import { markFrom, saveMark } from './savedMark';

const memoryKey = 'revisionClocks';

/**
 * Milliseconds between two requests for the current revision. Between them, the time of a write is uncertain if nothing
 * else is read.
 */
const interval = 30_000;
/** The maximum number of connections to remember: those that were open last. */
const maxConnections = 20;

/** Any key can be used to read the current revision. */
const anyKey = Uint8Array.of(0);

/**
 * Keeps for later windows when the revisions of a cluster were written, and asks for the current revision while the
 * cluster is connected. The times belong to the connection, not only to the id of the cluster: all clusters of one
 * member with default options have the same id.
 */
export function keepClock(memory: vscode.Memento, connectionId: string, opened: OpenedConnection): OpenedConnection {
  const { store, readable } = opened.source;
  if (!store) {
    return opened;
  }
  let key: Uint8Array | undefined;
  const poller = new Poller({
    work: async signal => {
      try {
        if (!key) {
          const found = (await readable?.parts({ signal }))?.[0]?.key ?? anyKey;
          await restoreClock(savedClocks(memory)[connectionId], store, found, signal);
          key = found;
        }
        await store.range({ key, countOnly: true }, { signal });
        await saveClock(memory, connectionId, store);
      } catch {
        // The connection itself reports why it cannot be read.
      }
    },
    pauseAfter: () => interval,
  });
  poller.start();
  return {
    ...opened,
    close: () => {
      poller.dispose();
      if (key) {
        saveClock(memory, connectionId, store).then(undefined, () => undefined);
      }
      opened.close();
    },
  };
}

async function restoreClock(saved: unknown, store: EtcdReader, key: Uint8Array, signal: AbortSignal): Promise<void> {
  const mark = isRecord(saved) ? markFrom(saved.mark) : undefined;
  if (isRecord(saved) && mark && (await store.continues(mark, { key }, { signal }))) {
    store.clock.restore(saved.clock);
  }
}

function saveClock(memory: vscode.Memento, connectionId: string, { clock, history }: EtcdReader): Thenable<void> {
  const { [connectionId]: _, ...others } = savedClocks(memory);
  const mark = history.known && saveMark(history.known);
  // The last one is the newest.
  const kept = Object.entries(others).slice(1 - maxConnections);
  const own = clock.since === undefined ? [] : [[connectionId, { mark, clock: clock.save() }] as const];
  return memory.update(memoryKey, Object.fromEntries([...kept, ...own]));
}

function savedClocks(memory: vscode.Memento): Readonly<Record<string, unknown>> {
  const saved = memory.get<unknown>(memoryKey);
  return isRecord(saved) ? saved : {};
}
