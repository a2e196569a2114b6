import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { auditCapability } from '#capabilities/encryption/index';
import { bytesFromText } from '#core/base/bytes';
import { encryptAtRest } from '#core/encryption/encryptAtRest';
import { parseEncryptionConfiguration } from '#core/encryption/parseEncryptionConfiguration';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { runCommandLine } from '#test/support/commandLine';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { runToAnswer } from '#test/support/runInTest';
import { sourceOver } from '#test/support/sources';
import { temporaryFolder } from '#test/support/temporaryFolder';

const aescbc = { aescbc: { keys: [{ name: 'one', secret: Buffer.alloc(32, 1).toString('base64') }] } };
const identity = { identity: {} };
const encrypting = (...resources: string[]) => ({ resources, providers: [aescbc, identity] });
const exempting = (...resources: string[]) => ({ resources, providers: [identity, aescbc] });

function configurationText(resources: readonly object[]): string {
  return JSON.stringify({ apiVersion: 'apiserver.config.k8s.io/v1', kind: 'EncryptionConfiguration', resources });
}

async function writeConfiguration(entries: readonly object[]): Promise<string> {
  const path = join(temporaryFolder(), 'encryption.json');
  await writeFile(path, configurationText(entries));
  return path;
}

describe('the audit of what an EncryptionConfiguration encrypts', function () {
  this.timeout(60_000);
  let etcd: RunningEtcd;
  let store: EtcdStore;

  before(async () => {
    etcd = await startEtcd({});
    store = await openEtcd({ endpoints: etcd.endpoints });
    const object = bytesFromText('{"kind":"Thing","apiVersion":"v1"}');
    const everything = parseEncryptionConfiguration(configurationText([encrypting('*.*')]));
    const secret = bytesFromText('/registry/secrets/shop/db');
    await store.put(secret, encryptAtRest(secret, object, everything).value);
    for (const path of [
      'apiextensions.k8s.io/customresourcedefinitions/unused.auth.example.io',
      'auth.example.io/tokens/shop/a',
      'auth.example.io/tokens/shop/b',
      'configmaps/shop/web',
      'deployments/shop/web',
      'health',
      'ingress/shop/web',
      'masterleases/10.0.0.1',
      'minions/worker-1',
      'ranges/serviceips',
      'services/specs/shop/web',
    ]) {
      await store.put(bytesFromText(`/registry/${path}`), object);
    }
    await store.put(bytesFromText('/aggregated/wardle.example.io/flunders/shop/a'), object);
  });
  after(async () => {
    store?.close();
    await etcd?.stop();
  });

  async function audit(entries: readonly object[], ...args: string[]) {
    const options = ['--endpoints', etcd.endpoints.join(), '--encryption-configuration'];
    const { code, stdout } = await runCommandLine(['audit', ...options, await writeConfiguration(entries), ...args]);
    return { code, text: stdout.replace(/\s+/g, ' ') };
  }

  it('advises identity, and no deletion, for plaintext that the configuration cannot read', async () => {
    const { text } = await audit([encrypting('secrets'), { resources: ['configmaps'], providers: [aescbc] }], '--all');
    assert.match(text, /The objects are intact\. Add identity as the last provider/);
    assert.doesNotMatch(text, /last resort|delete the object/);
  });

  for (const [name, headline] of [
    ['tokens.auth.example.io', '2 objects of tokens.auth.example.io.'],
    ['*.auth.example.io', '2 objects of tokens.auth.example.io.'],
    ['configmaps', '1 ConfigMap.'],
    ['configmaps.', '1 ConfigMap.'],
    ['*.apps', '1 object of deployments.apps.'],
    ['services', '1 object of services.'],
    ['nodes', '1 object of nodes.'],
    ['ingresses.networking.k8s.io', '1 object of ingresses.networking.k8s.io.'],
    ['*.', '1 ConfigMap. Other resources have 2 objects in plaintext.'],
    ['*.*', 'Other resources have 7 objects in plaintext.'],
  ] as const) {
    it(`finds the plaintext that ${name} covers`, async () => {
      const { code, text } = await audit([encrypting('secrets'), encrypting(name)]);
      assert.equal(code, 1);
      assert.match(text, /^✕ Not encrypted: .*The policy is not met\./);
      assert.ok(text.includes(headline), text);
    });
  }

  it('accepts plaintext that an earlier entry exempts, and records that API servers never encrypt', async () => {
    const { code, text } = await audit([exempting('configmaps', 'services', 'nodes'), encrypting('*.')]);
    assert.equal(code, 0, text);
  });

  it('adds the configuration to a policy, and does not weaken the policy', async () => {
    const added = await audit([encrypting('secrets', 'configmaps')], '--policy', '{"secrets":["aescbc"]}');
    assert.match(added.text, /^✕ Not encrypted: 1 ConfigMap\..*The policy is not met\./);
    const stricter = await audit([encrypting('secrets')], '--policy', '{"secrets":["kms v2"]}');
    assert.match(stricter.text, /Not as the policy requires: 1 Secret\./);
  });

  for (const name of ['token.auth.example.io', '*.auth.example.com', '*.app', 'ingress.networking.k8s.io']) {
    it(`does not call a policy with ${name} met, which matches no resource`, async () => {
      const { code, text } = await audit([encrypting('secrets')], '--policy', `{"secrets":[],"${name}":[]}`);
      assert.equal(code, 1);
      assert.doesNotMatch(text, /policy is met/);
      assert.ok(text.includes(`No resource was found for ${name}.`), text);
    });
  }

  it('accepts a resource that exists and has no objects', async () => {
    const policy = '{"secrets":[],"unused.auth.example.io":[],"*.batch":[]}';
    const { code, text } = await audit([encrypting('secrets')], '--policy', policy);
    assert.equal(code, 0, text);
  });

  for (const name of ['deployments', 'token.auth.example.io', 'flunders.wardle.example.io', '*.wardle.example.io']) {
    it(`does not meet a configuration with ${name}, whose objects can be elsewhere`, async () => {
      const { code, text } = await audit([encrypting('secrets'), encrypting(name)]);
      assert.equal(code, 1, text);
      assert.doesNotMatch(text, /policy is met/);
      assert.ok(text.includes(`No resource was found for ${name}.`), text);
    });
  }

  it('only warns about an API group that the cluster does not have, because clusters share configurations', async () => {
    const { code, text } = await audit([encrypting('secrets', 'routes.absent.example.io')]);
    assert.equal(code, 0, text);
    assert.match(text, /▲ Encrypted now: 1 \w+\. No resource was found for routes.absent.example.io\./);
  });

  it('covers the configuration that a tab was given after its scope was planned', async () => {
    const configurationFile = await writeConfiguration([encrypting('secrets', 'configmaps')]);
    const request = { connectionId: 'lab', prefixes: [bytesFromText('/registry/secrets/')], configurationFile };
    const { result, report } = await runToAnswer(auditCapability, sourceOver(store), { request }, { medium: 'tab' });
    assert.deepEqual([result.outcome, report.verdict.sentence], ['violated', 'Not encrypted: 1 ConfigMap.']);
  });
});
