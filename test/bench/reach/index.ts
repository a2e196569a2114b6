/**
 * Listing a level through ssh on loopback, beside the direct route to the same member. Both use TLS, and take turns.
 *
 *   npm run bench -- reach [repetitions]
 */
import { bytesFromText } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { listLevel } from '#core/keyspace/listLevel';
import { sshForwarder } from '#sources/tunnels/ssh';
import { Tunnels } from '#sources/tunnels/tunnels';
import { startEtcd } from '#test/support/etcd/index';
import { startSshServer } from '#test/support/reach/sshServer';

/** The keys below each prefix: 20,000 in 200 directories, and 500 without any. */
const levels: Readonly<Record<string, readonly string[]>> = {
  '/directories/': Array.from({ length: 20_000 }, (_, index) => `${index % 200}/${index}`),
  '/keys/': Array.from({ length: 500 }, (_, index) => String(index)),
};
const warmUps = 20;

export async function run([repetitions = '100']: readonly string[]): Promise<void> {
  const sshd = await startSshServer();
  const etcd = await startEtcd({ tls: 'mutual' });
  const transport = new Tunnels(sshForwarder('node', { environment: sshd.environment }));
  const options = { endpoints: etcd.endpoints, tls: { ca: etcd.certificates?.ca, ...etcd.certificates?.client } };
  try {
    const stores = [await openEtcd(options), await openEtcd({ ...options, transport })] as const;
    for (const [prefix, names] of Object.entries(levels)) {
      await fill(stores[0], prefix, names);
      const times = stores.map((): number[] => []);
      for (let count = 0; count < warmUps + Number(repetitions); count++) {
        for (const [index, store] of stores.entries()) {
          const start = performance.now();
          await listLevel(store, bytesFromText(prefix));
          times[index]?.push(performance.now() - start);
        }
      }
      const [direct = 0, ssh = 0] = times.map(each => median(each.slice(warmUps)));
      const rounded = (number: number) => Number(number.toFixed(2));
      const result = {
        directMilliseconds: rounded(direct),
        sshMilliseconds: rounded(ssh),
        ratio: rounded(ssh / direct),
      };
      console.log(JSON.stringify({ name: `list ${prefix}`, ...result }));
    }
    for (const store of stores) {
      store.close();
    }
  } finally {
    transport.close();
    await etcd.stop();
    await sshd.stop();
  }
}

async function fill(store: EtcdStore, prefix: string, names: readonly string[]): Promise<void> {
  const writes = names.map(name => ({
    key: bytesFromText(prefix + name),
    value: new Uint8Array(200),
    expectedModRevision: 0n,
  }));
  for (let from = 0; from < writes.length; from += 100) {
    await store.writeTogether(writes.slice(from, from + 100));
  }
}

function median(numbers: readonly number[]): number {
  return numbers.toSorted((a, b) => a - b)[Math.floor(numbers.length / 2)] ?? Number.NaN;
}
