import * as l10n from '@vscode/l10n';
import { groupBy } from '../../core/base/collections';
import type { PlainButton } from '../../report/buttons';
import { shortenedKey } from '../../report/keyInput';
import { nameText, numberText } from '../../report/messageText';
import type { ReportView } from '../../report/reportView';
import { againAction, type ListColumn, type ReportSection, type ReportState } from '../../report/reportView';
import type { Medium } from '../capability';
import { utcTimeText } from '../history/timeSpanTexts';
import { sourceHeader } from '../sourceFacts';
import { AlignedLines } from './alignedLines';
import type { ObjectRow, ObjectTable, ObjectTables } from './objectTables';

/** The longest name of an object. One long cell must not widen thousands of rows. */
const maxPaddedLength = 253;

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
  for (const [index, { head, rows }] of tables.filter(table => table.rows.length > 0).entries()) {
    if (index > 0) {
      yield '\n';
    }
    yield* new AlignedLines().format([head, ...rows.map(({ cells }) => cells)]);
  }
}

export function describeAges({ time }: ObjectTables): string {
  return time === undefined ? '' : l10n.t('Ages count from {0}.', utcTimeText(time));
}

/** Opens the object of a row. */
export type TableButton = PlainButton<'openRow'>;

/** In the order in which they are sorted. */
export const objectStates: Readonly<Record<ObjectRow['health'], ReportState>> = {
  bad: { label: l10n.t('Unhealthy'), tone: 'bad' },
  unreadable: { label: l10n.t('Not readable'), tone: 'broken' },
  warning: { label: l10n.t('Warning'), tone: 'warning' },
  good: { label: l10n.t('Healthy'), tone: 'good' },
  neutral: { label: '–', tone: 'neutral' },
};

/** Pixels. */
const characterWidth = 7;
const capitalWidth = 10;
const cellPadding = 28;
const maxMinWidth = 190;

export function objectTablesView(result: ObjectTables, medium: Medium | undefined): ReportView<TableButton> {
  const { tables } = result;
  const byHealth = groupBy(
    tables.flatMap(({ rows }) => rows),
    ({ health }) => health,
  );
  const problems = (['bad', 'unreadable', 'warning'] as const).filter(health => byHealth.has(health));
  const counts = problems.map(
    health => `${objectStates[health].label}: ${numberText(byHealth.get(health)?.length ?? 0)}.`,
  );
  return {
    ...sourceHeader(result.source),
    title: l10n.t('Objects'),
    verdict: {
      level: problems.length > 0 ? 'warning' : 'information',
      sentence: tables.map(({ resource, rows }) => `${nameText(resource)}: ${numberText(rows.length)}`).join(', '),
      detail: [...counts, describeAges(result)].join(' ').trim(),
    },
    // A tab draws only the rows that are on the screen.
    sections:
      medium === 'tab'
        ? tables.slice(0, 1).map(listSection)
        : tables.filter(({ rows }) => rows.length > 0).map(tableSection),
    actions: [{ id: againAction, label: l10n.t('Refresh'), isRefresh: true }],
  };
}

function tableSection({ resource, head, rows }: ObjectTable): ReportSection {
  const asProse = (cells: readonly string[]) => cells.map(cell => [cell]);
  return { title: nameText(resource), table: { head: asProse(head), rows: rows.map(({ cells }) => asProse(cells)) } };
}

function listSection(table: ObjectTable): ReportSection<TableButton> {
  const linked = table.head.includes('NAME') ? 'NAME' : 'OBJECT';
  const columns = measureColumns(table).map((length, index): ListColumn => {
    const label = table.head[index] ?? '';
    return {
      id: String(index),
      label,
      minWidth: Math.min(maxMinWidth, Math.max(length * characterWidth, label.length * capitalWidth) + cellPadding),
      weight: length,
      isLink: label === linked,
    };
  });
  return {
    title: shortenedKey(table.directory),
    list: {
      count: table.rows.length,
      filterLabel: l10n.t('Filter'),
      stateLabel: l10n.t('State'),
      stateWidth: 124,
      states: objectStates,
      columns,
      openAction: { id: 'openRow' },
      rowActions: [],
    },
  };
}
