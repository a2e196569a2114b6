import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { rootCertificates } from 'node:tls';
import { gzipSync } from 'node:zlib';
import { readHashedConfiguration, readKeyFile } from '#capabilities/encryption/shared/readConfiguration';
import { readImportedFile } from '#capabilities/keys/index';
import { certificateBlocks, checkTlsMaterial } from '#core/etcd/internal/tlsMaterial';
import { readSchemaFile } from '#core/formats/readSchemaFile';
import { openSnapshot } from '#core/snapshot/openSnapshot';
import { errorSentence } from '#report/errors/errorSentences';
import { unpackLog } from '#sources/files/unpackLog';
import { readTlsFiles } from '#sources/readTlsFiles';
import { readUserSettings } from '#sources/settings/userSettings';
import { encodingsOfWindows } from '#test/support/encodingsOfWindows';
import { temporaryFolder } from '#test/support/temporaryFolder';

const configuration = `apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources: [{ resources: [secrets], providers: [{ identity: {} }] }]
`;

async function readAuthority(caFile: string): Promise<readonly string[]> {
  return certificateBlocks(String(checkTlsMaterial((await readTlsFiles({ caFile })) ?? {}).ca));
}

/** For each kind of file: its name, a text, and what reads it. */
const readers: readonly (readonly [string, string, (path: string) => Promise<unknown>])[] = [
  ['keys.jsonl', '{"key":"/a","value":"b"}\r\n', readImportedFile],
  ['keys.yaml', configuration, readKeyFile],
  ['rollout.yaml', configuration, async path => (await readHashedConfiguration(path)).configuration],
  ['ca.crt', rootCertificates[0] ?? '', readAuthority],
  ['settings.json', '{"etcdscope.connections":[{"id":"a","name":"ä","endpoints":["http://a:1"]}]}', readUserSettings],
  ['B.PROTO', 'syntax = "proto3"; message B {}', async path => (await readSchemaFile(path)).messageNames],
  ['a.proto', 'syntax = "proto3"; message A {}', async path => (await readSchemaFile(path)).messageNames],
];

describe('a file that Windows PowerShell has written', () => {
  let folder: string;
  before(() => {
    folder = temporaryFolder();
  });

  async function write(name: string, content: Uint8Array | string): Promise<string> {
    await writeFile(join(folder, name), content);
    return join(folder, name);
  }

  for (const [name, text, read] of readers) {
    it(`is read as any other ${name}`, async () => {
      const expected = await read(await write(name, text));
      for (const encode of Object.values(encodingsOfWindows)) {
        assert.deepEqual(await read(await write(name, encode(text))), expected);
      }
    });
  }

  it('can have a comment in Latin-1 if nothing of it is written', async () => {
    for (const [name, text, read] of readers.filter(([name]) => /\.(crt|json|proto)$/.test(name))) {
      const expected = await read(await write(name, text));
      const content = Buffer.concat([Buffer.from('// Grüße\n', 'latin1'), Buffer.from(text)]);
      assert.deepEqual(await read(await write(name, content)), expected, name);
    }
  });

  it('is refused with that cause if it has keys and is in Latin-1', async () => {
    const keys = configuration.replace(
      'identity: {}',
      'aescbc: { keys: [{ name: Schlüssel, secret: MDEyMzQ1Njc4OWFiY2RlZg== }] }',
    );
    const path = await write('keys.yaml', Buffer.from(keys, 'latin1'));
    for (const read of [readKeyFile, readHashedConfiguration]) {
      await assert.rejects(read(path), error =>
        /is not text in UTF-8 or UTF-16/.test(errorSentence(error, { all: [] })),
      );
    }
    const dump = await write('keys.jsonl', Buffer.from('{"key":"/a","value":"Grüße"}', 'latin1'));
    await assert.rejects(readImportedFile(dump), error => /is not a text file/.test(errorSentence(error, { all: [] })));
  });

  it('is imported with a warning if PowerShell can have changed its letters', async () => {
    const path = await write('keys.jsonl', encodingsOfWindows['UTF-16 LE']('{"key":"/a","value":"├ñ"}'));
    assert.match((await readImportedFile(path)).warnings.join(), /characters that are not ASCII can be wrong/);
  });

  it('is refused with that cause if it was a snapshot or an archive', async () => {
    const converted = encodingsOfWindows['UTF-16 LE'](gzipSync('member').toString('latin1').repeat(500));
    const path = await write('member.tgz', converted);
    for (const open of [() => openSnapshot(path), () => unpackLog(path, folder)]) {
      await assert.rejects(open, error => /Windows PowerShell converts/.test(errorSentence(error, { all: [] })));
    }
  });
});
