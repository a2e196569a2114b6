import assert from 'node:assert/strict';
import { seededRandom } from '#test/support/seededRandom';
import { tableRow } from '#test/support/tableRows';
import type { TableRow } from '#vscode/browse/table/rowCells';
import { RowList } from '#vscode/browse/table/rowList';
import { RowSelection } from '#vscode/browse/table/rowSelection';

describe('the rows of a table', () => {
  let list: RowList;
  let selection: RowSelection;
  const selectedNames = () => selection.entries.map(({ row }) => row.id).join('');

  beforeEach(() => {
    list = new RowList(entry => selection.drop(entry));
    selection = new RowSelection(list);
  });

  it('keep their order, the top row and the selection while others come and go', () => {
    const random = seededRandom(7);
    const rows = new Map<string, TableRow>();
    const isShown = (row: TableRow | undefined) => row !== undefined && row.cells.cells[1] !== 'Hidden';
    list.setOrder({ column: 1, isDescending: false });
    list.setFilter(({ cells }) => cells[1] !== 'Hidden');
    let selected = new Set<string>();
    for (let step = 0; step < 12_000; step++) {
      if (step % 500 === 0) {
        list.top = list.first + random.below(list.end - list.first);
        selection.selectAll();
        selected = new Set([...rows.values()].filter(isShown).map(({ id }) => id));
      }
      const [top] = list.top > list.first ? list.slice(list.top, list.top + 1) : [];
      const name = `pod-${random.below(3000)}`;
      const row = tableRow(name, random.pick(['Running', 'Failed', 'Hidden']), random.pick([1n, 1n, 1n, 2n]));
      const before = rows.get(name);
      // At the end, the list shrinks until chunks are empty.
      if (random.below(10) < (step < 6000 ? 1 : 9)) {
        rows.delete(name);
        list.remove(name);
      } else {
        rows.set(name, row);
        list.put(row);
      }
      if (!isShown(rows.get(name)) || before?.createRevision !== row.createRevision) {
        selected.delete(name);
      }
      if (top && top.row.id !== name) {
        assert.equal(list.locate(top), list.top, `step ${step}`);
      }
      if (step % 500 === 499) {
        const expected = [...rows.values()].filter(isShown).map(({ id, cells }) => `${cells.cells[1]} ${id}`);
        assert.deepEqual(
          list.slice().map(({ row }) => `${row.cells.cells[1]} ${row.id}`),
          expected.sort(),
        );
        assert.deepEqual(new Set(selection.entries.map(({ row }) => row.id)), selected);
        assert.equal(selection.size, selected.size);
        assert.equal(list.count('unhealthy'), [...rows.values()].filter(({ cells }) => cells.problem).length);
      }
    }
  });

  it('do not select the row that takes the place of a deleted one, but continue from there', () => {
    for (const name of 'abcde') {
      list.put(tableRow(name, 'Running'));
    }
    const { id } = list.slice()[0] ?? assert.fail();
    selection.move('down', 3, false);
    selection.move('down', 3, true);
    assert.equal(selectedNames(), 'ab');
    list.put(tableRow('a', 'Running', 2n));
    list.remove('b');
    assert.equal(selectedNames(), '');
    assert.equal(selection.active, undefined);
    assert.equal(list.find(id), undefined);
    selection.move('down', 3, false);
    assert.equal(selectedNames(), 'c');
    selection.move('pageDown', 3, true);
    assert.equal(selectedNames(), 'cde');
  });
});
