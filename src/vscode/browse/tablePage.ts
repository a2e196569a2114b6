import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import type { AnswerOf } from '../../capabilities/answer';
import {
  getCapability,
  type ObjectRow,
  type ObjectTable,
  objectStates,
  type TableButton,
} from '../../capabilities/browse';
import { keyText } from '../../core/keyspace/keyText';
import { measureCell } from '../../core/kubernetes/tables/cells';
import { commands } from '../../manifest/commands';
import { keyFromInput, quoted } from '../../report/keyInput';
import type { ListPage, ListQuery } from '../../report/reportView';
import { shownSource } from '../shared/connections/connectedSource';
import type { ReportKind } from '../shared/panels/reportTabs';
import { runInWindow } from '../shared/runInWindow';
import type { Services } from '../shared/services';
import { isConnectionTarget, isPrefixTarget } from '../shared/targets/keyTarget';

interface ShownTable {
  readonly answer: AnswerOf<typeof getCapability>;
  readonly table: ObjectTable;
  /** Set if the tree shows an earlier revision. */
  readonly revision: bigint | undefined;
  /** The indexes of the rows for the last query, because scrolling asks again. */
  selection?: { readonly query: string; readonly indexes: readonly number[] };
}

const collator = new Intl.Collator('en', { numeric: true });

/** Shows the objects of a directory as kubectl does. */
export function tablePage(services: Services): ReportKind<ShownTable, TableButton> {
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
      const progress = { title: l10n.t('Reading {0}', quoted(directory)) };
      const answer = await runInWindow(
        services,
        getCapability,
        source,
        { key: keyText(directory), isDirectory: true },
        progress,
      );
      const [table] = 'tables' in answer.result ? answer.result.tables : [];
      directories.set(connectionId, directory);
      return table && { configuration: source.configuration, content: { answer, table, revision: source.revision } };
    },
    view: ({ content, takenAt }) => ({ ...content.answer.report, takenAt }),
    rows: listRows,
    act: (_button, { connectionId, content: { table, revision } }, _change, index = -1) => {
      const row = table.rows[index];
      return (
        row && vscode.commands.executeCommand(commands.openKey, { connectionId, key: keyFromInput(row.key), revision })
      );
    },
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
  const order = Object.keys(objectStates);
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
