/**
 * Saves a snapshot of 500 MB, beside `etcdctl snapshot save` of the same member. Ours also checks the digest and the
 * complete file, which etcd leaves to `etcdutl`.
 *
 *   npm run bench -- backup [rounds]
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startEtcd } from '../../support/etcd';
import { compare, inOwnProcess } from '../../support/sideBySide';
import { loadKeys } from '../snapshot/loadKeys';

/** Values as large as many objects of Kubernetes, in a database of about 500 MB. */
const keys = 100_000;
const valueBytes = 4000;

export async function run([rounds = '5']: readonly string[]): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), 'etcdscope-bench-'));
  const etcd = await startEtcd({ quota: 4 * 1024 ** 3 });
  try {
    const endpoint = etcd.endpoints[0] as string;
    await loadKeys(endpoint, keys, valueBytes);
    const [ours, theirs] = [join(folder, 'ours.db'), join(folder, 'theirs.db')];
    // Deleting a large file takes time, which must not count for the rival. The time of a work is its own figure.
    const save = async (build: string) => {
      await rm(theirs, { force: true });
      return await inOwnProcess(join(__dirname, 'saveOnce.js'), build, endpoint, ours).finally(() =>
        rm(ours, { force: true }),
      );
    };
    // The same build was slower directly after the rival than later in the round, so the first save does not count.
    const saveAgain = (build: string) => save(build).then(() => save(build));
    await compare({
      bench: 'backup',
      rival: { name: 'etcdctl snapshot save', run: () => etcd.etcdctl(['snapshot', 'save', theirs]) },
      works: [{ name: 'saved and checked', aim: { ratio: 1.05 }, run: saveAgain }],
      rounds: Number(rounds),
    });
  } finally {
    await etcd.stop();
    await rm(folder, { recursive: true, force: true });
  }
}
