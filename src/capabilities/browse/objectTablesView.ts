import * as l10n from '@vscode/l10n';
import { sumOf } from '#core/base/collections';
import { nameText, numberText } from '#report/messageText';
import type { ReportSection, ReportView } from '#report/reportView';
import { pageText } from '../listed';
import { sourceHeader } from '../sourceFacts';
import { utcTimeText } from '../timeSpanTexts';
import { AlignedLines } from './alignedLines';
import type { ObjectTable, ObjectTables, TableRequest } from './shared/objectTables';

/** Yields the text that kubectl prints. */
export function* formatObjectTables({ tables }: ObjectTables, { noHeaders }: TableRequest): Generator<string> {
  for (const [index, { head, rows }] of tables.filter(table => table.rows.length > 0).entries()) {
    if (index > 0 && !noHeaders) {
      yield '\n';
    }
    const lines = rows.map(({ cells }) => cells);
    yield* new AlignedLines().format(noHeaders ? lines : [head, ...lines]);
  }
}

export function describeAges({ time }: Pick<ObjectTables, 'time'>): string {
  return time === undefined ? '' : l10n.t('Ages count from {0}.', utcTimeText(time));
}

/** Returns a sentence that says which rows are listed and how to get the next ones; nothing if all are listed. */
export function describePage({ tables, skip }: ObjectTables): readonly string[] {
  const items = { length: sumOf(tables, ({ rows }) => rows.length) };
  return pageText({ items, skip, total: sumOf(tables, ({ total }) => total) });
}

function describeCount({ resource, rows, total }: ObjectTable): string {
  const count =
    rows.length < total ? l10n.t('{0} of {1}', numberText(rows.length), numberText(total)) : numberText(total);
  return `${nameText(resource)}: ${count}`;
}

const problemLabels = { bad: l10n.t('Unhealthy'), unreadable: l10n.t('Not readable'), warning: l10n.t('Warning') };

export function objectTablesView(result: ObjectTables): ReportView {
  const { tables, countsByHealth } = result;
  const problems = (['bad', 'unreadable', 'warning'] as const).filter(health => countsByHealth[health]);
  const counts = problems.map(health => `${problemLabels[health]}: ${numberText(countsByHealth[health] ?? 0)}.`);
  return {
    ...sourceHeader(result.source),
    title: l10n.t('Objects'),
    verdict: {
      level: problems.length > 0 ? 'warning' : 'information',
      sentence: tables.map(describeCount).join(', '),
      detail: [...counts, ...describePage(result), describeAges(result)].join(' ').trim(),
    },
    sections: tables.filter(({ rows }) => rows.length > 0).map(tableSection),
  };
}

function tableSection({ resource, head, rows }: ObjectTable): ReportSection {
  const asProse = (cells: readonly string[]) => cells.map(cell => [cell]);
  return { title: nameText(resource), table: { head: asProse(head), rows: rows.map(({ cells }) => asProse(cells)) } };
}
