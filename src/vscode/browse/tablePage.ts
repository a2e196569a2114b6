import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import {
  countObjectsText,
  describeAges,
  measureColumns,
  type ObjectRow,
  type ObjectTable,
  type ObjectTables,
  partialTableText,
  readObjectTables,
} from '../../capabilities/browse';
import { decrypting } from '../../capabilities/encryption/atRest/decrypting';
import { sourceHeader } from '../../capabilities/sourceFacts';
import { groupBy } from '../../core/base/collections';
import { measureCell } from '../../core/kubernetes/tables/tableLayout';
import { commands } from '../../manifest/commands';
import { keyFromInput, quoted, shortenedKey } from '../../report/keyInput';
import { numberText } from '../../report/messageText';
import {
  againAction,
  type ListColumn,
  type ListPage,
  type ListQuery,
  type ReportState,
  type ReportView,
} from '../../report/reportView';
import { shownSource } from '../shared/connections/connectedSource';
import { withCancellableProgress } from '../shared/dialogs/dialogs';
import type { ReportKind } from '../shared/panels/reportTabs';
import type { Services } from '../shared/services';
import { isConnectionTarget, isPrefixTarget } from '../shared/targets/keyTarget';

interface ShownTable {
  readonly directory: Uint8Array;
  readonly result: ObjectTables;
  readonly table: ObjectTable;
  /** Set if the tree shows an earlier revision. */
  readonly revision: bigint | undefined;
  /** The indexes of the rows for the last query, because scrolling asks again. */
  selection?: { readonly query: string; readonly indexes: readonly number[] };
}

/** In the order in which they are sorted. */
const states: Readonly<Record<ObjectRow['health'], ReportState>> = {
  bad: { label: l10n.t('Unhealthy'), tone: 'bad' },
  unreadable: { label: l10n.t('Not readable'), tone: 'broken' },
  warning: { label: l10n.t('Warning'), tone: 'warning' },
  good: { label: l10n.t('Healthy'), tone: 'good' },
  neutral: { label: '–', tone: 'neutral' },
};

/** Pixels. */
const [characterWidth, capitalWidth, cellPadding, maxMinWidth] = [7, 10, 28, 190];
const collator = new Intl.Collator('en', { numeric: true });

/** Shows the objects of a directory as kubectl does. */
export function tablePage(services: Services): ReportKind<ShownTable> {
  const directories = new Map<string, Uint8Array>();
  return {
    icon: 'table',
    tabTitle: name => l10n.t('Objects: {0}', name),
    closesWithConnection: true,
    // The directory is not kept.
    restore: () => false,
    closed: ({ connectionId }) => directories.delete(connectionId),
    run: async target => {
      const connectionId = isConnectionTarget(target) ? target.connectionId : '';
      const directory = isPrefixTarget(target) ? target.prefix : directories.get(connectionId);
      if (!directory) {
        return undefined;
      }
      const source = await shownSource(services.connections, connectionId);
      const result = await withCancellableProgress(l10n.t('Reading {0}', quoted(directory)), (_report, signal) =>
        readObjectTables(
          source,
          { directories: [directory] },
          { signal, decrypt: decrypting(services, connectionId, signal) },
        ),
      );
      directories.set(connectionId, directory);
      return {
        configuration: source.configuration,
        content: { directory, result, table: result.tables[0] as ObjectTable, revision: source.revision },
      };
    },
    view: ({ content, takenAt }) => ({ ...tableView(content), takenAt }),
    rows: listRows,
    act: (_action, { connectionId, content: { table, revision } }, _change, index = -1) => {
      const row = table.rows[index];
      return (
        row && vscode.commands.executeCommand(commands.openKey, { connectionId, key: keyFromInput(row.key), revision })
      );
    },
  };
}

function tableView({ directory, result, table }: ShownTable): ReportView {
  const byHealth = groupBy(table.rows, ({ health }) => health);
  const problems = (['bad', 'unreadable', 'warning'] as const).filter(health => byHealth.has(health));
  const counts = problems.map(health => `${states[health].label}: ${numberText(byHealth.get(health)?.length ?? 0)}.`);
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
  const list = {
    count: table.rows.length,
    filterLabel: l10n.t('Filter'),
    stateLabel: l10n.t('State'),
    stateWidth: 124,
    states,
    columns,
    openAction: 'open',
    rowActions: [],
  };
  return {
    ...sourceHeader(result.source),
    title: l10n.t('Objects'),
    verdict: {
      level: problems.length > 0 ? 'warning' : 'information',
      sentence: countObjectsText(result),
      detail: [...counts, describeAges(result), result.isPartial && partialTableText()].filter(Boolean).join(' '),
    },
    sections: [{ title: shortenedKey(directory), list }],
    actions: [{ id: againAction, label: l10n.t('Refresh'), isRefresh: true }],
  };
}

function listRows({ from, limit, ...layout }: ListQuery, shown: ShownTable): ListPage {
  const query = JSON.stringify(layout);
  if (shown.selection?.query !== query) {
    shown.selection = { query, indexes: selectRows(shown.table, layout) };
  }
  const { indexes } = shown.selection;
  const rows = indexes.slice(from, from + limit).map(id => {
    const { cells, health } = shown.table.rows[id] as ObjectRow;
    return { ...Object.fromEntries(cells.entries()), id, state: health };
  });
  return { total: indexes.length, rows };
}

function selectRows(
  { rows }: ObjectTable,
  { sort, descending, text, state }: Omit<ListQuery, 'from' | 'limit'>,
): readonly number[] {
  const words = text.toLowerCase().split(' ');
  const order = Object.keys(states);
  const matching = rows.flatMap(({ cells, health }, index) => {
    const line = cells.join(' ').toLowerCase();
    const cell = cells[Number(sort)] ?? '';
    const measure = sort === 'state' ? order.indexOf(health) : (measureCell(cell) ?? -1);
    return (state ?? health) === health && words.every(word => line.includes(word)) ? [{ index, cell, measure }] : [];
  });
  const indexes = matching
    .sort((a, b) => a.measure - b.measure || collator.compare(a.cell, b.cell))
    .map(({ index }) => index);
  return descending ? indexes.reverse() : indexes;
}
