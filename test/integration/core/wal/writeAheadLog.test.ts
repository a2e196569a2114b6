import assert from 'node:assert/strict';
import { cp, readdir, truncate } from 'node:fs/promises';
import { join } from 'node:path';
import { bytesFromText } from '#core/base/bytes';
import { hasCode } from '#core/base/errors';
import { auditEncryption } from '#core/encryption/auditEncryption';
import { createEncryptionConfiguration } from '#core/encryption/createEncryptionConfiguration';
import { encryptAtRest } from '#core/encryption/encryptAtRest';
import { parseEncryptionConfiguration } from '#core/encryption/parseEncryptionConfiguration';
import { readLoggedPuts } from '#core/wal/loggedPuts';
import { withEtcd } from '#test/support/etcd/index';
import { temporaryFolder } from '#test/support/temporaryFolder';

const plaintext = bytesFromText('{"kind":"Secret","apiVersion":"v1"}');

describe('a copied write-ahead log', function () {
  this.timeout(60_000);
  let folder: string;

  beforeEach(() => {
    folder = temporaryFolder();
  });

  const loggedKeys = async () => {
    const keys: string[] = [];
    const log = await readLoggedPuts(folder, (bytes, put) => {
      const value = Buffer.from(bytes.subarray(put.value.start, put.value.end)).toString();
      keys.push(`${Buffer.from(bytes.subarray(put.key.start, put.key.end)).toString()}=${value.slice(0, 3)}`);
    });
    return { ...log, keys };
  };

  it('has every value that was put, also in transactions and after a deletion', () =>
    withEtcd({}, async ({ etcd, open }) => {
      const store = await open();
      await store.put(bytesFromText('/a'), bytesFromText('one'));
      await etcd.etcdctl(['put', '/b', 'two']);
      await store.put(bytesFromText('/a'), bytesFromText('three'), { expectedModRevision: 2n });
      await store.delete(bytesFromText('/a'));
      const [member] = etcd.members;
      await cp(join(member?.dataDirectory ?? '', 'member/wal'), folder, { recursive: true });
      const { keys, files, isComplete } = await loggedKeys();
      assert.deepEqual([...new Set(keys)], ['/a=one', '/b=two', '/a=thr']);
      assert.deepEqual([files, isComplete], [1, true]);

      // While etcd writes, the end of a copy can be any part of a record.
      const [segment = ''] = (await readdir(folder)).filter(name => name.endsWith('.wal'));
      await truncate(join(folder, segment), 400);
      assert.equal((await loggedKeys()).isComplete, true);
      // But nothing at all is not the end.
      await truncate(join(folder, segment), 0);
      assert.equal((await loggedKeys()).isComplete, false);
    }));

  it('shows the audit what was plaintext before it was encrypted', () =>
    withEtcd({}, async ({ etcd, open }) => {
      const store = await open();
      const configuration = parseEncryptionConfiguration(createEncryptionConfiguration().text);
      const key = bytesFromText('/registry/secrets/shop/db');
      await store.put(key, plaintext);
      await store.put(key, encryptAtRest(key, plaintext, configuration).value);
      const { revision } = await store.put(bytesFromText('/registry/secrets-of-nobody'), plaintext);
      await etcd.etcdctl(['compact', String(revision)]);
      await etcd.etcdctl(['defrag']);
      const [member] = etcd.members;
      const logFolder = join(member?.dataDirectory ?? '', 'member/wal');
      const report = await auditEncryption(store, { prefixes: ['/registry/secrets/'], configuration, logFolder });
      const { files, resources } = report.logged ?? {};
      assert.equal(files, 1);
      assert.deepEqual(
        resources?.map(({ resource }) => resource),
        ['secrets'],
      );
      assert.ok(report.findings.some(({ code, count = 0 }) => code === 'loggedPlaintext' && count > 0));
    }));

  it('is refused if there is none in the folder', async () => {
    await assert.rejects(loggedKeys(), error => hasCode(error, 'file.unreadable') && error.facts.reason === 'noLog');
  });
});
