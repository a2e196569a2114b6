import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { bytesFromText } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { BinaryWriter, WireType, writeBytes } from '#core/etcd/internal/wire';
import { openEtcd } from '#core/etcd/openEtcd';
import { type SaveProgress, saveSnapshot } from '#core/operations/saveSnapshot';
import {
  type HostileServer,
  type RunningEtcd,
  rejectsWith,
  startEtcd,
  startHostileServer,
  withEtcd,
} from '#test/support/etcd/index';
import { skip } from '#test/support/skip';
import { startTcpProxy, type TcpProxy } from '#test/support/tcpProxy';
import { temporaryFolder } from '#test/support/temporaryFolder';

const mebibyte = 1024 * 1024;
const marker = 'original';

/** Returns a progress callback that does something once, when a part of the snapshot was received. */
function onceReceived(share: number, action: () => void): (progress: SaveProgress) => void {
  let isDone = false;
  return ({ step, done, total }) => {
    if (!isDone && step === 'receive' && done >= total * share) {
      isDone = true;
      action();
    }
  };
}

describe('saving a snapshot that fails', () => {
  let etcd: RunningEtcd;
  let proxy: TcpProxy;
  let store: EtcdStore;
  let folder: string;
  let path: string;

  before(async () => {
    etcd = await startEtcd();
    proxy = await startTcpProxy(etcd.members[0]?.port as number);
    store = await openEtcd({ endpoints: [`http://127.0.0.1:${proxy.port}`] });
    for (let count = 0; count < 24; count++) {
      await store.put(bytesFromText(`/large/${count}`), bytesFromText(marker.repeat(mebibyte / marker.length)));
    }
  });

  beforeEach(async () => {
    folder = temporaryFolder();
    path = join(folder, 'backup.db');
    await writeFile(path, 'an earlier backup');
  });

  afterEach(async () => {
    assert.deepEqual(await readdir(folder), ['backup.db']);
    assert.equal(await readFile(path, 'utf8'), 'an earlier backup');
  });

  after(async () => {
    store?.close();
    await proxy?.close();
    await etcd?.stop();
  });

  const save = (options: Parameters<typeof saveSnapshot>[2] = {}, target = path) =>
    saveSnapshot(store, target, { member: store.endpoints[0] as string, ...options });

  it('leaves nothing behind if the member is killed', async () => {
    let killed: Promise<void> | undefined;
    const onProgress = onceReceived(0.1, () => {
      killed = etcd.kill();
    });
    await rejectsWith(save({ onProgress }), 'connection.lost');
    await killed;
    await etcd.restart();
  });

  for (const share of [0.5, 0.99]) {
    it(`leaves nothing behind if the connection breaks at ${share * 100} %`, async () => {
      const { databaseSize } = await store.status();
      proxy.cutAfter(Number(databaseSize) * share);
      await rejectsWith(save(), 'connection.lost');
    });
  }

  it('leaves nothing behind if it is cancelled at any time', async () => {
    const cancelling = new AbortController();
    const { signal } = cancelling;
    await rejectsWith(save({ signal, onProgress: onceReceived(0.5, () => cancelling.abort()) }), 'cancelled');
    await rejectsWith(save({ signal }), 'cancelled');

    const late = new AbortController();
    await rejectsWith(save({ signal: late.signal, inspect: async () => late.abort() }), 'cancelled');

    const packing = new AbortController();
    const onProgress = ({ step }: SaveProgress) => step === 'compress' && packing.abort();
    await rejectsWith(save({ signal: packing.signal, onProgress }, `${path}.gz`), 'cancelled');
  });

  it('detects a single byte that was changed on the way', async () => {
    proxy.replaceOnce(marker, 'originaL');
    await rejectsWith(save(), 'snapshot.notSaved', { reason: 'wrongDigest', path });
  });

  it('detects a byte that was changed on the disk before it was compressed', async () => {
    const inspect = async (received: string) => {
      const content = await readFile(received);
      content.write('O', content.indexOf(marker));
      await writeFile(received, content);
    };
    await rejectsWith(save({ inspect }, `${path}.gz`), 'snapshot.notSaved', { reason: 'EIO' });
  });

  it('names the reason if the folder does not exist', async () => {
    const missing = join(folder, 'missing', 'backup.db');
    await rejectsWith(save({}, missing), 'snapshot.notSaved', { reason: 'ENOENT', path: missing });
  });

  describe('on a disk that is full', () => {
    let disk: string;

    before(function () {
      disk = temporaryFolder();
      try {
        execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=40m', 'tmpfs', disk], { stdio: 'ignore' });
      } catch {
        skip(this, 'only root on Linux can create a small disk');
      }
    });

    after(() => {
      execFileSync('umount', [disk]);
    });

    it('does not begin if the snapshot does not fit', async () => {
      writeFileSync(join(disk, 'other'), new Uint8Array(20 * mebibyte));
      const { facts } = await rejectsWith(save({}, join(disk, 'a.db')), 'snapshot.notSaved', { reason: 'noSpace' });
      assert.ok(Number(facts.needed) > 24 * mebibyte && Number(facts.free) <= 20 * mebibyte);
      assert.deepEqual(await readdir(disk), ['other']);
      await rm(join(disk, 'other'));
    });

    it('ends if the disk becomes full', async () => {
      const onProgress = onceReceived(0, () => writeFileSync(join(disk, 'other'), new Uint8Array(30 * mebibyte)));
      await rejectsWith(save({ onProgress }, join(disk, 'a.db')), 'snapshot.notSaved', { reason: 'noSpace' });
      assert.deepEqual(await readdir(disk), ['other']);
      await rm(join(disk, 'other'));
    });
  });

  describe('from a hostile server', () => {
    let server: HostileServer;
    let hostile: EtcdStore;

    before(async () => {
      server = await startHostileServer();
      hostile = await openEtcd({ endpoints: [server.endpoint] });
    });

    after(() => {
      hostile?.close();
      server?.stop();
    });

    const receive = (messages: Iterable<Uint8Array> | undefined) => {
      server.snapshotMessages = messages;
      return saveSnapshot(hostile, path, { member: server.endpoint, silentMilliseconds: 500 });
    };

    function message(bytes: Uint8Array, remaining: bigint): Uint8Array {
      const writer = new BinaryWriter();
      writer.tag(2, WireType.Varint).uint64(remaining);
      writeBytes(writer, 3, bytes);
      return writer.finish();
    }

    function* forever(each: Uint8Array): Generator<Uint8Array> {
      for (;;) {
        yield each;
      }
    }

    it('ends a stream that is longer than announced', async () => {
      const endless = forever(message(new Uint8Array(32 * 1024), BigInt(mebibyte)));
      await rejectsWith(receive(endless), 'snapshot.notSaved', { reason: 'tooLong' });
    });

    it('does not begin to receive more than the disk can hold', async () => {
      const endless = forever(message(new Uint8Array(32 * 1024), 2n ** 62n));
      await rejectsWith(receive(endless), 'snapshot.notSaved', { reason: 'noSpace' });
    });

    it('ends a stream that has no data', async () => {
      await rejectsWith(receive(forever(message(new Uint8Array(0), 1n))), 'call.timeout', { milliseconds: 500 });
      await rejectsWith(receive(undefined), 'call.timeout', { milliseconds: 500 });
    });

    it('refuses data that is not a database, although its digest is correct', async () => {
      const data = new Uint8Array(4096).fill(1);
      const digest = createHash('sha256').update(data).digest();
      const received = receive([message(data, 0n), message(digest, 0n)]);
      await rejectsWith(received, 'snapshot.notSaved', { reason: 'corruptedDatabase' });
    });

    it('refuses a stream without a digest', async () => {
      await rejectsWith(receive([message(new Uint8Array(4096), 0n)]), 'snapshot.notSaved', { reason: 'wrongDigest' });
      await rejectsWith(receive([]), 'snapshot.notSaved', { reason: 'wrongDigest' });
    });
  });
});

