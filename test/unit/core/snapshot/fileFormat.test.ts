import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { ErrorFactName, EtcdscopeError } from '#core/base/errors';
import { fileFormatOf } from '#core/snapshot/fileFormat';
import { openSnapshot } from '#core/snapshot/openSnapshot';
import { snapshotTexts } from '#report/errors/texts/snapshotTexts';
import { temporaryFolder } from '#test/support/temporaryFolder';

/** The beginning of a file, its format, and a part of what the user reads. */
const files: readonly (readonly [string, string, RegExp])[] = [
  ['SQLite format 3\0\x10\0\x02\x02', 'sqlite', /SQLite database.*state\.db of k3s/],
  ['\x28\xb5\x2f\xfd\x04', 'zstd', /Unpack it with zstd -d/],
  ['\xfd7zXZ\0\0\x04', 'xz', /Unpack it with xz -d/],
  ['BZh91AY&SY', 'bzip2', /Unpack it with bzip2 -d/],
  ['age-encryption.org/v1\n-> X25519', 'encrypted', /is encrypted\. Decrypt it/],
  ['<?xml version="1.0" encoding="UTF-8"?>\n<Error><Code>AccessDenied', 'webPage', /Download it again/],
  ['apiVersion: v1\nkind: List', 'objects', /kubectl apply/],
  ['\0'.repeat(600), 'zeros', /copy was interrupted/],
];

async function sentenceOf(path: string): Promise<string> {
  const { code, facts } = await openSnapshot(path).then(
    () => assert.fail('opened'),
    (error: EtcdscopeError) => error,
  );
  assert.equal(code, 'snapshot.notDatabase');
  const fact = (name: ErrorFactName) => (facts[name] === undefined ? undefined : String(facts[name]));
  return snapshotTexts()[code].sentence({ cluster: '', key: '', fact });
}

describe('files that are no snapshot', () => {
  it('are called by their name, with the next step', async () => {
    const directory = temporaryFolder();
    for (const [start, format, sentence] of files) {
      const bytes = Buffer.concat([Buffer.from(start, 'latin1'), Buffer.alloc(5000, format === 'zeros' ? 0 : 'x')]);
      assert.equal(fileFormatOf(bytes), format);
      const path = join(directory, format);
      await writeFile(path, bytes);
      assert.match(await sentenceOf(path), sentence);
    }
  });

  it('are not taken for their content, whose signature a packer has copied', () => {
    // zstd 1.5 does this with the first pages of a database if they are a frame of their own.
    const packers = { zstd: '\x28\xb5\x2f\xfd', lz4: '\x04\x22\x4d\x18', xz: '\xfd7zXZ\0', zip: 'PK\x03\x04' };
    const contents = { '\xed\xda\x0c\xed': 16, ustar: 257, '\x08\x04\x10': 8 };
    for (const [format, start] of Object.entries(packers)) {
      for (const [signature, at] of Object.entries(contents)) {
        assert.equal(fileFormatOf(Buffer.from(start.padEnd(at, 'x') + signature, 'latin1')), format);
      }
    }
  });

  it('are recognized behind frames that a reader must skip, and in the legacy form of LZ4', () => {
    const skipped = (length: number) =>
      `P*M\x18${String.fromCharCode(length % 256, length >> 8)}\0\0${'x'.repeat(length)}`;
    for (const [start, format] of [
      [`${skipped(4)}\x28\xb5\x2f\xfd`, 'zstd'],
      [`${skipped(4)}${skipped(0)}\x04\x22\x4d\x18`, 'lz4'],
      [`${skipped(2000)}\x28\xb5\x2f\xfd`, 'zstd'],
      ['\x02\x21\x4c\x18', 'lz4'],
    ] as const) {
      assert.equal(fileFormatOf(Buffer.from(start, 'latin1')), format);
    }
  });

  it('are never called broken only because nobody knows them', async () => {
    const directory = temporaryFolder();
    const path = join(directory, 'backup.enc');
    await writeFile(path, Buffer.from('\x8c\x0d\x04 some cipher', 'latin1'));
    const sentence = await sentenceOf(path);
    assert.match(sentence, /is not recognized.*If it is encrypted or packed/);
  });
});
