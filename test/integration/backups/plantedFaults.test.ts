/** One fault at a random place, in ten times more data than any sample or limit. No check of backups may pass. */

import assert from 'node:assert/strict';
import { copyFile, link, mkdir, readFile, truncate, utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { bytesFromText } from '#core/base/bytes';
import { getOrCreate } from '#core/base/collections';
import { encryptAtRest } from '#core/encryption/encryptAtRest';
import type { EncryptionConfiguration } from '#core/encryption/encryptionConfiguration';
import { parseEncryptionConfiguration } from '#core/encryption/parseEncryptionConfiguration';
import { configurationWith, providerWith } from '#test/support/backupKeys';
import { runCommandLine } from '#test/support/commandLine';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { type Put, putTogether } from '#test/support/putTogether';
import { seededRandom } from '#test/support/seededRandom';
import { temporaryFolder } from '#test/support/temporaryFolder';

const seeds = [1, 2, 3];
const minute = 60_000;
const secretCount = 4000;
/** A report names 20 keys. */
const keyNames = Array.from({ length: 200 }, (_, index) => `key${index}`);
/** The quick search for the prefixes of API servers reads the names of 1,000 keys. */
const otherKeyCount = 10_000;

const json = (value: object) => bytesFromText(JSON.stringify(value));
const plainSecret = json({ apiVersion: 'v1', kind: 'Secret', metadata: { name: 'a' }, data: { a: 'YQ==' } });
const secretKey = (index: number) => `/registry/secrets/shop/s${index}`;

const configurations = new Map<string, EncryptionConfiguration>();

function seal(key: string, name: string, salt = ''): Put {
  const configuration = getOrCreate(configurations, `${salt} ${name}`, () =>
    parseEncryptionConfiguration(configurationWith([providerWith('aesgcm', [name], salt)], ['*.*'])),
  );
  return { key, value: encryptAtRest(bytesFromText(key), plainSecret, configuration).value };
}

/** Half of the Secrets have the first key. */
const nameAt = (index: number) => keyNames[index % 2 === 0 ? 0 : (index >> 1) % keyNames.length] ?? '';
const healthySecret = (index: number) => seal(secretKey(index), nameAt(index));

/** `showsInLabel` is true if it can be found without keys. */
const faults: Readonly<Record<string, { showsInLabel: boolean; plant(index: number): Put }>> = {
  'a different key name': { showsInLabel: true, plant: index => seal(secretKey(index), 'lost') },
  plaintext: { showsInLabel: true, plant: index => ({ key: secretKey(index), value: plainSecret }) },
  'a broken label': {
    showsInLabel: true,
    plant: index => ({ key: secretKey(index), value: bytesFromText('k8s:enc:aesgcm') }),
  },
  'plaintext of a second API server': {
    showsInLabel: true,
    plant: index => ({ key: `/tenants/t${index}/east/secrets/shop/a`, value: plainSecret }),
  },
  'a different secret': { showsInLabel: false, plant: index => seal(secretKey(index), nameAt(index), 'other') },
  'the value of a different key': {
    showsInLabel: false,
    plant: index => ({ ...seal(secretKey(-1), nameAt(index)), key: secretKey(index) }),
  },
};

describe('a fault that is planted in backups @slow', function () {
  this.timeout(400_000);
  let etcd: RunningEtcd;
  let folder: string;
  let cluster: string;
  const keys = '--encryption-configuration keys.json';

  const run = (line: string) => runCommandLine(line.split(' '), {}, folder);
  const save = (name: string) => etcd.etcdctl(['snapshot', 'save', join(folder, name)]);
  const renewLease = (time: number) => {
    const lease = { apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', spec: { renewTime: new Date(time) } };
    return putAll([{ key: '/registry/leases/kube-system/a', value: json(lease) }]);
  };

  async function putAll(puts: readonly Put[]): Promise<void> {
    for (let at = 0; at < puts.length; at += 128) {
      await putTogether(etcd.endpoints[0] ?? '', puts.slice(at, at + 128));
    }
  }

  /** Fails with the score, and with the names of the trials that have passed. */
  function expectNonePassed(trials: ReadonlyMap<string, boolean>): void {
    const passed = [...trials].filter(([, hasPassed]) => hasPassed).map(([name]) => name);
    assert.ok(passed.length === 0, `${passed.length} of ${trials.size} have passed:\n${passed.join('\n')}`);
  }

  before(async () => {
    folder = temporaryFolder();
    etcd = await startEtcd();
    cluster = `--endpoints=${etcd.endpoints}`;
    await writeFile(join(folder, 'keys.json'), configurationWith([providerWith('aesgcm', keyNames)]));
    const namespace = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'kube-system', uid: 'ours' } };
    await putAll([
      { key: '/registry/namespaces/kube-system', value: json(namespace) },
      ...Array.from({ length: otherKeyCount }, (_, index) => ({ key: `/app/${index}`, value: json({ index }) })),
      ...Array.from({ length: 200 }, (_, index) => ({ key: `/tenants/a${index}/x`, value: json({ index }) })),
      ...Array.from({ length: secretCount }, (_, index) => healthySecret(index)),
    ]);
    await renewLease(Date.now());
    await save('healthy.db');
  });
  after(() => etcd.stop());

  it('is not reported if there is none', async () => {
    for (const line of [
      `snapshot check healthy.db ${keys}`,
      `snapshot check healthy.db ${cluster}`,
      `snapshot restore-plan healthy.db --system kubeadm ${keys}`,
      `snapshot save again.db ${cluster} ${keys} --fail-on warning`,
    ]) {
      const { code, stdout, stderr } = await run(line);
      assert.equal(code, 0, `${line}: ${stdout}${stderr}`);
    }
  });

  it('is found in any Secret', async () => {
    const trials = new Map<string, boolean>();
    for (const seed of seeds) {
      const random = seededRandom(seed * 7919);
      for (const [name, { showsInLabel, plant }] of Object.entries(faults)) {
        const index = 400 + random.below(secretCount - 800);
        const planted = plant(index);
        const attempt = async (line: string) => trials.set(`${seed}, ${name}: ${line}`, (await run(line)).code !== 1);
        await putAll([planted]);
        // It is neither the oldest nor the newest value of its key.
        await putAll([healthySecret(index + 400)]);
        await attempt(`snapshot save faulty.db --overwrite ${cluster} ${keys} --fail-on warning`);
        await etcd.etcdctl(['del', planted.key]);
        await putAll([healthySecret(index)]);
        await attempt(`snapshot check faulty.db ${keys}`);
        await attempt(`snapshot restore-plan faulty.db --system kubeadm ${keys}`);
        const { code, stdout } = await run(`snapshot check faulty.db ${cluster}`);
        trials.set(`${seed}, ${name}: only the cluster`, showsInLabel ? code !== 1 : /Encryption keys +✓/.test(stdout));
        // Otherwise, the old revision would make each later save warn.
        const [{ Status }] = JSON.parse(await etcd.etcdctl(['endpoint', 'status', '-w', 'json']));
        await etcd.etcdctl(['compact', '--physical', String(Status.header.revision)]);
        await etcd.etcdctl(['defrag']);
      }
    }
    expectNonePassed(trials);
  });

  it('is found in any byte', async () => {
    const trials = new Map<string, boolean>();
    for (const seed of seeds) {
      const bytes = await readFile(join(folder, 'healthy.db'));
      const at = seededRandom(seed * 7919).below(bytes.length);
      bytes.writeUInt8(bytes.readUInt8(at) ^ 1, at);
      await writeFile(join(folder, 'changed.db'), bytes);
      for (const command of ['check', 'status', 'restore-plan --system kubeadm', 'rebuild --from']) {
        trials.set(`byte ${at}: ${command}`, (await run(`snapshot ${command} changed.db`)).code === 0);
      }
    }
    expectNonePassed(trials);
  });

  it('is not hidden by older backups that were copied later', async () => {
    const now = Date.now();
    await renewLease(now - 120 * minute);
    await save('older.db');
    await renewLease(now - 60 * minute);
    await save('newest.db');
    const corrupted = await readFile(join(folder, 'newest.db'));
    corrupted.fill(0, corrupted.length - 32);
    const timeInName = (time: number) => new Date(time).toISOString().replaceAll(/[-:]|\.\d+/g, '');
    const trials = new Map<string, boolean>();
    // Five backups are read, and 200 are listed.
    for (const count of [50, 2000]) {
      for (const seed of seeds) {
        const place = join(folder, `copies-${count}-${seed}`);
        const faulty = seededRandom(seed * 7919).below(count);
        await mkdir(place);
        for (let index = 0; index < count; index++) {
          const savedAt = index === faulty ? now - 60 * minute : now - 120 * minute - index * 1000;
          const path = join(place, count === 50 ? `${index}.db` : `etcd-${timeInName(savedAt)}.db`);
          if (index === faulty) {
            await writeFile(path, corrupted);
          } else {
            await link(join(folder, 'older.db'), path);
          }
          const copiedAt = new Date(index === faulty ? now - 10 * minute : now);
          await utimes(path, copiedAt, copiedAt);
        }
        trials.set(place, (await run(`snapshot check ${place} ${keys}`)).code !== 1);
      }
    }
    expectNonePassed(trials);
  });

  it('is found among ten times the sample of an audit', async () => {
    const count = 50_000;
    await etcd.etcdctl(['del', '--prefix', '/registry/secrets/']);
    await writeFile(join(folder, 'one.json'), configurationWith([providerWith('aesgcm', ['key0'])]));
    const faulty = seededRandom(7919 * 7919).below(count);
    const secrets = Array.from({ length: count }, (_, index) =>
      seal(secretKey(index), 'key0', index === faulty ? 'other' : ''),
    );
    await putAll(secrets);
    const saved = await run(`snapshot save many.db ${cluster} --encryption-configuration one.json`);
    const checked = await run('snapshot check many.db --encryption-configuration one.json');
    expectNonePassed(
      new Map([
        ['save', !saved.stdout.includes('Not readable: 1 Secret.')],
        ['check', !checked.stdout.includes('key0 (1 of 50,000 secrets)')],
      ]),
    );
  });

  it('does not pass the health check if the file is too large to be read', async () => {
    await copyFile(join(folder, 'healthy.db'), join(folder, 'large.db'));
    await truncate(join(folder, 'large.db'), 640 * 1024 ** 2);
    const connection = { name: 'a', endpoints: etcd.endpoints, backups: join(folder, 'large.db') };
    await writeFile(join(folder, 'settings.json'), JSON.stringify({ 'etcdscope.connections': [connection] }));
    const { stdout } = await run('health -c a --settings settings.json -o json');
    assert.equal(/"id": "backups",[^}]*?"status": "(\w+)"/.exec(stdout)?.[1], 'unknown');
  });
});
