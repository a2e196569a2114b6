import assert from 'node:assert/strict';
import { gzipSync } from 'node:zlib';
import { bytesFromText } from '#core/base/bytes';
import { encodeNew } from '#core/kubernetes/encodeEdit';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { decodeValue } from '#core/values/decodeValue';
import { secretEntries } from '#vscode/values/secrets/secretEntries';

const key = bytesFromText('/registry/secrets/a/b');
const base64 = (bytes: Uint8Array) => Buffer.from(bytes).toString('base64');

describe('secretEntries', () => {
  it('returns the data of a Secret by name, and binary values without a text', async () => {
    const text = [
      'apiVersion: v1',
      'kind: Secret',
      'metadata: {name: b, namespace: a}',
      'data:',
      `  password: ${base64(bytesFromText('on: #1'))}`,
      `  binary: ${base64(Uint8Array.of(0xff, 0x00))}`,
      `  __proto__: ${base64(bytesFromText('own'))}`,
      "  empty: ''",
    ].join('\n');
    assert.deepEqual(await secretEntries(decodeValue(key, encodeNew(key, text, 'yaml', registryPrefixes))), [
      { name: '__proto__', size: 3, base64: 'b3du', text: 'own' },
      { name: 'binary', size: 2, base64: '/wA=', text: undefined },
      { name: 'empty', size: 0, base64: '', text: '' },
      { name: 'password', size: 6, base64: 'b246ICMx', text: 'on: #1' },
    ]);
  });

  it('returns the parts of a Helm release', async () => {
    const release = {
      name: 'web',
      info: { status: 'pending-upgrade' },
      chart: { metadata: { name: 'web', version: '1.2.3' }, values: { replicas: 1 } },
      config: { replicas: 3 },
      manifest: '---\nkind: Service\n',
      version: 3,
    };
    const packed = base64(bytesFromText(base64(gzipSync(JSON.stringify(release)))));
    const secret = `apiVersion: v1\nkind: Secret\nmetadata: {name: b, namespace: a}\ndata: {release: ${packed}}\n`;
    const entries = (await secretEntries(decodeValue(key, encodeNew(key, secret, 'yaml', registryPrefixes)))) ?? [];
    assert.deepEqual(
      entries.slice(1).map(({ name, text }) => [name, text]),
      [
        ['release › chart', 'name: web\nversion: 1.2.3\n'],
        ['release › status', 'status: pending-upgrade\n'],
        ['release › values', 'replicas: 3\n'],
        ['release › manifest', '---\nkind: Service\n'],
        ['release › other', 'chart:\n  values:\n    replicas: 1\nname: web\nversion: 3\n'],
      ],
    );
    assert.equal(entries[0]?.text, Buffer.from(packed, 'base64').toString());
  });

  it('unpacks the values of a Secret up to one limit for all of them', async () => {
    const bomb = base64(gzipSync(Buffer.alloc(10 * 1024 * 1024, 'a b')));
    const data = Object.fromEntries(Array.from({ length: 20 }, (_, index) => [`a${index}`, bomb]));
    const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'b', namespace: 'a' }, data };
    const entries = await secretEntries(decodeValue(key, bytesFromText(JSON.stringify(secret))));
    assert.equal(entries?.length, 20 + 1);
  });

  it('returns nothing for any other value', async () => {
    const map = 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: b, namespace: a}\ndata: {a: YQ==}\n';
    for (const value of [bytesFromText('{"data": {"a": "YQ=="}}'), encodeNew(key, map, 'yaml', registryPrefixes)]) {
      assert.equal(await secretEntries(decodeValue(key, value)), undefined);
    }
  });
});
