/** Compares what Free Space promises with the size that etcd reports afterwards. */

import assert from 'node:assert/strict';
import { freeSpaceView } from '#capabilities/maintenance/operations/freeSpaceView';
import { bytesFromText } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { collectFacts } from '#core/health/collectFacts';
import { planFreeSpace } from '#core/operations/planFreeSpace';
import { runPlan } from '#core/operations/runPlan';
import { type RunningEtcd, withEtcd } from '#test/support/etcd/index';
import { putKubernetesKeys } from '#test/support/overviewKnowledge';

interface Content {
  readonly keys: number;
  readonly valueBytes: number;
  /** How often each key is written. */
  readonly writes: number;
}

const contents: readonly Content[] = [
  { keys: 1, valueBytes: 2, writes: 2 },
  { keys: 10, valueBytes: 20, writes: 3 },
  { keys: 5, valueBytes: 100, writes: 200 },
  { keys: 100, valueBytes: 100, writes: 3 },
  { keys: 2000, valueBytes: 20, writes: 2 },
  { keys: 500, valueBytes: 1000, writes: 2 },
  { keys: 500, valueBytes: 1500, writes: 2 },
  { keys: 300, valueBytes: 2100, writes: 2 },
  { keys: 300, valueBytes: 3000, writes: 2 },
  { keys: 300, valueBytes: 5000, writes: 2 },
  { keys: 100, valueBytes: 100_000, writes: 3 },
];

const page = 4096;

async function write(store: EtcdStore, { keys, valueBytes, writes }: Content): Promise<void> {
  const value = new Uint8Array(valueBytes).fill(97);
  const all = Array.from({ length: keys * writes }, (_, index) => bytesFromText(`/app/key-${index % keys}`));
  for (let from = 0; from < all.length; from += 100) {
    await Promise.all(all.slice(from, from + 100).map(key => store.put(key, value)));
  }
}

/** Runs the plan, and returns its texts from before and after. */
async function assertForecast(etcd: RunningEtcd, store: EtcdStore): Promise<string> {
  // A defragmentation commits the last writes, which the size of the database lacks until then.
  await etcd.etcdctl(['defrag']);
  const facts = await collectFacts(store);
  const plan = planFreeSpace(facts, { compactRevision: facts.compaction.value?.currentRevision ?? 0n });
  const report = await runPlan(store, plan);
  const [{ Status: status }] = JSON.parse(await etcd.etcdctl(['endpoint', 'status', '-w', 'json']));
  const promised = plan.space[0]?.sizeAfter ?? 0;
  const tolerance = Math.max(2 * page, 0.25 * status.dbSize);
  assert.ok(Math.abs(promised - status.dbSize) <= tolerance, `${promised} promised, ${status.dbSize} afterwards`);
  const state = { plan, takenAt: facts.takenAt, isReadOnly: false };
  const texts = JSON.stringify([
    freeSpaceView({ ...state, phase: 'planned', steps: [] }, 'lab'),
    freeSpaceView({ ...state, phase: 'ended', steps: report.steps, report }, 'lab'),
  ]);
  assert.doesNotMatch(texts, /\.\d+ B\b|\b0 B\b/);
  return texts;
}

describe('the forecast of Free Space @slow', function () {
  this.timeout(120_000);

  for (const content of contents) {
    it(`is close for ${content.keys} keys of ${content.valueBytes} bytes, written ${content.writes} times`, () =>
      withEtcd({}, async ({ etcd, open }) => {
        const store = await open();
        await write(store, content);
        await assertForecast(etcd, store);
      }));
  }

  it('is close for the objects of Kubernetes', () =>
    withEtcd({}, async ({ etcd, open }) => {
      const store = await open();
      await putKubernetesKeys(store);
      await putKubernetesKeys(store);
      assert.match(await assertForecast(etcd, store), /Delete Kubernetes objects with/);
    }));

  it('says that the smallest database had no space to free', () =>
    withEtcd({}, async ({ etcd, open }) => {
      const store = await open();
      await write(store, { keys: 1, valueBytes: 2, writes: 1 });
      assert.match(await assertForecast(etcd, store), /about 20 KiB afterwards.*There was no space to free/);
    }));
});
