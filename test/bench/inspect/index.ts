/**
 * Inspections on a real etcd, beside `etcdctl get --prefix` of the same keys.
 *
 *   npm run bench -- inspect [small|pods|file] [keys]
 *
 * `small`: a million values of 200 bytes. `pods`: 100,000 Pods of a real cluster. `file`: a snapshot of the small ones, some 350 MB, and the
 * memory for ten times as many generated keys.
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startEtcd } from '../../support/etcd';
import { storedKeys } from '../../support/kubernetesA';
import { run as runCommand } from '../../support/processes';
import { compare, inOwnProcess, type Work } from '../../support/sideBySide';
import { loadKeys } from '../snapshot/loadKeys';
import { storedObject } from './generatedKeys';

const ratios = { space: 0.7, versions: 0.7, leftovers: 0.9 };

export async function run([
  data = 'small',
  keys = data === 'pods' ? '100000' : '1000000',
]: readonly string[]): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), 'etcdscope-bench-'));
  const etcd = await startEtcd({ version: '3.5', quota: 4 * 1024 ** 3 });
  try {
    const [endpoint = ''] = etcd.endpoints;
    await loadKeys(endpoint, Number(keys), data === 'pods' ? realPod() : storedObject());
    const command = `'${etcd.binaries.etcdctl}' --endpoints=${endpoint} --command-timeout=60s get --prefix /registry/ >/dev/null`;
    const rival = { name: 'etcdctl get --prefix', run: () => runCommand('sh', ['-c', command]) };
    if (data === 'file') {
      const file = join(folder, 'snapshot.db');
      await etcd.etcdctl(['snapshot', 'save', file]);
      await compare({ bench: 'inspect a snapshot', rival, works: worksOn(file) });
      await compare({ bench: 'inspect generated keys', works: worksOn(String(10 * Number(keys))), rounds: 1 });
    } else {
      await compare({ bench: `inspect ${data}`, rival, works: worksOn(endpoint) });
    }
  } finally {
    await etcd.stop();
    await rm(folder, { recursive: true, force: true });
  }
}

function worksOn(where: string): readonly Work[] {
  return Object.entries(ratios).map(([name, ratio]) => ({
    name,
    aim: { megabytes: 100, ...(where.startsWith('http') && { ratio, againToFirst: 0.2 }) },
    run: build => inOwnProcess(join(__dirname, 'inspectOnce.js'), build, name, where),
  }));
}

/** Returns the Pod of median size. */
function realPod(): Uint8Array {
  const pods = storedKeys().filter(({ key }) => Buffer.from(key).toString().startsWith('/registry/pods/'));
  return pods.map(({ value }) => value).sort((a, b) => a.length - b.length)[pods.length >> 1] as Uint8Array;
}
