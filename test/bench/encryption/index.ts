/**
 * How long an audit of Secrets takes on a real etcd, beside etcdctl reading the same range; and how fast values
 * decrypt, beside Node's ciphers alone.
 *
 *   npm run bench -- encryption [secrets] [--beside FOLDER]
 *
 * 100,000 Secrets of 1 to 4 KB by default, and no audit with 0; ETCDSCOPE_ETCD chooses the version.
 */
import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { join } from 'node:path';
import { bytesFromText } from '#core/base/bytes';
import { createEncryptionConfiguration } from '#core/encryption/createEncryptionConfiguration';
import { encryptAtRest } from '#core/encryption/encryptAtRest';
import type { EncryptionConfiguration } from '#core/encryption/encryptionConfiguration';
import { parseEncryptionConfiguration } from '#core/encryption/parseEncryptionConfiguration';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { seededRandom } from '#test/support/seededRandom';
import { compare, inOwnProcess } from '#test/support/sideBySide';

const prefix = '/registry/secrets/';
const loadersAtOnce = 8;
const perTransaction = 32;

export async function run(args: readonly string[]): Promise<void> {
  const secrets = Number(args[0] ?? 100_000);
  await compare({
    bench: 'encryption',
    works: ['aesgcm', 'aescbc', 'secretbox'].map(provider => ({
      name: `decryptAtRest, ${provider}`,
      run: build => inOwnProcess(join(__dirname, 'decryptOnce.js'), build, provider),
    })),
  });
  if (secrets > 0) {
    await compareAudits(secrets);
  }
}

async function compareAudits(secrets: number): Promise<void> {
  const etcd = await startEtcd({ quota: 8 * 1024 ** 3 });
  try {
    const { text } = createEncryptionConfiguration({ provider: 'aesgcm' });
    await load(etcd, secrets, parseEncryptionConfiguration(text));
    const audit = (revisions: 'current' | 'all', configuration: string) => (build: string) =>
      inOwnProcess(join(__dirname, 'auditOnce.js'), build, etcd.endpoints[0] as string, revisions, configuration);
    await compare({
      bench: 'encryption',
      // etcdctl reads the current values only.
      rival: { name: 'etcdctl get', run: () => readByEtcdctl(etcd) },
      works: [
        { name: 'audit', run: audit('current', '') },
        { name: 'audit with a configuration', run: audit('current', text) },
        { name: 'audit with older revisions', run: audit('all', '') },
      ],
    });
  } finally {
    await etcd.stop();
  }
}

/** Through etcd's JSON gateway, several Secrets a transaction. Every tenth lies in clear. */
async function load(etcd: RunningEtcd, secrets: number, configuration: EncryptionConfiguration): Promise<void> {
  const random = seededRandom(7);
  const filler = randomBytes(4096);
  const [endpoint = ''] = etcd.endpoints;
  let next = 0;
  const loader = async (): Promise<void> => {
    while (next < secrets) {
      const from = next;
      next = Math.min(secrets, from + perTransaction);
      const success = Array.from({ length: next - from }, (_, offset) => {
        const index = from + offset;
        const key = bytesFromText(`${prefix}namespace-${index % 40}/secret-${index}`);
        const plaintext = Buffer.concat([Buffer.from('k8s\0'), filler.subarray(0, 1000 + random.below(3000))]);
        const value = index % 10 === 0 ? plaintext : encryptAtRest(key, plaintext, configuration).value;
        const text = (some: Uint8Array) => Buffer.from(some).toString('base64');
        return { requestPut: { key: text(key), value: text(value) } };
      });
      const response = await fetch(`${endpoint}/v3/kv/txn`, { method: 'POST', body: JSON.stringify({ success }) });
      if (!response.ok) {
        throw new Error(`put answered ${response.status}`);
      }
      await response.arrayBuffer();
    }
  };
  await Promise.all(Array.from({ length: loadersAtOnce }, loader));
}

/** The same range, in one reply, to /dev/null. */
async function readByEtcdctl(etcd: RunningEtcd): Promise<void> {
  const args = [`--endpoints=${etcd.endpoints[0]}`, '--command-timeout=120s', 'get', '--prefix', prefix];
  const child = spawn(etcd.binaries.etcdctl, args, {
    env: { ...process.env, ETCDCTL_API: '3' },
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  const [code] = (await once(child, 'exit')) as [number | null];
  if (code !== 0) {
    throw new Error(`etcdctl ended with ${code}`);
  }
}
