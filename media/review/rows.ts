/** The rows of Review Changes: one for each key, and below it one for each changed field. */

import type { ReviewRowView, Tick } from '#protocol/review';
import { element, icon, setAttributes, setCutText, setText } from '../ui/element';
import { Grid, type GridOptions } from '../ui/grid';
import { icons } from '../ui/icons';
import { l10n } from '../ui/l10n';

export interface RowsOptions
  extends Required<Pick<GridOptions<ReviewRowView, string>, 'onView' | 'onSelect' | 'onOpen'>> {
  readonly onTick: (row: ReviewRowView, isTicked: boolean) => void;
  readonly onToggle: (row: ReviewRowView) => void;
}

/** Pixels. In a narrower page, what changes is on a second line. The style sheet has the same value. */
const maxTwoLines = 600;

/** The row that each cell shows now. Cells are used again, and their listeners stay. */
const shownRows = new WeakMap<HTMLElement, ReviewRowView>();

export function createRows({ onTick, onToggle, ...listeners }: RowsOptions): Grid<ReviewRowView> {
  const isWide = (window: number) => window > maxTwoLines;
  return new Grid<ReviewRowView>({
    label: l10n.t('Changes'),
    columns: [
      { id: 'tick', label: l10n.t('Ticked'), width: () => '32px', fill: (cell, row) => fillTick(cell, row, onTick) },
      {
        id: 'action',
        label: l10n.t('Action'),
        width: window => (window > 900 ? '150px' : '26px'),
        fill: (cell, { actionText }) => setText(cell, actionText),
      },
      {
        id: 'key',
        label: l10n.t('Key'),
        width: () => 'minmax(0, 2fr)',
        fill: (cell, row) => fillKey(cell, row, onToggle),
        hint: ({ action, key, words }) => (action === 'field' ? words : key),
      },
      {
        id: 'words',
        label: l10n.t('What Changes'),
        width: window => (isWide(window) ? 'minmax(0, 3fr)' : '0'),
        fill: fillWords,
      },
    ],
    actions: [{ label: l10n.t('Before and After'), icon: icons.compare, onClick: listeners.onOpen }],
    hasTwoLines: window => !isWide(window),
    appearanceOf: ({ action, tick }) => `action-${action} tick-${tick}`,
    ...listeners,
  });
}

/** Shows a tick in a checkbox. */
export function setTick(box: HTMLInputElement, tick: Tick): void {
  box.checked = tick === 'on';
  box.indeterminate = tick === 'some';
}

/** Returns a listener for a control in a cell, which receives the row that the cell shows at that time. */
function ofRow(cell: HTMLElement, listener: (row: ReviewRowView) => void): () => void {
  return () => {
    const row = shownRows.get(cell);
    if (row) {
      listener(row);
    }
  };
}

/** Two quick clicks on a control must not open the row. */
const keepDoubleClick = (event: Event) => event.stopPropagation();

function fillTick(cell: HTMLElement, row: ReviewRowView, onTick: RowsOptions['onTick']): void {
  const create = () =>
    element('input', {
      attributes: { type: 'checkbox', tabindex: -1 },
      on: {
        change: ofRow(cell, shown => onTick(shown, box.checked)),
        dblclick: keepDoubleClick,
        // The keys continue to work after a click.
        focus: () => cell.closest<HTMLElement>('[role="grid"]')?.focus(),
      },
    });
  const box: HTMLInputElement = cell.querySelector('input') ?? cell.appendChild(create());
  shownRows.set(cell, row);
  setTick(box, row.tick);
  box.disabled = !row.canTick;
  box.ariaLabel = row.action === 'field' ? `${row.key}: ${row.words}` : row.key;
}

function fillKey(cell: HTMLElement, row: ReviewRowView, onToggle: RowsOptions['onToggle']): void {
  if (cell.childElementCount === 0) {
    const on = { mousedown: ofRow(cell, onToggle), dblclick: keepDoubleClick };
    cell.append(
      element('div', { class: 'key' }, element('span', { class: 'fold', on }), element('span', { class: 'cut-text' })),
    );
  }
  const [fold, name] = cell.querySelectorAll<HTMLElement>('.key > *');
  const { isOpen } = row;
  shownRows.set(cell, row);
  fold?.replaceChildren(isOpen === undefined ? '' : icon(isOpen ? icons.unfold : icons.folded));
  setAttributes(cell, { 'aria-expanded': isOpen });
  if (name) {
    setCutText(name, row.action === 'field' ? '' : row.key);
  }
}

/** The hazard comes first, because the end of a cell can be cut off. */
function fillWords(cell: HTMLElement, { words, hazard }: ReviewRowView): void {
  if (hazard === '') {
    cell.replaceChildren(words);
  } else {
    cell.replaceChildren(element('span', { class: 'hazard warning' }, icon(icons.warning), hazard), ' ', words);
  }
}
