import assert from 'node:assert/strict';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { gzipSync } from 'node:zlib';
import { Metadata, status } from '@grpc/grpc-js';
import { bytesFromText } from '#core/base/bytes';
import { describeError, isEtcdscopeError } from '#core/base/errors';
import { parseEncryptionConfiguration } from '#core/encryption/parseEncryptionConfiguration';
import { parseEndpoints } from '#core/etcd/endpoint';
import { checkTlsMaterial } from '#core/etcd/internal/tlsMaterial';
import { translateError, translateWords } from '#core/etcd/internal/translateError';
import { openKmsPlugin } from '#core/etcd/kmsPlugin';
import { parseDump } from '#core/inspection/parseDump';
import { encodeNew } from '#core/kubernetes/encodeEdit';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { openSnapshot } from '#core/snapshot/openSnapshot';
import { callThread } from '#core/values/internal/thread/callThread';
import { patternOfQuery } from '#core/values/valueQuery';
import { openWriteAheadLog } from '#core/wal/openWriteAheadLog';
import { errorTexts } from '#report/errors/allErrorTexts';
import { errorSubject } from '#report/errors/errorSubject';
import { unpackLog } from '#sources/files/unpackLog';
import { unpackSnapshot } from '#sources/files/unpackSnapshot';
import { workOnTexts, workOnValues } from '#test/support/hostileWork';
import { startKmsPlugin } from '#test/support/kmsPlugin';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { noUnixSockets, skipOnWindows } from '#test/support/windows';

/** Short, because Node.js quotes only a few characters of a long text. */
const secret = 'hunter2';
const secretText = new RegExp(`${secret}|${Buffer.from(secret).toString('base64').slice(0, 8)}`);

/** Texts in which each parser finds something wrong near the secret. */
const texts = [
  secret,
  `${secret}: [`,
  `{"a":${secret}}`,
  `{"key":"/a","value":"${secret}`,
  `a: "${secret}\n b`,
  `a: !${secret} b\n*${secret}`,
];

const configuration = (key: string) => `apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources: [{ resources: [secrets], providers: [{ aescbc: { keys: [{ name: a, secret: ${key} }] } }] }]`;
const pem = (label: string) => `-----BEGIN ${label}-----\n${secret}\n-----END ${label}-----\n`;

describe('an error', () => {
  let folder: string;
  before(() => {
    folder = temporaryFolder();
  });

  const file = async (name: string, bytes: Uint8Array | string) => {
    await writeFile(join(folder, name), bytes);
    return join(folder, name);
  };

  /** Each reads something that contains the secret, and fails. */
  const failures: Readonly<Record<string, () => unknown>> = {
    'keys in JSON': () => parseDump(bytesFromText(`{"a":${secret}}`)),
    'keys in YAML': () => parseDump(bytesFromText(`a: "${secret}`)),
    'a new value in JSON': () =>
      encodeNew(bytesFromText('/registry/pods/a/b'), `{"a":${secret}}`, 'json', registryPrefixes),
    'a new value in YAML': () =>
      encodeNew(bytesFromText('/registry/pods/a/b'), `a: "${secret}`, 'yaml', registryPrefixes),
    'a long value, in a thread': () =>
      callThread('encodeNew', bytesFromText('/registry/pods/a/b'), `a: "${secret}`, 'yaml', registryPrefixes),
    'an EncryptionConfiguration': () => parseEncryptionConfiguration(secret),
    'a key in an EncryptionConfiguration': () => parseEncryptionConfiguration(configuration(secret)),
    'a certificate': () => checkTlsMaterial({ ca: pem('CERTIFICATE') }),
    'the password of an endpoint': () => parseEndpoints([`https://root:${secret}@a:2379/b`], false),
    'a regular expression': () => patternOfQuery({ kind: 'regularExpression', text: `${secret}: (` }),
    'the status of a call': () => {
      const details = `cannot put ${secret}`;
      const error = Object.assign(new Error(details), { code: status.INTERNAL, details, metadata: new Metadata() });
      throw translateError(error, {});
    },
    'the end of a watch': () => {
      throw translateWords(`rpc error: code = Unknown desc = ${secret}`, {});
    },
    'the answer of a KMS plugin': async () => {
      const server = await startKmsPlugin(join(folder, 'kms.sock'));
      server.trouble = { words: secret };
      const plugin = openKmsPlugin({ name: 'a', socket: server.socket });
      const ciphertext = { ciphertext: bytesFromText('a'), keyId: 'a', annotations: new Map() };
      await plugin.decrypt(ciphertext).finally(() => {
        plugin.close();
        return server.stop();
      });
    },
    'a snapshot': async () => openSnapshot(await file('a.db', secret.repeat(5000))),
    'a compressed snapshot': async () => unpackSnapshot(await file('a.gz', gzipSync(secret).subarray(0, -1)), folder),
    'an archive': async () => unpackLog(await file('a.tar', secret.repeat(500)), folder),
    'a write-ahead log': async () => {
      await mkdir(join(folder, 'wal'));
      await file(`wal/${'0'.repeat(16)}-${'0'.repeat(16)}.wal`, secret.repeat(5000));
      await openWriteAheadLog(folder);
    },
  };

  for (const [name, fail] of Object.entries(failures)) {
    it(`does not quote ${name}`, async function () {
      if (name.includes('KMS')) {
        skipOnWindows(this, noUnixSockets);
      }
      let error: unknown;
      try {
        await fail();
      } catch (thrown) {
        error = thrown;
      }
      checkError(error);
    });
  }

  it('does not quote anything that a cluster, a server or a file can contain', () => {
    const errors: unknown[] = [];
    for (const text of texts) {
      errors.push(
        ...workOnTexts.map(({ run }) => run(text)),
        ...workOnValues.map(({ run }) => run(bytesFromText(text))),
      );
    }
    const found = errors.filter(isEtcdscopeError);
    assert.ok(found.length > texts.length);
    found.forEach(checkError);
  });
});

/**
 * Checks what goes to the log and to notifications, and also all else that VS Code or a caller could print or store.
 */
function checkError(error: unknown): void {
  assert.ok(isEtcdscopeError(error), String(error));
  const { sentence, summary } = errorTexts()[error.code];
  const shown = [describeError(error), summary, sentence(errorSubject(error, { all: [] }))];
  for (const text of [...shown, inspect(error, { depth: Number.POSITIVE_INFINITY, showHidden: true })]) {
    assert.doesNotMatch(text, secretText);
  }
}
