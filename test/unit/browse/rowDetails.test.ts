/**
 * What reading the details of rows costs, on keys that nothing watches. Changes of a cluster:
 * test/integration/browse/liveTree.test.ts.
 */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { bytesFromText } from '#core/base/bytes';
import { EtcdscopeError } from '#core/base/errors';
import { eventually } from '#test/support/eventually';
import { MemoryReader } from '#test/support/memoryReader';
import { readerSource } from '#test/support/sources';
import type { KeyNode, ParentNode } from '#vscode/browse/treeNode';
import { ShownTree } from './shownTree';

function pod(generation: number, bytes = 0): Uint8Array {
  const metadata = { name: 'a', generation, annotations: { filler: 'x'.repeat(bytes) } };
  return bytesFromText(JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata }));
}

const pods = (count: number) =>
  Array.from({ length: count }, (_, index) => `/registry/pods/shop/${String(index).padStart(4, '0')}`);

/** Long enough for what is not meant to happen. */
const aWhile = () => sleep(300);

describe('row details', () => {
  let reader: MemoryReader;
  let shown: ShownTree;
  /** The calls that have read values; listing reads none. */
  let valueCalls: number;
  let beforeValues: () => unknown;

  const putPods = (count: number, value: Uint8Array) => reader.put(...pods(count).map(key => [key, value] as const));
  const keyRows = (parent: ParentNode) => shown.rowsBelow(parent).filter((row): row is KeyNode => row.kind === 'key');
  const generations = (parent: ParentNode) => keyRows(parent).map(({ details }) => details?.generation);
  const untilGenerations = (parent: ParentNode, count: number, generation: string) =>
    eventually('the details', () => assert.deepEqual(generations(parent), Array(count).fill(generation)));
  const showPods = (options?: ConstructorParameters<typeof ShownTree>[1]) => {
    shown = new ShownTree(readerSource(reader, { id: 'a', name: 'a', endpoints: [] }), options);
    return shown.expand('/registry', 'pods', 'shop');
  };

  beforeEach(() => {
    // Other keys beside the Pods give each directory its own row.
    reader = new MemoryReader(['/registry/leases/x/y', '/registry/pods/other/x']);
    valueCalls = 0;
    beforeValues = () => undefined;
    const ranges = reader.ranges.bind(reader);
    reader.ranges = async (requests, options) => {
      if (requests.some(({ keysOnly, countOnly }) => !keysOnly && !countOnly)) {
        valueCalls++;
        await beforeValues();
      }
      return ranges(requests, options);
    };
  });
  afterEach(() => shown.dispose());

  it('follow the rows at the cost of few calls, and are read again only with a refresh', async () => {
    putPods(60, pod(2));
    const shop = await showPods();
    await untilGenerations(shop, 60, '2');
    assert.ok(valueCalls <= 3, `${valueCalls} calls`);
    const { calls } = reader.work;
    await shown.expandRow(shop);
    await aWhile();
    assert.equal(reader.work.calls, calls);
    putPods(60, pod(3));
    await shown.model.refresh(shop);
    await untilGenerations(shop, 60, '3');
  });

  it('come for the next page when it is loaded, without reading the first one again', async () => {
    putPods(50, pod(2));
    const shop = await showPods({ pageSize: 20 });
    await untilGenerations(shop, 20, '2');
    const more = shown.rowsBelow(shop).at(-1);
    assert.ok(more?.kind === 'loadMore');
    await shown.model.loadMore(more);
    await untilGenerations(shop, 40, '2');
    assert.equal(reader.work.valuesReturned, 40);
  });

  it('stop at a budget of bytes', async () => {
    putPods(80, pod(2, 250_000));
    const shop = await showPods();
    await eventually('the details', () => generations(shop).filter(Boolean).length >= 32);
    await aWhile();
    assert.ok(reader.work.valuesReturned <= 40, `${reader.work.valuesReturned} values`);
  });

  it('are missing after a failure, which is logged once', async () => {
    putPods(3, pod(2));
    beforeValues = () => {
      throw new EtcdscopeError('auth.permissionDenied');
    };
    const shop = await showPods();
    await eventually('the problem', () => shown.problems.length > 0);
    await aWhile();
    assert.equal(shown.problems.length, 1);
    assert.deepEqual(generations(shop), [undefined, undefined, undefined]);
  });

  it('end with the connection', async () => {
    putPods(60, pod(2));
    beforeValues = () => {
      shown.collapse(shown.model.connectionNode('a'));
      return shown.connections.disconnect();
    };
    await showPods();
    await eventually('the first call', () => valueCalls > 0);
    await aWhile();
    assert.deepEqual([valueCalls, shown.problems], [1, []]);
  });

  it('are not read if the setting is off', async () => {
    putPods(3, pod(2));
    await showPods({ showsRowDetails: false });
    await aWhile();
    assert.equal(reader.work.valuesReturned, 0);
  });
});
