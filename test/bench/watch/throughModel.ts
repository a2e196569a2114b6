import type { KeyRange } from '#core/base/keyRange';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { WatchRun } from '#vscode/shared/writeLists/watchRun';
import { WatchModel } from '#vscode/watch/watchModel';

/** What a panel's watch holds by default. */
const limits = { entries: 10_000, bytes: 64 * 1024 * 1024 };

/**
 * Runs events through all that a hidden panel does with them, each with the value before: the watch, its model, counts
 * and ring. Resolves with the model once it has counted so many.
 */
export async function throughModel(
  store: EtcdStore,
  range: KeyRange,
  { events, startRevision, onEvents }: { events: number; startRevision: bigint; onEvents?: (count: number) => void },
): Promise<WatchModel> {
  const model = new WatchModel(limits, registryPrefixes);
  const run = new WatchRun({ range, model, open: async () => store, clock: Date.now });
  run.onDidChange(() => {
    const { created, updated, deleted } = model.totals;
    const count = created + updated + deleted;
    onEvents?.(count);
    if (count >= events) {
      run.stop();
    }
  });
  await run.start({ from: 'revision', revision: startRevision });
  return model;
}
