import assert from 'node:assert/strict';
import { csvFromRows } from '#report/writers/dataFormats';

const formulaSigns = ['=', '+', '-', '@', '＝', '＋', '－', '＠'];

/** Splits as a spreadsheet does: quotes count only where a cell starts with one, and only until the closing one. */
function cellsOf(csv: string, separator: string): string[] {
  const cells: string[] = [];
  for (let at = 0; at <= csv.length; at++) {
    let cell = '';
    if (csv[at] === '"') {
      for (at++; at < csv.length && (csv[at] !== '"' || csv[at + 1] === '"'); at++) {
        at += csv[at] === '"' ? 1 : 0;
        cell += csv[at];
      }
      at++;
    }
    for (; at < csv.length && csv[at] !== separator && csv[at] !== '\r' && csv[at] !== '\n'; at++) {
      cell += csv[at];
    }
    cells.push(cell);
  }
  return cells;
}

describe('CSV', () => {
  it('quotes every cell and doubles quotes', () => {
    assert.equal(
      csvFromRows([
        ['key', 'a "b", c'],
        ['', 'ü'],
      ]),
      '"key","a ""b"", c"\r\n"","ü"\r\n',
    );
    assert.equal(csvFromRows([]), '');
  });

  it('leaves signs within words as they are', () => {
    const text = '/registry/pods/kube-system/a-b+c=d@e';
    assert.deepEqual(cellsOf(csvFromRows([[text]]), ',')[0], text);
  });

  for (const separator of [',', ';', '\t', '|', ' ']) {
    it(`has no cell that starts a formula when it is split at ${JSON.stringify(separator)}`, () => {
      const starts = ['', ',', ';', '\t', '\n', '\r', '\r\n', '|', ' ', '"', ';"', '";"', '; ', '\t\t'];
      const cells = formulaSigns.flatMap(sign =>
        starts.flatMap(start => [`${start}${sign}1+2`, `a${start}${sign}1+2`]),
      );
      // The first cell of a line keeps its quotes whatever the separator is; the second one shows the difference.
      const csv = csvFromRows(cells.filter(cell => !/^a.1\+2$/.test(cell)).map(cell => ['x', cell, 'y']));
      const formulas = cellsOf(csv, separator).filter(cell => formulaSigns.includes(cell.trimStart().charAt(0)));
      assert.deepEqual(formulas, []);
    });
  }
});
