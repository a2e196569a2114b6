import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type HistoryScope, rangeOfScope } from '#capabilities/history/shared/historyScope';
import { classifyWrite } from '#capabilities/history/timeline/revisionRow';
import { WriteTimeline } from '#capabilities/history/timeline/writeTimeline';
import { bytesFromText, emptyBytes } from '#core/base/bytes';
import { isInRange, prefixRange } from '#core/base/keyRange';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { type WatchEvent, writeOfEvent } from '#core/etcd/watchKeys';
import { describeChange } from '#core/values/describeChange';
import { openFileSource } from '#sources/openFileSource';
import { withEtcd } from '#test/support/etcd/index';
import { putTogether } from '#test/support/putTogether';
import { type SeededRandom, seededRandom } from '#test/support/seededRandom';
import { sourceOver } from '#test/support/sources';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { WatchRecorder } from '../watch/watchRecorder';
import { readWholeTimeline } from './readWholeTimeline';

const busyKey = '/app/a/0';
const scopes: Readonly<Record<string, HistoryScope>> = {
  'a key': { key: bytesFromText(busyKey) },
  'a prefix': { prefix: bytesFromText('/app/a/') },
  'the cluster': { prefix: emptyBytes },
};

const text = (bytes: Uint8Array | undefined) => bytes && Buffer.from(bytes).toString();

/** Makes puts, bursts on one key, transactions and deletions. Returns the last revision. */
async function writeRandomly(store: EtcdStore, random: SeededRandom, steps: number): Promise<bigint> {
  const anyKey = () => `/app/${random.pick(['a', 'ab', 'b'])}/${1 + random.below(8)}`;
  const put = (key: string) => store.put(bytesFromText(key), bytesFromText(String(random.below(1000))));
  for (let step = 0; step < steps; step++) {
    const choice = random.below(100);
    if (choice < 60) {
      await Promise.all(Array.from({ length: 1 + random.below(20) }, () => put(anyKey())));
    } else if (choice < 80) {
      await Promise.all(Array.from({ length: 1 + random.below(12) }, () => put(busyKey)));
    } else if (choice < 88) {
      const keys = new Set(Array.from({ length: 2 + random.below(6) }, anyKey));
      await putTogether(
        store.endpoints[0] ?? '',
        [...keys].map(key => ({ key, value: bytesFromText(String(step)) })),
      );
    } else if (choice < 98) {
      await store.delete(bytesFromText(anyKey()));
    } else {
      await store.deletePrefix(bytesFromText(`/app/${random.pick(['a', 'b'])}/`));
    }
  }
  return (await put(busyKey)).revision;
}

function describeEvents(events: readonly WatchEvent[], scope: HistoryScope, after: bigint): readonly string[] {
  return events
    .filter(({ key, modRevision }) => modRevision > after && isInRange(key, rangeOfScope(scope)))
    .map(writeOfEvent)
    .map(write => [write.revision, write.action, text(write.key), text(write.before()), text(write.value())].join(' '))
    .reverse();
}

function describeRows({ rows, lines }: WriteTimeline, after: bigint): readonly string[] {
  const inLines = lines.flatMap(({ row, folded, isGroup }) => (isGroup ? folded : [row, ...folded]));
  assert.equal(inLines.length, rows.length);
  assert.equal(new Set([...inLines, ...rows]).size, rows.length);
  return rows
    .filter(({ written }) => written.modRevision > after)
    .map(row =>
      [row.written.modRevision, classifyWrite(row), text(row.key), text(row.before), text(row.after)].join(' '),
    );
}

describe('the timeline of random writes', function () {
  this.timeout(120_000);

  for (const seed of [1, 2]) {
    it(`has the events of a real watch, also live, in a snapshot and across a compaction (seed ${seed})`, () =>
      withEtcd({}, async ({ etcd, open }) => {
        const store = await open();
        const random = seededRandom(seed);
        const source = sourceOver(store);
        const watch = new WatchRecorder(await open(), {
          ...prefixRange(emptyBytes),
          startRevision: 1n,
          previous: true,
        });
        const write = async (steps: number) => {
          const revision = await writeRandomly(store, random, steps);
          await watch.until(() => watch.events.at(-1)?.modRevision === revision, `revision ${revision}`);
          return revision;
        };
        const compare = (timeline: WriteTimeline, after: bigint, what: string) => {
          const expected = describeEvents(watch.events, timeline.scope, after);
          assert.ok(expected.length > 20, what);
          assert.deepEqual(describeRows(timeline, after), expected, what);
        };
        const middle = await write(120);
        await write(60);
        const timelines = await Promise.all(Object.values(scopes).map(scope => readWholeTimeline(source, scope)));
        await write(20);
        const path = join(temporaryFolder(), 'history.db');
        await etcd.etcdctl(['snapshot', 'save', path]);
        // This one has read only its newest writes when the compaction comes.
        const overtaken = await WriteTimeline.open(
          source,
          { prefix: emptyBytes },
          { files: [], describe: describeChange },
          {},
        );
        await overtaken.readOlder();
        await etcd.etcdctl(['compact', '--physical', String(middle)]);
        while (!overtaken.beginning) {
          await overtaken.readOlder();
        }
        compare(overtaken, middle, 'overtaken');
        assert.deepEqual(overtaken.beginning, { reason: 'compacted', revision: middle });
        const file = await openFileSource(path);
        for (const [index, [name, scope]] of Object.entries(scopes).entries()) {
          const earlier = timelines[index] ?? assert.fail();
          assert.equal(earlier.beginning?.reason, 'beginning', name);
          const later = watch.events.filter(
            each => each.modRevision > earlier.revision && isInRange(each.key, rangeOfScope(scope)),
          );
          await earlier.append(later.map(event => ({ event })));
          compare(earlier, 0n, `${name}, kept`);
          compare(await readWholeTimeline(file, scope), 0n, `${name}, in a snapshot`);
          const compacted = await readWholeTimeline(source, scope);
          compare(compacted, middle, `${name}, compacted`);
          assert.deepEqual([compacted.beginning?.reason, compacted.beginning?.revision], ['compacted', middle], name);
        }
        await file.close();
        await watch.stop();
      }));
  }

  it('reads the history of a key in few round trips', () =>
    withEtcd({}, async ({ open }) => {
      const store = await open();
      const key = bytesFromText(busyKey);
      // As for a Deployment, each change is followed by a few writes, and then by many of other keys.
      for (let change = 0; change < 55; change++) {
        for (let write = 0; write < 4; write++) {
          await Promise.all(
            [busyKey, '/pod', '/event'].map(each => store.put(bytesFromText(each), bytesFromText(`${change}`))),
          );
        }
        await Promise.all(Array.from({ length: 20 }, () => store.put(bytesFromText('/lease'), emptyBytes)));
      }
      const counted = await open();
      const range = counted.range.bind(counted);
      const trips = { running: 0, total: 0 };
      counted.range = (request, options) => {
        trips.total += Number(trips.running++ === 0);
        return range(request, options).finally(() => trips.running--);
      };
      const timeline = await WriteTimeline.open(
        sourceOver(counted),
        { key },
        { files: [], describe: describeChange },
        {},
      );
      await timeline.readOlder();
      assert.ok(
        timeline.rows.length >= 30 && trips.total <= 8,
        `${timeline.rows.length} rows, ${trips.total} round trips`,
      );
      while (!timeline.beginning) {
        await timeline.readOlder();
      }
      assert.ok(timeline.rows.length === 220 && trips.total <= 35, `${trips.total} round trips`);
    }));
});
