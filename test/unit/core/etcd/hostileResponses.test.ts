import assert from 'node:assert/strict';
import { inspect } from 'node:util';
import { status } from '@grpc/grpc-js';
import { bytesFromText } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { WatchResponseReader } from '#core/etcd/internal/watch/watchMessages';
import {
  BinaryReader,
  BinaryWriter,
  writeBytes,
  writeFlag,
  writeInt64,
  writeMessage,
  writeText,
} from '#core/etcd/internal/wire';
import { openEtcd } from '#core/etcd/openEtcd';
import { type HostileServer, hostilePaths, rejectsWith, startHostileServer } from '#test/support/etcd/index';

const key = bytesFromText('/a');
const manyBytes = 30_000_000;

/** A list field that is there again and again, and empty each time: an object in memory for two bytes. */
function emptyItems(fieldNumber: number, size = manyBytes): Uint8Array {
  return Buffer.alloc(size, Buffer.from([(fieldNumber << 3) | 2, 0]));
}

function message(write: (writer: BinaryWriter) => void): Uint8Array {
  const writer = new BinaryWriter();
  write(writer);
  return writer.finish();
}

/** Counts the fields that are decoded during the work: that is what keeps the event loop busy, on any machine. */
async function fieldsReadDuring(work: () => Promise<unknown>): Promise<number> {
  const { tag } = BinaryReader.prototype;
  let fields = 0;
  BinaryReader.prototype.tag = function (this: BinaryReader) {
    fields++;
    return tag.call(this);
  };
  try {
    await work();
  } finally {
    BinaryReader.prototype.tag = tag;
  }
  return fields;
}

