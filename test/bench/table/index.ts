/**
 * What the change of one row costs in a large table, beside the same in one of 300 rows. Both are sorted and filtered.
 *
 *   npm run bench -- table [rows]
 *
 * 30,000 rows by default. Each change is followed by what a frame needs: the rows around the screen, and the counts.
 */

import { processorTime } from '#test/support/processorTime';
import { seededRandom } from '#test/support/seededRandom';
import { tableRow } from '#test/support/tableRows';
import { parseRowFilter, type RowFilter } from '#vscode/browse/table/rowFilter';
import { RowList } from '#vscode/browse/table/rowList';

const smallRows = 300;
const changes = 50_000;
const rounds = 5;
const statuses = ['Running', 'Pending', 'CrashLoopBackOff', 'Completed'];

export function run(args: readonly string[]): void {
  const rows = Number(args[0] ?? 30_000);
  const small = measure(smallRows);
  const large = measure(rows);
  console.log(JSON.stringify({ bench: 'table', rows: smallRows, ...small }));
  console.log(
    JSON.stringify({
      bench: 'table',
      rows,
      ...large,
      ratio: round(large.changeMicroseconds / small.changeMicroseconds),
    }),
  );
}

function measure(rows: number) {
  const random = seededRandom(rows);
  const createRow = (index: number) => tableRow(`web-${index}`, random.pick(statuses));
  const list = new RowList(() => undefined);
  for (let index = 0; index < rows; index++) {
    list.put(createRow(index));
  }
  const sortMilliseconds = processorTime(() => list.setOrder({ column: 1, isDescending: false }));
  const filterMilliseconds = processorTime(() => list.setFilter(parseRowFilter('!completed', true) as RowFilter));
  list.top = Math.floor(list.end / 2);
  const changeRows = () => {
    for (let count = 0; count < changes; count++) {
      list.put(createRow(random.below(rows)));
      list.slice(list.top - 40, list.top + 80);
      list.count('unhealthy');
    }
  };
  const fastest = Math.min(...Array.from({ length: rounds }, () => processorTime(changeRows)));
  return {
    changeMicroseconds: round((fastest * 1000) / changes),
    sortMilliseconds: round(sortMilliseconds),
    filterMilliseconds: round(filterMilliseconds),
  };
}

function round(value: number): number {
  return Math.round(value * 100) / 100;
}
