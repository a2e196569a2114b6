import assert from 'node:assert/strict';
import { bytesFromText } from '../../../../src/core/base/bytes';
import { RawFilter } from '../../../../src/core/inspection/search/rawFilter';
import { encodeNew } from '../../../../src/core/kubernetes';
import { parseFieldQuery } from '../../../../src/core/kubernetes/search/valueQuery';

const mayMatch = (query: string, value: Uint8Array) =>
  new RawFilter(parseFieldQuery(query) ?? assert.fail()).mayMatch(value);
const configMap = (fields: object) =>
  encodeNew(
    bytesFromText('/a'),
    JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'a' }, ...fields }),
    'json',
    [],
  );

describe('ruling out values by their bytes', () => {
  it('keeps an object whose document has base64', () => {
    assert.ok(mayMatch('binaryData.a = bmVlZGxl', configMap({ binaryData: { a: 'bmVlZGxl' } })));
    assert.ok(!mayMatch('binaryData.a = bmVlZGxl', configMap({ data: { a: 'hay' } })));
  });

  it('keeps a word that YAML has escaped or continued', () => {
    const texts = ['a: "\\x6eeedle"', 'a: "nee\\\n  dle"', 'a: "hay\\n"'];
    assert.deepEqual(
      texts.map(text => mayMatch('a = needle', bytesFromText(text))),
      [true, true, false],
    );
  });
});
