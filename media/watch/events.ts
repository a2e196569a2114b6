import type { EventContext, EventView, KeyAction, RowView } from '#protocol/watch';
import { dateTimeText } from '#report/timeText';
import { element, setCutText, setText } from '../ui/element';
import { type Column, Grid, type GridOptions } from '../ui/grid';
import { icons } from '../ui/icons';
import { l10n, language } from '../ui/l10n';
import { actionLabels, changeLabels, eventTimeText } from './labels';

export interface EventsOptions
  extends Required<Pick<GridOptions<RowView, string>, 'onView' | 'onSelect' | 'onFollow'>> {
  readonly act: (id: number, action: KeyAction) => void;
}

const ofEvent =
  (text: (event: EventView) => string) =>
  (cell: HTMLElement, { event }: RowView) => {
    setText(cell, event ? text(event) : '');
  };

/** Pixels. In a narrower page, what changed is on a second line. The style sheet has the same value. */
const maxTwoLines = 560;

/** Pixels. The widths of the page up to which the time has a narrow column, and a medium one. */
const maxNarrowTime = 480;
const maxMediumTime = 680;

/** The columns from left to right. To add a column to the list, add it here. */
const columns: readonly Column<RowView>[] = [
  {
    id: 'time',
    label: l10n.t('Time'),
    width: chooseTimeWidth,
    // A mark has only this cell, across the full width.
    fill: (cell, row) => setText(cell, formatTimeCell(row)),
    hint: ({ time, event, mark }) =>
      event?.isEarlier
        ? `${earlierText(event)}  ${l10n.t('Read from history. etcd does not store the time of a change')}`
        : [dateTimeText(time, language), mark?.text].join('  ').trim(),
  },
  {
    id: 'revision',
    label: l10n.t('Revision'),
    width: window => (window > 860 ? '86px' : undefined),
    fill: ofEvent(({ revision }) => revision),
  },
  {
    id: 'change',
    label: l10n.t('Change'),
    width: window => (window > 1000 ? '98px' : '28px'),
    fill: ofEvent(({ change }) => changeLabels[change]),
  },
  {
    id: 'key',
    label: l10n.t('Key'),
    width: window => (window > maxTwoLines ? 'minmax(min(280px, 38vw), 2fr)' : 'minmax(0, 1fr)'),
    fill: fillKey,
    hint: ({ event }) => (event ? `${event.resource} ${keyOfEvent(event)}`.trim() : ''),
  },
  {
    id: 'words',
    label: l10n.t('What Changed'),
    // On the second line, it spans the other columns.
    width: window => (window > maxTwoLines ? 'minmax(0, 3fr)' : '0'),
    fill: ofEvent(event => event.words),
  },
  {
    id: 'by',
    label: l10n.t('Written By'),
    width: window => (window > 1100 ? '140px' : undefined),
    fill: ofEvent(({ by }) => by),
    isFilled: ({ event }) => Boolean(event?.by),
  },
];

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
  return event?.isEarlier ? earlierText(event) : eventTimeText(time);
}

function earlierText({ estimate }: EventView): string {
  return estimate === undefined ? l10n.t('earlier') : `≈ ${estimate}`;
}

/** The list of events. */
export function createEvents({ act, ...listeners }: EventsOptions): Grid<RowView> {
  return new Grid<RowView>({
    label: l10n.t('Events'),
    columns,
    hasTwoLines: window => window <= maxTwoLines,
    isNote: ({ event }) => event === undefined,
    appearanceOf: chooseRowClasses,
    actions: (['compare', 'pin'] as const).map(action => ({
      label: actionLabels[action],
      icon: icons[action],
      onClick: ({ id }) => act(id, action),
    })),
    menuOf: ({ id, event }) => (event ? menuContext(id) : undefined),
    ...listeners,
    onOpen: row => {
      if (row.event) {
        act(row.id, 'compare');
      }
    },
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

/** Hides Cut and Paste, which VS Code adds by default and which do not apply to an event. */
const withoutDefaults = { preventDefaultContextMenuItems: true };

/** Returns the context of the menu on the row or pin with this id. */
export function menuContext(event: number): string {
  const context: Pick<EventContext, 'webviewSection' | 'event'> = { webviewSection: 'event', event };
  return JSON.stringify({ ...context, ...withoutDefaults });
}

/** Returns the context of all menus of the page. VS Code merges it with the context of a row. */
export function pageContext(watch: number, watchIsWritable: boolean): string {
  const context: Pick<EventContext, 'watch' | 'watchIsWritable'> = { watch, watchIsWritable };
  return JSON.stringify(context);
}
