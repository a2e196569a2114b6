import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import { mapAtOnce } from '#core/base/concurrency';
import { prefixRange } from '#core/base/keyRange';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { hasReliableProgress } from '#core/etcd/internal/watch/watchStream';
import { openEtcd } from '#core/etcd/openEtcd';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { seededRandom } from '#test/support/seededRandom';
import { skip } from '#test/support/skip';
import { isEvent } from './watchRecorder';

describe('the end of a replay @newEtcd', () => {
  let etcd: RunningEtcd;
  let store: EtcdStore;

  before(async () => {
    etcd = await startEtcd();
    store = await openEtcd({ endpoints: etcd.endpoints });
  });
  after(async () => {
    store?.close();
    await etcd?.stop();
  });

  /** Returns the revisions of the events up to the report of the end. */
  async function replay(prefix: string, startRevision: bigint, endRevision: bigint, silentMilliseconds: number) {
    const range = prefixRange(bytesFromText(prefix));
    const revisions: bigint[] = [];
    for await (const updates of store.watch({ ...range, startRevision, endRevision, silentMilliseconds })) {
      for (const update of updates) {
        if (isEvent(update)) {
          revisions.push(update.modRevision);
        } else if (update.type === 'progress' && update.revision >= endRevision) {
          return revisions;
        }
      }
    }
    return assert.fail('The watch has ended.');
  }

  async function skipWithoutProgress(context: Mocha.Context): Promise<void> {
    const { version } = await store.status();
    if (!hasReliableProgress(version)) {
      skip(context, `etcd ${version} does not report its progress reliably`);
    }
  }

  it('is reported without a silence', async function () {
    await skipWithoutProgress(this);
    const { revision: first } = await store.put(bytesFromText('/quiet/a'), bytesFromText('1'));
    const { revision: last } = await store.put(bytesFromText('/other'), bytesFromText('1'));
    const hour = 3_600_000;
    assert.deepEqual(await replay('/quiet/', first, last, hour), [first]);
    assert.deepEqual(await replay('/other', first, last, hour), [last]);
  });

  it('is never reported before an event @slow', async function () {
    await skipWithoutProgress(this);
    const random = seededRandom(167);
    const prefixes = ['/often/', '/often/', '/often/', '/often/', '/sometimes/', '/elsewhere/'];
    // The server sends 1,000 revisions in one pass.
    const puts = Array.from({ length: 3500 }, (_, index) => ({
      prefix: random.pick(prefixes),
      index,
      value: random.bytes(random.below(2000)),
    }));
    const writes: { readonly prefix: string; readonly revision: bigint }[] = [];
    await mapAtOnce(puts, 16, async ({ prefix, index, value }) => {
      const { revision } = await store.put(bytesFromText(prefix + index), value);
      writes.push({ prefix, revision });
    });
    writes.sort((a, b) => Number(a.revision - b.revision));
    const end = writes.at(-1)?.revision ?? 0n;
    const replays = Array.from({ length: 30 }, async () => {
      const prefix = random.pick([...prefixes, '/never/']);
      const start = random.pick(writes).revision;
      const expected = writes.filter(each => each.prefix === prefix && each.revision >= start);
      assert.deepEqual(
        await replay(prefix, start, end, 500),
        expected.map(({ revision }) => revision),
      );
    });
    await Promise.all(replays);
  });
});
