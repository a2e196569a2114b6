import * as l10n from '@vscode/l10n';
import type { TableFrame, TableHeadingView, TableRowsView } from '#protocol/tableMessages';
import { errorSentence } from '#report/errors/errorSentences';
import { atRevision, nameText, shortened } from '#report/messageText';
import type { Connection, Connections } from '../../shared/connections/connection';
import { findRowTraits, listTraitTokens } from '../rowTraits';
import { namespaceColumn } from './tableContent';
import { type RowsSummary, summarizeRows } from './tableHeadingView';
import { findObjectsPlace, kindsText, prefixText } from './tablePlace';
import type { TableSession } from './tableSession';

const noRows: TableRowsView = {
  generation: 0,
  first: 0,
  end: 0,
  from: 0,
  rows: [],
  active: undefined,
  top: undefined,
  selectedCount: 0,
};

/** Returns everything that the page of a table shows at this moment. */
export function drawFrame(
  connections: Connections,
  connection: Connection,
  { prefix, canGoBack }: { readonly prefix: Uint8Array; readonly canGoBack: boolean },
  session: TableSession | undefined,
): TableFrame {
  const table = session?.table;
  const { configuration, browsedRevision, etcdPrefixes } = connection;
  const place = findObjectsPlace(prefix, etcdPrefixes);
  // The values of these rows can widen the columns.
  const list = table?.draw(listTraitTokens(findRowTraits(connection)).join(' ')) ?? noRows;
  const columns = table?.columns ?? [];
  const hasNamespaces = columns.some(({ name, length }) => name === namespaceColumn.name && length > 0);
  const allNamespaces = hasNamespaces ? l10n.t('All namespaces') : undefined;
  const name = shortened(configuration.name);
  const obstacle = findObstacle(connections, connection, session);
  const listing = table?.isFlat ? 'flat' : 'directories';
  const summary: RowsSummary = table
    ? summarizeRows(table)
    : { count: '', problems: [], notice: '', isStale: false, emptyText: obstacle ? '' : l10n.t('Reading…') };
  return {
    heading: {
      ...summary,
      connection: browsedRevision === undefined ? name : atRevision(name, browsedRevision),
      kind: place ? kindsText(place) : prefixText(prefix),
      namespace: place?.namespace === undefined ? allNamespaces : nameText(place.namespace),
      notice: [obstacle?.notice, summary.notice].filter(Boolean).join(' '),
      retryLabel: obstacle?.retryLabel,
      canGoBack,
      hasValues: !place,
      listing: table?.hasDirectories ? listing : undefined,
    },
    columns,
    sort: table?.sort,
    list,
  };
}

/** Returns why nothing is read until the user acts. */
function findObstacle(
  connections: Connections,
  { state }: Connection,
  session: TableSession | undefined,
): Pick<TableHeadingView, 'notice' | 'retryLabel'> | undefined {
  if (state.kind === 'disconnected') {
    return { notice: l10n.t('Not connected.'), retryLabel: l10n.t('Connect') };
  }
  const failure = state.kind === 'failed' ? state : session?.failure;
  return failure && { notice: errorSentence(failure.error, connections), retryLabel: l10n.t('Try Again') };
}
