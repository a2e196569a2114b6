import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { freePorts } from './freePorts';
import { type RunningEtcd, restoreSnapshot, startEtcd } from './startEtcd';

/** A single etcd that an operator restores from backups, or replaces, while clients keep its address. */
export interface RestorableEtcd {
  readonly endpoints: readonly string[];
  /** That of the current cluster. */
  readonly dataDirectory: string;
  /** Saves a snapshot and returns its path. */
  backUp(): Promise<string>;
  /** Restores a snapshot with the same cluster token and members, so that the cluster id stays the same. */
  restore(backup: string): Promise<void>;
  /** Starts a new, empty cluster with a different cluster id at the same address. */
  replace(): Promise<void>;
  /** Calls the cluster as it is now over a connection of its own, as a colleague would. */
  asColleague<Result>(task: (store: EtcdStore) => Promise<Result>): Promise<Result>;
  stop(): Promise<void>;
}

export async function startRestorableEtcd(): Promise<RestorableEtcd> {
  const folder = await mkdtemp(join(tmpdir(), 'etcdscope-restorable-'));
  const [port] = await freePorts(1);
  let running: RunningEtcd | undefined;
  let files = 0;
  const start = async (dataDirectory: string) => {
    await running?.stop();
    running = await startEtcd({ dataDirectory, port });
  };
  const etcd = () => running as RunningEtcd;
  const backUp = async () => {
    const file = join(folder, `backup${files++}.db`);
    await etcd().etcdctl(['snapshot', 'save', file]);
    return file;
  };
  const restore = async (backup: string) => {
    await start(await restoreSnapshot(backup, { into: join(folder, `restored${files++}`) }));
  };
  const replace = () => start(join(folder, `new${files++}`));
  const stop = async () => {
    await running?.stop();
    await rm(folder, { recursive: true, force: true });
  };
  try {
    await replace();
    // A restored data directory has a cluster id of its own. Every later restore has the same one.
    await restore(await backUp());
  } catch (error) {
    await stop();
    throw error;
  }
  return {
    endpoints: etcd().endpoints,
    get dataDirectory() {
      return etcd().members[0]?.dataDirectory ?? '';
    },
    backUp,
    restore,
    replace,
    asColleague: async task => {
      const store = await openEtcd({ endpoints: etcd().endpoints });
      try {
        return await task(store);
      } finally {
        store.close();
      }
    },
    stop,
  };
}
