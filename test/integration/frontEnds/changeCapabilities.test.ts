import assert from 'node:assert/strict';
import { cp, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type ClusterChange, changeReport } from '#capabilities/clusterChange';
import { openAtRest } from '#capabilities/encryption/shared/openAtRest';
import { type CapabilityName, capabilities } from '#capabilities/index';
import { knownRegistries } from '#capabilities/knownRegistries';
import type { Host } from '#capabilities/runCapability';
import { clusterSource } from '#capabilities/source';
import { bytesFromText as bytes, emptyBytes } from '#core/base/bytes';
import { hasCode } from '#core/base/errors';
import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { keyRecord } from '#core/keyspace/keyRecord';
import { readKey } from '#core/keyspace/readKey';
import { saveSnapshot } from '#core/operations/saveSnapshot';
import { openSnapshot } from '#core/snapshot/openSnapshot';
import { decodeValue } from '#core/values/decodeValue';
import { openWriteAheadLog } from '#core/wal/openWriteAheadLog';
import { markdownOfReport } from '#report/writers/reportMarkdown';
import { applyNow } from '#test/support/applyNow';
import { startEtcd } from '#test/support/etcd/index';
import { withEtcd } from '#test/support/etcd/withEtcd';
import { runToResult } from '#test/support/runInTest';
import { sourceOver } from '#test/support/sources';
import { temporaryFolder } from '#test/support/temporaryFolder';

