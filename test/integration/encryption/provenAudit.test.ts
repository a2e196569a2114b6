/** What an audit must never pass: a fault beyond a sample, Secrets outside its policy, and a key that everyone has. */

import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { bytesFromText } from '#core/base/bytes';
import { encryptAtRest } from '#core/encryption/encryptAtRest';
import { parseEncryptionConfiguration } from '#core/encryption/parseEncryptionConfiguration';
import { runCommandLine } from '#test/support/commandLine';
import { type StartedEtcd, withEtcd } from '#test/support/etcd/withEtcd';
import { putTogether } from '#test/support/putTogether';
import { seededRandom } from '#test/support/seededRandom';
import { temporaryFolder } from '#test/support/temporaryFolder';

const secret = bytesFromText('{"apiVersion":"v1","kind":"Secret"}');
const ownKey = Buffer.alloc(32, 1);

async function writeConfiguration(provider: string, keys: readonly Buffer[], resource = 'secrets') {
  const named = keys.map(key => ({ name: key.equals(ownKey) ? 'own' : 'other', secret: key.toString('base64') }));
  const resources = [{ resources: [resource], providers: [{ [provider]: { keys: named } }, { identity: {} }] }];
  const text = JSON.stringify({ apiVersion: 'apiserver.config.k8s.io/v1', kind: 'EncryptionConfiguration', resources });
  const path = join(temporaryFolder(), 'encryption.json');
  await writeFile(path, text);
  const configuration = parseEncryptionConfiguration(text);
  return {
    option: `--encryption-configuration=${path}`,
    seal: (key: string) => ({ key, value: encryptAtRest(bytesFromText(key), secret, configuration).value }),
  };
}

function prepare({ etcd }: StartedEtcd) {
  const run = async (...args: string[]) => {
    const { code, stdout, stderr } = await runCommandLine([...args, `--endpoints=${etcd.endpoints}`]);
    return `${code} ${stdout}${stderr}`.replaceAll(/\s+/g, ' ');
  };
  return {
    put: (...puts: { key: string; value: Uint8Array }[]) => putTogether(etcd.endpoints[0] ?? '', puts),
    audit: (...args: string[]) => run('audit', ...args),
    health: (...args: string[]) => run('health', '--only=security', '--all', ...args),
  };
}

describe('an audit', function () {
  this.timeout(300_000);

  it('finds one Secret that its key does not decrypt among 50,000 @slow', () =>
    withEtcd({}, async started => {
      const { put, audit } = prepare(started);
      const { option, seal } = await writeConfiguration('aesgcm', [ownKey]);
      const keyAt = (index: number) => `/registry/secrets/shop/s${String(index).padStart(5, '0')}`;
      for (let from = 0; from < 50_000; from += 100) {
        await put(...Array.from({ length: 100 }, (_, index) => seal(keyAt(from + index))));
      }
      assert.match(await audit(option), /^0 /);

      const random = seededRandom(161);
      const codes: string[] = [];
      for (let round = 0; round < 5; round++) {
        const key = keyAt(random.below(50_000));
        // AES-GCM binds a value to its key in etcd.
        await put({ key, value: seal(`${key}x`).value });
        codes.push((await audit(option)).slice(0, 1));
        await put(seal(key));
      }
      assert.equal(codes.join(''), '11111');
    }));

  it('covers the Secrets beside any policy, unless the policy excludes them', () =>
    withEtcd({}, async started => {
      const { put, audit } = prepare(started);
      const { option, seal } = await writeConfiguration('aescbc', [ownKey], 'configmaps');
      await put(seal('/registry/configmaps/shop/web'), { key: '/registry/secrets/shop/db', value: secret });

      for (const policy of ['{"configmaps":["aescbc"]}', '{"configmaps":[],"*.apps":[]}', '{"*.":[]}']) {
        assert.match(await audit('--policy', policy), /^1 [^✓]*✕ Not encrypted: 1 Secret/, policy);
      }
      // The last two make the audit read all keys of the API server.
      for (const resource of ['configmaps', '*.', 'pods']) {
        const excluded = await audit('--policy', `{"${resource}":["aescbc"],"secrets":false}`, option);
        assert.match(excluded, /^0 [^✕]*Secrets were not audited, because the policy excludes them[^✕]*$/);
      }
      for (const policy of ['{"secrets":false}', '{"configmaps":false,"secrets":[]}']) {
        assert.match(await audit('--policy', policy), /^2 /, policy);
      }
    }));

  // Each is the example of a page of kubernetes.io.
  const published = [
    ['aescbc', 'secret is secure'],
    ['aesgcm', 'this is password'],
    ['secretbox', 'abcdefghijklmnopqrstuvwxyz123456'],
  ] as const;
  for (const [provider, text] of published) {
    it(`reports a key of ${provider} from the documentation of Kubernetes`, () =>
      withEtcd({}, async started => {
        const { put, audit, health } = prepare(started);
        const key = Buffer.from(text);
        const before = await writeConfiguration(provider, [key]);
        await put(before.seal('/registry/secrets/shop/db'));
        const used = await audit(before.option, '--all');
        assert.match(used, /^1 [^✓]*✕ Anyone can decrypt/);
        assert.doesNotMatch(used, /policy is met/);
        assert.ok(!used.includes(text) && !used.includes(key.toString('base64')));
        assert.match(await health(before.option), /▲ [^✓]*has a publicly known key: other/);

        const rotated = await writeConfiguration(provider, [ownKey, key]);
        assert.match(await audit(rotated.option), /^1 [^✓]*✕ Anyone can decrypt/);
        await put(rotated.seal('/registry/secrets/shop/db'));
        assert.match(await audit(rotated.option), /^0 [^✓✕]*▲ .*key other of \w+ v1 is publicly known/);
        const own = await writeConfiguration(provider, [ownKey]);
        assert.match(await audit(own.option), /^0 [^▲✕]*✓ Encrypted now/);
        assert.match(await health(own.option), /No key of the EncryptionConfiguration is an example/);
      }));
  }
});
