/** The list of writes, with one line for each. Watch shows it oldest first, and History newest first. */
import type { ChangeKind, EventView, RowView } from '#protocol/watch';
import { dateTimeText, timeText } from '#report/timeText';
import { element, setCutText, setText } from './element';
import { type Column, Grid, type GridOptions } from './grid';
import { l10n, language } from './l10n';

export const changeKindLabels: Readonly<Record<ChangeKind, string>> = {
  created: l10n.t('Created'),
  updated: l10n.t('Changed'),
  deleted: l10n.t('Deleted'),
};

/** Formats the time of an event, to milliseconds. */
export const eventTimeText = (time: number) => timeText(time, language, 'milliseconds');

const ofEvent =
  (text: (event: EventView) => string) =>
  (cell: HTMLElement, { event }: RowView) => {
    setText(cell, event ? text(event) : '');
  };

/** Pixels. In a narrower page, what changed is on a second line. The style sheet has the same value. */
export const maxTwoLines = 560;

/** Pixels. The widths of the page up to which the time has a narrow column, and a medium one. */
const maxNarrowTime = 480;
const maxMediumTime = 680;

/** The columns that a list can have. The first one must be `time`. */
export const writeColumns = {
  time: {
    id: 'time',
    label: l10n.t('Time'),
    width: chooseTimeWidth,
    // A mark has only this cell, across the full width.
    fill: (cell, row) => setText(cell, formatTimeCell(row)),
    hint: describeTime,
  },
  revision: {
    id: 'revision',
    label: l10n.t('Revision'),
    width: window => (window > 860 ? '86px' : undefined),
    fill: ofEvent(({ revision }) => revision),
  },
  change: {
    id: 'change',
    label: l10n.t('Change'),
    width: window => (window > 1000 ? '98px' : '28px'),
    fill: ofEvent(({ change }) => changeKindLabels[change]),
  },
  key: {
    id: 'key',
    label: l10n.t('Key'),
    width: window => (window > maxTwoLines ? 'minmax(min(280px, 38vw), 2fr)' : 'minmax(0, 1fr)'),
    fill: fillKey,
    hint: ({ event }) => (event ? `${event.resource} ${keyOfEvent(event)}`.trim() : ''),
  },
  words: {
    id: 'words',
    label: l10n.t('What Changed'),
    // On the second line, it spans the other columns.
    width: window => (window > maxTwoLines ? 'minmax(0, 3fr)' : '0'),
    fill: ofEvent(event => event.words),
  },
  by: {
    id: 'by',
    label: l10n.t('Written By'),
    width: window => (window > 1100 ? '140px' : undefined),
    fill: ofEvent(({ by }) => by),
    isFilled: ({ event }) => Boolean(event?.by),
  },
} satisfies Record<string, Column<RowView>>;

function chooseTimeWidth(window: number): string {
  if (window > maxMediumTime) {
    return '128px';
  }
  // In a side bar, without the fraction of a second.
  return window > maxNarrowTime ? '108px' : '62px';
}

function formatTimeCell({ time, event, mark }: RowView): string {
  if (mark) {
    return mark.text;
  }
  return event?.timeText ?? (event?.isEarlier ? earlierText(event) : eventTimeText(time));
}

function describeTime(row: RowView): string {
  const { time, event, mark } = row;
  if (event?.isEarlier) {
    return `${formatTimeCell(row)}  ${l10n.t('Read from history. etcd does not store the time of a change')}`;
  }
  return [time > 0 ? dateTimeText(time, language) : '', mark?.text].join('  ').trim();
}

function earlierText({ estimate }: EventView): string {
  return estimate === undefined ? l10n.t('earlier') : `≈ ${estimate}`;
}

/** Returns a list of writes. */
export function createWriteList<Row extends RowView>(options: GridOptions<Row, string>): Grid<Row> {
  return new Grid<Row>({
    hasTwoLines: window => window <= maxTwoLines,
    isNote: ({ event }) => event === undefined,
    ...options,
    appearanceOf: row => `${chooseRowClasses(row)} ${options.appearanceOf?.(row) ?? ''}`.trim(),
  });
}

function chooseRowClasses({ event, mark }: RowView): string {
  if (event) {
    return `change-${event.change}`;
  }
  return mark?.isGap ? 'is-mark is-gap' : 'is-mark';
}

/** Fills the key cell. The resource precedes the key. */
function fillKey(cell: HTMLElement, { event }: RowView): void {
  if (cell.childElementCount === 0) {
    cell.append(
      element(
        'div',
        { class: 'key' },
        element('span', { class: 'key-resource' }),
        element('span', { class: 'cut-text' }),
      ),
    );
  }
  const [resource, name] = cell.querySelectorAll<HTMLElement>('.key > *');
  if (resource && name) {
    setText(resource, event?.resource ?? '');
    setCutText(name, event ? keyOfEvent(event) : '');
  }
}

/** Returns `namespace/name`, or the key. */
function keyOfEvent({ namespace, name }: EventView): string {
  return namespace === '' ? name : `${namespace}/${name}`;
}

/** Hides Cut and Paste, which VS Code adds to a context menu by default, and which do not apply to a write. */
export const withoutDefaultMenu = { preventDefaultContextMenuItems: true };