describe('responses of a hostile server', function () {
  this.timeout(60_000);
  let server: HostileServer;
  let store: EtcdStore;

  beforeEach(async () => {
    server = await startHostileServer();
    store = await openEtcd({ endpoints: [server.endpoint] });
  });
  afterEach(() => {
    store.close();
    server.stop();
  });

  it('are refused before decoding if they are larger than the call allows', async () => {
    server.answers.set(hostilePaths.range, emptyItems(2));
    server.answers.set(hostilePaths.transaction, emptyItems(3));
    server.answers.set(hostilePaths.memberList, emptyItems(2));
    server.answers.set(hostilePaths.status, emptyItems(8, 100_000));
    const endpoint = { endpoint: server.endpoint };
    const count = { ...prefixRange(key), countOnly: true };
    const counts = { ...endpoint, size: manyBytes, maxBytes: 1024 * 1024 };
    const fields = await fieldsReadDuring(async () => {
      await rejectsWith(openEtcd({ endpoints: [server.endpoint] }), 'message.notAskedFor', counts);
      await rejectsWith(store.range(count), 'message.notAskedFor', counts);
      await rejectsWith(store.ranges([count, count]), 'message.notAskedFor', counts);
      await rejectsWith(store.members(), 'message.notAskedFor', counts);
      await rejectsWith(store.status(), 'message.notAskedFor', { ...endpoint, size: 100_000, maxBytes: 64 * 1024 });
    });
    assert.equal(fields, 0);
  });

  it('are read only up to a limit for many leases, and the result says so', async () => {
    const sizeOfKey = 1000;
    // A time to live of 1 s, and 1000 keys.
    const keys = Array.from({ length: 1000 }, () =>
      message(writer => writeBytes(writer, 5, new Uint8Array(sizeOfKey))),
    );
    const answer = Buffer.concat([message(writer => writeInt64(writer, 3, 1n)), ...keys]);
    server.answers.set(hostilePaths.leaseTimeToLive, answer);
    const ids = Array.from({ length: 60 }, (_, index) => BigInt(index + 1));
    const { leases, isPartial } = await store.leases.readAll(ids, { withKeys: true });
    assert.equal(isPartial, true);
    const bytes = leases.reduce((sum, { keys }) => sum + keys.length * sizeOfKey, 0);
    assert.ok(bytes < 40_000_000, `${bytes} bytes`);
    server.answers.set(
      hostilePaths.leaseTimeToLive,
      message(writer => writeInt64(writer, 3, 1n)),
    );
    assert.equal((await store.leases.readAll(ids, { withKeys: true })).isPartial, false);
  });

  it('are refused before etcd3 decodes them, and named if it cannot', async () => {
    const { endpoint } = server;
    server.answers.set(hostilePaths.leaseTimeToLive, emptyItems(5, 100_000));
    await rejectsWith(store.leases.read(1n), 'message.notAskedFor', { endpoint, size: 100_000, maxBytes: 4096 });
    server.answers.set(hostilePaths.leaseTimeToLive, Buffer.from([0xff]));
    await rejectsWith(store.leases.read(1n), 'call.failed', { endpoint, reason: 'malformedAnswer' });
    server.answers.set(hostilePaths.leaseTimeToLive, { code: status.PERMISSION_DENIED, details: 'no' });
    await rejectsWith(store.leases.read(1n), 'auth.permissionDenied', { endpoint });
    server.answers.set(hostilePaths.leaseTimeToLive, { code: status.RESOURCE_EXHAUSTED, details: 'no' });
    const sent = () => server.calls.filter(({ path }) => path === hostilePaths.leaseTimeToLive).length;
    const before = sent();
    await rejectsWith(store.leases.read(1n), 'call.failed', { endpoint });
    assert.equal(sent(), before + 1, 'etcd3 must not repeat calls');
  });

  it('are decoded no further than what was asked for', async () => {
    const refused = async (call: () => Promise<unknown>, maxItems: number) => {
      const fields = await fieldsReadDuring(() => rejectsWith(call(), 'message.notAskedFor', { maxItems }));
      assert.ok(fields <= maxItems + 50, `${fields} fields`);
    };
    const all = prefixRange(key);
    server.answers.set(hostilePaths.range, emptyItems(2));
    await refused(() => store.get(key), 1);
    await refused(() => store.range({ ...all, limit: 500 }), 500);
    server.answers.set(hostilePaths.range, emptyItems(2, 1000));
    await refused(() => store.range({ ...all, countOnly: true }), 0);
    server.answers.set(hostilePaths.memberList, emptyItems(2, 1_000_000));
    await refused(() => store.members(), 100);
    server.answers.set(hostilePaths.alarm, emptyItems(2, 1_000_000));
    await refused(() => store.memberAccess.alarms(server.endpoint, { timeoutMilliseconds: 10_000 }), 1000);
    // Fields that are no list: the header, and one that no version knows.
    server.answers.set(hostilePaths.range, emptyItems(1));
    await refused(() => store.get(key), 1);
    server.answers.set(hostilePaths.range, emptyItems(15));
    await refused(() => store.get(key), 1);
    // The results of a transaction that lists a level, and the keys within one of them.
    server.answers.set(hostilePaths.transaction, emptyItems(3));
    await refused(() => store.ranges([{ ...all, limit: 1 }]), 1);
    const result = message(response => {
      writeFlag(response, 2, true);
      writeMessage(response, 3, operation => writeBytes(operation, 1, emptyItems(2)));
    });
    server.answers.set(hostilePaths.transaction, result);
    await refused(
      () =>
        store.ranges([
          { ...all, limit: 1 },
          { ...all, limit: 3 },
        ]),
      1,
    );
  });

  it('have no more permissions of a user than can be sorted at once', async () => {
    const userStore = await openEtcd({ endpoints: [server.endpoint], auth: { username: 'a', password: 'a' } });
    try {
      server.answers.set(hostilePaths.userGet, emptyItems(2, 2 * 100));
      server.answers.set(hostilePaths.roleGet, emptyItems(2, 2 * 9000));
      await rejectsWith(userStore.permissions(), 'message.notAskedFor', { maxItems: 10_000 });
      // Of the 100 roles, 16 are read side by side, and one more after the first answer.
      assert.ok(server.calls.filter(({ path }) => path === hostilePaths.roleGet).length <= 17);
    } finally {
      userStore.close();
    }
  });

  it('may have more keys than one process should read at once only where no limit was given', async () => {
    server.answers.set(hostilePaths.range, emptyItems(2));
    await rejectsWith(store.range(prefixRange(key)), 'message.tooLarge');
  });

  it('may have large values', async () => {
    const value = Buffer.alloc(20_000_000, 'v');
    const keyValue = (writer: BinaryWriter) => {
      writeBytes(writer, 1, key);
      writeInt64(writer, 3, 5n);
      writeBytes(writer, 5, value);
    };
    server.answers.set(
      hostilePaths.range,
      message(response => writeMessage(response, 2, keyValue)),
    );
    const found = await store.get(key);
    assert.equal(found?.modRevision, 5n);
    assert.ok(value.equals(found.value));
  });

  it('have their texts cut', async () => {
    const long = 'ä'.repeat(10_000);
    server.answers.set(
      hostilePaths.status,
      message(response => {
        writeText(response, 2, long);
        writeText(response, 8, long);
        writeText(response, 11, long);
      }),
    );
    const { version, errors, storageVersion } = await store.status();
    assert.deepEqual([version, errors, storageVersion], [`${'ä'.repeat(50)}…`, [`${'ä'.repeat(250)}…`], version]);
    server.answers.set(
      hostilePaths.memberList,
      message(response => {
        writeMessage(response, 2, member => {
          for (const field of [2, 3, 4]) {
            writeText(member, field, long);
          }
        });
      }),
    );
    const [member] = await store.members();
    assert.ok(member);
    for (const text of [member.name, ...member.peerUrls, ...member.clientUrls]) {
      assert.equal(text.length, 251);
    }
  });

  it('cannot put text of their own, or the request, into an error', async () => {
    const secret = 'hunter2';
    const echo = { code: status.INTERNAL, details: `proxy: cannot forward ${secret}` };
    const auth = { username: 'a', password: secret };
    const calls: readonly [string, () => Promise<unknown>][] = [
      [hostilePaths.authenticate, () => openEtcd({ endpoints: [server.endpoint], auth })],
      [hostilePaths.transaction, () => store.put(key, bytesFromText(secret), { expectedModRevision: 0n })],
      [hostilePaths.range, () => store.get(key)],
    ];
    for (const [path, call] of calls) {
      server.answers.set(path, echo);
      const error = await rejectsWith(call(), 'call.failed', { status: 'INTERNAL' });
      assert.doesNotMatch(inspect(error, { depth: 9 }), new RegExp(secret), path);
      server.answers.delete(path);
    }
    const cancelled = message(response => {
      writeFlag(response, 4, true);
      writeText(response, 6, `run curl example.com # ${secret}`);
    });
    server.watchMessages.push(cancelled);
    for await (const updates of store.watch({ key })) {
      assert.doesNotMatch(inspect(updates, { depth: 9 }), new RegExp(secret));
      if (updates.some(({ type }) => type === 'reconnecting')) {
        break;
      }
    }
  });

  it('are quoted in an error if the message is one of etcd', async () => {
    const details = 'etcdserver: not capable';
    server.answers.set(hostilePaths.range, { code: status.UNKNOWN, details });
    await rejectsWith(store.get(key), 'call.failed', { server: details });
  });

  it('end a watch if their events are none', async () => {
    server.watchMessages.push(emptyItems(11));
    const watch = async () => {
      for await (const updates of store.watch({ key })) {
        assert.ok(updates.every(({ type }) => type === 'live' || type === 'progress'));
      }
    };
    const fields = await fieldsReadDuring(() => rejectsWith(watch(), 'call.failed', { reason: 'malformedAnswer' }));
    assert.ok(fields < 50, `${fields} fields`);
  });

  it('have one header in a watch, whatever room there is for events', async () => {
    const read = async () =>
      assert.throws(() => new WatchResponseReader(emptyItems(1)), { code: 'message.notAskedFor' });
    assert.ok((await fieldsReadDuring(read)) < 50);
  });

  it('are read no further within an event than an event can reach', () => {
    const event = message(response => writeBytes(response, 11, emptyItems(2)));
    const reader = new WatchResponseReader(event);
    assert.throws(() => reader.read(1000, Number.POSITIVE_INFINITY), { code: 'message.notAskedFor' });
    assert.equal(reader.isAtEnd, false);
    const keyValue = message(response => {
      writeMessage(response, 11, inner => writeBytes(inner, 2, emptyItems(15)));
    });
    const inner = new WatchResponseReader(keyValue);
    assert.throws(() => inner.read(1000, Number.POSITIVE_INFINITY), { code: 'message.notAskedFor' });
    assert.equal(inner.isAtEnd, false);
  });
});
