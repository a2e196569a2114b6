import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { readKeyFile } from '#capabilities/encryption/shared/readConfiguration';
import { EtcdscopeError } from '#core/base/errors';
import { runCommandLine } from '#test/support/commandLine';
import { generateVariations } from '#test/support/configurationVariations';
import { createConfigurationJudge } from '#test/support/controlPlane/configurationJudge';
import { findApiServer, releaseUnderTest } from '#test/support/controlPlane/findKubernetes';
import { type ControlPlane, startControlPlane } from '#test/support/controlPlane/startControlPlane';
import type { AnyObject } from '#test/support/recordedIncidents';
import { temporaryFolder } from '#test/support/temporaryFolder';

const seed = 162;
const combinations = 40;
/** Each part has about 100 variations, and takes a minute. */
const parts = 3;

/** Returns why a file does not count as one that an API server loads; undefined if it does. */
async function findOurRefusal(path: string): Promise<string | undefined> {
  try {
    const { kind } = await readKeyFile(path);
    return kind === 'configuration' ? undefined : kind;
  } catch (error) {
    assert.ok(error instanceof EtcdscopeError, String(error));
    return error.facts.reason?.toString() ?? error.code;
  }
}

describe(`variations of an EncryptionConfiguration, with the API server ${releaseUnderTest}`, function () {
  this.timeout(600_000);

  for (let part = 0; part < parts; part++) {
    it(`are accepted if and only if the API server loads them, part ${part + 1}`, async () => {
      const folder = temporaryFolder();
      const judge = await createConfigurationJudge(await findApiServer(), folder);
      const path = join(folder, 'keys.yaml');
      const all = generateVariations(seed, join(folder, 'kms.sock'), combinations);
      const variations = all.filter((_, index) => index % parts === part);
      const disagreements: string[] = [];
      let loaded = 0;
      for (const { name, bytes } of variations) {
        await writeFile(path, bytes);
        const [theirs, ours] = await Promise.all([judge(path), findOurRefusal(path)]);
        loaded += Number(theirs === undefined);
        if ((theirs === undefined) !== (ours === undefined)) {
          disagreements.push(`${name}: API server ${theirs ?? 'loads'}; etcdscope ${ours ?? 'accepts'}`);
        }
      }
      assert.deepEqual(disagreements, []);
      assert.ok(loaded > variations.length / 4 && loaded < variations.length * 0.75, `${loaded} were loaded`);
    });
  }
});

describe('the files of Talos, with an API server that has the configuration that Talos makes of them', function () {
  this.timeout(300_000);
  const [box, aes, foreign] = ['box', 'aes', 'foreign'].map(text => createHash('sha256').update(text).digest('base64'));
  const secrets = '/api/v1/namespaces/default/secrets';
  const machine = 'version: v1alpha1\nmachine: {type: controlplane}\n';
  const resources = `[{resources: [secrets], providers: [
    {secretbox: {keys: [{name: key2, secret: ${box}}]}}, {aescbc: {keys: [{name: key1, secret: ${aes}}]}}, {identity: {}}]}]`;
  const files = {
    rendered: `apiVersion: v1\nkind: EncryptionConfig\nresources: ${resources}`,
    machine: `${machine}cluster: {aescbcEncryptionSecret: ${aes}, secretboxEncryptionSecret: ${box}}`,
    documents: `${machine}---\napiVersion: v1alpha1\nkind: KubeEtcdEncryptionConfig\nconfig:\n  resources: ${resources}`,
    bundle: `secrets: {secretboxencryptionsecret: ${box}}`,
  };
  let plane: ControlPlane;
  let folder: string;

  before(async () => {
    folder = temporaryFolder();
    await writeFile(join(folder, 'server.yaml'), files.rendered);
    plane = await startControlPlane({ encryptionConfiguration: join(folder, 'server.yaml') });
    await plane.api.create(secrets, { metadata: { name: 'db' }, stringData: { password: 'right' } });
  });
  after(() => plane?.stop());

  async function run(keyFile: string, ...words: readonly string[]) {
    await writeFile(join(folder, 'keys.yaml'), keyFile);
    const options = [`--endpoints=${plane.etcd.endpoints}`, '--encryption-configuration=keys.yaml'];
    return runCommandLine([...words, ...options], {}, folder);
  }

  function put(keyFile: string, name: string) {
    const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name, namespace: 'default' }, data: { a: 'Yg==' } };
    return run(keyFile, 'put', `/registry/secrets/default/${name}`, JSON.stringify(secret), '--yes');
  }

  for (const [name, text] of Object.entries(files)) {
    it(`read its Secrets, and write with its key: ${name}`, async () => {
      const got = await run(text, 'get', 'secret/db', '-n', 'default', '-o', 'json');
      assert.equal(JSON.parse(got.stdout).data.password, btoa('right'), got.stderr);
      const written = await put(text, name);
      assert.equal(written.code, 0, written.stderr);
      const read: AnyObject = await plane.api.get(`${secrets}/${name}`);
      assert.deepEqual(read.data, { a: 'Yg==' });
      const stored = await plane.etcd.etcdctl(['get', `/registry/secrets/default/${name}`, '--print-value-only']);
      assert.ok(stored.startsWith('k8s:enc:secretbox:v1:key2:'));
      assert.equal((await run(text, 'audit')).code, 0);
    });
  }

  it('write nothing if they are of a different cluster, whose key has the same name', async () => {
    const others = [
      `secrets: {secretboxencryptionsecret: ${foreign}}`,
      `secrets: {aescbcencryptionsecret: ${foreign}}`,
    ];
    for (const text of others) {
      const { code, stdout, stderr } = await put(text, 'foreign');
      assert.notEqual(code, 0, stdout + stderr);
      assert.match(stdout + stderr, /belong to a different cluster|No stored object uses this key/);
      assert.equal(await plane.etcd.etcdctl(['get', '/registry/secrets/default/foreign']), '');
    }
  });
});
