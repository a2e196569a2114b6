import assert from 'node:assert/strict';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expectationOf } from '#capabilities/encryption/audit/atRestState';
import { verdictText } from '#capabilities/encryption/audit/auditVerdict';
import { bytesFromText, concatBytes } from '#core/base/bytes';
import { auditEncryption } from '#core/encryption/auditEncryption';
import type { AuditReport } from '#core/encryption/auditReport';
import { encryptAtRest } from '#core/encryption/encryptAtRest';
import { parseEncryptionConfiguration } from '#core/encryption/parseEncryptionConfiguration';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { openSnapshot } from '#core/snapshot/openSnapshot';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { temporaryFolder } from '#test/support/temporaryFolder';

const password = 'hunter2-of-the-old-days';
const key = bytesFromText('/registry/secrets/shop/db');
const deleted = bytesFromText('/registry/secrets/shop/deleted');

const configuration = parseEncryptionConfiguration(`
apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources:
  - resources: [secrets]
    providers:
      - secretbox: { keys: [{ name: key-1, secret: ${Buffer.alloc(32, 7).toString('base64')} }] }
      - identity: {}
`);

function secret(generation: number): Uint8Array {
  return bytesFromText(JSON.stringify({ kind: 'Secret', stringData: { password, generation } }));
}

/** Each verdict is compared with what `grep` finds in the files of the server. */
describe('plaintext from before a Secret was encrypted @oldEtcd', function () {
  this.timeout(60_000);
  let directory: string;
  let etcd: RunningEtcd;
  let store: EtcdStore;

  before(async () => {
    directory = temporaryFolder();
    etcd = await startEtcd({ dataDirectory: join(directory, 'data') });
    store = await openEtcd({ endpoints: etcd.endpoints });
  });
  after(async () => {
    store?.close();
    await etcd?.stop();
  });

  const audit = () => auditEncryption(store, { configuration });
  const context = { isExpected: expectationOf(configuration), hasConfiguration: true };
  /** What the user reads. */
  const sentenceOf = (report: AuditReport) => verdictText(report, context).sentence;

  async function auditSnapshot(name: string): Promise<{ report: AuditReport; hasPassword: boolean }> {
    const path = join(directory, name);
    await etcd.etcdctl(['snapshot', 'save', path]);
    const snapshot = await openSnapshot(path);
    try {
      return {
        report: await auditEncryption(snapshot, { configuration }),
        hasPassword: (await readFile(path)).includes(password),
      };
    } finally {
      await snapshot.close();
    }
  }

  it('is counted while it can be read by its revision', async () => {
    for (let generation = 1; generation <= 2; generation++) {
      await store.put(key, secret(generation));
    }
    // A label alone protects nothing.
    await store.put(key, concatBytes(bytesFromText('k8s:enc:secretbox:v1:key-1:'), secret(3)));
    await store.put(deleted, secret(4));
    assert.equal(sentenceOf(await audit()), 'Not encrypted: 2 Secrets.');
    await store.delete(deleted);
    const { revision } = await store.put(key, encryptAtRest(key, secret(5), configuration).value);
    const report = await audit();
    assert.equal(report.plaintext, 0);
    assert.deepEqual(report.earlier?.resources, [{ resource: 'secrets', revisions: 4, freed: 0 }]);
    assert.equal(
      sentenceOf(report),
      'Encrypted now: 1 Secret. 4 older revisions are still plaintext until the next compaction and defragmentation.',
    );
    assert.ok((await store.get(key, { revision: revision - 3n }))?.value);
    const copy = await auditSnapshot('encrypted.db');
    assert.deepEqual(copy.report.earlier?.resources[0]?.revisions, 4);
    for (const { earlier } of [report, copy.report]) {
      assert.deepEqual(earlier?.keys?.map(name => Buffer.from(name).toString()).sort(), [
        '/registry/secrets/shop/db',
        '/registry/secrets/shop/deleted',
      ]);
    }
    assert.equal(copy.hasPassword, true);
  });

  it('is found from the last compaction on, the values that it kept among them', async () => {
    await store.put(key, secret(6));
    const { revision } = await store.put(key, secret(7));
    await store.put(key, encryptAtRest(key, secret(8), configuration).value);
    await etcd.etcdctl(['compaction', '--physical', String(revision)]);
    const { earlier } = await audit();
    assert.deepEqual(earlier?.resources, [{ resource: 'secrets', revisions: 1, freed: 0 }]);
    assert.equal(earlier?.compactRevision, revision);
  });

  it('stays in the free pages of the file until each member is defragmented', async () => {
    const { revision } = await store.put(bytesFromText('/other'), bytesFromText('x'));
    await etcd.etcdctl(['compaction', '--physical', String(revision)]);
    const live = await audit();
    assert.deepEqual(live.earlier?.resources, []);
    assert.equal(sentenceOf(live), 'Encrypted now: 1 Secret.');
    assert.match(verdictText(live, context).detail, /Not checked: free pages of the database files, write-ahead logs/);
    const compacted = await auditSnapshot('compacted.db');
    assert.equal(compacted.hasPassword, true);
    assert.ok((compacted.report.earlier?.resources[0]?.freed ?? 0) > 0);
    await etcd.etcdctl(['defrag']);
    const defragmented = await auditSnapshot('defragmented.db');
    assert.equal(defragmented.hasPassword, false);
    assert.equal(defragmented.report.earlier?.fragments, 0);
    assert.deepEqual(defragmented.report.earlier?.resources, []);
    const { level, sentence, detail } = verdictText(defragmented.report, context);
    assert.deepEqual([level, sentence], ['good', 'Encrypted at rest: 1 Secret.']);
    assert.match(
      detail,
      /^All encrypted objects were decrypted .* Older revisions and free pages of this file were checked\.$/,
    );
  });

  it('stays in the write-ahead log, which an audit does not read and says so', async () => {
    await store.put(key, secret(9));
    const folder = join(directory, 'data', 'member', 'wal');
    const logs = await Promise.all((await readdir(folder)).map(name => readFile(join(folder, name))));
    assert.ok(logs.some(log => log.includes(password)));
  });
});
