import assert from 'node:assert/strict';
import { bytesFromText, emptyBytes } from '#core/base/bytes';
import { invalidJsonAt } from '#core/values/corruptedValue';
import { decodeValue } from '#core/values/decodeValue';

describe('a text that is meant as JSON', () => {
  const cases: readonly (readonly [string, number | undefined])[] = [
    ['{"host":10.9.0.3,"ttl":60}', 12],
    ['{"städte":[1,],"b":2}', 13],
    ['{"a":1', 6],
    ['{"a":1}}', 7],
    ['{"a":1}', undefined],
    ['{not json}', undefined],
    ['{"a":1}\n{"a":2}\n', undefined],
    ['{"a":1, // one\n"b":2}', undefined],
    ['{"a":{{ .Values.a }}}', undefined],
    ['{"a":{% if b %}1{% endif %}}', undefined],
  ];
  for (const [text, at] of cases) {
    it(`is ${at === undefined ? 'not called invalid' : `invalid at ${at}`}: ${JSON.stringify(text)}`, () => {
      assert.equal(invalidJsonAt(decodeValue(emptyBytes, bytesFromText(text))), at);
    });
  }
});
