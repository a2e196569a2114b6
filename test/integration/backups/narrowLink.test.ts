import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readdir } from 'node:fs/promises';
import { bytesFromText } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { runCommandLine } from '#test/support/commandLine';
import { fillQuota } from '#test/support/etcd/fillQuota';
import { type StartedEtcd, withEtcd } from '#test/support/etcd/index';
import { startTcpProxy, type TcpProxy } from '#test/support/tcpProxy';
import { temporaryFolder } from '#test/support/temporaryFolder';

const megabyte = 1_000_000;

interface Linked extends StartedEtcd {
  readonly store: EtcdStore;
  readonly link: TcpProxy;
  readonly endpoint: string;
}

describe('a narrow link @slow @newEtcd', function () {
  this.timeout(180_000);
  let folder: string;
  beforeEach(() => {
    folder = temporaryFolder();
  });

  function withLink(bytesPerSecond: number, quota: number, test: (linked: Linked) => Promise<void>): Promise<void> {
    return withEtcd({ arguments: [`--quota-backend-bytes=${quota}`] }, async started => {
      const link = await startTcpProxy(Number(new URL(started.etcd.endpoints.join()).port));
      link.narrow(bytesPerSecond);
      const endpoint = `http://127.0.0.1:${link.port}`;
      await test({ ...started, store: await started.open(), link, endpoint }).finally(() => link.close());
    });
  }

  async function fill(store: EtcdStore, megabytes: number): Promise<void> {
    for (let index = 0; index < megabytes * 10; index++) {
      await store.put(bytesFromText(`/data/${index}`), randomBytes(megabyte / 10));
    }
  }

  /** The text begins with the exit code. */
  async function save(endpoint: string, ...options: readonly string[]): Promise<string> {
    const args = ['snapshot', 'save', 'saved.db', `--endpoints=${endpoint}`, ...options];
    const { code, stdout, stderr } = await runCommandLine(args, {}, folder);
    return `${code} ${stdout}${stderr}`.replaceAll(/\s+/g, ' ');
  }

  /** Writes about 1 MB in a second, from when the snapshot flows until the work is done. */
  async function whileWriting<Result>({ store, link }: Linked, work: Promise<Result>): Promise<Result> {
    const before = link.answeredBytes;
    const timer = setInterval(() => {
      if (link.answeredBytes - before > megabyte) {
        store.put(bytesFromText('/busy'), randomBytes(megabyte / 10)).catch(() => undefined);
      }
    }, 100);
    return work.finally(() => clearInterval(timer));
  }

  it('delivers a snapshot and a large response, although a ping waits behind their data', () =>
    withLink(300_000, 100 * megabyte, async ({ store, open, endpoint }) => {
      await fill(store, 6);
      const distant = await open({ endpoints: [endpoint] });
      const [saved, { keyValues }] = await Promise.all([
        save(endpoint),
        distant.range(prefixRange(bytesFromText('/data/'))),
      ]);
      assert.match(saved, /^0 .*✓ Saved/);
      assert.equal(keyValues.length, 60);
    }));

  it('is given up when it delivers nothing any more', () =>
    withLink(5 * megabyte, 100 * megabyte, async ({ store, link, endpoint }) => {
      await fill(store, 30);
      const stalling = setInterval(() => link.answeredBytes > megabyte && link.stall(), 1);
      assert.match(await save(endpoint).finally(() => clearInterval(stalling)), /^2 .*connection/i);
    }));

  it('lets a health check find the one Secret in plaintext among 319', () =>
    withLink(250_000, 100 * megabyte, async ({ store, endpoint }) => {
      await fill(store, 2);
      const label = bytesFromText('k8s:enc:aescbc:v1:key1:');
      const put = (key: string, value: Uint8Array) => store.put(bytesFromText(`/registry/${key}`), value);
      for (let index = 0; index < 318; index++) {
        await put(`secrets/shop/release-${index}`, Buffer.concat([label, randomBytes(8000)]));
      }
      await put('secrets/shop/zone', bytesFromText('{"apiVersion":"v1","kind":"Secret","metadata":{"name":"zone"}}'));
      const { code, stdout } = await runCommandLine(['health', `--endpoints=${endpoint}`]);
      assert.match(`${code} ${stdout}`, /^1 .*✕ .*1 of 319 Secrets are stored in plaintext/s);
    }));

  it('stops a save before the database reaches its quota, unless the user takes that risk', () =>
    withLink(800_000, 26 * megabyte, async linked => {
      const { etcd, store, endpoint } = linked;
      await fill(store, 17);
      assert.match(
        await whileWriting(linked, save(endpoint)),
        /^2 Nothing was saved.*quota.*on the node.*--ignore-quota/,
      );
      assert.deepEqual([await etcd.etcdctl(['alarm', 'list']), await readdir(folder)], ['', []]);
      assert.match(await whileWriting(linked, save(endpoint, '--ignore-quota')), /^1 .*✕ Saved.*has reached its quota/);
    }));

  it('saves a database that is near its quota but does not grow, and one that is full', () =>
    withLink(2 * megabyte, 8 * megabyte, async ({ etcd, store, endpoint }) => {
      await fill(store, 5);
      // The free pages depend on when etcd commits, so a fixed amount can exceed the quota. A defragmentation removes
      // them.
      for (let index = 0; index < 20 && (await store.status()).databaseSize < 7 * megabyte; index++) {
        await store.put(bytesFromText(`/more/${index}`), randomBytes(200_000));
        await etcd.etcdctl(['defrag']);
      }
      assert.ok((await store.status()).databaseSize >= 7 * megabyte);
      assert.match(await save(endpoint), /^0 .*✓ Saved/);
      await fillQuota(store);
      assert.match(await save(endpoint, '--overwrite'), /^0 .*✓ Saved/);
    }));
});
