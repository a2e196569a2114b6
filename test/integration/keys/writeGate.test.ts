import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { ClusterChange } from '#capabilities/clusterChange';
import { type ChangedCluster, writableCluster } from '#capabilities/keys/shared/changedCluster';
import { keyMove } from '#capabilities/keys/shared/keyMoves';
import { singleWrite } from '#capabilities/keys/shared/undoableWrite';
import { undoChange } from '#capabilities/keys/undoChange';
import { clusterSource } from '#capabilities/source';
import { bytesFromText, emptyBytes } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { recordFields } from '#core/keyspace/keyRecord';
import { FormerStates } from '#core/writes/formerStates';
import { applyNow } from '#test/support/applyNow';
import { runCommandLine } from '#test/support/commandLine';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/startEtcd';
import { type SealedValues, sealedValues } from '#test/support/sealedValues';

const json = (object: object) => bytesFromText(JSON.stringify(object));
const core = (kind: string, metadata: object, rest: object = {}) =>
  json({ apiVersion: 'v1', kind, metadata: { name: 'a', namespace: 'shop', uid: 'u', ...metadata }, ...rest });
const service = (name: string, clusterIP: string, nodePort: number, namespace = 'shop') =>
  core(
    'Service',
    { name, namespace },
    { spec: { type: 'NodePort', clusterIP, ports: [{ port: 80, targetPort: 80, protocol: 'TCP', nodePort }] } },
  );
const deleted = { deletionTimestamp: '2026-01-01T00:00:00Z' };
const secretKey = '/registry/secrets/shop/a';
const withRetiredKey = bytesFromText(`k8s:enc:aescbc:v1:retired:${'x'.repeat(48)}`);

const ofService = { key: '/registry/services/specs/shop/a', value: service('a', '10.0.0.2', 30002) };
/** What the review would have stopped. test/host/keys/everyWriter.test.ts offers such values to each writer. */
const writtenPastIt = {
  [secretKey]: withRetiredKey,
  [ofService.key]: service('a', '10.0.0.2', 30001),
  '/registry/configmaps/gone/a': core('ConfigMap', { namespace: 'gone' }),
  '/registry/example.com/widgets/shop/a': core('Widget', {}, { apiVersion: 'example.com/v1' }),
  '/registry/example.com/gadgets/shop/a': core('Gadget', {}, { apiVersion: 'example.com/v1' }),
  '/registry/configmaps/shop/a': core('ConfigMap', deleted),
};

