import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import type { DecodedValue } from '#core/kubernetes/decodedValue';
import { createPlaceholder, findPlaceholders } from '#core/kubernetes/placeholders';
import { decodeValue } from '#core/values/decodeValue';

const key = bytesFromText('/registry/secrets/shop/db');
const placeholder = createPlaceholder(['data', 'password'], 'aHVudGVyMg==', bytesFromText('key'));
const base64 = (text: string) => Buffer.from(text).toString('base64');

function secret(fields: object): DecodedValue {
  return decodeValue(key, bytesFromText(JSON.stringify({ apiVersion: 'v1', kind: 'Secret', ...fields })));
}

describe('Placeholders in a value that is about to be written', () => {
  it('are found in data, stringData and annotations, also as base64 at each offset', () => {
    const edited = secret({
      metadata: { annotations: { copy: `{"data":{"a":"${placeholder}"}}`, note: 'hidden' } },
      data: { a: base64(placeholder), b: base64(`x${placeholder}`), c: base64(`xy${placeholder}\n`), d: base64('ok') },
      stringData: { e: placeholder.slice(0, -3) },
    });
    assert.deepEqual(
      findPlaceholders(edited).map(path => path.join('.')),
      ['metadata.annotations.copy', 'data.a', 'data.b', 'data.c', 'stringData.e'],
    );
  });

  it('are found in a text without fields', () => {
    assert.deepEqual(findPlaceholders(decodeValue(key, bytesFromText(`password: ${placeholder}\n`))), [[]]);
  });

  it('do not block the other fields of a value that already has such a text', () => {
    const stored = secret({ stringData: { a: placeholder } });
    const edited = secret({ stringData: { a: placeholder, b: placeholder } });
    assert.deepEqual(findPlaceholders(edited, stored), [['stringData', 'b']]);
  });
});
