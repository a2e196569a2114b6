import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { concealValue } from '#core/values/concealValue';
import { jsonLine } from '#report/writers/dataFormats';

describe('what leaves the extension as data', () => {
  const concealed = (json: string) =>
    Buffer.from(
      concealValue(bytesFromText('/copies/a'), bytesFromText(json), registryPrefixes, { replacement: () => 'hidden' }),
    ).toString();

  it('has no data of an object that names two kinds', () => {
    for (const kinds of ['"kind":"Secret","kind":"Note"', '"kind":"Note", "kind" : "Secret"']) {
      assert.doesNotMatch(concealed(`{"apiVersion":"v1",${kinds},"data":{"a":"c3dvcmRmaXNo"}}`), /c3dvcmRmaXNo/, kinds);
    }
    assert.match(concealed('{"apiVersion":"v1","kind":"Note","owner":{"kind":"Team"},"data":{"a":"open"}}'), /open/);
  });

  it('has no controls in JSON, and the same text after parsing', () => {
    const text = 'a\u009b\u202eä';
    assert.equal(jsonLine(text), '"a\\u009b\\u202eä"\n');
    assert.equal(JSON.parse(jsonLine(text)), text);
  });
});
