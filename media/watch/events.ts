import type { EventContext, KeyAction, RowView } from '#protocol/watch';
import type { Grid, GridOptions } from '../ui/grid';
import { icons } from '../ui/icons';
import { l10n } from '../ui/l10n';
import { createWriteList, withoutDefaultMenu, writeColumns } from '../ui/writeList';
import { actionLabels } from './labels';

export interface EventsOptions
  extends Required<Pick<GridOptions<RowView, string>, 'onView' | 'onSelect' | 'onFollow'>> {
  readonly act: (id: number, action: KeyAction) => void;
}

/** The list of events. */
export function createEvents({ act, ...listeners }: EventsOptions): Grid<RowView> {
  const { time, revision, change, key, words, by } = writeColumns;
  return createWriteList<RowView>({
    label: l10n.t('Events'),
    columns: [time, revision, change, key, words, by],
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

/** Returns the context of the menu on the row or pin with this id. */
export function menuContext(event: number): string {
  const context: Pick<EventContext, 'webviewSection' | 'event'> = { webviewSection: 'event', event };
  return JSON.stringify({ ...context, ...withoutDefaultMenu });
}

/** Returns the context of all menus of the page. VS Code merges it with the context of a row. */
export function pageContext(watch: number, watchIsWritable: boolean): string {
  const context: Pick<EventContext, 'watch' | 'watchIsWritable'> = { watch, watchIsWritable };
  return JSON.stringify(context);
}
