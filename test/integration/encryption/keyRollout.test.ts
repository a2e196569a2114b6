import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { inspect } from 'node:util';
import { bytesFromText } from '#core/base/bytes';
import { createEncryptionConfiguration, type KmsPlugin } from '#core/encryption/createEncryptionConfiguration';
import { type KmsEncrypt, sealAtRest } from '#core/encryption/encryptAtRest';
import type { EncryptionConfiguration } from '#core/encryption/encryptionConfiguration';
import { followKeyUse, type KeyUseReport } from '#core/encryption/keyUse';
import { parseEncryptionConfiguration } from '#core/encryption/parseEncryptionConfiguration';
import { namesOfRolloutKey, nextRolloutFile } from '#core/encryption/rolloutStage';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { type RunningEtcd, startEtcd, startFailingProxy } from '#test/support/etcd/index';
import { eventually } from '#test/support/eventually';

const secrets = 300;
const keyOf = (index: number) => bytesFromText(`/registry/secrets/shop/secret-${index}`);
const plaintext = bytesFromText('{"kind":"Secret","apiVersion":"v1"}');

/** A plugin that has one key. What it returns for a seed does not matter, because nothing is decrypted here. */
const kmsEncrypt: KmsEncrypt = async () => ({ ciphertext: randomBytes(60), keyId: 'kek-1', annotations: new Map() });

/** The report of a run, which changes while a test waits. */
class Follower {
  private readonly controller = new AbortController();
  private latest: (() => KeyUseReport) | undefined;
  private changes = 0;
  private readonly running: Promise<void>;

  constructor(store: EtcdStore, configuration: EncryptionConfiguration, keyName: string) {
    this.running = followKeyUse(store, {
      configuration,
      newKeys: namesOfRolloutKey(configuration, keyName),
      prefixes: [bytesFromText('/registry/secrets/')],
      checkSecretName: 'check-',
      signal: this.controller.signal,
      onChange: report => {
        this.latest = report;
        this.changes++;
      },
    });
  }

  /**
   * Resolves with the first report that has the property. Like its page, it reads one only after a change. Fails if the
   * run ends.
   */
  async until(isReached: (report: KeyUseReport) => boolean): Promise<KeyUseReport> {
    let report: KeyUseReport | undefined;
    let changes: number | undefined;
    const reached = eventually('the state of the rollout', () => {
      report = changes === this.changes ? report : this.latest?.();
      changes = this.changes;
      assert.ok(report?.state === 'live' && isReached(report), `${isReached} is false for ${inspect(report)}`);
      return report;
    });
    return await Promise.race([reached, this.running.then(() => assert.fail('it has ended'))]);
  }

  get state(): KeyUseReport['state'] | undefined {
    return this.latest?.().state;
  }

  async stop(): Promise<void> {
    this.controller.abort();
    await this.running;
  }
}

/** `provider keyName` → count. */
const countsOf = ({ uses }: KeyUseReport) =>
  Object.fromEntries(uses.map(({ provider, keyName = '', count }) => [`${provider} ${keyName}`.trim(), count]));

