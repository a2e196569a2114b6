import assert from 'node:assert/strict';
import { gzipSync } from 'node:zlib';
import { bytesFromText } from '#core/base/bytes';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { describeChange } from '#core/values/describeChange';
import { renderEntry } from '#core/values/internal/renderEntry';
import { textOfContent } from '#core/values/internal/valueText';
import { decodeContent } from '#core/values/unpackValue';

const key = bytesFromText('/app/flags');
const packed = (text: string) => bytesFromText(gzipSync(text).toString('base64'));

describe('the content of packed values', () => {
  it('is what the text, the changes and an export show', () => {
    const before = packed('{"mode":"blue"}');
    const after = packed('{"mode":"green"}');
    assert.equal(textOfContent(decodeContent(key, after, registryPrefixes)), '{\n  "mode": "green"\n}\n');
    assert.deepEqual(describeChange({ key, before, after }, registryPrefixes).change, {
      what: 'fields',
      fields: [{ path: 'mode', what: 'changed', before: 'blue', after: 'green' }],
      omitted: 0,
      isPlain: true,
    });
    assert.equal(
      renderEntry('/app/flags', after, registryPrefixes),
      '---\nkey: /app/flags\npacked: base64 › gzip\nvalue:\n  mode: green',
    );
  });

  it('is not shown for keys of an API server, which could not read such a value', () => {
    const { format, layers } = decodeContent(
      bytesFromText('/registry/pods/a/b'),
      gzipSync('{"kind":"Pod"}'),
      registryPrefixes,
    );
    assert.deepEqual([format, layers], ['binary', undefined]);
  });

  it('is not looked for in words, identifiers and hashes', () => {
    for (const text of ['production', 'true', '5432', '7f3c2a9e-4b1d-4c55-9a0e-2f6b8c1d3e4a', 'aGVsbG8gd29ybGQ=']) {
      assert.equal(textOfContent(decodeContent(key, bytesFromText(text), registryPrefixes)), text);
    }
  });
});
