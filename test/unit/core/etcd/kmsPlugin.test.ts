import assert from 'node:assert/strict';
import { symlink, writeFile } from 'node:fs/promises';
import { createServer, type Server } from 'node:net';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { bytesFromText } from '#core/base/bytes';
import { hasCode } from '#core/base/errors';
import { type AuditOptions, auditEncryption } from '#core/encryption/auditEncryption';
import { decryptAtRest } from '#core/encryption/decryptAtRest';
import { encryptAtRest, sealAtRest } from '#core/encryption/encryptAtRest';
import type { KmsKeyId } from '#core/encryption/kmsDecrypt';
import { parseAtRest } from '#core/encryption/parseAtRest';
import { parseEncryptionConfiguration } from '#core/encryption/parseEncryptionConfiguration';
import { type KmsPlugin, openKmsPlugin } from '#core/etcd/kmsPlugin';
import { startKmsPlugin, type TestKmsPlugin } from '#test/support/kmsPlugin';
import { MemoryReader } from '#test/support/memoryReader';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { noUnixSockets, skipOnWindows } from '#test/support/windows';

const seed = bytesFromText('a seed that is 32 bytes long, yes');
const key = bytesFromText('/registry/secrets/shop/card');

describe('a KMS v2 plugin', () => {
  let directory: string;
  let server: TestKmsPlugin;
  let plugin: KmsPlugin;

  before(function () {
    skipOnWindows(this, noUnixSockets);
  });
  beforeEach(async () => {
    directory = temporaryFolder();
    server = await startKmsPlugin(join(directory, 'kms.sock'));
    plugin = openKmsPlugin({ name: 'lab', socket: server.socket });
  });
  afterEach(async () => {
    plugin.close();
    await server.stop();
  });

  const fails = (reason: string) => (error: unknown) => {
    assert.ok(hasCode(error, 'encryption.kmsFailed'), String(error));
    assert.equal(error.facts.reason, reason);
    assert.equal(error.facts.keyName, 'lab');
    return true;
  };

  it('tells its status', async () => {
    assert.deepEqual(await plugin.status(), { version: 'v2', health: 'ok', keyId: 'test-kek-1' });
  });

  it('decrypts what it encrypted, under an earlier key as well', async () => {
    const encrypted = await plugin.encrypt(seed);
    assert.equal(encrypted.keyId, 'test-kek-1');
    assert.deepEqual([...encrypted.annotations.keys()], ['version.kms.example.com']);
    server.keyId = 'test-kek-2';
    assert.deepEqual(Buffer.from(await plugin.decrypt(encrypted)), Buffer.from(seed));
  });

  it('is asked once for what it was asked before, and again after it was closed', async () => {
    const encrypted = await plugin.encrypt(seed);
    assert.equal(plugin.knows(encrypted), false);
    await Promise.all([plugin.decrypt(encrypted), plugin.decrypt(encrypted)]);
    await plugin.decrypt({ ...encrypted });
    assert.equal(plugin.knows(encrypted), true);
    assert.deepEqual(server.calls, ['Encrypt', 'Decrypt']);
    plugin.close();
    assert.equal(plugin.knows(encrypted), false);
    await assert.rejects(plugin.decrypt(encrypted), error => hasCode(error, 'cancelled'));
  });

  it('does not take one answer for another question', async () => {
    const encrypted = await plugin.encrypt(seed);
    await plugin.decrypt(encrypted);
    await assert.rejects(plugin.decrypt({ ...encrypted, keyId: 'other' }), error => {
      assert.ok(fails('answer')(error) && hasCode(error, 'encryption.kmsFailed'));
      assert.equal(error.facts.status, 'INVALID_ARGUMENT');
      return true;
    });
    await plugin.decrypt({ ...encrypted, annotations: new Map([['a.b', seed]]) });
    assert.deepEqual(server.calls, ['Encrypt', 'Decrypt', 'Decrypt', 'Decrypt']);
  });

  it('cannot put the key that it should encrypt into an error', async () => {
    server.trouble = { words: `cannot encrypt ${Buffer.from(seed)}` };
    await assert.rejects(plugin.encrypt(seed), error => {
      assert.ok(fails('answer')(error));
      assert.doesNotMatch(inspect(error), /32 bytes long/);
      return true;
    });
  });

  it('ends with its deadline, and with the signal', async () => {
    server.trouble = 'silence';
    const hasty = openKmsPlugin({ name: 'lab', socket: server.socket, timeoutMilliseconds: 50 });
    await assert.rejects(hasty.encrypt(seed), fails('timeout'));
    hasty.close();
    const controller = new AbortController();
    const running = plugin.encrypt(seed, { signal: controller.signal });
    setImmediate(() => controller.abort());
    await assert.rejects(running, error => hasCode(error, 'cancelled'));
    await assert.rejects(plugin.decrypt(await fresh(), { signal: controller.signal }), error =>
      hasCode(error, 'cancelled'),
    );
  });
  const fresh = async () => ({ ciphertext: seed, keyId: 'x', annotations: new Map() });

  it('tells apart why nobody answers', async () => {
    const at = (socket: string) => openKmsPlugin({ name: 'lab', socket }).status();
    await assert.rejects(at(join(directory, 'missing.sock')), fails('noSocket'));
    await symlink('loop.sock', join(directory, 'loop.sock'));
    await assert.rejects(at(join(directory, 'loop.sock')), fails('noSocket'));
    await assert.rejects(at(join(directory, 'x'.repeat(300))), fails('noSocket'));
    const file = join(directory, 'file');
    await writeFile(file, '');
    await assert.rejects(at(file), fails('notASocket'));
    const deaf = await listen(join(directory, 'deaf.sock'));
    await assert.rejects(at(join(directory, 'deaf.sock')), fails('refused'));
    deaf.close();
  });

  describe('under an EncryptionConfiguration', () => {
    const configuration = () =>
      parseEncryptionConfiguration(
        JSON.stringify({
          apiVersion: 'apiserver.config.k8s.io/v1',
          kind: 'EncryptionConfiguration',
          resources: [
            {
              resources: ['secrets'],
              providers: [
                { kms: { apiVersion: 'v2', name: 'lab', endpoint: `unix://${server.socket}` } },
                { identity: {} },
              ],
            },
          ],
        }),
      );
    const kmsDecrypt: NonNullable<Parameters<typeof decryptAtRest>[3]>['kmsDecrypt'] = ({
      ciphertext,
      keyId = '',
      annotations = new Map(),
    }) => plugin.decrypt({ ciphertext, keyId, annotations });

    it('seals as an API server does, and reads that back', async () => {
      const plaintext = bytesFromText('k8s\0 a Secret');
      const sealed = await sealAtRest(key, plaintext, configuration(), {
        kmsEncrypt: (_, bytes) => plugin.encrypt(bytes),
      });
      assert.deepEqual([sealed.provider, sealed.version, sealed.keyName], ['kms', 'v2', 'lab']);
      const { encryptedObject, problem } = parseAtRest(sealed.value) ?? {};
      assert.equal(problem, undefined);
      assert.equal(encryptedObject?.keyId, 'test-kek-1');
      assert.equal(encryptedObject.dekSourceType, 1);
      const opened = await decryptAtRest(key, sealed.value, configuration(), { kmsDecrypt });
      assert.deepEqual(Buffer.from(opened.plaintext), Buffer.from(plaintext));
      assert.equal(opened.isStale, false);
      // The key is authenticated.
      await assert.rejects(
        decryptAtRest(bytesFromText('/registry/secrets/shop/copy'), sealed.value, configuration(), { kmsDecrypt }),
        error => hasCode(error, 'encryption.decryptionFailed') && error.facts.reason === 'badTag',
      );
    });

    it('refuses what an API server would refuse to store', async () => {
      const seal = () => sealAtRest(key, seed, configuration(), { kmsEncrypt: (_, bytes) => plugin.encrypt(bytes) });
      server.annotations = { 'no-domain': '1' };
      await assert.rejects(seal(), fails('badAnswer'));
      server.annotations = { 'large.example.com': 'x'.repeat(33 * 1024) };
      await assert.rejects(seal(), fails('badAnswer'));
      server.annotations = {};
      server.keyId = '';
      await assert.rejects(seal(), fails('badAnswer'));
    });

    it('lets an audit prove that values open, and not ask for ever', async () => {
      const reader = new MemoryReader([]);
      for (let index = 0; index < 40; index++) {
        const name = bytesFromText(`/registry/secrets/shop/${String(index).padStart(2, '0')}`);
        const { value } = await sealAtRest(name, bytesFromText('k8s\0'), configuration(), {
          kmsEncrypt: (_, bytes) => plugin.encrypt(bytes),
        });
        reader.put([name, value]);
        if (index === 5) {
          reader.put([bytesFromText('/registry/secrets/shop/copied'), value]);
        }
      }
      const audit = async (options: AuditOptions) => {
        const report = await auditEncryption(reader, { configuration: configuration(), kmsDecrypt, ...options });
        const { verified, unreadable } = report.resources[0]?.byProvider[0] ?? {};
        return { verified, unreadable };
      };
      assert.deepEqual(await audit({ verify: 'all' }), { verified: 40, unreadable: 1 });
      assert.deepEqual(await audit({}), { verified: 32, unreadable: 0 });
      assert.deepEqual(await audit({ verify: 'none' }), { verified: 0, unreadable: 0 });
      plugin.close();
      plugin = openKmsPlugin({ name: 'lab', socket: server.socket });
      server.trouble = { words: 'sealed' };
      const before = server.calls.length;
      // A plugin that refuses is an answer: the API server cannot read these values either.
      assert.deepEqual(await audit({ verify: 'all' }), { verified: 0, unreadable: 20 });
      assert.equal(server.calls.length - before, 20);
    });

    it('lets an audit tell values under an earlier key of the plugin', async () => {
      const reader = new MemoryReader([]);
      const put = async (name: string) => {
        const path = bytesFromText(`/registry/secrets/shop/${name}`);
        const { value } = await sealAtRest(path, bytesFromText('k8s\0'), configuration(), {
          kmsEncrypt: (_, bytes) => plugin.encrypt(bytes),
        });
        reader.put([path, value]);
      };
      await put('a-before');
      await put('b-before');
      server.keyId = 'test-kek-2';
      await put('c-after');
      const kmsKeyId: KmsKeyId = async (_, options) => (await plugin.status(options)).keyId;
      const audit = (options: AuditOptions) =>
        auditEncryption(reader, { configuration: configuration(), kmsDecrypt, ...options });
      const report = await audit({ kmsKeyId });
      assert.equal(report.stale, 2);
      const [finding, ...others] = report.findings.filter(({ code }) => /stale|KeyId/.test(code));
      assert.deepEqual(others, []);
      assert.deepEqual(
        [finding?.code, finding?.keyName, finding?.count, finding?.facts, finding?.examples.map(({ name }) => name)],
        ['earlierKeyId', 'lab', 2, { keyId: 'test-kek-2' }, ['a-before', 'b-before']],
      );
      const codes = async (options: AuditOptions) => (await audit(options)).findings.map(({ code }) => code);
      assert.ok((await codes({})).includes('severalKeyIds'));
      server.trouble = { words: 'sealed' };
      const silent = await audit({ kmsKeyId });
      assert.equal(silent.stale, 0);
      assert.ok(silent.findings.some(({ code }) => code === 'severalKeyIds'));
    });

    it('needs the plugin, and nothing else for other resources', async () => {
      await assert.rejects(sealAtRest(key, seed, configuration()), error => hasCode(error, 'encryption.kmsRequired'));
      const other = bytesFromText('/registry/configmaps/shop/card');
      assert.deepEqual(await sealAtRest(other, seed, configuration()), encryptAtRest(other, seed, configuration()));
    });
  });
});

/** Takes connections and says nothing that gRPC would understand. */
async function listen(socket: string): Promise<Server> {
  const server = createServer(connection => connection.destroy());
  await new Promise<void>(resolve => server.listen(socket, resolve));
  return server;
}
