import assert from 'node:assert/strict';
import { mergeDocument } from '#capabilities/values/shared/mergeDocument';
import { bytesFromText } from '#core/base/bytes';
import { textAt } from '#core/formats/json';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { decodeValue } from '#core/values/decodeValue';
import { createCheckoutFile } from '#test/support/demo/applicationKeys';

describe('a file in a ConfigMap that two clients edit', () => {
  const key = bytesFromText('/registry/configmaps/shop/checkout');

  function configMap(max: number, level: string): Uint8Array {
    const metadata = { name: 'checkout', namespace: 'shop', uid: 'u' };
    const data = { 'app.yaml': createCheckoutFile('prod', max, level) };
    return bytesFromText(JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata, data }));
  }

  async function mergeWith(plaintext: Uint8Array) {
    const text = { target: { connectionId: 'prod', key }, entry: { name: 'app.yaml', isBinary: false } };
    const edit = { base: configMap(50, 'info'), edited: configMap(80, 'info') };
    const merged = await mergeDocument(text, edit, { plaintext, isRecreated: false }, registryPrefixes);
    assert.ok(merged && 'value' in merged);
    return [textAt(decodeValue(key, merged.value).object, 'data', 'app.yaml'), merged.conflicts];
  }

  it('is merged by lines', async () => {
    assert.deepEqual(await mergeWith(configMap(50, 'warn')), [createCheckoutFile('prod', 80, 'warn'), []]);
  });

  it('keeps the other lines of the other client if both have changed a field', async () => {
    const expected = [createCheckoutFile('prod', 80, 'warn'), ['database.pool.max']];
    assert.deepEqual(await mergeWith(configMap(70, 'warn')), expected);
  });
});
