/** Files whose values are kept on disk. The same import from a small file, and etcdctl, are the judges. */

import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { appendFile, readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { bytesFromText, emptyBytes } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { runCommandLine } from '#test/support/commandLine';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { putStoredKeys } from '#test/support/kubernetesA';
import { temporaryFolder } from '#test/support/temporaryFolder';

describe('a large export @slow', function () {
  this.timeout(300_000);
  let etcd: RunningEtcd;
  let store: EtcdStore;
  let folder: string;
  let temporary: string;

  const run = (line: string) =>
    runCommandLine(line.split(' '), { ETCDCTL_ENDPOINTS: etcd.endpoints.join(), TMPDIR: temporary }, folder);
  const change = (line: string) => run(`${line} --yes --confirm=${etcd.endpoints.join()}`);

  before(async () => {
    etcd = await startEtcd();
    store = await openEtcd({ endpoints: etcd.endpoints });
  });
  after(async () => {
    store?.close();
    await etcd?.stop();
  });
  beforeEach(async () => {
    folder = temporaryFolder();
    temporary = temporaryFolder();
    await store.deletePrefix(emptyBytes);
  });

  it('is compared and imported, although it has more than 256 MiB', async () => {
    // JSON needs six bytes for each of these.
    const valueAt = (index: number) => new Uint8Array(1024 * 1024).fill(1).fill(2, 0, index);
    for (let index = 0; index < 44; index++) {
      await store.put(bytesFromText(`/large/${index}`), valueAt(index));
    }
    assert.equal((await run('export /large/ --out large.jsonl')).stderr, '');
    assert.ok((await stat(join(folder, 'large.jsonl'))).size > 256 * 1024 ** 2);
    await store.delete(bytesFromText('/large/3'));
    await store.put(bytesFromText('/large/43'), valueAt(0));
    const compared = await run('diff ./large.jsonl');
    assert.deepEqual(compared.stdout.match(/\/large\/\d+/g)?.sort(), ['/large/3', '/large/43']);
    assert.match((await change('import large.jsonl')).stdout, /Imported 2 of 2 keys/);
    for (const index of [3, 43]) {
      const printed = await etcd.etcdctl(['get', `/large/${index}`, '--print-value-only']);
      assert.ok(printed === `${Buffer.from(valueAt(index))}\n`);
    }
    assert.deepEqual(await readdir(temporary, { recursive: true }).then(names => names.filter(isFile)), []);
  });

  it('gives the objects of Kubernetes the same plan and the same values as a small one', async () => {
    await putStoredKeys(store);
    const other = bytesFromText(JSON.stringify({ text: 'x'.repeat(500) }));
    await store.put(bytesFromText('/app/a'), other);
    await run('export --out small.jsonl');
    await run('export --out large.jsonl');
    await appendFile(join(folder, 'large.jsonl'), ' '.repeat(17 * 1024 ** 2));
    const results = [];
    for (const name of ['small', 'large']) {
      await store.deletePrefix(bytesFromText('/registry/configmaps/'));
      await store.deletePrefix(bytesFromText('/registry/deployments/'));
      await store.put(bytesFromText('/app/a'), bytesFromText(JSON.stringify({ text: 'y'.repeat(500) })));
      const { code, stdout } = await change(`import ${name}.jsonl --all`);
      const values = await etcd.etcdctl(['get', '', '--prefix']);
      // Objects that return get new uids.
      const stable = values.replaceAll(/[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/g, 'uid');
      const printed = stdout.replace(`${name}.jsonl`, '').replace(/from revision [\d,]+/, '');
      results.push({ code, printed, digest: createHash('sha256').update(stable).digest('hex') });
    }
    assert.match(results[0]?.printed ?? '', /overwrite +\/app\/a[\s\S]*Imported \d\d+ of/);
    assert.deepEqual(results[1], results[0]);
  });
});

/** The folder for the temporary copies of a user stays. */
const isFile = (name: string) => !/^etcdscope-(?:\d+|snapshots)$/.test(name);