describe('the rollout of a new encryption key', function () {
  this.timeout(60_000);
  let etcd: RunningEtcd;
  let store: EtcdStore;
  const old = parseEncryptionConfiguration(createEncryptionConfiguration({ provider: 'aescbc', keyName: 'old' }).text);

  /** Writes as an API server that has loaded the configuration. */
  const write = async (key: Uint8Array, configuration: EncryptionConfiguration) =>
    store.put(key, (await sealAtRest(key, plaintext, configuration, { kmsEncrypt })).value);

  beforeEach(async () => {
    etcd = await startEtcd();
    store = await openEtcd({ endpoints: etcd.endpoints });
    for (let index = 0; index < secrets; index++) {
      await write(keyOf(index), old);
    }
  });
  afterEach(async () => {
    store?.close();
    await etcd?.stop();
  });

  for (const [title, provider] of [
    ['from one key to another', 'aescbc'],
    ['from aescbc to a KMS v2 plugin', { name: 'vault', endpoint: 'unix:///run/kms.sock' }],
  ] satisfies [string, 'aescbc' | KmsPlugin][]) {
    it(`leads ${title}, without an object that an API server cannot read`, async () => {
      const { firstText, text, keyName } = createEncryptionConfiguration({ previous: old, provider });
      const scheme = `${typeof provider === 'string' ? provider : 'kms'} ${keyName}`;

      // Every API server can read the new key, and none uses it.
      const first = parseEncryptionConfiguration(firstText);
      const reading = new Follower(store, first, keyName);
      assert.deepEqual(countsOf(await reading.until(() => true)), { 'aescbc old': secrets });
      await reading.stop();
      assert.equal(nextRolloutFile(first, keyName), text);

      // They write with it, one after the other, and then everything is written again.
      const second = parseEncryptionConfiguration(text);
      const writing = new Follower(store, second, keyName);
      await writing.until(({ uses }) => uses.every(({ isNew, isReadable }) => !isNew && isReadable));
      await write(bytesFromText('/registry/secrets/default/check-10.0.0.1'), second);
      await write(bytesFromText('/registry/secrets/default/check-10.0.0.2'), old);
      const mixed = await writing.until(({ servers }) => servers.length === 2);
      assert.deepEqual(
        mixed.servers.map(({ server, isNew }) => [server, isNew]),
        [
          ['10.0.0.1', true],
          ['10.0.0.2', false],
        ],
      );
      assert.equal(mixed.earlierWrite, undefined);
      await write(keyOf(0), old);
      const { earlierWrite } = await writing.until(report => report.earlierWrite !== undefined);
      assert.deepEqual([earlierWrite?.keyName, earlierWrite?.key], ['old', keyOf(0)]);
      for (const server of ['10.0.0.1', '10.0.0.2']) {
        await store.delete(bytesFromText(`/registry/secrets/default/check-${server}`));
      }
      for (let index = 0; index < secrets - 1; index++) {
        await write(keyOf(index), second);
      }
      const almost = await writing.until(({ uses }) => uses.some(({ isNew, count }) => isNew && count === secrets - 1));
      assert.deepEqual(almost.left, [keyOf(secrets - 1)]);
      assert.equal(almost.cleanSince, undefined);
      const { revision } = await store.delete(keyOf(secrets - 1));
      const done = await writing.until(({ cleanSince }) => cleanSince !== undefined);
      assert.deepEqual(countsOf(done), { [scheme]: secrets - 1 });
      assert.equal(done.cleanSince, revision);
      await writing.stop();

      // The last file has only the new key, and reads all that is left.
      const last = new Follower(store, parseEncryptionConfiguration(nextRolloutFile(second, keyName)), keyName);
      const { uses } = await last.until(() => true);
      assert.ok(uses.every(({ isNew, isReadable }) => isNew && isReadable));
      await last.stop();
    });
  }

  it('finds what a file could not read', async () => {
    const other = parseEncryptionConfiguration(createEncryptionConfiguration({ keyName: 'other' }).text);
    const follower = new Follower(store, other, 'other');
    const { uses } = await follower.until(() => true);
    assert.deepEqual(
      uses.map(({ keyName, isReadable }) => [keyName, isReadable]),
      [['old', false]],
    );
    await follower.stop();
  });

  it('is not live while its watch is silent, and then misses no Secret that existed only in the meantime @slow', async () => {
    const proxy = await startFailingProxy(etcd.members[0]?.port);
    const proxied = await openEtcd({ endpoints: [proxy.endpoint] });
    const follower = new Follower(proxied, old, 'old');
    try {
      await follower.until(() => true);
      proxy.decide = method => (method === 'Watch/Watch' ? 'overloaded' : undefined);
      proxy.muteWatches();
      const check = bytesFromText('/registry/secrets/default/check-10.0.0.1');
      await write(check, old);
      await store.delete(check);
      await write(keyOf(secrets), old);
      await eventually('the doubt', () => assert.equal(follower.state, 'unconfirmed'));
      proxy.decide = () => undefined;
      const report = await follower.until(() => true);
      assert.deepEqual(countsOf(report), { 'aescbc old': secrets + 1 });
      assert.deepEqual(
        report.servers.map(({ server }) => server),
        ['10.0.0.1'],
      );
    } finally {
      await follower.stop();
      proxied.close();
      proxy.close();
    }
  });

  it('counts again after history was lost while the connection was down', async () => {
    const { text } = createEncryptionConfiguration({ previous: old, provider: 'aescbc', keyName: 'new' });
    const next = parseEncryptionConfiguration(text);
    const follower = new Follower(store, next, 'new');
    await follower.until(() => true);
    const [member] = etcd.members;
    await member?.kill();
    await member?.restart();
    const colleague = await openEtcd({ endpoints: etcd.endpoints });
    for (let index = 0; index < secrets; index++) {
      const key = keyOf(index);
      await colleague.put(key, (await sealAtRest(key, plaintext, next)).value);
    }
    const { revision } = await colleague.put(bytesFromText('/other'), plaintext);
    await etcd.etcdctl(['compact', String(revision)]);
    colleague.close();
    const report = await follower.until(({ cleanSince }) => cleanSince !== undefined);
    assert.deepEqual(countsOf(report), { 'aescbc new': secrets });
    await follower.stop();
  });
});
