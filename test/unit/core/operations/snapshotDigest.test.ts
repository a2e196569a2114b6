import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { concatBytes } from '#core/base/bytes';
import { SnapshotDigest } from '#core/operations/saveSnapshot';

const database = new Uint8Array(1000).map((_, at) => at);
const digest = createHash('sha256').update(database).digest();
const stream = concatBytes(database, digest);

function finish(bytes: Uint8Array, chunkSize: number): string | undefined {
  const checked = new SnapshotDigest();
  for (let at = 0; at < bytes.length; at += chunkSize) {
    checked.update(bytes.subarray(at, at + chunkSize));
  }
  return checked.finish();
}

describe('the digest at the end of a snapshot stream', () => {
  it('is found wherever the stream is divided', () => {
    for (let chunkSize = 1; chunkSize <= stream.length; chunkSize++) {
      assert.equal(finish(stream, chunkSize), digest.toString('hex'), `in chunks of ${chunkSize} bytes`);
    }
  });

  it('is refused if it is missing, incomplete or wrong', () => {
    for (const bytes of [database, stream.subarray(0, -1), stream.subarray(1), new Uint8Array(0), digest]) {
      assert.equal(finish(bytes, 100), undefined);
    }
  });
});
