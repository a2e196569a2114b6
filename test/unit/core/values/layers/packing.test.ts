import assert from 'node:assert/strict';
import { deflateSync, gzipSync } from 'node:zlib';
import xxhash from 'xxhash-wasm';
import { bytesFromText, textFromBytes } from '#core/base/bytes';
import type { LayerKind } from '#core/formats/layer';
import { LayerTooLargeError } from '#core/formats/layer';
import { snappy, snappyFrames } from '#core/formats/snappy';
import { zstandard } from '#core/formats/zstandard';
import { packLike, unpackValue } from '#core/values/unpackValue';
import { type SeededRandom, seededRandom } from '#test/support/seededRandom';

const values = 10_000;
const none = new Uint8Array(0);

const packers: Readonly<
  Record<LayerKind, (bytes: Uint8Array, random: SeededRandom) => Uint8Array | Promise<Uint8Array>>
> = {
  gzip: bytes => gzipSync(bytes),
  zlib: bytes => deflateSync(bytes),
  zstandard: bytes => zstandard.pack(bytes, none),
  snappy: bytes => snappy.pack(bytes, none),
  snappyFrames: bytes => snappyFrames.pack(bytes, none),
  base64: (bytes, random) => {
    const text = Buffer.from(bytes).toString(random.pick(['base64', 'base64url']));
    const lines = random.below(3) === 0 ? (text.match(/.{1,76}/g) ?? []).join('\n') : text;
    return Buffer.from(lines + random.pick(['', '\n']));
  },
};

function randomJson(random: SeededRandom): string {
  const words = ['gateway', 'größe', '東京', 'a/b', 'x"y', '\n', 'true', ''];
  const fields = Array.from({ length: 1 + random.below(20) }, (_, index) => [
    `${random.pick(words)}${index}`,
    random.pick<unknown>([random.pick(words), random.below(1e6), [random.pick(words)], { a: null }]),
  ]);
  return JSON.stringify(Object.fromEntries(fields), undefined, random.below(2) * 2);
}

describe('values in layers', () => {
  it(`keep their bytes if the text is the same, and contain an edited one: ${values} random values @slow`, async function () {
    this.timeout(600_000);
    const kinds = Object.keys(packers) as LayerKind[];
    for (let seed = 0; seed < values; seed++) {
      const random = seededRandom(seed);
      const text = randomJson(random);
      const layers = Array.from({ length: 1 + random.below(4) }, () => random.pick(kinds));
      let value: Uint8Array = bytesFromText(text);
      for (const kind of layers.toReversed()) {
        value = await packers[kind](value, random);
      }
      const what = `seed ${seed}: ${layers.join(' › ')}`;
      const unpacked = unpackValue(value);
      assert.deepEqual([unpacked.layers, textFromBytes(unpacked.content)], [layers, text], what);
      assert.equal(await packLike(value, bytesFromText(text)), value, what);
      const edited = randomJson(random);
      const packed = await packLike(value, bytesFromText(edited));
      const again = unpackValue(packed);
      assert.deepEqual([again.layers, textFromBytes(again.content)], [layers, edited], what);
    }
  });

  it('are compressed with Zstandard', async () => {
    const content = Uint8Array.from({ length: 400_000 }, (_, index) => index % 251);
    const frame = await zstandard.pack(content, none);
    assert.ok(frame.length < content.length / 100, `${frame.length} bytes`);
    assert.deepEqual(Buffer.from(unpackValue(frame).content), Buffer.from(content));
  });

  it('are unpacked with any window of Zstandard, but not with a wrong checksum or bytes after their end', async () => {
    const { h64Raw } = await xxhash();
    const random = seededRandom(1);
    for (let length = 0; length < 200; length++) {
      const content = Buffer.from(Array.from({ length }, () => random.below(256)));
      const split = random.below(length + 1);
      const rawBlock = (part: Buffer, last: number) => [(part.length << 3) | last, part.length >> 5, 0, ...part];
      const checksum = Buffer.alloc(8);
      checksum.writeBigUInt64LE(h64Raw(content));
      // The windows go up to 2 GiB, as with `zstd --long=31`.
      const header = [0x28, 0xb5, 0x2f, 0xfd, 4, length % 0xa9];
      const blocks = [...rawBlock(content.subarray(0, split), 0), ...rawBlock(content.subarray(split), 1)];
      const frame = Buffer.from([...header, ...blocks, ...checksum.subarray(0, 4)]);
      assert.deepEqual(zstandard.unpack(frame, 1024), new Uint8Array(content), `${length} bytes`);
      const changed = Buffer.from(frame);
      changed.writeUInt8(frame.readUInt8(frame.length - 1) ^ 1, frame.length - 1);
      for (const damaged of [changed, frame.subarray(0, -1), Buffer.concat([frame, Buffer.of(0)])]) {
        assert.equal(zstandard.unpack(damaged, 1024), undefined, `${length} bytes`);
      }
    }
  });

  it('are not seen in tokens and numbers that are a block of Snappy by chance', () => {
    const values = [bytesFromText('9lDMATM8uZ6CBCi7oXHjbP5YIbuxSepy99qZY60f'), Uint8Array.of(1, 0, 0x32)];
    assert.deepEqual(
      values.map(value => unpackValue(value).layers),
      [[], []],
    );
  });

  it('are refused without an error if a library cannot read them', () => {
    const manyLines = gzipSync(Buffer.alloc(16 * 1024 * 1024 - 8, 'AAA\n'));
    const values = [Uint8Array.of(1, 0xf0, 0, 0x50), manyLines];
    assert.deepEqual(
      values.map(value => unpackValue(value).layers),
      [[], ['gzip']],
    );
  });

  it('are too large if they take too long to unpack, and never seem to be none', () => {
    // A window of 8 MiB, which the package copies for each of these blocks of one byte.
    const block = Buffer.from([0x0a, 0, 0, 0x61]);
    const blocks = Buffer.concat(Array.from({ length: 100_000 }, () => block));
    const frame = Buffer.concat([Buffer.from('28b52ffd0068', 'hex'), blocks, Buffer.from([0x0b, 0, 0, 0x61])]);
    assert.throws(() => zstandard.unpack(frame, 16 * 1024 * 1024 - 1), LayerTooLargeError);
  });
});
