import assert from 'node:assert/strict';
import { isEditError } from '#core/formats/editError';
import { bytesFromNotation, type Notation, textOfBytes } from '#core/formats/notation';
import { seededRandom } from '#test/support/seededRandom';

describe('bytes as text that can be edited', () => {
  const bytes = seededRandom(7).bytes(500);

  it('give the same bytes back, also with other spaces between them', () => {
    for (const notation of ['hex', 'base64'] as const) {
      for (const length of [0, 1, 2, 3, 15, 16, 17, 57, 58, 500]) {
        const part = bytes.subarray(0, length);
        const text = textOfBytes(part, notation);
        assert.deepEqual(bytesFromNotation(text, notation), new Uint8Array(part), `${length} bytes as ${notation}`);
        assert.deepEqual(bytesFromNotation(`\n ${text.replaceAll('\n', '\r\n\t')}\n`, notation), new Uint8Array(part));
      }
    }
    assert.equal(textOfBytes(Uint8Array.of(0, 255, 16), 'hex'), '00 ff 10');
    assert.deepEqual(bytesFromNotation('00FF10', 'hex'), Uint8Array.of(0, 255, 16));
  });

  it('are refused where the first wrong character is', () => {
    const placeOf = (text: string, notation: Notation) => {
      try {
        bytesFromNotation(text, notation);
      } catch (error) {
        assert.ok(isEditError(error));
        const [problem] = error.problems;
        return `${problem?.code} ${problem?.line}:${problem?.column}`;
      }
      return undefined;
    };
    assert.equal(placeOf('00 0g', 'hex'), 'notHexadecimal 1:5');
    assert.equal(placeOf('00\n0 1', 'hex'), 'notHexadecimal 2:1');
    assert.equal(placeOf('AAAA\nAA?=', 'base64'), 'notBase64 2:3');
    assert.equal(placeOf('AAA', 'base64'), 'notBase64 1:4');
    assert.equal(placeOf('AA==AAAA', 'base64'), 'notBase64 1:4');
    assert.equal(placeOf('A===', 'base64'), 'notBase64 1:5');
  });
});
