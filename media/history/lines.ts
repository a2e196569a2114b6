import { presentItems } from '#core/base/collections';
import type { HistoryRow, LineAction, LineContext } from '#protocol/history';
import { element, icon, setText } from '../ui/element';
import type { Column, Grid, GridOptions } from '../ui/grid';
import { icons } from '../ui/icons';
import { l10n } from '../ui/l10n';
import { createWriteList, maxTwoLines, withoutDefaultMenu, writeColumns } from '../ui/writeList';

export const actionLabels: Readonly<Record<LineAction, string>> = {
  toggle: l10n.t('Related Writes'),
  compare: l10n.t('Before and After'),
  compareWithNow: l10n.t('Compare with Current'),
  revert: l10n.t('Revert This Change…'),
  restoreVersion: l10n.t('Restore This Version…'),
  restore: l10n.t('Restore…'),
  open: l10n.t('Open'),
  openValue: l10n.t('Open Value'),
  showHistory: l10n.t('History of This Key'),
  reveal: l10n.t('Reveal'),
  copyKey: l10n.t('Copy Key'),
  browse: l10n.t('Browse Here'),
  browseBefore: l10n.t('Browse Before'),
  rebuildBefore: l10n.t('Rebuild as It Was Before This…'),
  exportManifests: l10n.t('Export as YAML…'),
};

export interface LinesOptions extends Required<Pick<GridOptions<HistoryRow, string>, 'onView' | 'onSelect'>> {
  readonly act: (id: number, action: LineAction) => void;
  /** Returns true if all rows are about the same key, which the heading names. */
  readonly isOneKey: () => boolean;
  /** Returns true if a time on screen needs more room than that of today. */
  readonly hasDates: () => boolean;
}

/** The buttons at the end of a row. The details and the context menu have all actions. */
const rowButtons = [
  ['compare', icons.compare],
  ['revert', icons.revert],
  ['restore', icons.revert],
] as const;

/** The list of a history. */
export function createLines({ act, isOneKey, hasDates, ...listeners }: LinesOptions): Grid<HistoryRow> {
  const { time, revision, change, key, words, by } = writeColumns;
  const chooseWriterWidth = (window: number) => {
    if (window > maxTwoLines) {
      return window > 700 || isOneKey() ? 'clamp(130px, 17vw, 200px)' : undefined;
    }
    return isOneKey() ? 'minmax(0, 1fr)' : undefined;
  };
  return createWriteList<HistoryRow>({
    label: l10n.t('Writes'),
    isNewestFirst: true,
    columns: [
      { ...time, width: () => (hasDates() ? '128px' : '92px') },
      { ...revision, width: window => (window > (isOneKey() ? 700 : 1000) ? '86px' : undefined) },
      { ...by, width: chooseWriterWidth },
      { ...change, width: () => '24px' },
      foldColumn(id => act(id, 'toggle')),
      { ...key, width: () => (isOneKey() ? undefined : 'minmax(0, 2.5fr)') },
      {
        ...words,
        fill: (cell, { event }) => setText(cell, withShortPaths(event?.words ?? '')),
        hint: ({ event }) => event?.words ?? '',
      },
    ],
    actions: rowButtons.map(([action, markup]) => ({
      label: actionLabels[action],
      icon: markup,
      isOffered: ({ actions }) => actions.includes(action),
      onClick: ({ id }) => act(id, action),
    })),
    appearanceOf: ({ isInFold, isRoutine, isMarked }) =>
      presentItems([isInFold && 'is-in-fold', isRoutine && 'is-routine', isMarked && 'is-marked']).join(' '),
    isSelected: ({ isMarked }) => isMarked || undefined,
    menuOf: row => (row.event ? menuContext(row) : undefined),
    ...listeners,
    onOpen: ({ id, actions: [first] }) => first && act(id, first),
  });
}

/** The path of a field in the template of a workload would fill the column before its values begin. */
function withShortPaths(words: string): string {
  return words.replace(/(^| · )spec\.(jobTemplate\.spec\.)?template\.spec\.(containers\[[^\]]*\]\.)?/g, '$1…');
}

function foldColumn(toggle: (id: number) => void): Column<HistoryRow> {
  return {
    id: 'fold',
    label: l10n.t('Related Writes'),
    width: () => '44px',
    isFilled: ({ fold }) => fold !== undefined,
    hint: ({ fold }) => (fold ? l10n.t('Related writes: {0}. Click to show or hide them', fold.count) : ''),
    fill: (cell, { id, fold }) => {
      if (!fold) {
        cell.replaceChildren();
        return;
      }
      // Not on a click: selecting the row draws it again, which would replace this element between press and release.
      const on = { mousedown: () => toggle(id), dblclick: (event: Event) => event.stopPropagation() };
      const arrow = icon(fold.isOpen ? icons.unfold : icons.folded);
      cell.replaceChildren(
        element('span', { class: 'fold', on }, arrow, element('span', { text: String(fold.count) })),
      );
    },
  };
}

function menuContext({ id, actions }: HistoryRow): string {
  const context: LineContext = { webviewSection: 'write', line: id, lineActions: actions.join(' ') };
  return JSON.stringify({ ...context, ...withoutDefaultMenu });
}
