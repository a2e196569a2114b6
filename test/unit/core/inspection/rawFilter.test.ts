import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import { RawFilter } from '#core/inspection/rawFilter';
import { encodeNew } from '#core/kubernetes/encodeEdit';
import { findKind, knownKinds, type MessageType } from '#core/kubernetes/schema';
import { parseFieldQuery } from '#core/values/valueQuery';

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

  it('keeps every kind of the schema that has a field of bytes', () => {
    const hasBytes = (message: MessageType | undefined, seen: Set<MessageType>): boolean =>
      message !== undefined &&
      !seen.has(message) &&
      message.fields.some(field => field?.type === 'bytes' || hasBytes(field?.message, seen.add(message)));
    const kinds = knownKinds().filter(
      ({ apiVersion, kind }) => !/^ConfigMap$|List$/.test(kind) && hasBytes(findKind(apiVersion, kind), new Set()),
    );
    assert.ok(kinds.length > 10);
    assert.deepEqual(
      kinds.filter(({ apiVersion, kind }) => !mayMatch('a = needle', bytesFromText(`k8s\0${apiVersion} ${kind}`))),
      [],
    );
  });

  it('keeps a word that YAML has escaped or continued', () => {
    const texts = ['a: "\\x6eeedle"', 'a: "nee\\\n  dle"', 'a: "hay\\n"'];
    assert.deepEqual(
      texts.map(text => mayMatch('a = needle', bytesFromText(text))),
      [true, true, false],
    );
  });
});
