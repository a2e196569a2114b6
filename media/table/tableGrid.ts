import type { HostClient } from '#protocol/hostClient';
import type {
  ProblemState,
  RowContext,
  SelectionMode,
  Step,
  TableFrame,
  TableRowView,
  TableStart,
  table,
} from '#protocol/tableMessages';
import { element, icon, setAttributes, setCutText, setText } from '../ui/element';
import { type Column, Grid, type Viewport } from '../ui/grid';
import { icons } from '../ui/icons';
import { l10n } from '../ui/l10n';
import { isMac } from '../ui/platform';
import { fitColumns } from './fitColumns';

const steps: Readonly<Record<string, Step>> = {
  ArrowUp: 'up',
  ArrowDown: 'down',
  PageUp: 'pageUp',
  PageDown: 'pageDown',
  Home: 'first',
  End: 'last',
};

/** The icons differ in shape, not only in color. */
const problemMarks: Readonly<Record<ProblemState, { readonly icon: string; readonly label: string }>> = {
  unhealthy: { icon: icons.bad, label: l10n.t('Unhealthy') },
  warning: { icon: icons.warning, label: l10n.t('Warning') },
  unreadable: { icon: icons.unknown, label: l10n.t('Not readable') },
  plaintext: { icon: icons.plaintext, label: l10n.t('Not encrypted at rest') },
};

const directoryMark = { icon: icons.directory, label: l10n.t('Directory') };

/** Names often differ only at their end, so these columns are shortened in the middle. */
const nameColumns = ['NAME', 'KEY', 'OBJECT'];
/** These have the color of the problem of their row. */
const stateColumns = ['STATUS', 'READY', 'REASON', 'ENCRYPTION'];

/**
 * The rows of a table with certain columns. It sends what the user does to the extension, which keeps the selection.
 */
export class TableGrid {
  private readonly grid: Grid<TableRowView>;
  private readonly digitWidth = measureDigit();

  constructor(
    private readonly host: HostClient<typeof table>,
    private readonly start: TableStart,
    private frame: TableFrame,
  ) {
    this.grid = new Grid<TableRowView>({
      label: l10n.t('Rows'),
      columns: [markColumn, ...frame.columns.map((_, index) => this.createColumn(index))],
      actions: [],
      appearanceOf: ({ problem, isSelected }) => `is-${problem ?? 'fine'}${isSelected ? ' selected' : ''}`,
      isSelected: ({ isSelected }) => isSelected,
      menuOf: row => this.describeMenu(row),
      onView: viewport => this.sendViewport(viewport),
      onSort: id => host.post('sort', this.frame.columns[Number(id)]?.name ?? ''),
      onOpen: ({ id }) => host.post('open', { row: id }),
      onPress: (row, event) => this.press(row, event),
    });
    // These come before the listeners of the grid, and before those with which VS Code runs its own commands.
    this.element.addEventListener('keydown', event => this.takeKey(event), { capture: true });
    this.element.addEventListener('contextmenu', preventMenuBesideRows, { capture: true });
  }

  get element(): HTMLElement {
    return this.grid.element;
  }

  /** Returns true if a frame has the columns of this grid. */
  fits({ columns }: TableFrame): boolean {
    const own = this.frame.columns;
    return columns.length === own.length && columns.every(({ name }, index) => name === own[index]?.name);
  }

  show(frame: TableFrame): void {
    const { heading, columns, sort, list } = frame;
    const lengths = (each: TableFrame) => each.columns.map(({ length }) => length).join();
    const needsPlacing = lengths(frame) !== lengths(this.frame) || sort?.column !== this.frame.sort?.column;
    this.frame = frame;
    if (needsPlacing) {
      this.grid.placeColumns();
    }
    this.element.classList.toggle('is-stale', heading.isStale);
    this.grid.setEmptyText(heading.emptyText);
    this.grid.showSort(String(columns.findIndex(({ name }) => name === sort?.column)), sort?.isDescending ?? false);
    this.grid.show(list);
    this.grid.showActive(list.active);
  }

  /** Returns the names of the columns that do not fit, without those that are only shown in a wide page. */
  listHiddenColumns(): readonly string[] {
    const { columns, sort } = this.frame;
    const tracks = fitColumns(columns, window.innerWidth, this.digitWidth, sort?.column);
    return columns
      .filter(({ length, isWide }, index) => length > 0 && !isWide && !tracks[index])
      .map(({ name }) => name);
  }

  focus(): void {
    this.grid.focus();
  }

  private sendViewport({ top, visibleRows }: Viewport): void {
    // A grid that was replaced reports that it has shrunk to nothing.
    if (this.element.isConnected) {
      this.host.post('viewport', { generation: this.frame.list.generation, top, visibleRows });
    }
  }