describe('the capabilities that change keys, without VS Code', () => {
  let etcd: Awaited<ReturnType<typeof startEtcd>>;
  let store: EtcdStore;
  let folder: string;
  const configuration = { id: 'lab', name: 'lab', endpoints: [] };

  before(async () => {
    folder = temporaryFolder();
    etcd = await startEtcd();
    store = await openEtcd({ endpoints: etcd.endpoints });
  });
  beforeEach(() => store.deletePrefix(emptyBytes));
  after(async () => {
    store?.close();
    await etcd?.stop();
  });

  const revision = async () => (await store.range({ key: bytes('/'), countOnly: true })).revision;
  const put = (key: string, value: string | object) =>
    store.put(bytes(key), bytes(typeof value === 'string' ? value : JSON.stringify(value)));
  const stored = async (key: string) => (await readKey(store, bytes(key)))?.value;
  const text = async (key: string) => {
    const value = await stored(key);
    return value && Buffer.from(value).toString();
  };
  const said = (change: ClusterChange) => markdownOfReport(changeReport('', change)).replaceAll('\\', '');
  const object = (kind: string, name: string, namespace?: string, uid = `uid-${name}`) => ({
    apiVersion: 'v1',
    kind,
    metadata: { name, namespace, uid },
  });

  async function plan(
    name: CapabilityName,
    input: object,
    context: Partial<Host> = {},
    settings: Partial<ConnectionConfiguration> = {},
  ) {
    const capability = await capabilities[name]();
    assert.ok(capability.input(input));
    const before = await revision();
    const change = await runToResult(
      capability,
      clusterSource({ ...configuration, ...settings }, store),
      input,
      context,
    );
    assert.equal(await revision(), before, 'Planning writes nothing.');
    return change as ClusterChange;
  }

  async function change(...what: Parameters<typeof plan>): Promise<string> {
    const planned = await plan(...what);
    const { level, sentence } = (await applyNow(planned)) ?? assert.fail(planned.question);
    assert.equal(level, 'good', sentence);
    return sentence;
  }

  async function refusal(...what: Parameters<typeof plan>): Promise<string> {
    const { isRefused, apply, question } = await plan(...what);
    assert.deepEqual([isRefused, apply], [true, undefined], question);
    return question;
  }

  it('refuse a read-only connection', async () => {
    const inputs = {
      put: { key: '/a', value: '' },
      delete: { key: '/a' },
      restore: { key: '/a' },
      import: { file: 'a' },
    };
    for (const [name, input] of Object.entries(inputs)) {
      await assert.rejects(plan(name as CapabilityName, input, {}, { readOnly: true }), error =>
        hasCode(error, 'store.readOnly'),
      );
    }
  });

  it('write text and bytes, but not over what another client has written since the plan', async () => {
    await change('put', { key: '/app/a', value: '{"a":1}' });
    assert.match(await refusal('put', { key: '/app/a', value: '{"a":' }), /was JSON and no longer is/);
    assert.match(await refusal('put', { key: '/app/a' }), /either a value or --file/);
    await change('put', { key: '/app/a', value: '{"a":', exact: true });
    assert.match(
      (await plan('put', { key: '/app/a', value: '{"a":', exact: true })).question,
      /already has this value/,
    );
    const file = join(folder, 'value');
    await writeFile(file, Uint8Array.of(0, 255));
    const late = await plan('put', { key: '/app/a', file }, {}, { production: true });
    assert.equal(late.mustType, 'lab');
    await put('/app/a', 'theirs');
    await assert.rejects(applyNow(late), error => hasCode(error, 'key.conflict'));
    await change('put', { key: '/app/a', file });
    assert.deepEqual([...((await stored('/app/a')) ?? [])], [0, 255]);
  });

  it('encode a Kubernetes object, and refuse what the API server could not read', async () => {
    const key = '/registry/configmaps/shop/web';
    const value = 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: web, namespace: shop}\n';
    await change('put', { key, value });
    assert.equal(decodeValue(bytes(key), (await stored(key)) ?? emptyBytes).format, 'kubernetes-protobuf');
    assert.match(await refusal('put', { key, value: `${value}dta: {}` }), /Line 4, column 1: .*dta/);
    assert.match(await refusal('put', { key, value: 'hello', exact: true }), /cannot decode/);
  });

  it('refuse an object that does not belong at its key, also as exact bytes', async () => {
    const key = '/registry/configmaps/shop/web';
    const other = '/registry/configmaps/ci/web';
    const json = (fields: object) => JSON.stringify({ ...object('ConfigMap', 'web', 'shop'), ...fields });
    await change('put', { key, value: json({}) });
    const file = join(folder, 'web.bin');
    await writeFile(file, (await stored(key)) ?? emptyBytes);
    assert.match(said(await plan('put', { key: other, file })), /would refuse.*The namespace must match the key/s);
    assert.match(await refusal('put', { key: '/registry/pods/shop/web', file }), /cannot decode/);
    assert.match(await refusal('put', { key: '/registry/deployments/shop/web', value: json({}) }), /cannot decode/);
    assert.match(await refusal('put', { key, value: json({ data: ['list'] }), exact: true }), /cannot decode/);
    await change('put', { key, value: json({ data: { a: 'text' } }), exact: true });
  });

  it('validate an object below a prefix that was not recognized', async () => {
    const value = 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: web, namespace: shop}\n';
    const key = '/unknown/configmaps/shop/web';
    await change('put', { key: '/registry/configmaps/shop/web', value });
    await store.put(bytes(key), (await stored('/registry/configmaps/shop/web')) ?? emptyBytes);
    assert.match(await refusal('put', { key, value: `${value}data: {"no name": a}` }), /would refuse/);
  });

  it('refuse the output of kubectl if the object was changed since', async () => {
    const key = '/registry/configmaps/shop/web';
    const { metadata, ...type } = object('ConfigMap', 'web', 'shop');
    const textAt = (version: bigint, data: object) =>
      JSON.stringify({ ...type, metadata: { ...metadata, resourceVersion: String(version) }, data });
    await change('put', { key, value: textAt(0n, {}) });
    const read = await revision();
    await change('put', { key, value: textAt(read, { theirs: '1' }) });
    assert.match(
      await refusal('put', { key, value: textAt(read, { mine: '1' }) }),
      /was changed since[\s\S]*remove metadata\.resourceVersion/,
    );
    await change('put', { key, value: JSON.stringify({ ...type, metadata, data: { mine: '0' } }) });
    const other = textAt(read, {}).replace('"web"', '"api"');
    assert.doesNotMatch(await refusal('put', { key, value: other }), /was changed since/);
    const forced = { key, value: textAt(read, { mine: '1' }), skipValidation: true };
    assert.match(await refusal('put', forced), /was changed since/);
  });

  it('never write plaintext where values are encrypted', async () => {
    const file = join(folder, 'encryption.json');
    const providers = [{ secretbox: { keys: [{ name: 'one', secret: Buffer.alloc(32, 1).toString('base64') }] } }];
    await writeFile(
      file,
      JSON.stringify({
        apiVersion: 'apiserver.config.k8s.io/v1',
        kind: 'EncryptionConfiguration',
        resources: [{ resources: ['secrets'], providers }],
      }),
    );
    const atRest = openAtRest(sourceOver(store, { ...configuration, encryptionConfigurationFile: file }));
    const secret = (name: string, password: string) => ({
      key: `/registry/secrets/shop/${name}`,
      value: JSON.stringify({ ...object('Secret', name, 'shop'), data: { password } }),
    });
    const { key, value } = secret('db', 'AAAA');
    assert.match(
      await refusal('put', { key, value }, { openAtRest: async () => atRest }),
      /No stored object uses this key/,
    );
    await store.put(bytes(key), (await atRest.seal({ connectionId: 'lab', key: bytes(key) }, bytes(value))).value);
    await assert.rejects(plan('put', secret('db', 'BBBB')), error => hasCode(error, 'encryption.keyMissing'));
    assert.match(await refusal('put', secret('new', 'BBBB')), /would be plaintext/);
    for (const input of [secret('db', 'BBBB'), secret('new', 'BBBB')]) {
      assert.doesNotMatch(said(await plan('put', input, { openAtRest: async () => atRest })), /BBBB/);
      await change('put', input, { openAtRest: async () => atRest });
      assert.match((await text(input.key)) ?? '', /^k8s:enc:secretbox:v1:one:/);
    }
    // The same for an API server with its own prefix, which only this store knows.
    await put('/east/namespaces/shop', object('Namespace', 'shop'));
    const east = (name: string) => ({ ...secret(name, 'BBBB'), key: `/east/secrets/shop/${name}` });
    await knownRegistries(clusterSource(configuration, store).reader);
    const first = { connectionId: 'lab', key: bytes(east('db').key) };
    await store.put(first.key, (await atRest.seal(first, bytes(value))).value);
    await change('put', east('new'), { openAtRest: async () => atRest });
    assert.match((await text(east('new').key)) ?? '', /^k8s:enc:secretbox:v1:one:/);
    atRest.dispose();
  });

  it('restore no Leases from a backup whose API server has a prefix that the cluster does not know', () =>
    withEtcd({}, async ({ open }) => {
      const other = await open();
      await other.put(bytes('/west/namespaces/shop'), bytes(JSON.stringify(object('Namespace', 'shop'))));
      await other.put(bytes('/west/leases/shop/a'), bytes(JSON.stringify(object('Lease', 'a', 'shop'))));
      const input = { key: '/west/', prefix: true, from: 'other' };
      const planned = await plan('restore', input, { openSource: async () => sourceOver(other) });
      assert.equal(planned.question, 'Restore 1 key?');
    }));

  it('delete a key or a prefix, and restore them from history', async () => {
    for (let index = 0; index < 12; index++) {
      await put(`/app/${index}`, `value ${index}`);
    }
    await put('/application', 'stays');
    assert.equal(await change('delete', { key: '/app/1' }), "Deleted '/app/1'.");
    const planned = await plan('delete', { key: '/app/', prefix: true });
    assert.equal(planned.mustType, '/app/');
    assert.match(
      said(planned),
      new RegExp(`Delete 11 keys.*restored from revision ${await revision()}\\..*and 1 more`, 's'),
    );
    await applyNow(planned);
    assert.deepEqual([await text('/app/2'), await text('/application')], [undefined, 'stays']);
    await change('restore', { key: '/app/1' });
    assert.deepEqual([await text('/app/1'), await text('/app/10')], ['value 1', undefined]);
    await change('restore', { key: '/app/1', prefix: true });
    assert.equal(await text('/app/10'), 'value 10');
    assert.match(await refusal('restore', { key: '/never' }), /No such key was deleted/);
    await etcd.etcdctl(['compact', String(await revision())]);
    assert.match(await refusal('restore', { key: '/never' }), /For an earlier deletion.*--from/);
  });

  it('restore an earlier revision, and leave newer keys alone', async () => {
    await put('/past/a', 'old');
    const input = { key: '/past/', prefix: true, revision: Number((await put('/past/b', 'old')).revision) };
    await Promise.all([put('/past/a', 'new'), put('/past/c', 'new'), store.delete(bytes('/past/b'))]);
    const values = () => Promise.all(['a', 'b', 'c'].map(name => text(`/past/${name}`)));
    await change('restore', { ...input, onlyDeleted: true });
    assert.deepEqual(await values(), ['new', 'old', 'new']);
    await change('restore', input);
    assert.deepEqual(await values(), ['old', 'old', 'new']);
  });

  it('restore a namespace from a snapshot and from a log, without what Kubernetes writes itself', async () => {
    const keys = ['namespaces/night', 'configmaps/night/web', 'leases/night/lock', 'configmaps/day/web'].map(
      key => `/registry/${key}`,
    );
    await put('/registry/namespaces/kube-system', object('Namespace', 'kube-system'));
    for (const key of keys) {
      const [name = '', namespace] = key.split('/').slice(3).reverse();
      await put(key, object(namespace ? 'ConfigMap' : 'Namespace', name, namespace));
    }
    const { path } = await saveSnapshot(store, join(folder, 'backup.db'));
    const deleteAll = () => Promise.all(keys.map(key => store.delete(bytes(key))));
    await deleteAll();
    // A log shows that an entry is committed only with a later one.
    await put('/later', '');
    await put('/later', '');
    await cp(join(etcd.members[0]?.dataDirectory ?? '', 'member'), join(folder, 'member'), { recursive: true });
    for (const reader of [await openSnapshot(path), await openWriteAheadLog(join(folder, 'member'))]) {
      const context = { openSource: async () => sourceOver(reader, { ...configuration, name: 'backup' }) };
      const input = { key: keys[0], from: 'backup' };
      try {
        await put('/registry/namespaces/kube-system', object('Namespace', 'kube-system', undefined, 'other'));
        const foreign = await plan('restore', input, context);
        assert.deepEqual([foreign.mustType, /DIFFERENT CLUSTER/.test(said(foreign))], ['lab', true]);
        await put('/registry/namespaces/kube-system', object('Namespace', 'kube-system'));
        assert.match(await change('restore', { ...input, wait: 0 }, context), /^Wrote 2 of 2 keys\. Check in a minute/);
        assert.deepEqual(await Promise.all(keys.map(async key => (await stored(key)) !== undefined)), [
          true,
          true,
          false,
          false,
        ]);
        await deleteAll();
      } finally {
        await reader.close();
      }
    }
  });

  it('import an exported file', async () => {
    await put('/in/a', 'same');
    await put('/in/b', 'old');
    const file = join(folder, 'keys.jsonl');
    const records = Object.entries({ '/in/a': 'same', '/in/b': 'new', '/in/c': 'new' });
    await writeFile(
      file,
      records.map(([key, value]) => keyRecord({ key: bytes(key), value: bytes(value), lease: 0n })).join('\n'),
    );
    const planned = await plan('import', { file });
    assert.match(said(planned), /Already the same: 1 key/);
    assert.deepEqual(planned.effects, [
      { action: 'overwrite', key: bytes('/in/b') },
      { action: 'create', key: bytes('/in/c') },
    ]);
    assert.equal(await change('import', { file }), 'Imported 2 of 2 keys.');
    assert.deepEqual([await text('/in/b'), await text('/in/c')], ['new', 'new']);
  });
});
