import { flag, optional, record, type ShapeType, text } from '#core/base/shape';
import type { Button } from '#report/buttons';
import type { ListColumn, ListPage, ListQuery, ListRow, ReportList } from '#report/reportView';
import { dropdown, textField } from '../ui/controls';
import { element, setText } from '../ui/element';
import type { Column } from '../ui/grid';
import { icons } from '../ui/icons';
import { l10n } from '../ui/l10n';
import { Table } from '../ui/table';
import { drawState } from './shares';

/** What the page keeps of a list while its tab is hidden. */
export const listLayout = record({ sort: text(100), descending: flag, text: text(500), state: optional(text(100)) });
export type ListLayout = ShapeType<typeof listLayout>;

export interface ListOptions {
  readonly title: string;
  /** The layout that was saved last. */
  readonly layout: ListLayout | undefined;
  readonly keep: (layout: ListLayout) => void;
  readonly load: (query: ListQuery, signal: AbortSignal) => Promise<ListPage>;
  readonly act: (id: string, row: number) => void;
  readonly onError: (error: unknown) => void;
}

export interface LongList {
  readonly element: HTMLElement;
  /** Filters by a state, and brings the list into view. */
  showOnly(state: string): void;
}

/** Returns a list of any length with its filters. The extension has its rows. */
export function drawList(list: ReportList<Button>, options: ListOptions): LongList {
  let layout: ListLayout = options.layout ?? { sort: 'state', descending: false, text: '' };
  const change = (changes: Partial<ListLayout>) => {
    layout = { ...layout, ...changes };
    options.keep(layout);
    reload();
  };
  const reload = () => {
    table.grid.showSort(layout.sort, layout.descending);
    table.reload();
  };
  const total = element('span', { class: 'muted number', attributes: { 'aria-live': 'polite' } });
  const open = (row: ListRow) => options.act(list.openAction.id, row.id);
  const table = new Table<ListRow, string>({
    label: options.title,
    columns: [stateColumn(list), ...list.columns.map(textColumn)],
    load: (from, limit, signal) => options.load({ ...layout, from, limit }, signal),
    onOpen: open,
    actions: list.rowActions.map(({ id, label, icon }) => ({
      label,
      icon: icons[icon],
      onClick: row => options.act(id, row.id),
    })),
    onSort: sort => change({ sort, descending: layout.sort === sort && !layout.descending }),
    onTotal: shown => setText(total, l10n.t('{0} of {1}', shown, list.count)),
    onError: options.onError,
    emptyText: l10n.t('Nothing matches.'),
  });
  const filter = textField({ label: list.filterLabel, value: layout.text, onInput: text => change({ text }) });
  const states = dropdown({
    label: list.stateLabel,
    value: layout.state ?? 'all',
    choices: [
      { value: 'all', label: l10n.t('All') },
      ...Object.entries(list.states).map(([value, { label }]) => ({ value, label })),
    ],
    onChange: state => change({ state: state === 'all' ? undefined : state }),
  });
  const whole = element('div', {}, element('div', { class: 'filters' }, filter, states, total), table.grid.element);
  reload();
  return {
    element: whole,
    showOnly: state => {
      states.value = state;
      change({ state });
      whole.parentElement?.scrollIntoView({ block: 'start' });
      states.focus();
    },
  };
}

function stateColumn({ states, stateLabel }: ReportList<Button>): Column<ListRow, string> {
  return {
    id: 'state',
    label: stateLabel,
    width: () => '176px',
    fill: (cell, { state }) => cell.replaceChildren(states[state] ? drawState(states[state]) : state),
  };
}

function textColumn({ id, label, minWidth, weight, from = 0, beside }: ListColumn): Column<ListRow, string> {
  const width = (page: number) => (page >= from ? `minmax(${minWidth}px, ${weight}fr)` : undefined);
  if (beside === undefined) {
    return { id, label, width, fill: (cell, row) => setText(cell, `${row[id]}`) };
  }
  return {
    id,
    label,
    width,
    fill: (cell, row) =>
      cell.replaceChildren(
        element('span', { text: `${row[id]}` }),
        element('span', { class: 'beside', text: `${row[beside]}` }),
      ),
    hint: row => `${row[id]}  ${row[beside]}`,
  };
}
