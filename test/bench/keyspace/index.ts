/**
 * How long the children of a prefix take on a real etcd, beside a single count of its keys.
 *
 *   npm run bench -- keyspace [keys] [directories] [--beside FOLDER]
 *
 * 1,000,000 keys in 70 directories by default; ETCDSCOPE_ETCD chooses the version.
 */
import { join } from 'node:path';
import { bytesFromText } from '#core/base/bytes';
import { openEtcd } from '#core/etcd/openEtcd';
import { countKeys } from '#core/keyspace/countKeys';
import { startEtcd } from '#test/support/etcd/index';
import { compare, inOwnProcess } from '#test/support/sideBySide';

const prefix = '/registry/';
const loadersAtOnce = 16;

export async function run(args: readonly string[]): Promise<void> {
  const keys = Number(args[0] ?? 1_000_000);
  const directories = Number(args[1] ?? 70);
  const etcd = await startEtcd();
  const store = await openEtcd({ endpoints: etcd.endpoints });
  try {
    const endpoint = etcd.endpoints[0] as string;
    await load(endpoint, keys, directories);
    const list = (level: string, expectedKeys: number) => (build: string) =>
      inOwnProcess(join(__dirname, 'listOnce.js'), build, endpoint, level, String(expectedKeys));
    await compare({
      bench: 'keyspace',
      rounds: 7,
      rival: { name: 'count_only of the prefix', run: () => countKeys(store, bytesFromText(prefix)) },
      works: [
        { name: 'a level below a row of the tree, which has its count', aim: { ratio: 1.5 }, run: list(prefix, keys) },
        { name: 'a level of unknown size', aim: { ratio: 1.5 }, run: list(prefix, 0) },
        { name: 'one leaf directory, first page', run: list(`${prefix}poda0/ns-0/`, 0) },
      ],
    });
  } finally {
    store.close();
    await etcd.stop();
  }
}

/** Resource names begin as Kubernetes' own do, with first letters shared unevenly. */
const nameBeginnings = [
  'pod',
  'config',
  'secret',
  'service',
  'cluster',
  'replica',
  'end',
  'event',
  'lease',
  'stateful',
  'role',
  'custom',
  'job',
  'name',
];

export async function load(endpoint: string, keys: number, directories: number): Promise<void> {
  // Through etcd's JSON gateway, whose transactions put 128 keys at a time.
  const value = Buffer.alloc(100).toString('base64');
  const keyOf = (index: number): string => {
    const directory = index % directories;
    const name = `${nameBeginnings[directory % nameBeginnings.length]}${String.fromCharCode(97 + (directory % 26))}${directory}`;
    return Buffer.from(`/registry/${name}/ns-${index % 40}/object-${index}`).toString('base64');
  };
  let next = 0;
  const loader = async (): Promise<void> => {
    while (next < keys) {
      const from = next;
      next = Math.min(keys, from + 128);
      const success = Array.from({ length: next - from }, (_, offset) => ({
        requestPut: { key: keyOf(from + offset), value },
      }));
      const response = await fetch(`${endpoint}/v3/kv/txn`, { method: 'POST', body: JSON.stringify({ success }) });
      if (!response.ok) {
        throw new Error(`put answered ${response.status}`);
      }
      await response.arrayBuffer();
    }
  };
  await Promise.all(Array.from({ length: loadersAtOnce }, loader));
}
