import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { bytesFromText, concatBytes } from '#core/base/bytes';
import { createEncryptionConfiguration } from '#core/encryption/createEncryptionConfiguration';
import { encryptAtRest } from '#core/encryption/encryptAtRest';
import { parseEncryptionConfiguration } from '#core/encryption/parseEncryptionConfiguration';
import { type Ended, type Environment, runCommandLine } from '#test/support/commandLine';
import { withEtcd } from '#test/support/etcd/index';
import { temporaryFolder } from '#test/support/temporaryFolder';

const plaintext = bytesFromText('{"kind":"Secret","apiVersion":"v1"}');

const run = (args: readonly string[], environment?: Environment) => runCommandLine(['audit', ...args], environment);

/** Returns the report as one line, because it is wrapped. */
const textOf = ({ stdout }: Ended) => stdout.replace(/\s+/g, ' ');

describe('the audit in a pipeline', function () {
  this.timeout(60_000);
  let folder: string;

  beforeEach(() => {
    folder = temporaryFolder();
  });

  it('ends with 0 if the policy is met, and 1 if it is not, for a cluster and for a snapshot', () =>
    withEtcd({}, async ({ etcd, open }) => {
      const store = await open();
      const { text } = createEncryptionConfiguration();
      const configuration = join(folder, 'encryption.yaml');
      await writeFile(configuration, text);
      const key = bytesFromText('/registry/secrets/shop/db');
      await store.put(key, encryptAtRest(key, plaintext, parseEncryptionConfiguration(text)).value);
      const environment = { ETCDCTL_ENDPOINTS: etcd.endpoints.join() };
      const policy = ['--policy', '{"secrets":["secretbox"]}'];

      const met = await run([...policy, '--encryption-configuration', configuration], environment);
      assert.deepEqual([met.code, met.stderr], [0, '']);
      assert.match(textOf(met), /Encrypted now: 1 Secret\..*The policy is met\./);

      await store.put(bytesFromText('/registry/secrets/shop/web'), plaintext);
      const report = join(folder, 'report.json');
      const violated = await run([...policy, '-o', 'json', '--out', report], environment);
      assert.equal(violated.code, 1);
      const { policy: result } = JSON.parse(await readFile(report, 'utf8')).report;
      assert.deepEqual([result.isMet, result.rules[0].violations], [false, 1]);

      const snapshot = join(folder, 'backup.db');
      await etcd.etcdctl(['snapshot', 'save', snapshot]);
      const ofFile = await run([...policy, '--snapshot', snapshot]);
      assert.deepEqual([ofFile.code, ofFile.stderr], [1, '']);
      assert.match(textOf(ofFile), /Not encrypted: 1 of 2 Secrets\..*The policy is not met\./);
    }));

  it('does not call the policy violated by rotated keys of k3s, with or without an earlier configuration', () =>
    withEtcd({}, async ({ etcd, open }) => {
      const store = await open();
      const label = bytesFromText('k8s:enc:aescbc:v1:aescbckey-2026-12-22T07:10:00Z:');
      for (let blocks = 3; blocks < 23; blocks++) {
        const value = concatBytes(label, new Uint8Array(randomBytes(16 * blocks)));
        await store.put(bytesFromText(`/registry/secrets/shop/${blocks}`), value);
      }
      const environment = { ETCDCTL_ENDPOINTS: etcd.endpoints.join() };
      const policy = ['--policy', '{"secrets":["aescbc"]}'];
      const met = await run(policy, environment);
      assert.deepEqual([met.code, met.stderr], [0, '']);
      const configuration = join(folder, 'encryption.yaml');
      await writeFile(configuration, createEncryptionConfiguration({ provider: 'aescbc', keyName: 'aescbckey' }).text);
      const unproven = await run([...policy, '--encryption-configuration', configuration], environment);
      assert.equal(unproven.code, 1);
      assert.match(textOf(unproven), /The policy could not be confirmed: there are objects that cannot be read/);
      const [advice = ''] = unproven.stdout.split('Only if the key is lost for good');
      assert.doesNotMatch(advice, /corrupted|truncated|delete (it|the|them)/i);
    }));

  it('finds the Secrets of a second API server, whatever else is in etcd @slow', () =>
    withEtcd({}, async ({ etcd, open }) => {
      const store = await open();
      const { text } = createEncryptionConfiguration();
      const key = bytesFromText('/registry/secrets/shop/db');
      await store.put(key, encryptAtRest(key, plaintext, parseEncryptionConfiguration(text)).value);
      const others = Array.from({ length: 12 }, (_, index) => `/app-${index}/config/a`);
      for (const name of [...others, '/clusters/east/secrets/shop/web']) {
        await store.put(bytesFromText(name), plaintext);
      }
      const namespace = bytesFromText('{"kind":"Namespace","apiVersion":"v1"}');
      await store.put(bytesFromText('/clusters/east/namespaces/default'), namespace);
      const audit = (...args: readonly string[]) =>
        run(['--policy', '{"secrets":[]}', ...args], { ETCDCTL_ENDPOINTS: etcd.endpoints.join() });
      const both = await audit();
      assert.equal(both.code, 1);
      assert.match(textOf(both), /Not encrypted: 1 of 2 Secrets\..*The policy is not met\./);
      assert.equal((await audit('--etcd-prefixes', 'registry')).code, 0);
      assert.equal((await audit('--etcd-prefixes', '/clusters/east/')).code, 1);
      // What is left of an old cluster can be Secrets alone.
      await store.deletePrefix(bytesFromText('/clusters/east/'));
      await store.put(bytesFromText('/old/secrets/shop/web'), plaintext);
      assert.match(textOf(await audit()), /Not encrypted: 1 of 2 Secrets\..*The policy is not met\./);
    }));

  it('ends with 1 if there is no violation, but not everything could be checked', () =>
    withEtcd({}, async ({ etcd, open }) => {
      await (await open()).put(bytesFromText('/registry/configmaps/shop/db'), plaintext);
      const environment = { ETCDCTL_ENDPOINTS: etcd.endpoints.join() };
      const { code, stdout } = await run(['--policy', '{"deployments":[]}'], environment);
      assert.equal(code, 1);
      assert.match(stdout, /No violation was found, but not everything could be checked\./);
      const empty = await run(['--policy', '{"secrets":[]}'], environment);
      assert.equal(empty.code, 1);
      assert.match(textOf(empty), /No Kubernetes Secrets were found.* check that the API servers use this etcd/);
    }));

  it('says why the report was not written, and still ends with 1 after a violation', () =>
    withEtcd({}, async ({ etcd, open }) => {
      await (await open()).put(bytesFromText('/registry/secrets/shop/db'), plaintext);
      const audit = (report: string) =>
        run(['--policy', '{"secrets":[]}', '--out', report], { ETCDCTL_ENDPOINTS: etcd.endpoints.join() });
      const missing = join(folder, 'none', 'report.json');
      const early = await audit(missing);
      assert.deepEqual([early.code, early.stdout], [2, ''], 'it does not audit first');
      assert.match(early.stderr, /^.*report\.json cannot be written, because its folder does not exist\. .*\n$/);
      const late = await audit(join(folder, 'r'.repeat(300)));
      assert.equal(late.code, 1);
      assert.match(late.stderr, / cannot be written \(E[A-Z]+\)\.\n$/);
    }));

  it('ends with 1 if a Secret can still be read in an older revision', () =>
    withEtcd({}, async ({ etcd, open }) => {
      const store = await open();
      const key = bytesFromText('/registry/secrets/shop/db');
      await store.put(key, plaintext);
      const { text } = createEncryptionConfiguration();
      await store.put(key, encryptAtRest(key, plaintext, parseEncryptionConfiguration(text)).value);
      const { code, stdout } = await run(['--policy', '{"secrets":[]}'], { ETCDCTL_ENDPOINTS: etcd.endpoints.join() });
      assert.equal(code, 1);
      assert.match(stdout, /The policy is not met: older revisions can still be read in plaintext\./);
    }));

  it('ends with 1 for a snapshot that was changed after it was saved', () =>
    withEtcd({}, async ({ etcd, open }) => {
      await (await open()).put(bytesFromText('/registry/secrets/shop/db'), plaintext);
      const snapshot = join(folder, 'backup.db');
      await etcd.etcdctl(['snapshot', 'save', snapshot]);
      const bytes = (await readFile(snapshot)).toString('latin1').replaceAll('/secrets/', '/tecrets/');
      await writeFile(snapshot, bytes, 'latin1');
      const { code, stdout } = await run(['--policy', '{"secrets":[]}', '--snapshot', snapshot]);
      assert.equal(code, 1);
      assert.match(stdout, /No violation was found/);
      assert.match(stdout, /The snapshot is corrupted, or was changed after it was saved/);
    }));

  it('ends with 2 and one sentence after an error', async () => {
    const wrong = await run(['--policy', 'secrets']);
    assert.deepEqual([wrong.code, wrong.stdout], [2, '']);
    assert.match(wrong.stderr, /^--policy is not valid\./);
    const missing = await run(['--policy', '{"secrets":[]}', '--snapshot', join(folder, 'none.db')]);
    assert.equal(missing.code, 2);
    assert.equal(missing.stderr, `${join(folder, 'none.db')} does not exist.\n`);
    // Before it reaches for a cluster.
    const unconfigured = await run([
      '--policy',
      '{"secrets":[]}',
      '--encryption-configuration',
      join(folder, 'none.yaml'),
    ]);
    assert.deepEqual([unconfigured.code, unconfigured.stderr], [2, `${join(folder, 'none.yaml')} does not exist.\n`]);
    const folderInstead = await run(['--policy', '{"secrets":[]}', '--encryption-configuration', folder]);
    assert.equal(folderInstead.stderr, `${folder} is not a file.\n`);
    const broken = join(folder, 'broken.yaml');
    await writeFile(broken, 'kind: Pod\n');
    const wrongKind = await run(['--policy', '{"secrets":[]}', '--encryption-configuration', broken]);
    assert.equal(wrongKind.code, 2);
    assert.match(wrongKind.stderr, /^The file has no EncryptionConfiguration .*\n$/);
  });
});
