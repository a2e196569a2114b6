import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { ClusterChange } from '#capabilities/clusterChange';
import { type ChangedCluster, writableCluster } from '#capabilities/keys/shared/changedCluster';
import { keyMove } from '#capabilities/keys/shared/keyMoves';
import { writesOfUndo } from '#capabilities/keys/shared/plannedWrites';
import { singleWrite } from '#capabilities/keys/shared/undoableWrite';
import { replacementChange } from '#capabilities/search/replacementChange';
import { clusterSource } from '#capabilities/source';
import { reviewWrite } from '#capabilities/values/shared/reviewWrite';
import { WriteHazards } from '#capabilities/values/shared/writeHazards';
import { bytesFromText, emptyBytes } from '#core/base/bytes';
import type { KeyValue } from '#core/base/keyValue';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { recordFields } from '#core/keyspace/keyRecord';
import { keyText } from '#core/keyspace/keyText';
import { applyNow } from '#test/support/applyNow';
import { runCommandLine } from '#test/support/commandLine';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/startEtcd';
import { type SealedValues, sealedValues } from '#test/support/sealedValues';

const json = (object: object) => bytesFromText(JSON.stringify(object));
const core = (kind: string, metadata: object, rest: object = {}) =>
  json({ apiVersion: 'v1', kind, metadata: { name: 'a', namespace: 'shop', uid: 'u', ...metadata }, ...rest });
const service = (name: string, clusterIP: string, nodePort: number) =>
  core(
    'Service',
    { name },
    { spec: { type: 'NodePort', clusterIP, ports: [{ port: 80, targetPort: 80, protocol: 'TCP', nodePort }] } },
  );
const flowSchema = (type: string) =>
  json({
    apiVersion: 'flowcontrol.apiserver.k8s.io/v1',
    kind: 'FlowSchema',
    metadata: { name: 'a', uid: 'u' },
    spec: {
      priorityLevelConfiguration: { name: 'catch-all' },
      matchingPrecedence: 1000,
      distinguisherMethod: { type },
    },
  });
const deleted = { deletionTimestamp: '2026-01-01T00:00:00Z' };
const secretKey = '/registry/secrets/shop/a';
const withRetiredKey = bytesFromText(`k8s:enc:aescbc:v1:retired:${'x'.repeat(48)}`);

interface HazardCase {
  readonly key: string;
  readonly value: Uint8Array;
  /** The value for the paths that replace one. Without it, only a new key has this hazard. */
  readonly former?: Uint8Array;
  readonly expected: RegExp;
  /** True if it only concerns an existing key, which is written with a warning. */
  readonly isWarning?: boolean;
}

