import { flag, oneOf, optional, record, type ShapeType, text } from '../../src/core/base/shape';
import {
  type AtRestState,
  type AuditView,
  atRestStates,
  type RowColumn,
  type RowQuery,
  type RowView,
  rowColumns,
} from '../../src/report/auditView';
import { dropdown, textField } from '../ui/controls';
import { element, setText } from '../ui/element';
import type { Column } from '../ui/grid';
import { icons } from '../ui/icons';
import { l10n } from '../ui/l10n';
import { type RowPage, type Sort, Table } from '../ui/table';

export const stateNames: Readonly<Record<AtRestState, string>> = {
  encrypted: l10n.t('Encrypted'),
  labelled: l10n.t('Labeled as encrypted'),
  stale: l10n.t('Stale key'),
  unreadable: l10n.t('Unreadable'),
  plaintext: l10n.t('Plaintext'),
  plain: l10n.t('Not encrypted'),
};

export function classOfState(state: AtRestState): string {
  return `state-${state}`;
}

/** The layout that the page keeps while its tab is hidden. */
export const tableLayout = record({
  sort: record({ column: oneOf(...rowColumns), descending: flag }),
  text: text(500),
  state: optional(oneOf(...atRestStates)),
});
export type TableLayout = ShapeType<typeof tableLayout>;

export interface ObjectsOptions {
  /** The layout that was saved last. */
  readonly layout: TableLayout | undefined;
  readonly load: (query: RowQuery, signal: AbortSignal) => Promise<RowPage<RowView>>;
  readonly keep: (layout: TableLayout) => void;
  readonly openKey: (id: number) => void;
  readonly showRawBytes: (id: number) => void;
  readonly onError: (error: unknown) => void;
}

export interface ObjectsView {
  readonly element: HTMLElement;
  show(view: AuditView): void;
  /** Filters by state and brings the table into view. */
  showOnly(state: AtRestState): void;
}

const columns: readonly Column<RowView, RowColumn>[] = [
  {
    id: 'state',
    label: l10n.t('At Rest'),
    width: () => '176px',
    fill: (cell, { state }) =>
      cell.replaceChildren(
        element(
          'span',
          { class: 'marked' },
          element('span', { class: `swatch ${classOfState(state)}`, attributes: { 'aria-hidden': true } }),
          element('span', { text: stateNames[state] }),
        ),
      ),
  },
  textColumn('namespace', l10n.t('Namespace'), { width: 'minmax(90px, 1.2fr)', from: 480 }),
  {
    id: 'name',
    label: l10n.t('Name'),
    width: () => 'minmax(140px, 2fr)',
    // The style sheet shows the provider and key here if their column does not fit.
    fill: (cell, { name, atRest }) =>
      cell.replaceChildren(element('span', { text: name }), element('span', { class: 'beside-name', text: atRest })),
    hint: ({ name, atRest }) => `${name}  ${atRest}`,
  },
  textColumn('atRest', l10n.t('Provider and Key'), { width: 'minmax(150px, 2fr)', from: 720 }),
  textColumn('type', l10n.t('Type'), { width: 'minmax(120px, 2fr)', from: 900 }),
  textColumn('resource', l10n.t('Resource'), { width: 'minmax(80px, 1fr)', from: 1000 }),
];

/** @param space `from` is the width of the page in pixels from which the column is displayed. */
function textColumn(
  id: RowColumn,
  label: string,
  space: { readonly width: string; readonly from: number },
): Column<RowView, RowColumn> {
  const width = (window: number) => (window >= space.from ? space.width : undefined);
  return { id, label, width, fill: (cell, row) => setText(cell, row[id]) };
}

/** The table of audited objects, with its filters. */
export function createObjects(options: ObjectsOptions): ObjectsView {
  let layout: TableLayout = options.layout ?? { sort: { column: 'state', descending: false }, text: '' };
  const total = element('span', { class: 'muted number', attributes: { 'aria-live': 'polite' } });
  const note = element('p', { class: 'note' });
  let listed = 0;
  const change = (changes: Partial<TableLayout>) => {
    layout = { ...layout, ...changes };
    options.keep(layout);
  };
  const table = new Table<RowView, RowColumn>({
    label: l10n.t('Objects'),
    columns,
    sort: layout.sort,
    load: (from, limit, sort: Sort<RowColumn>, signal) => {
      const { text, state } = layout;
      const query = { from, limit, sort: sort.column, descending: sort.descending, text };
      return options.load(state === undefined ? query : { ...query, state }, signal);
    },
    onOpen: row => options.openKey(row.id),
    actions: [
      {
        label: l10n.t('Show Raw Bytes at Rest'),
        icon: icons.bytes,
        onClick: row => options.showRawBytes(row.id),
      },
    ],
    onSort: sort => change({ sort }),
    onTotal: shown => {
      total.textContent = l10n.t('{0} of {1}', shown, listed);
    },
    onError: options.onError,
    emptyText: l10n.t('No object matches.'),
  });
  const filter = textField({
    label: l10n.t('Filter by name, namespace, key or type'),
    value: layout.text,
    onInput: text => {
      change({ text });
      table.reload();
    },
  });
  const states = dropdown<AtRestState | 'all'>({
    label: l10n.t('State at rest'),
    value: layout.state ?? 'all',
    choices: [
      { value: 'all', label: l10n.t('All') },
      ...atRestStates.map(state => ({ value: state, label: stateNames[state] })),
    ],
    onChange: chosen => filterBy(chosen),
  });
  const filterBy = (chosen: AtRestState | 'all') => {
    const { state: _, ...rest } = layout;
    layout = rest;
    change(chosen === 'all' ? {} : { state: chosen });
    table.reload();
  };
  const whole = element(
    'section',
    {},
    element('h2', { text: l10n.t('Objects') }),
    element('div', { class: 'filters' }, filter, states, total),
    table.element,
    note,
  );
  whole.hidden = true;
  return {
    element: whole,
    show: ({ phase, objects }) => {
      whole.hidden = phase === 'running' || objects.listed === 0;
      listed = objects.listed;
      note.textContent =
        objects.omitted > 0 ? l10n.t('{0} further objects are counted above but not listed.', objects.omitted) : '';
      if (!whole.hidden) {
        table.reload();
      }
    },
    showOnly: state => {
      states.value = state;
      filterBy(state);
      whole.scrollIntoView({ block: 'start' });
      states.focus();
    },
  };
}
