import assert from 'node:assert/strict';
import { join } from 'node:path';
import {
  createReplacer,
  type PlannedReplacements,
  planReplacements,
} from '#capabilities/search/shared/planReplacements';
import { type TextChange, valueReplacer } from '#capabilities/search/shared/replaceInValue';
import { bytesFromText, hexFromBytes, textFromBytes } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import type { KeyValue } from '#core/base/keyValue';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { readSchemaFile } from '#core/formats/readSchemaFile';
import { searchValues } from '#core/inspection/searchValues';
import { keyText } from '#core/keyspace/keyText';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import type { ValueQuery } from '#core/values/valueQuery';
import { moveKeys } from '#core/writes/moveKeys';
import { plainCodec } from '#core/writes/valueCodec';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { repositoryRoot } from '#test/support/repositoryRoot';

const connectionId = 'test';

describe('replacing a text in values', () => {
  let etcd: RunningEtcd;
  let store: EtcdStore;

  before(async () => {
    etcd = await startEtcd();
    store = await openEtcd({ endpoints: etcd.endpoints });
  });
  after(async () => {
    store?.close();
    await etcd?.stop();
  });

  const change = (text: string, replacement: string): TextChange => ({ query: { kind: 'text', text }, replacement });
  const keptKeys = ({ kept }: Pick<PlannedReplacements, 'kept'>) =>
    Object.fromEntries([...kept].map(([why, { first }]) => [why, first.map(keyText)]));

  async function plan(values: Readonly<Record<string, string>>, ...changes: readonly TextChange[]) {
    for (const [key, value] of Object.entries(values)) {
      await store.put(bytesFromText(key), bytesFromText(value));
    }
    const keys = Object.keys(values).map(bytesFromText);
    return planReplacements(store, { connectionId, changes, source: { keys } });
  }

  /** Returns what would be stored for a value. */
  async function written(key: string, value: string, changes: readonly TextChange[]) {
    const name = bytesFromText(key);
    const stored = bytesFromText(value);
    const replacer = await valueReplacer(connectionId, changes, registryPrefixes);
    const result = await replacer.replace({ key: name, value: stored });
    return typeof result === 'object' ? textFromBytes(result.value) : result;
  }

  it('leaves values alone that would be invalid, Secrets, and what the user must not write', async () => {
    const values = {
      '/denied': 'old',
      '/json': '{"a":"old"}',
      '/registry/secrets/shop/s': '{"apiVersion":"v1","kind":"Secret","metadata":{"name":"s"},"type":"old"}',
      '/text': 'old',
    };
    await plan(values);
    const planned = await planReplacements(store, {
      connectionId,
      changes: [change('old', 'n"ew')],
      source: { prefix: bytesFromText('/') },
      canWrite: key => keyText(key) !== '/denied',
    });
    assert.deepEqual(keptKeys(planned), {
      denied: ['/denied'],
      refused: ['/json'],
      secret: ['/registry/secrets/shop/s'],
    });
    assert.deepEqual(
      planned.keys.map(({ key }) => keyText(key)),
      ['/text'],
    );
    await store.deletePrefix(bytesFromText('/'));
  });

  it('names the values in other encodings that can have the text, and copies their bytes as they are', async () => {
    const config = 'greeting=Grüße from staging1\n';
    const values = {
      '/a/gbk': Buffer.from('c4fabac30a', 'hex'),
      '/a/latin1': Buffer.from(config, 'latin1'),
      '/a/utf16': Buffer.from(config, 'utf16le'),
      '/a/utf8': Buffer.from(config),
    };
    for (const [key, value] of Object.entries(values)) {
      await store.put(bytesFromText(key), value);
    }
    const changes = [change('staging1', 'qa')];
    const request = { from: bytesFromText('/a/'), to: bytesFromText('/b/'), isPrefix: true, isCopy: true };
    const planned = await planReplacements(store, { connectionId, changes, source: { prefix: request.from } });
    assert.deepEqual([planned.count, keptKeys(planned)], [1, { notText: ['/a/latin1', '/a/utf16'] }]);
    const replacer = await createReplacer({ connectionId, changes }, registryPrefixes);
    const rewrite = async (original: KeyValue) => {
      const result = await replacer.replace(original);
      return typeof result === 'object' ? result.value : undefined;
    };
    await moveKeys(store, request, { rewrite });
    const copies = await store.range(prefixRange(request.to));
    assert.deepEqual(
      copies.keyValues.map(({ value }) => Buffer.from(value)),
      Object.values({ ...values, '/a/utf8': Buffer.from('greeting=Grüße from qa\n') }),
    );
    await store.deletePrefix(bytesFromText('/'));
  });

  it('searches and replaces in protobuf messages as their documents show them', async () => {
    const { schema } = await readSchemaFile(join(repositoryRoot, 'test/fixtures/protobuf/order.binpb'));
    const messageTypeOf = () => ({ name: 'shop.v1.Order', schema });
    // Both have the state PAID, whose name is not in the bytes. The second one also has a field 100.
    const known = bytesFromText('/orders/known');
    const newer = bytesFromText('/orders/newer');
    const value = Buffer.from('08071801', 'hex');
    await store.put(known, value);
    await store.put(newer, Buffer.from('08081801a00601', 'hex'));
    const found = async (query: ValueQuery) => {
      const lines: string[] = [];
      for await (const each of searchValues(store, query, { messageTypeOf })) {
        lines.push(...each.lines.map(({ line, text }) => `${keyText(each.key)} ${line} ${text}`));
      }
      return lines;
    };
    assert.deepEqual(await found({ kind: 'text', text: 'PAID' }), [
      '/orders/known 8 state: PAID',
      '/orders/newer 8 state: PAID',
    ]);
    assert.deepEqual(await found({ kind: 'field', path: ['id'], operator: '>', value: '7' }), [
      '/orders/newer 4 id: 8',
    ]);

    const request = { connectionId, messageTypeOf, changes: [change('PAID', 'NEW')], source: { keys: [known, newer] } };
    assert.deepEqual(keptKeys(await planReplacements(store, request)), { refused: ['/orders/newer'] });
    const replaced = await (await createReplacer(request, registryPrefixes)).replace({ key: known, value });
    assert.equal(typeof replaced === 'object' && hexFromBytes(replaced.value), '0807');
    const invalid = await createReplacer({ ...request, changes: [change('PAID', 'PAYED')] }, registryPrefixes);
    assert.equal(await invalid.replace({ key: known, value }), 'refused');

    // Field 100 has the text, which the document does not show.
    await store.put(newer, Buffer.concat([Buffer.from('0808a20606', 'hex'), Buffer.from('zurich')]));
    for (const [text, expected] of [
      ['zurich', ['/orders/newer']],
      ['lisbon', undefined],
    ] as const) {
      let notSearched: readonly string[] = [];
      const search = searchValues(
        store,
        { kind: 'text', text },
        {
          messageTypeOf,
          onProgress: ({ notTextKeys }) => {
            notSearched = notTextKeys.map(key => keyText(key));
          },
        },
      );
      assert.equal((await search.next()).done, true);
      assert.deepEqual(notSearched, expected ?? []);
      const planned = await planReplacements(store, { ...request, changes: [change(text, 'oslo')] });
      assert.deepEqual(keptKeys(planned), expected ? { notText: expected } : {});
    }
    await store.deletePrefix(bytesFromText('/'));
  });

  it('copies no value that was written since the user reviewed the changes', async () => {
    const { revision } = await plan({ '/a/1': 'old', '/a/2': 'old' }, change('old', 'new'));
    await store.put(bytesFromText('/a/1'), bytesFromText('an old'));
    await store.put(bytesFromText('/a/3'), bytesFromText('old'));
    const request = { from: bytesFromText('/a/'), to: bytesFromText('/b/'), isPrefix: true, isCopy: true };
    const report = await moveKeys(store, request, { shown: { reader: store, codec: plainCodec, revision } });
    assert.deepEqual([report.moved, report.left.map(({ why, count }) => [why, count])], [1, [['unreviewed', 2]]]);
    await store.deletePrefix(bytesFromText('/'));
  });

  it('keeps the name of an object in the copy of kubectl apply, and changes the rest with the object', async () => {
    const object = {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { annotations: {}, labels: { app: 'web' }, name: 'web', namespace: 'shop' },
    };
    const copy = `${JSON.stringify({ ...object, data: { host: 'web' } })}\n`;
    const annotations = { 'kubectl.kubernetes.io/last-applied-configuration': copy };
    const stored = { ...object, metadata: { ...object.metadata, annotations }, data: { host: 'web' } };
    const key = '/registry/configmaps/shop/web';
    assert.deepEqual(keptKeys(await plan({ [key]: JSON.stringify(stored) }, change('web', 'api'))), { named: [key] });
    const result = JSON.parse((await written(key, JSON.stringify(stored), [change('web', 'api')])) ?? '');
    const changed = { labels: { app: 'api' }, name: 'web', namespace: 'shop' };
    const applied = JSON.parse(result.metadata.annotations['kubectl.kubernetes.io/last-applied-configuration']);
    assert.deepEqual([result.data, result.metadata], [{ host: 'api' }, { ...result.metadata, ...changed }]);
    assert.deepEqual([applied.data, applied.metadata], [{ host: 'api' }, { annotations: {}, ...changed }]);
  });

  it('replaces what JSON writes with escapes, in the same way', async () => {
    const stored = '{"uri":"\\/v1\\/kv", "city":"\\u6771\\u4eac", "note":"a\\"b",  "other":"\\/v2"}';
    const result = (text: string, replacement: string) =>
      written('/apisix/routes/1', stored, [change(text, replacement)]);
    assert.equal(await result('/v1/kv', '/v3/"x"'), stored.replace('\\/v1\\/kv', '\\/v3\\/\\"x\\"'));
    assert.equal(await result('東京', '京都'), stored.replace('\\u6771\\u4eac', '\\u4eac\\u90fd'));
    assert.equal(await result('\\/v2', '/v4'), stored.replace('\\/v2', '/v4'));
  });

  it('replaces in JSON what is stored and what its document shows, and keeps its style', async () => {
    const stored = '{"port":80,"id":9007199254740993}\n';
    for (const text of ['"port":80', '"port": 80']) {
      assert.equal(await written('/app/web', stored, [change(text, `${text}80`)]), stored.replace('80', '8080'));
    }
  });

  it('keeps the bytes of everything else', async () => {
    const stored = '\ufeffold\r\nsame\nold';
    const changes = [change('old', 'new')];
    assert.equal(await written('/mixed', stored, changes), '\ufeffnew\r\nsame\nnew');
  });

  it('replaces several texts at once, and none in what another one has added', async () => {
    const changes = [change('staging', 'qa'), change('qa', 'staging'), change('stag', 'x')];
    assert.equal(await written('/a', 'staging qa staging', changes), 'qa staging qa');
  });
});
