/**
 * Frees the space of old revisions in a cluster of three members with 500 MB each, beside the same by `etcdctl`. Prints
 * the time of both, and the longest pause of a client that writes meanwhile.
 *
 *   npm run bench -- maintenance [rounds] [keys] [--beside FOLDER]
 */
import { join } from 'node:path';
import { bytesFromText } from '#core/base/bytes';
import { openEtcd } from '#core/etcd/openEtcd';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { compare, type Figures, inOwnProcess, timed } from '#test/support/sideBySide';
import { loadKeys } from '../snapshot/loadKeys';

const valueBytes = 4000;

export async function run([rounds = '3', keys = '60000']: readonly string[]): Promise<void> {
  // Not the `rival` of the comparison, whose time would include that of filling the cluster.
  let byEtcdctl: Figures | undefined;
  await compare({
    bench: 'maintenance',
    rounds: Number(rounds),
    works: [
      {
        name: 'etcdctl compaction and defrag',
        run: async build => {
          if (build !== repositoryRoot) {
            return undefined;
          }
          byEtcdctl = await measure(Number(keys), etcd => timed(() => freeByEtcdctl(etcd)));
          return byEtcdctl;
        },
      },
      {
        name: 'runPlan',
        aim: { ratio: 1.1 },
        run: async build => {
          const figures = await measure(Number(keys), ({ endpoints }) =>
            inOwnProcess(join(__dirname, 'freeOnce.js'), build, ...endpoints),
          );
          return figures && byEtcdctl && { ...figures, ratio: figures.milliseconds / byEtcdctl.milliseconds };
        },
      },
    ],
  });
}

async function measure(
  keys: number,
  free: (etcd: RunningEtcd) => Promise<Figures | undefined>,
): Promise<Figures | undefined> {
  const etcd = await startEtcd({ members: 3, quota: 4 * 1024 ** 3 });
  try {
    // Twice, so that half of the database is old revisions.
    for (let time = 0; time < 2; time++) {
      await loadKeys(etcd.endpoints[0] as string, keys, valueBytes);
    }
    const client = await writeAndWatchPauses(etcd.endpoints);
    const figures = await free(etcd).finally(client.stop);
    return figures && { ...figures, longestPause: client.longestPause() };
  } finally {
    await etcd.stop();
  }
}

async function freeByEtcdctl({ etcdctl }: RunningEtcd): Promise<void> {
  // The default is 5 s.
  const patience = '--command-timeout=300s';
  const { header } = JSON.parse(await etcdctl([patience, 'get', '/written', '--write-out=json']));
  await etcdctl([patience, 'compaction', '--physical', String(header.revision)]);
  // One member after another. A second `--endpoints` would add to those of the cluster, and not replace them.
  await etcdctl([patience, 'defrag']);
}

/**
 * Writes one key after another. `longestPause` returns the longest time between two successful writes, in milliseconds.
 */
async function writeAndWatchPauses(endpoints: readonly string[]) {
  const store = await openEtcd({ endpoints });
  let isStopped = false;
  let longest = 0;
  const writing = (async () => {
    let last = performance.now();
    while (!isStopped) {
      const isWritten = await store.put(bytesFromText('/written'), new Uint8Array(100)).then(
        () => true,
        () => false,
      );
      if (isWritten) {
        longest = Math.max(longest, performance.now() - last);
        last = performance.now();
      }
    }
  })();
  return {
    stop: async () => {
      isStopped = true;
      await writing;
      store.close();
    },
    longestPause: () => longest,
  };
}
