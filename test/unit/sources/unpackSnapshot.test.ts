import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readdir, readFile, stat, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { deflateSync, gzipSync } from 'node:zlib';
import { hasCode, isEtcdscopeError } from '#core/base/errors';
import { readPackedFormat } from '#core/snapshot/unpacking';
import { type UnpackingSizes, unpackSnapshot } from '#sources/files/unpackSnapshot';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { claimPages, writeDatabase } from '../core/snapshot/databaseWriter';

/** Several chunks long, and followed by a digest as the server sends it. */
const database = writeDatabase(new Map([['key', new Map([['a', randomBytes(1024 * 1024)]])]]));
const content = Buffer.concat([database, randomBytes(32)]);

describe('compressed snapshots', () => {
  let directory: string;
  let parent: string;

  beforeEach(() => {
    directory = temporaryFolder();
    parent = join(directory, 'unpacked');
  });

  const packedFile = async (bytes: Uint8Array): Promise<string> => {
    const path = join(directory, 'snapshot.db.gz');
    await writeFile(path, bytes);
    return path;
  };
  const refusal = async (bytes: Uint8Array, options: Parameters<typeof unpackSnapshot>[2] = {}) => {
    const path = await packedFile(bytes);
    let reason: unknown;
    await assert.rejects(unpackSnapshot(path, parent, options), error => {
      assert.ok(isEtcdscopeError(error), String(error));
      assert.equal(error.facts.path, path);
      reason = error.code === 'snapshot.notUnpacked' ? error.facts.reason : error.code;
      return true;
    });
    assert.deepEqual(await readdir(parent).catch(() => []), [], 'nothing stays of it');
    return reason;
  };

  it('are told by how they begin', async () => {
    assert.equal((await readPackedFormat(await packedFile(gzipSync(content)))).format, 'gzip');
    assert.equal((await readPackedFormat(await packedFile(deflateSync(content)))).format, 'zlib');
    assert.deepEqual(await readPackedFormat(await packedFile(gzipSync('[{"etcdEvent":{}}]'))), {
      format: 'gzip',
      content: 'increments',
    });
    for (const path of [await packedFile(new Uint8Array(1)), directory, join(directory, 'missing')]) {
      assert.notEqual((await readPackedFormat(path)).format, 'gzip');
    }
  });

  it('unpack to a file for its owner, and go with it', async () => {
    const shares: number[] = [];
    const path = await packedFile(gzipSync(content));
    const unpacked = await unpackSnapshot(path, parent, { onProgress: share => shares.push(share) });
    assert.ok((await readFile(unpacked.path)).equals(content));
    assert.equal(shares.at(-1), 1);
    if (process.platform !== 'win32') {
      assert.equal((await stat(unpacked.path)).mode & 0o777, 0o600);
      assert.equal((await stat(dirname(unpacked.path))).mode & 0o777, 0o700);
    }
    unpacked.removeNow();
    await unpacked.remove();
    assert.deepEqual(await readdir(parent), []);
  });

  it('are refused where they are damaged or cut', async () => {
    const packed = gzipSync(content);
    assert.equal(await refusal(packed.subarray(0, packed.length / 2)), 'damaged');
    const changed = Buffer.from(packed);
    changed.fill(0xff, 20, 40);
    assert.equal(await refusal(changed), 'damaged');
  });

  it('unpack no further than their database reaches, since a little gzip can hold any number of bytes', async () => {
    const path = await packedFile(gzipSync(Buffer.concat([database, Buffer.alloc(5 * 1024 * 1024)])));
    const unpacked = await unpackSnapshot(path, parent);
    assert.ok((await readFile(unpacked.path)).equals(database));
    await unpacked.remove();
  });

  it('unpack with a few bytes after their end, so that these can be reported', async () => {
    const extended = Buffer.concat([content, Buffer.alloc(512)]);
    const unpacked = await unpackSnapshot(await packedFile(gzipSync(extended)), parent);
    assert.ok((await readFile(unpacked.path)).equals(extended));
    await unpacked.remove();
  });

  it('are refused by their first pages when they hold no database', async () => {
    // The rest is damaged, which is found only by unpacking it.
    const packed = gzipSync(randomBytes(1024 * 1024));
    packed.fill(0xff, 512 * 1024);
    assert.equal(await refusal(packed), 'snapshot.notDatabase');
  });

  it('unpack as far as there is anything when the database was cut off before it was compressed', async () => {
    for (const length of [content.length / 2, 8192, 100]) {
      const cut = content.subarray(0, length);
      const unpacked = await unpackSnapshot(await packedFile(gzipSync(cut)), parent);
      assert.ok((await readFile(unpacked.path)).equals(cut));
      await unpacked.remove();
    }
  });

  it('are refused where they unpack to more than they may', async () => {
    assert.equal(await refusal(gzipSync(content), { maxBytes: content.length - 1 }), 'tooLarge');
  });

  it('ask before they unpack a large database, with its size and the free space', async () => {
    const path = await packedFile(gzipSync(content));
    const asked: UnpackingSizes[] = [];
    const answer = (isWanted: boolean) => ({
      maxUnconfirmed: database.length - 1,
      confirmSize: async (sizes: UnpackingSizes) => {
        asked.push(sizes);
        return isWanted;
      },
    });
    await assert.rejects(unpackSnapshot(path, parent, answer(false)), error => hasCode(error, 'cancelled'));
    assert.deepEqual(await readdir(parent), []);
    const unpacked = await unpackSnapshot(path, parent, answer(true));
    assert.ok((await readFile(unpacked.path)).equals(content));
    await unpacked.remove();
    assert.equal(asked.length, 2);
    assert.equal(asked[0]?.unpacked, database.length);
    assert.ok((asked[0]?.free ?? 0) > database.length);
    await (await unpackSnapshot(path, parent, { ...answer(false), maxUnconfirmed: database.length })).remove();
  });

  it('ask by default for more than the largest quota that etcd recommends, if a file of this size can hold that', async () => {
    const gibibyte = 1024 ** 3;
    const claiming = (bytes: number) => claimPages(database, bytes / 4096);
    const isAsked = async (bytes: number, packedBytes: number) => {
      let wasAsked = false;
      const path = await packedFile(Buffer.concat([gzipSync(claiming(bytes)), Buffer.alloc(packedBytes)]));
      const confirmSize = async () => {
        wasAsked = true;
        return false;
      };
      // Nothing else keeps it from being unpacked, but for a disk that is full.
      await unpackSnapshot(path, parent, { confirmSize }).then(
        unpacked => unpacked.remove(),
        error => {
          wasAsked ||= hasCode(error, 'snapshot.notUnpacked') && error.facts.reason === 'noSpace';
          assert.ok(wasAsked, String(error));
        },
      );
      return wasAsked;
    };
    const enough = 9 * 1024 ** 2;
    assert.equal(await isAsked(8 * gibibyte, enough), false);
    assert.equal(await isAsked(8 * gibibyte + 4096, enough), true);
    assert.equal(await isAsked(20 * gibibyte, 0), false, 'a megabyte cannot hold 20 GiB');
    assert.equal(
      await refusal(Buffer.concat([gzipSync(claiming(40 * gibibyte)), Buffer.alloc(5 * enough)])),
      'tooLarge',
    );
  });

  it('stop when they are cancelled', async () => {
    const controller = new AbortController();
    const path = await packedFile(gzipSync(content, { level: 0 }));
    const unpacking = unpackSnapshot(path, parent, { signal: controller.signal, onProgress: () => controller.abort() });
    await assert.rejects(unpacking, error => hasCode(error, 'cancelled'));
    assert.deepEqual(await readdir(parent), []);
  });
});
