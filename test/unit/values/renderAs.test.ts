import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import { encodeNew } from '#core/kubernetes/encodeEdit';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { decodeValue } from '#core/values/decodeValue';
import { storedKeys } from '#test/support/kubernetesA';
import type { DocumentFormat } from '#vscode/shared/targets/keyUri';
import { formatsOf, renderAs } from '#vscode/values/opening/renderAs';

const documentFormats: readonly DocumentFormat[] = ['yaml', 'json', 'hex', 'structure'];
const form = { language: 'yaml', hideManagedFields: true } as const;
const key = bytesFromText('/registry/secrets/a/b');

function formats(value: Uint8Array | string) {
  return formatsOf(decodeValue(key, typeof value === 'string' ? bytesFromText(value) : value));
}

describe('renderAs', () => {
  it('offers the forms that a value has', async () => {
    assert.deepEqual(formats('text'), ['hex']);
    assert.deepEqual(formats('{"a": 1}'), ['yaml', 'json', 'hex']);
    assert.deepEqual(formats(Uint8Array.of(0xff)), ['hex']);
    assert.deepEqual(formats(Uint8Array.of(0x0a, 0x01, 0xff)), ['hex', 'structure']);
    assert.deepEqual(formats('k8s:enc:aescbc:v1:a:x'), ['hex']);
    const secret = encodeNew(
      key,
      'apiVersion: v1\nkind: Secret\nmetadata: {name: b, namespace: a}\n',
      'yaml',
      registryPrefixes,
    );
    assert.deepEqual(formats(secret), ['yaml', 'json', 'hex', 'structure']);
  });

  it('shows every value of a real cluster in every form, for reading only', async function () {
    this.timeout(20_000);
    for (const stored of storedKeys()) {
      const decoded = decodeValue(stored.key, stored.value);
      for (const format of documentFormats) {
        const { content, isEditable, form: editable } = await renderAs(decoded, format, form);
        assert.ok(content.length > 0, `${Buffer.from(stored.key)} as ${format}`);
        assert.deepEqual([isEditable, editable], [false, undefined]);
        assert.ok(!Buffer.from(content).includes(0));
      }
    }
  });
});
