import assert from 'node:assert/strict';
import { buildTable } from '#report/buildTable';

describe('a table from columns', () => {
  const keys = [{ key: '/a', size: '1 KiB' }];

  it('takes a string as it is, and keeps the marks of prose', () => {
    const table = buildTable(keys, [
      { title: 'Key', cell: ({ key }) => [{ code: key }] },
      { title: 'Note', cell: () => '`not code`' },
    ]);
    assert.deepEqual(table, { head: [['Key'], ['Note']], rows: [[[{ code: '/a' }], ['`not code`']]] });
  });

  it('aligns the numbers by their place among the columns that are shown', () => {
    const table = buildTable(keys, [
      { title: 'Key', cell: ({ key }) => key },
      { title: 'Writes', cell: () => assert.fail('The column is omitted.'), isNumber: true, isShown: false },
      { title: 'Size', cell: ({ size }) => size, isNumber: true },
    ]);
    assert.deepEqual(table, { head: [['Key'], ['Size']], rows: [[['/a'], ['1 KiB']]], numbers: [1] });
  });
});
