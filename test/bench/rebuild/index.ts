/**
 * Rebuilds a snapshot of 500 MB, beside `etcdutl snapshot restore` of the same file. With 8 as the second argument, it
 * has 4 GB.
 *
 *   npm run bench -- rebuild [rounds] [times 500 MB]
 */
import { execFile } from 'node:child_process';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { startEtcd } from '#test/support/etcd/index';
import { compare, inOwnProcess } from '#test/support/sideBySide';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { loadKeys } from '../snapshot/loadKeys';

/** Values as large as many objects of Kubernetes, in a database of about 500 MB. */
const keys = 100_000;
const valueBytes = 4000;

export async function run([rounds = '5', times = '1']: readonly string[]): Promise<void> {
  const folder = temporaryFolder();
  const [backup, ours, theirs] = ['backup.db', 'ours.db', 'theirs'].map(name => join(folder, name)) as [
    string,
    string,
    string,
  ];
  const etcd = await startEtcd({ quota: 8 * 1024 ** 3 });
  try {
    await loadKeys(etcd.endpoints[0] as string, keys * Number(times), valueBytes);
    await etcd.etcdctl(['snapshot', 'save', backup, '--command-timeout=10m']);
    await etcd.stop();
    // Deleting a large file takes time, which must not count for the rival. The time of a work is its own figure.
    const rebuild = async (build: string) => {
      await rm(theirs, { recursive: true, force: true });
      return await inOwnProcess(join(__dirname, 'rebuildOnce.js'), build, backup, ours).finally(() =>
        rm(ours, { force: true }),
      );
    };
    const restore = () =>
      promisify(execFile)(etcd.binaries.etcdutl ?? '', ['snapshot', 'restore', backup, `--data-dir=${theirs}`]);
    await compare({
      bench: 'rebuild',
      rival: { name: 'etcdutl snapshot restore', run: restore },
      works: [{ name: 'rebuilt and checked', aim: { ratio: 2, megabytes: 250 }, run: rebuild }],
      rounds: Number(rounds),
    });
  } finally {
    await etcd.stop();
  }
}
