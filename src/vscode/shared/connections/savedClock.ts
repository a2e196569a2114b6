import { anything, record, type ShapeType } from '#core/base/shape';
import type { EtcdReader } from '#core/etcd/etcdReader';
import type { OpenedConnection } from '#sources/openedConnection';
import type { EditorStorage } from '../editorStorage';
import { Poller } from './poller';
import { markFrom, saveMark } from './savedMark';

const savedClock = record({ mark: record({}), clock: anything });
type SavedClock = ShapeType<typeof savedClock>;
const clocksIn = (storage: EditorStorage) => storage.map('revisionClocks', savedClock);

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
export function keepClock(storage: EditorStorage, connectionId: string, opened: OpenedConnection): OpenedConnection {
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
          await restoreClock(clocksIn(storage).read().get(connectionId), store, found, signal);
          key = found;
        }
        await store.range({ key, countOnly: true }, { signal });
        await saveClock(storage, connectionId, store);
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
        saveClock(storage, connectionId, store).then(undefined, () => undefined);
      }
      opened.close();
    },
  };
}

async function restoreClock(saved: SavedClock | undefined, store: EtcdReader, key: Uint8Array, signal: AbortSignal) {
  const mark = markFrom(saved?.mark);
  if (saved && mark && (await store.continues(mark, { key }, { signal }))) {
    store.clock.restore(saved.clock);
  }
}

function saveClock(storage: EditorStorage, connectionId: string, { clock, history }: EtcdReader): Thenable<void> {
  const clocks = clocksIn(storage);
  const mark = history.known && saveMark(history.known);
  // The last one is the newest.
  const kept = [...clocks.read()].filter(([id]) => id !== connectionId).slice(1 - maxConnections);
  const own = mark && clock.since !== undefined ? [[connectionId, { mark, clock: clock.save() }] as const] : [];
  return clocks.write(new Map([...kept, ...own]));
}
