import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { eventually } from '#test/support/eventually';
import { sourceOver } from '#test/support/sources';
import { LiveTable } from '#vscode/browse/table/liveTable';
import { openTableContent } from '#vscode/browse/table/tableContent';

/** Each list is in ascending order, and valid as JSON. */
const numbers: Readonly<Record<string, readonly string[]>> = {
  negative: ['-10', '-3', '-2', '-1', '0', '2', '10'],
  decimal: ['-0.5', '-0.25', '0', '0.25', '0.5', '0.9', '1', '1.5', '10.1'],
  exponent: ['-1e21', '-5', '1e-7', '2.5E-3', '5', '1e3', '2e21', '1e+22'],
  large: ['-9007199254740993', '-9007199254740992', '7', '9007199254740992', '9007199254740993', '1e30'],
};
const withUnits = {
  durations: ['-5s', '0.25s', '0.5s', '90s', '1.6m', '2m'],
  sizes: ['512Mi', '1.25Gi', '1.5Gi', '2Gi'],
};

describe('a table that is sorted by a column', () => {
  let etcd: RunningEtcd;
  let store: EtcdStore;

  before(async function () {
    this.timeout(60_000);
    etcd = await startEtcd();
    store = await openEtcd({ endpoints: etcd.endpoints });
  });
  after(async () => {
    store?.close();
    await etcd?.stop();
  });

  /** The keys are in the opposite order of the values, so that cells that count as equal are noticed. */
  async function assertSorted(prefix: string, values: readonly string[], column: string): Promise<void> {
    const names = values.map((_, index) => `key${values.length - index}`);
    for (const [index, value] of values.entries()) {
      await store.put(bytesFromText(prefix + names[index]), bytesFromText(value));
    }
    const table = new LiveTable(await openTableContent(sourceOver(store), bytesFromText(prefix), {}), () => undefined);
    try {
      table.setView({ fields: column === 'VALUE' ? [] : [[column]] });
      table.follow();
      await eventually('the rows', () => table.freshness.kind === 'live');
      for (const isDescending of [false, true]) {
        table.setSort({ column, isDescending });
        assert.deepEqual(
          table.draw('').rows.map(({ cells }) => cells[0]),
          isDescending ? names.toReversed() : names,
        );
      }
    } finally {
      table.dispose();
    }
  }

  for (const [kind, values] of Object.entries(numbers)) {
    const objects = values.map(value => `{"weight":${value}}`);
    it(`orders ${kind} numbers in a field`, () => assertSorted(`/fields/${kind}/`, objects, 'weight'));
    it(`orders ${kind} numbers that are whole values`, () => assertSorted(`/values/${kind}/`, values, 'VALUE'));
  }

  for (const [kind, values] of Object.entries(withUnits)) {
    it(`orders ${kind} with fractions`, () => assertSorted(`/values/${kind}/`, values, 'VALUE'));
  }
});
