import * as l10n from '@vscode/l10n';
import { groupBy } from '../../core/base/collections';
import { nameText, numberText } from '../../report/messageText';
import type { ReportSection, ReportView } from '../../report/reportView';
import { utcTimeText } from '../history/timeSpanTexts';
import { sourceHeader } from '../sourceFacts';
import type { ObjectTable, ObjectTables } from './objectTables';

/** As in kubectl. */
const [columnGap, minColumnWidth] = [3, 6];
/** The longest name of an object. One long cell must not widen thousands of rows. */
const maxPaddedLength = 253;
const linesInChunk = 2000;

function measureColumns({ head, rows }: ObjectTable): readonly number[] {
  return head.map((name, column) =>
    Math.min(
      maxPaddedLength,
      rows.reduce((max, { cells }) => Math.max(max, cells[column]?.length ?? 0), name.length),
    ),
  );
}

/** Yields the text that kubectl prints. */
export function* formatObjectTables({ tables }: ObjectTables): Generator<string> {
  for (const [index, table] of tables.filter(({ rows }) => rows.length > 0).entries()) {
    const widths = measureColumns(table).map(width => Math.max(minColumnWidth, width + columnGap));
    const format = (cells: readonly string[]) =>
      `${cells
        .map((cell, column) => `${cell} `.padEnd(widths[column] ?? 0))
        .join('')
        .trimEnd()}\n`;
    yield (index > 0 ? '\n' : '') + format(table.head);
    for (let from = 0; from < table.rows.length; from += linesInChunk) {
      yield table.rows
        .slice(from, from + linesInChunk)
        .map(({ cells }) => format(cells))
        .join('');
    }
  }
}

export function describeAges({ time }: Pick<ObjectTables, 'time'>): string {
  return time === undefined ? '' : l10n.t('Ages count from {0}.', utcTimeText(time));
}

const problemLabels = { bad: l10n.t('Unhealthy'), unreadable: l10n.t('Not readable'), warning: l10n.t('Warning') };

export function objectTablesView(result: ObjectTables): ReportView {
  const { tables } = result;
  const byHealth = groupBy(
    tables.flatMap(({ rows }) => rows),
    ({ health }) => health,
  );
  const problems = (['bad', 'unreadable', 'warning'] as const).filter(health => byHealth.has(health));
  const counts = problems.map(health => `${problemLabels[health]}: ${numberText(byHealth.get(health)?.length ?? 0)}.`);
  return {
    ...sourceHeader(result.source),
    title: l10n.t('Objects'),
    verdict: {
      level: problems.length > 0 ? 'warning' : 'information',
      sentence: tables.map(({ resource, rows }) => `${nameText(resource)}: ${numberText(rows.length)}`).join(', '),
      detail: [...counts, describeAges(result)].join(' ').trim(),
    },
    sections: tables.filter(({ rows }) => rows.length > 0).map(tableSection),
  };
}

function tableSection({ resource, head, rows }: ObjectTable): ReportSection {
  const asProse = (cells: readonly string[]) => cells.map(cell => [cell]);
  return { title: nameText(resource), table: { head: asProse(head), rows: rows.map(({ cells }) => asProse(cells)) } };
}
