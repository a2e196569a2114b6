import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { bytesFromText } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { configurationWith, identityProvider, providerWith } from '#test/support/backupKeys';
import { runCommandLine } from '#test/support/commandLine';
import { type ControlPlane, startControlPlane } from '#test/support/controlPlane/startControlPlane';
import { temporaryFolder } from '#test/support/temporaryFolder';

const secrets = '/api/v1/namespaces/default/secrets';
const key = bytesFromText('/registry/secrets/default/a');

/** The providers of the API server, one after the other. The Secret is written again after each change. */
const stages: Readonly<Record<string, readonly object[]>> = {
  plaintext: [identityProvider],
  'one-and-identity': [providerWith('aescbc', ['one']), identityProvider],
  'two-and-one': [providerWith('aescbc', ['two', 'one'])],
  'two-with-a-new-secret': [providerWith('aescbc', ['two'], 'new')],
};

describe('snapshot check, with a real API server', function () {
  this.timeout(600_000);
  let plane: ControlPlane;
  let store: EtcdStore;
  let folder: string;

  before(async () => {
    folder = temporaryFolder();
    await writeFile(join(folder, 'keys.json'), configurationWith([identityProvider]));
    plane = await startControlPlane({ encryptionConfiguration: join(folder, 'keys.json') });
    store = await openEtcd({ endpoints: plane.etcd.endpoints });
  });
  after(async () => {
    store?.close();
    await plane?.stop();
  });

  async function isAccepted(value: Uint8Array): Promise<boolean> {
    await store.put(key, value);
    return plane.api.get(`${secrets}/a`).then(Boolean, error => {
      assert.match(String(error), /returned 500/);
      return false;
    });
  }

  it('passes the keys of a backup only if the API server reads its Secret', async () => {
    const saved = new Map<string, Uint8Array>();
    const wrong: string[] = [];
    for (const [stage, providers] of Object.entries(stages)) {
      await store.delete(key);
      await plane.whileStopped(() => writeFile(join(folder, 'keys.json'), configurationWith(providers)));
      await plane.api.create(secrets, { metadata: { name: 'a' }, stringData: { stage } });
      const { keyValues } = await store.range({ key });
      saved.set(stage, keyValues[0]?.value ?? assert.fail());
      await plane.etcd.etcdctl(['snapshot', 'save', join(folder, `${stage}.db`)]);

      const check = async (backup: string, option: string) => {
        const { code, stdout } = await runCommandLine(['snapshot', 'check', `${backup}.db`, option], {}, folder);
        return { passes: code === 0, isGreen: /Encryption keys +✓/.test(stdout) };
      };
      const opinions = [];
      for (const [backup, value] of saved) {
        const byFile = await check(backup, '--encryption-configuration=keys.json');
        const byCluster = await check(backup, `--endpoints=${plane.etcd.endpoints}`);
        opinions.push({ backup, value, byFile, byCluster });
      }
      for (const { backup, value, byFile, byCluster } of opinions) {
        const accepts = await isAccepted(value);
        // Without keys, a new secret below an old name cannot be noticed.
        const hasSameName = backup.startsWith('two') && stage.startsWith('two');
        if (byFile.passes !== accepts || byFile.isGreen !== accepts) {
          wrong.push(`${backup} with the configuration of ${stage}`);
        }
        const claimsTooMuch = !accepts && (byCluster.isGreen || (byCluster.passes && !hasSameName));
        if (claimsTooMuch || (backup === stage && !byCluster.passes)) {
          wrong.push(`${backup} with the cluster at ${stage}`);
        }
      }
    }
    assert.deepEqual(wrong, []);
  });
});