const ofService = { key: '/registry/services/specs/shop/a', former: service('a', '10.0.0.2', 30002) };
const hazards = {
  'a value that cannot be decrypted': {
    key: secretKey,
    value: withRetiredKey,
    former: core('Secret', {}),
    expected: /encrypted with the key 'retired'/,
  },
  'a taken address': { ...ofService, value: service('a', '10.0.0.1', 30002), expected: /holder' has 10\.0\.0\.1/ },
  'a taken port': { ...ofService, value: service('a', '10.0.0.2', 30001), expected: /holder' has .*30001/ },
  'a missing namespace': {
    key: '/registry/configmaps/gone/a',
    value: core('ConfigMap', { namespace: 'gone' }),
    expected: /restore it first: .*namespaces\/gone/,
  },
  'a missing definition': {
    key: '/registry/example.com/widgets/shop/a',
    value: core('Widget', {}, { apiVersion: 'example.com/v1' }),
    expected: /restore it first: .*widgets\.example\.com/,
  },
  'a missing version': {
    key: '/registry/example.com/gadgets/shop/a',
    value: core('Gadget', {}, { apiVersion: 'example.com/v1' }),
    former: core('Gadget', {}, { apiVersion: 'example.com/v2' }),
    expected: /does not have its apiVersion|could not decode|^undecodable/,
  },
  'an invalid object on which the API server acts': {
    key: '/registry/flowschemas/a',
    value: flowSchema('ByColor'),
    former: flowSchema('ByUser'),
    expected: /acts on such objects itself/,
  },
  'a version that Kubernetes does not have': {
    key: '/registry/configmaps/shop/a',
    value: core('ConfigMap', {}, { apiVersion: 'v9' }),
    former: core('ConfigMap', {}),
    expected: /v9/,
  },
  'the last finalizer': {
    key: '/registry/configmaps/shop/a',
    value: core('ConfigMap', deleted),
    former: core('ConfigMap', { ...deleted, finalizers: ['example.com/a'] }),
    expected: /kubectl delete once more/,
    isWarning: true,
  },
} satisfies Record<string, HazardCase>;

interface Attempt {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  readonly before: KeyValue | undefined;
  /** The revision at which the key had the value. */
  readonly revision: bigint;
}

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
  const planMove = async ({ key, value }: Pick<Attempt, 'key' | 'value'>, isCopy: boolean) => {
    await put('/aside', value);
    return keyMove(cluster, { from: bytesFromText('/aside'), to: key, isPrefix: false, isCopy }, {});
  };

  /** Each returns what the user reads. Save and Undo ask in a dialog, so these end before the write. */
  const paths: Record<string, (attempt: Attempt) => Promise<string>> = {
    save: async ({ key, value, before }) => {
      const values = {
        edited: value,
        stored: before && (await sealed.atRest.open({ ...sealed, key }, before.value)).plaintext,
      };
      const { objection, remarks } = await reviewWrite(cluster, { ...sealed, key }, values, store.etcdPrefixes);
      return [objection, ...remarks.map(({ sentence }) => sentence)].join();
    },
    put: async ({ key, value }) => run(`put ${keyText(key)} --exact --file=${await fileWith(value)} --yes`),
    restore: ({ key, revision }) => run(restore(keyText(key), revision)),
    'restore of a prefix': ({ revision }) => run(restore('/registry/ --prefix', revision)),
    import: async ({ key, value }) =>
      run(`import ${await fileWith(json(recordFields({ key, value, lease: 0n })))} --yes`),
    copy: async attempt => confirm(await planMove(attempt, true)),
    move: async attempt => confirm(await planMove(attempt, false)),
    replace: async ({ value, before = assert.fail() }) => {
      const request = { keys: [before], count: 1, revision: before.modRevision, bytes: 0 };
      return confirm(
        await replacementChange(cluster, request, { rewrite: async () => value, reader: async () => store, notes: [] }),
      );
    },
    Undo: async ({ key, before, revision }) => {
      const [earlier] = (await store.range({ key, revision })).keyValues;
      const write = singleWrite(key, { before: earlier, value: before?.value, revision: revision + 1n });
      const check = await WriteHazards.read({ ...sealed, reader: store }, writesOfUndo(store, write));
      return (await check.find()).map(({ sentence }) => sentence).join();
    },
  };
  const impossible = new Set([
    // The editor encrypts with the given keys, Replace creates no key, and the other two overwrite none.
    'save: a value that cannot be decrypted',
    'replace: a missing namespace',
    'replace: a missing definition',
    'copy: the last finalizer',
    'move: the last finalizer',
    // It restores objects as they were before their deletion began.
    'restore of a prefix: the last finalizer',
  ]);

  for (const [path, attempt] of Object.entries(paths)) {
    for (const [name, { value, former, expected, isWarning, ...hazard }] of Object.entries<HazardCase>(hazards)) {
      if (impossible.has(`${path}: ${name}`)) {
        continue;
      }
      it(`${path}: ${name}`, async () => {
        const key = bytesFromText(hazard.key);
        const { revision } = await store.put(key, value);
        if (former && (isWarning || path === 'replace')) {
          await store.put(key, sealed.seal(key, former, 'one'));
        } else {
          await store.delete(key);
        }
        const before = await store.get(key);
        assert.match(await attempt({ key, value, before, revision }), expected);
        if (!isWarning) {
          assert.deepEqual(await store.get(key), before);
        }
      });
    }
  }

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
    await put('/registry/secrets/shop/b', core('Secret', { name: 'b' }));
    const { revision } = await put(secretKey, withRetiredKey);
    await store.deletePrefix(bytesFromText('/registry/secrets/'));
    const command = restore('/registry/secrets/ --prefix', revision);
    assert.match(await run(command), /^1 .*Created again: 1 key.*NOT WRITTEN/);
    assert.match(await run(`${command} --skip-validation`), /▲ .*1 key.*cannot decrypt/);
  });

  it('warns without a configuration if no stored object uses the encryption key', async () => {
    const { revision } = await put(secretKey, withRetiredKey);
    await store.delete(bytesFromText(secretKey));
    assert.match(await runWithoutKeys(restore(secretKey, revision)), /▲ Restored.*list secrets in any namespace/);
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
    assert.match(await run(restore('/registry/ --prefix', revision)), /NOT WRITTEN.*does not have its apiVersion/);
  });

  it('encrypts the first object of a resource if all others are encrypted', async () => {
    const namespace = bytesFromText('/registry/namespaces/shop');
    await store.put(namespace, sealed.seal(namespace, core('Namespace', {}), 'one'));
    const command = `put /registry/configmaps/shop/a --exact --file=${await fileWith(core('ConfigMap', {}))} --yes`;
    assert.match(await runWithoutKeys(command), /^2 .*would be plaintext/);
    assert.match(await run(`${command} --dry-run`), /^0 .*with the key 'one'/);
    assert.match(await run(command), /^0 Created /);
  });

  it('checks again right before it writes', async () => {
    const key = bytesFromText(ofService.key);
    const change = await planMove({ key, value: ofService.former }, true);
    await put('/registry/services/specs/shop/faster', service('faster', '10.0.0.2', 30003));
    await assert.rejects(confirm(change), { code: 'key.newHazard' });
    assert.equal(await store.get(key), undefined);
  });

  it('refuses two new Services with one address', async () => {
    await put('/registry/services/specs/default/a', service('a', '10.0.0.2', 30002));
    const { revision } = await put('/registry/services/specs/default/b', service('b', '10.0.0.2', 30003));
    await store.deletePrefix(bytesFromText('/registry/services/specs/default/'));
    assert.match(await run(restore('/registry/ --prefix', revision)), /NOT WRITTEN.*default\/a' has 10\.0\.0\.2/);
  });

  it('is followed by health and leftovers, which find what was written past it', async () => {
    for (const { key, value } of Object.values(hazards)) {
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
    assert.match(await run('delete ns shop'), /evictions and token requests in it fail/);
    assert.match(await run('delete svc holder -n shop'), /stay taken for some minutes/);
  });
});