describe('the gate for writes', function () {
  this.timeout(60_000);
  let etcd: RunningEtcd;
  let store: EtcdStore;
  let sealed: SealedValues;
  let cluster: ChangedCluster;

  before(async () => {
    [etcd, sealed] = await Promise.all([startEtcd(), sealedValues()]);
    store = await openEtcd({ endpoints: etcd.endpoints });
    await reset();
    const configuration = { id: sealed.connectionId, name: 'test', endpoints: etcd.endpoints };
    cluster = await writableCluster(clusterSource(configuration, store), sealed);
  });
  after(async () => {
    store?.close();
    await Promise.all([etcd?.stop(), sealed?.stop()]);
  });
  const put = (key: string, value: Uint8Array) => store.put(bytesFromText(key), value);
  const reset = async () => {
    await store.deletePrefix(emptyBytes);
    for (const name of ['kube-system', 'default', 'shop', 'shop-prod']) {
      await put(`/registry/namespaces/${name}`, core('Namespace', { name, namespace: undefined }));
    }
    const definition = { apiVersion: 'apiextensions.k8s.io/v1', spec: { versions: [{ name: 'v2' }] } };
    await put(
      '/registry/apiextensions.k8s.io/customresourcedefinitions/gadgets.example.com',
      core('CustomResourceDefinition', {}, definition),
    );
    await put('/registry/services/specs/shop/holder', service('holder', '10.0.0.1', 30001));
  };
  beforeEach(reset);

  const runWithoutKeys = async (line: string) => {
    const { code, stdout, stderr } = await runCommandLine([...line.split(' '), `--endpoints=${etcd.endpoints}`]);
    return `${code} ${stdout} ${stderr}`.replaceAll(/\s+/g, ' ');
  };
  const run = (line: string) => runWithoutKeys(`${line} --encryption-configuration=${sealed.file}`);
  const restore = (what: string, revision: bigint) => `restore ${what} --revision=${revision} --wait=0 --yes`;
  const fileWith = async (content: Uint8Array) => {
    const path = join(dirname(sealed.file), 'value');
    await writeFile(path, content);
    return path;
  };
  const confirm = async (change: ClusterChange) => (await applyNow(change))?.sentence ?? change.question;
  const planMove = async ({ key, value }: { key: Uint8Array; value: Uint8Array }, isCopy: boolean) => {
    await put('/aside', value);
    return keyMove(cluster, { from: bytesFromText('/aside'), to: key, isPrefix: false, isCopy }, {});
  };

  it('keeps a prefix inside the namespace of -n', async () => {
    const other = '/registry/configmaps/shop-prod/a';
    await put('/registry/configmaps/shop/a', core('ConfigMap', {}));
    const { revision } = await put(other, core('ConfigMap', { namespace: 'shop-prod' }));
    const last = await put(other, core('ConfigMap', { namespace: 'shop-prod' }, { data: { a: 'b' } }));
    const scope = '/registry/configmaps/shop --prefix -n shop';
    assert.match(await run(`delete ${scope} --yes`), /^0 .*Deleted 1 key/);
    assert.match(await run(restore(scope, revision)), /^0 .*Created again: 1 key/);
    assert.equal((await store.get(bytesFromText(other)))?.modRevision, last.revision);
  });

  it('writes the other keys and fails, and writes all only on request', async () => {
    await put(secretKey, withRetiredKey);
    const other = '/registry/secrets/shop/b';
    const { revision } = await put(other, sealed.seal(bytesFromText(other), core('Secret', { name: 'b' }), 'one'));
    await store.deletePrefix(bytesFromText('/registry/secrets/'));
    const command = restore('/registry/secrets/ --prefix', revision);
    assert.match(await run(command), /^1 .*Created again: 1 key.*NOT WRITTEN/);
    assert.match(await run(`${command} --skip-validation`), /▲ .*1 key.*cannot decrypt/);
  });

  it('takes the evidence of encryption from the history if no Secret is left', async () => {
    const key = bytesFromText(secretKey);
    const plaintext = await put(secretKey, core('Secret', {}));
    const retired = await put(secretKey, withRetiredKey);
    const last = await put(secretKey, sealed.seal(key, core('Secret', {}), 'one'));
    await store.delete(key);
    assert.match(
      await runWithoutKeys(restore(secretKey, plaintext.revision)),
      /^2 .*secrets that were deleted were encrypted/,
    );
    assert.match(await runWithoutKeys(restore(secretKey, retired.revision)), /^2 .*encryption key 'retired'/);
    assert.match(await runWithoutKeys(`${restore(secretKey, last.revision)} --dry-run`), /^0 /);
    // The configuration has the identity provider, and decrypts the deleted Secret.
    assert.match(await run(restore(secretKey, plaintext.revision)), /Restored/);
  });

  it('holds back a plaintext Secret if the history that could show encryption was compacted', async () => {
    const { revision } = await put('/registry/masterleases/10.0.0.9', core('Endpoints', {}));
    await etcd.etcdctl(['compact', String(revision)]);
    const command = `put ${secretKey} --file=${await fileWith(core('Secret', {}))} --yes`;
    assert.match(await runWithoutKeys(command), /^2 .*unknown whether this cluster encrypts secrets/);
    await put('/registry/secrets/shop/b', core('Secret', { name: 'b' }));
    await store.deletePrefix(bytesFromText('/registry/secrets/'));
    assert.match(await runWithoutKeys(command), /^0 Created/);
  });

  it("imports encrypted Secrets without a configuration only if they are the cluster's own", async () => {
    const seal = (name: string) => {
      const key = bytesFromText(`/registry/secrets/shop/${name}`);
      return { key, value: sealed.seal(key, core('Secret', { name }), 'one'), lease: 0n };
    };
    const stored = seal('stored');
    const deletedOne = seal('deleted');
    const foreign = seal('a');
    const dryRun = async (...records: (typeof stored)[]) => {
      const lines = records.map(record => `${JSON.stringify(recordFields(record))}\n`);
      return `import ${await fileWith(bytesFromText(lines.join('')))} --dry-run`;
    };
    await store.put(stored.key, stored.value);
    await store.put(deletedOne.key, deletedOne.value);
    await store.delete(deletedOne.key);
    assert.match(await runWithoutKeys(await dryRun(foreign)), /^2 .*may be a different one/);
    assert.match(await run(await dryRun(foreign)), /^0 /);
    assert.match(await runWithoutKeys(await dryRun(deletedOne)), /^0 /);
    assert.match(await runWithoutKeys(await dryRun(foreign, stored)), /^0 /);
  });

  it('warns about an object that loses its last finalizer', async () => {
    const key = '/registry/configmaps/shop/a';
    await put(key, core('ConfigMap', { ...deleted, finalizers: ['example.com/a'] }));
    const file = await fileWith(core('ConfigMap', deleted));
    assert.match(await runWithoutKeys(`put ${key} --file=${file} --yes`), /Wrote.*kubectl delete once more/);
  });

  it('gives a change without a review a writer that refuses values', async () => {
    const key = bytesFromText('/unreviewed');
    const write = (action: (writer: EtcdStore) => Promise<unknown>) =>
      applyNow({
        apply: async ({ writer }) => action(await writer(cluster)).then(() => ({ level: 'good', sentence: '' })),
      });
    await assert.rejects(
      write(writer => writer.put(key, key)),
      /without a review/,
    );
    await assert.rejects(
      write(writer => writer.writeTogether([{ key, value: key, expectedModRevision: 0n }])),
      /without a review/,
    );
    assert.equal(await store.get(key), undefined);
  });

  it('does not put a value that it cannot decrypt', async () => {
    assert.match(
      await runWithoutKeys(`put ${secretKey} --exact --file=${await fileWith(withRetiredKey)}`),
      /no EncryptionConfiguration was given/,
    );
  });

  it('accepts only the providers of the own resource, as an API server does', async () => {
    const file = JSON.parse(await readFile(sealed.file, 'utf8'));
    file.resources = [{ resources: ['secrets'], providers: file.resources[0].providers.slice(0, 1) }];
    const option = `--encryption-configuration=${await fileWith(json(file))}`;
    const map = '/registry/configmaps/shop/a';
    for (const [key, value] of [
      [secretKey, core('Secret', {})],
      [map, sealed.seal(bytesFromText(map), core('ConfigMap', {}), 'one')],
    ] as const) {
      const { revision } = await put(key, value);
      assert.match(await runWithoutKeys(`health --only=operation ${option}`), /^1 .*cannot decrypt 1 object/);
      await store.delete(bytesFromText(key));
      assert.match(await runWithoutKeys(`${restore(key, revision)} ${option}`), /^2 .*could no longer list/);
    }
  });

  it('objects if the stored Secrets are encrypted differently, whatever the configuration has', async () => {
    const secret = (keyName: 'one' | 'two') => sealed.seal(bytesFromText(secretKey), core('Secret', {}), keyName);
    const refusal = /^2 .*Nothing was written.*list secrets in any namespace/;
    const warning = /^1 .*▲ Restored.*list secrets in any namespace/;
    // The configuration writes with 'one'. For 'two', neither it nor a stored object speaks.
    for (const [stored, restored, expected] of [
      [secret('one'), secret('two'), refusal],
      [secret('two'), secret('one'), warning],
      [secret('one'), core('Secret', {}), warning],
    ] as const) {
      await put('/registry/secrets/shop/other', stored);
      const { revision } = await put(secretKey, restored);
      await store.delete(bytesFromText(secretKey));
      assert.match(await run(restore(secretKey, revision)), expected);
    }
  });

  it('holds back a plaintext Secret among encrypted ones, unless a configuration shows that it is readable', async () => {
    const other = '/registry/secrets/shop/other';
    await put(other, sealed.seal(bytesFromText(other), core('Secret', { name: 'other' }), 'one'));
    const { revision } = await put(secretKey, core('Secret', {}));
    await store.delete(bytesFromText(secretKey));
    assert.match(await runWithoutKeys(restore(secretKey, revision)), /^2 .*Nothing was written.*no identity provider/);
    assert.equal(await store.get(bytesFromText(secretKey)), undefined);
    assert.match(await runWithoutKeys(`${restore(secretKey, revision)} --skip-validation`), /▲ Restored/);
  });

  it('does not trust a configuration that cannot decrypt the stored Secrets', async () => {
    const other = '/registry/secrets/shop/other';
    const secret = sealed.seal(bytesFromText(secretKey), core('Secret', {}), 'one');
    const refusal = /^2 .*Nothing was written.*list secrets in any namespace/;
    // The cluster has rotated its key since the backup, or it has its own key with the same name.
    for (const [storedKeyName, restored] of [
      ['newer', secret],
      ['newer', core('Secret', {})],
      ['one', secret],
    ] as const) {
      await put(other, bytesFromText(`k8s:enc:aescbc:v1:${storedKeyName}:${'x'.repeat(48)}`));
      const { revision } = await put(secretKey, restored);
      await store.delete(bytesFromText(secretKey));
      assert.match(await run(restore(secretKey, revision)), refusal);
    }
    assert.match(await run(`put ${secretKey} --file=${await fileWith(core('Secret', {}))} --yes`), refusal);
    assert.equal(await store.get(bytesFromText(secretKey)), undefined);
  });

  it('compares objects with the definition that is written, and keeps its stored versions', async () => {
    const key = '/registry/apiextensions.k8s.io/customresourcedefinitions/widgets.example.com';
    const define = (name: string) =>
      put(
        key,
        core(
          'CustomResourceDefinition',
          {},
          {
            apiVersion: 'apiextensions.k8s.io/v1',
            spec: { group: 'example.com', versions: [{ name }] },
            status: { storedVersions: [name] },
          },
        ),
      );
    await define('v1');
    const { revision } = await put(
      '/registry/example.com/widgets/shop/a',
      core('Widget', {}, { apiVersion: 'other.io/v1' }),
    );
    await define('v2');
    assert.match(await run(restore(key, revision)), /^2 .*would lose a version/);
    await reset();
    assert.match(await run(restore('/registry/ --prefix', revision)), /^2 .*does not have its apiVersion/);
  });

  it('encrypts the first object of a resource if all others are encrypted', async () => {
    const namespace = bytesFromText('/registry/namespaces/shop');
    await store.put(namespace, sealed.seal(namespace, core('Namespace', {}), 'one'));
    const command = `put /registry/configmaps/shop/a --exact --file=${await fileWith(core('ConfigMap', {}))} --yes`;
    assert.match(await runWithoutKeys(command), /^2 .*would be plaintext/);
    assert.match(await run(`${command} --dry-run`), /^0 .*with the key 'one'/);
    assert.match(await run(command), /^0 Created /);
  });

  it('neither moves a namespace away from its objects, nor undoes its creation without a question', async () => {
    const key = bytesFromText('/registry/namespaces/shop');
    const move = await keyMove(cluster, { from: key, to: bytesFromText('/aside'), isPrefix: false, isCopy: false }, {});
    assert.match(await confirm(move), /still has objects.*shop\/holder/);
    const { value, modRevision: revision } = (await store.get(key)) ?? assert.fail();
    const confirmRemarks = async (lines: readonly string[]) => assert.fail(lines.join());
    const target = { ...cluster, states: new FormerStates(), connect: async () => cluster, confirmRemarks };
    await assert.rejects(applyNow(undoChange(target, singleWrite(key, { value, revision }))), /still has objects/);
    assert.ok(await store.get(key));
  });

  it('checks again right before it writes', async () => {
    const key = bytesFromText(ofService.key);
    const change = await planMove({ key, value: ofService.value }, true);
    await put('/registry/services/specs/shop/faster', service('faster', '10.0.0.2', 30003));
    await assert.rejects(confirm(change), { code: 'key.newHazard' });
    assert.equal(await store.get(key), undefined);
  });

  it('refuses two new Services with one address', async () => {
    await put('/registry/services/specs/default/a', service('a', '10.0.0.2', 30002, 'default'));
    const { revision } = await put('/registry/services/specs/default/b', service('b', '10.0.0.2', 30003, 'default'));
    await store.deletePrefix(bytesFromText('/registry/services/specs/default/'));
    assert.match(await run(restore('/registry/ --prefix', revision)), /NOT WRITTEN.*default\/a' has 10\.0\.0\.2/);
  });

  it('is followed by health and leftovers, which find what was written past it', async () => {
    for (const [key, value] of Object.entries(writtenPastIt)) {
      await put(key, value);
    }
    const health = await run('health --only=operation');
    assert.match(
      health,
      /^1 .*✕ The EncryptionConfiguration cannot decrypt 1 object.*secrets\/shop\/a.*retired.*add the missing key/,
    );
    assert.match(health, /namespace that does not exist: gone.*same address or node port/);
    assert.match(health, /gadgets\/shop\/a.*lacks the version v1/);
    const leftovers = await run('leftovers');
    assert.match(
      leftovers,
      /^1 .*cannot decrypt 1 object.*2 Services have.*30001.*kubectl create namespace.*No finalizer is left/,
    );
    assert.doesNotMatch(leftovers, /deleted Pod|could not be checked/);
    assert.doesNotMatch(await runWithoutKeys('health'), /cannot decrypt/);

    const good = sealed.seal(bytesFromText(secretKey), core('Secret', {}), 'one');
    assert.match(await run(`put ${secretKey} --exact --file=${await fileWith(good)} --yes`), /Wrote/);
    assert.doesNotMatch(await run('health'), /cannot decrypt/);
  });

  it('says what the deletion of a namespace or a Service leaves', async () => {
    assert.match(await run('delete ns shop'), /^2 .*still has objects/);
    assert.match(await run('delete svc holder -n shop'), /stay taken for some minutes/);
    await etcd.etcdctl(['del', '/registry/services/specs/shop/holder']);
    assert.match(await run('delete ns shop'), /evictions and token requests in it fail/);
  });
});
