/**
 * Searches in a million keys with values of 200 bytes on a real etcd, beside `etcdctl get --prefix | grep` of the same keys.
 *
 *   npm run bench -- search [keys]
 */
import { join } from 'node:path';
import { bytesFromText } from '../../../src/core/base/bytes';
import { startEtcd } from '../../support/etcd';
import { run as runCommand } from '../../support/processes';
import { putTogether } from '../../support/putTogether';
import { compare, inOwnProcess } from '../../support/sideBySide';
import { loadKeys } from '../snapshot/loadKeys';

const needle = 'needle-in-a-value';

export async function run([keys = '1000000']: readonly string[] = []): Promise<void> {
  const etcd = await startEtcd({ version: '3.5', quota: 4 * 1024 ** 3 });
  try {
    const [endpoint = ''] = etcd.endpoints;
    await loadKeys(endpoint, Number(keys), Buffer.alloc(200, 'a value of some words '));
    const value = bytesFromText(`port: 1\n${needle}\n`);
    // The first and the last keys.
    await putTogether(
      endpoint,
      ['/registry/!needle', '/registry/~needle'].map(key => ({ key, value })),
    );
    const get = `'${etcd.binaries.etcdctl}' --endpoints=${endpoint} --command-timeout=60s get --prefix /registry/`;
    const rivalOf = (name: string, flags: string) => ({
      name,
      run: () => runCommand('sh', ['-c', `${get} ${flags} | grep -c needle`]),
    });
    const workOf = (name: string, text: string, aim: Record<string, number>) => ({
      name,
      aim,
      run: (build: string) => inOwnProcess(join(__dirname, 'searchOnce.js'), build, name, endpoint, text),
    });
    await compare({
      bench: 'search',
      rival: rivalOf('etcdctl get --keys-only | grep', '--keys-only'),
      works: [workOf('keys', 'needle', { ratio: 0.55, slowestLetter: 70, megabytes: 100 })],
    });
    await compare({
      bench: 'search',
      rival: rivalOf('etcdctl get | grep', ''),
      works: [workOf('values', needle, { ratio: 0.7, firstHit: 300, megabytes: 100 })],
    });
  } finally {
    await etcd.stop();
  }
}
