import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { text as readAll } from 'node:stream/consumers';
import { decodeTextFile, streamAsUtf8 } from '#core/base/textFile';
import { encodingsOfWindows } from '#test/support/encodingsOfWindows';

describe('a text file', () => {
  const text = 'Grüße\r\n😀 \ufeff 键\n';

  for (const [name, encode] of Object.entries(encodingsOfWindows)) {
    it(`in ${name} becomes UTF-8, wherever a stream divides it`, async () => {
      const bytes = encode(text);
      assert.equal(decodeTextFile(bytes), text);
      for (let at = 0; at <= bytes.length; at++) {
        const chunks = Readable.from([bytes.subarray(0, at), bytes.subarray(at)]);
        assert.equal(await readAll(streamAsUtf8(bytes, chunks)), text);
      }
    });
  }

  it('is refused if it is malformed, unless the caller can do without those characters', () => {
    for (const bytes of [[0xff], [0x47, 0xfc, 0x6e], [0xff, 0xfe, 0x41], [0xff, 0xfe, 0x00, 0xd8]]) {
      assert.equal(decodeTextFile(Uint8Array.from(bytes)), undefined);
      assert.match(decodeTextFile(Uint8Array.from(bytes), { isLossy: true }), /\ufffd/);
    }
  });
});
