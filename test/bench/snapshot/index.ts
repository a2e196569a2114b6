/**
 * A snapshot of a million keys, some 340 MB: from the file to its first level, and its status with the digest, beside
 * `etcdutl snapshot status` on the same file, which does not check the digest.
 *
 *   npm run bench -- snapshot [a snapshot to use instead]
 */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { findEtcd, startEtcd } from '#test/support/etcd/index';
import { compare, inOwnProcess } from '#test/support/sideBySide';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { loadKeys } from './loadKeys';

const keys = 1_000_000;

export async function run([file]: readonly string[] = []): Promise<void> {
  const folder = temporaryFolder();
  const path = file ?? (await makeSnapshot(join(folder, 'bench.db')));
  const { etcdutl } = await findEtcd('3.5');
  if (etcdutl === undefined) {
    throw new Error('There is no etcdutl to compare with');
  }
  const reading = (work: string) => (build: string) => inOwnProcess(join(__dirname, 'readOnce.js'), build, work, path);
  await compare({
    bench: 'snapshot',
    rival: { name: 'etcdutl snapshot status', run: () => promisify(execFile)(etcdutl, ['snapshot', 'status', path]) },
    works: [
      { name: 'file to first level', aim: { ratio: 1, levelMilliseconds: 20 }, run: reading('open') },
      { name: 'status with digest', aim: { ratio: 0.8 }, run: reading('describe') },
    ],
    rounds: 9,
  });
}

async function makeSnapshot(path: string): Promise<string> {
  const etcd = await startEtcd({ version: '3.5', quota: 4 * 1024 ** 3 });
  try {
    await loadKeys(etcd.endpoints[0] as string, keys);
    await etcd.etcdctl(['snapshot', 'save', path]);
    return path;
  } finally {
    await etcd.stop();
  }
}
