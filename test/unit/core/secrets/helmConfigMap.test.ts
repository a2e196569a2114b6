import assert from 'node:assert/strict';
import { gzipSync } from 'node:zlib';
import { valueReplacer } from '#capabilities/search/shared/replaceInValue';
import { hasEncodedData } from '#capabilities/values/shared/documentFormat';
import { bytesFromText } from '#core/base/bytes';
import { searchValues } from '#core/inspection/searchValues';
import { encodeNew } from '#core/kubernetes/encodeEdit';
import { ManifestList } from '#core/kubernetes/manifests';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { decodeValue } from '#core/values/decodeValue';
import { describeChange } from '#core/values/describeChange';
import { MemoryReader } from '#test/support/memoryReader';
import { aboutValue } from '#vscode/values/opening/renderDocument';
import { secretEntries } from '#vscode/values/secrets/secretEntries';

const name = 'sh.helm.release.v1.web.v3';
const key = bytesFromText(`/registry/configmaps/shop/${name}`);
const packed = (content: object) => gzipSync(JSON.stringify(content)).toString('base64');

function configMap(release: string): Uint8Array {
  const metadata = { name, namespace: 'shop', labels: { owner: 'helm' } };
  return encodeNew(
    key,
    JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { release } }),
    'json',
    registryPrefixes,
  );
}

describe('a ConfigMap with a Helm release', () => {
  const value = configMap(packed({ name: 'web', info: { status: 'failed' }, config: { password: 'hunter22' } }));
  const decoded = decodeValue(key, value);

  it('has the parts of the release as its decoded data', async () => {
    const texts = new Map((await secretEntries(decoded))?.map(({ name, text }) => [name, text]));
    assert.equal(texts.get('release › status'), 'status: failed\n');
    assert.equal(texts.get('release › values'), 'password: hunter22\n');
  });

  it('is searched inside, and no lines are shown', async () => {
    const reader = new MemoryReader();
    reader.put([key, value]);
    for (const text of ['hunter22', 'status: failed', 'owner: helm']) {
      const found: unknown[] = [];
      for await (const { lines, count } of searchValues(reader, { kind: 'text', text })) {
        found.push([lines, count]);
      }
      assert.deepEqual(found, [[[], 1]], text);
    }
  });

  it('is secret in its document, unlike other ConfigMaps with that field', () => {
    assert.equal(hasEncodedData(aboutValue(decoded, true)), true);
    assert.equal(hasEncodedData(aboutValue(decodeValue(key, configMap('stable')), true)), false);
  });

  it('is left alone by a replacement', async () => {
    const replacer = await valueReplacer(
      'test',
      [{ query: { kind: 'text', text: 'H4' }, replacement: 'a' }],
      registryPrefixes,
    );
    assert.equal(await replacer.replace({ key, value }), 'secret');
  });

  it('shows no data in a change', () => {
    const { change } = describeChange(
      { key, before: configMap(packed({ a: 1 })), after: configMap(packed({ a: 2 })) },
      registryPrefixes,
    );
    assert.ok(change.what === 'fields' && change.fields.some(({ path }) => path === 'data.release'));
    assert.doesNotMatch(JSON.stringify(change), /H4sI/);
  });

  it('is left out of manifests with the Secrets', () => {
    const list = new ManifestList();
    list.add(key, decoded);
    assert.deepEqual([list.secrets, list.text({ withoutSecrets: true })], [1, '']);
  });
});