describe('saving a snapshot without a quorum', () => {
  it('takes what a member has that still answers', () =>
    withEtcd({ members: 3 }, async ({ etcd, open }) => {
      const store = await open();
      const { revision } = await store.put(bytesFromText('/a'), bytesFromText('b'));
      const folder = temporaryFolder();
      await Promise.all(etcd.members.slice(1).map(member => member.kill()));
      const { status } = await saveSnapshot(store, join(folder, 'backup.db'));
      assert.deepEqual([status.revision, status.totalKey], [revision, 1]);
    }));
});

describe('saving a snapshot of a cluster with authentication @oldEtcd', () => {
  it('requires the role root, and signs in again if the token is no longer known', () =>
    withEtcd({ auth: { rootPassword: 'r', users: [{ name: 'u', password: 'u', permissions: [] }] } }, async started => {
      const folder = temporaryFolder();
      const path = join(folder, 'backup.db');
      const root = await started.open({ auth: { username: 'root', password: 'r' } });
      const user = await started.open({ auth: { username: 'u', password: 'u' } });
      await started.etcd.kill();
      await started.etcd.restart();
      // Choosing a member would sign in before.
      const [member] = started.etcd.endpoints;
      assert.equal((await saveSnapshot(root, path, { member })).path, path);
      await rejectsWith(saveSnapshot(user, path, { member }), 'auth.permissionDenied', { role: 'root' });
    }));
});
