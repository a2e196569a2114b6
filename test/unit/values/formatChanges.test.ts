import assert from 'node:assert/strict';
import { bytesFromText, emptyBytes } from '#core/base/bytes';
import { renderHex } from '#core/formats/renderHex';
import { decodeValue } from '#core/values/decodeValue';
import { formatChanges } from '#core/values/formatChanges';

describe('the format of a value outside Kubernetes', () => {
  const decoded = (text: string) => decodeValue(emptyBytes, bytesFromText(text));
  const cases: readonly (readonly [
    edited: string,
    stored: string | undefined,
    neighbors: readonly string[],
    codes: string,
  ])[] = [
    ['{"a":1,}', undefined, ['{"a":1}'], 'notJson'],
    ['{"a":1,}', undefined, ['plain'], ''],
    ['[section]', undefined, ['{"a":1}'], ''],
    ['pg1', undefined, ['{"a":1}'], ''],
    ['a: 1', '{"a":1}', [], 'notJson'],
    ['{"a":[1,"2"]}', '{"a":[1]}', [], 'fieldType'],
    ['{"a":["2"]}', '{"a":[1,"1"]}', [], ''],
    ['{"a":null}', '{"a":1}', [], ''],
    ['{"a":1}', '{"a":"1"}', ['{"a":2}'], ''],
    ['{"b":"1"}', '{"a":1}', ['{"b":2}'], 'fieldType'],
    ['[1]', undefined, ['{"a":1}'], ''],
    ['20\n', '10', [], 'lineEnd'],
    ['20\n', '10\n', ['5'], ''],
    ['{"a":1}\n', '{"a":2}', [], ''],
    ['\ufeff{}', '{}', [], 'byteOrderMark'],
    ['ten', '10', [], 'scalarType'],
    // Field 1 with a string of 9, 32 and 100 bytes, and field 4 with one of 32.
    ...[9, 32, 100].map(
      size => ['majority', `\n${String.fromCharCode(size)}${'x'.repeat(size)}`, [], 'notMessage'] as const,
    ),
    ['majority', `" ${'x'.repeat(32)}`, [], 'notMessage'],
    [`\n!${'y'.repeat(33)}`, `\n ${'x'.repeat(32)}`, [], ''],
    ['majority', `\n ${'x'.repeat(31)}`, [], ''],
    ['90', '80', [], ''],
  ];

  it('is compared with the stored one and with its neighbors', () => {
    for (const [edited, stored, neighbors, codes] of cases) {
      const changes = formatChanges(
        decoded(edited),
        stored === undefined ? undefined : decoded(stored),
        neighbors.map(decoded),
      );
      assert.equal(changes.map(({ code }) => code).join(), codes, `${stored} → ${edited}`);
    }
  });

  it('can be a number or a time, if it is a few bytes', () => {
    const time = Buffer.alloc(8);
    time.writeBigUInt64BE(BigInt(Date.UTC(2026, 11, 24)) * 1_000_000n);
    assert.match(renderHex(time), /big-endian number: 1798070400000000000, or 2026-12-24T00:00:00.000Z as nanoseconds/);
    assert.match(renderHex(Uint8Array.of(0xfe, 0xff)), /little-endian number: 65534, or -2 with a sign/);
    assert.doesNotMatch(renderHex(new Uint8Array(3)), /number/);
  });
});
