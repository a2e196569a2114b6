/** Folds many writes of the same fields into one line, such as those of a script that changes all routes. */

import { isTimestampName } from '#core/kubernetes/fieldChanges';
import type { HistoryLine } from './historyLine';

/** Fewer writes are easier to read as separate lines. */
const minWrites = 5;

/** The number of other lines after which a series has ended. */
const maxGap = 20;

interface Series {
  readonly fields: string;
  /** Newest first. */
  readonly lines: HistoryLine[];
  lastIndex: number;
}

/** @param lines Newest first. A series takes the place of its newest write. */
export function foldSeries(lines: readonly HistoryLine[]): readonly HistoryLine[] {
  const open = new Map<string, Series>();
  const seriesOf = new Map<HistoryLine, Series>();
  for (const [index, line] of lines.entries()) {
    const fields = nameFields(line);
    if (fields !== undefined) {
      const last = open.get(fields);
      const series = last && index - last.lastIndex <= maxGap ? last : { fields, lines: [], lastIndex: index };
      series.lines.push(line);
      series.lastIndex = index;
      open.set(fields, series);
      seriesOf.set(line, series);
    }
  }
  return lines.flatMap(line => {
    const series = seriesOf.get(line);
    if (!series || series.lines.length < minWrites) {
      return line;
    }
    const isNewest = series.lines[0] === line;
    return isNewest
      ? { row: line.row, folded: series.lines.map(({ row }) => row), isGroup: true, fields: series.fields }
      : [];
  });
}

/** Returns the fields that the single write of a line has changed in an application's value; undefined for other lines. */
function nameFields({ row, folded, isRoutine }: HistoryLine): string | undefined {
  const { change } = row.details ?? {};
  if (folded.length > 0 || isRoutine || change?.what !== 'fields' || !change.isPlain || change.omitted > 0) {
    return undefined;
  }
  const paths = change.fields.map(({ path }) => path);
  // A program writes the time along with any field.
  const own = paths.filter(path => !isTimestampName(path.slice(path.lastIndexOf('.') + 1)));
  const names = own.length > 0 ? own : paths;
  return names.length > 0 && !names.includes('') ? names.join(', ') : undefined;
}