  private createColumn(index: number): Column<TableRowView> {
    const { name = '', isSortable = false } = this.frame.columns[index] ?? {};
    return {
      id: String(index),
      label: name,
      isSortable,
      width: pageWidth => fitColumns(this.frame.columns, pageWidth, this.digitWidth, this.frame.sort?.column)[index],
      fill: (cell, { cells }) => {
        const text = cells[index] ?? '';
        cell.classList.toggle('is-state', stateColumns.includes(name));
        cell.classList.toggle('is-absent', /^<[^<>]+>$|^\(hidden\)$/.test(text));
        if (nameColumns.includes(name)) {
          setCutText(cell.querySelector('div') ?? cell.appendChild(element('div', { class: 'cut-text' })), text);
        } else {
          setText(cell, text);
        }
      },
    };
  }

  /** Returns the context of the tree's menu, so that its conditions apply unchanged. */
  private describeMenu({ id, tokens, isSelected }: TableRowView): string {
    const listMultiSelection = isSelected && this.frame.list.selectedCount > 1;
    const context: RowContext = { table: this.start.table, row: id, listMultiSelection };
    return JSON.stringify({
      ...context,
      view: this.start.view,
      viewItem: tokens,
      preventDefaultContextMenuItems: true,
    });
  }

  private press({ id, isSelected }: TableRowView, event: MouseEvent): void {
    // On macOS, Ctrl and a click open the menu.
    const opensMenu = event.button !== 0 || (isMac && event.ctrlKey);
    if (!opensMenu || !isSelected) {
      this.host.post('select', { row: id, mode: opensMenu ? 'only' : chooseMode(event) });
    }
  }

  private takeKey(event: KeyboardEvent): void {
    // The buttons of the header have their own keys.
    const isOnRows = event.target instanceof Element && event.target.role === 'grid';
    if (isOnRows && !event.altKey && this.runKey(event)) {
      event.preventDefault();
      event.stopPropagation();
    }
  }

  /** Returns false for a key that has no meaning here. */
  private runKey(event: KeyboardEvent): boolean {
    const { host } = this;
    const { key, shiftKey } = event;
    const step = steps[key];
    if (isCommand(event)) {
      const command = shiftKey ? undefined : commandKeys[key.toLowerCase()];
      if (command) {
        host.post(command);
      }
      return command !== undefined;
    }
    if (step) {
      host.post('move', { step, isExtending: shiftKey });
    } else if (key === 'Enter') {
      host.post('openActive');
    } else if (key === 'Delete') {
      host.post('deleteSelected');
    } else if (key === 'Escape') {
      host.post('escape');
    } else {
      return false;
    }
    return true;
  }
}

/** Returns pixels. The font depends on the operating system. */
function measureDigit(): number {
  const probe = document.body.appendChild(element('span', { class: 'number', text: '0' }));
  const { width } = probe.getBoundingClientRect();
  probe.remove();
  return width;
}

/** With Ctrl, or with Cmd on macOS. */
const commandKeys: Readonly<Record<string, 'selectAll' | 'copySelected' | 'deleteSelected' | undefined>> = {
  a: 'selectAll',
  c: 'copySelected',
  backspace: isMac ? 'deleteSelected' : undefined,
};

export function isCommand({ ctrlKey, metaKey }: KeyboardEvent | MouseEvent): boolean {
  return ctrlKey || metaKey;
}

function chooseMode(event: MouseEvent): SelectionMode {
  if (event.shiftKey) {
    return 'range';
  }
  return isCommand(event) ? 'toggle' : 'only';
}

/** The grid has the context of its active row, for the keyboard. A click beside the rows is not about that row. */
function preventMenuBesideRows(event: MouseEvent): void {
  const isOnRow = event.target instanceof Element && event.target.closest('.table-body [role="row"]:not(.is-loading)');
  if (event.button === 2 && !isOnRow) {
    event.preventDefault();
  }
}

const markColumn: Column<TableRowView> = {
  id: 'mark',
  label: l10n.t('State'),
  isSortable: false,
  width: () => '28px',
  hint: ({ problem }) => (problem ? problemMarks[problem].label : ''),
  fill: (cell, { problem, isDirectory }) => {
    const mark = isDirectory ? directoryMark : problem && problemMarks[problem];
    if (cell.ariaLabel !== (mark?.label ?? null)) {
      setAttributes(cell, { 'aria-label': mark?.label });
      cell.replaceChildren(mark ? icon(mark.icon) : '');
    }
  },
};
