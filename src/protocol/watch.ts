/**
 * The messages of the watch panel. Rows describe changes in words. Only the put bar gets a whole value, if it is not
 * secret.
 */

import { count, flag, nothing, oneOf, optional, record, type ShapeType, text } from '#core/base/shape';
import { contract, type StartData, unchecked } from './contract';

/** The maximum number of rows in one message: more than the tallest screen displays. */
export const maxRows = 300;
/** The maximum number of keys that can be pinned. */
export const maxPins = 20;
/** The maximum number of entries in the menu of a filter. */
export const maxChoices = 300;
/** The number of seconds in the rate chart, with one bar each. */
export const rateSeconds = 60;

/** How an event changed its key. */
export const changeKinds = ['created', 'updated', 'deleted'] as const;
const changeKind = oneOf(...changeKinds);
export type ChangeKind = ShapeType<typeof changeKind>;

/** The filters of the list. `put` includes `created` and `updated`. */
export const changeFilters = ['all', 'put', ...changeKinds] as const;
const changeFilter = oneOf(...changeFilters);
export type ChangeFilter = ShapeType<typeof changeFilter>;

const word = text(300);

const filter = record({
  /** The string that a key must contain. */
  text: word,
  change: changeFilter,
  resource: optional(word),
  namespace: optional(word),
  /** True if the list includes renewals of Kubernetes leases. */
  hasRenewals: flag,
});
export type EventFilter = ShapeType<typeof filter>;

export interface EventView {
  readonly revision: string;
  readonly change: ChangeKind;
  /** The resource and namespace of a Kubernetes key, otherwise empty. */
  readonly resource: string;
  readonly namespace: string;
  /** The name of the object, or the key. */
  readonly name: string;
  /** A description of the change. Empty until it is known. */
  readonly words: string;
  /** The client that wrote the object, according to the object. */
  readonly by: string;
  /**
   * True if the event was read from history. The time of the change is unknown then, because etcd does not store it.
   */
  readonly isEarlier: boolean;
  /** About when an earlier event happened, if that is known. */
  readonly estimate?: string;
  /** Replaces the time of the row, for a list whose extension formats it. */
  readonly timeText?: string;
}

export interface RowView {
  /** Identifies the row in later requests, within one watch. */
  readonly id: number;
  /** In milliseconds since 1970. */
  readonly time: number;
  readonly event?: EventView;
  /** A line between events: the watch started or was interrupted here, or events are missing. */
  readonly mark?: { readonly text: string; readonly isGap: boolean };
}

export interface PinView {
  readonly id: number;
  readonly key: string;
  readonly count: number;
  readonly latest?: RowView;
}

export interface StateView {
  readonly kind: 'starting' | 'live' | 'empty' | 'reconnecting' | 'ended' | 'closed';
  /** A short label, for example `live` or `reconnecting (12 s)`. */
  readonly label: string;
  /** The revision that the watch has reached, or the reason why it ended. */
  readonly detail: string;
  /**
   * How the watch can continue: where it ended, by trying again after the problem is solved, or only from the oldest
   * available revision.
   */
  readonly next?: 'continue' | 'tryAgain' | 'continueFromOldest';
}

export interface WatchView {
  readonly name: string;
  /** The keys that are watched. */
  readonly scope: string;
  readonly state: StateView;
  readonly filter: EventFilter;
  readonly isPaused: boolean;
  /** False for a read-only connection. */
  readonly isWritable: boolean;
  readonly resources: readonly string[];
  readonly namespaces: readonly string[];
  readonly pins: readonly PinView[];
}

export interface RowsView<Row = RowView> {
  /** Changes with each new list. Rows of earlier lists are no longer valid. */
  readonly generation: number;
  /** The rows [first, end) can be requested. Each row keeps its number as long as it exists. */
  readonly first: number;
  readonly end: number;
  /** The number of the first of `rows`, which are the visible ones. */
  readonly from: number;
  readonly rows: readonly Row[];
}

export interface FiguresView {
  readonly totals: Readonly<Record<ChangeKind, number>>;
  /** The number of events in the last full second. */
  readonly rate: number;
  /** The number of events in each second, oldest first. */
  readonly puts: readonly number[];
  readonly deletes: readonly number[];
  /** The number of events that are still stored, and of those that were removed. */
  readonly kept: number;
  readonly fellOut: number;
  /** The number of stored events that only renewed a lease. */
  readonly renewals: number;
  /** The number of events since the list was paused. */
  readonly waiting: number;
  /** True if there are more events than the screen can display. */
  readonly isSampled: boolean;
}

export interface FieldView {
  readonly path: string;
  readonly what: 'added' | 'removed' | 'changed';
  readonly before?: string;
  readonly after?: string;
}

export interface DetailsView {
  readonly key: string;
  /** Short facts about the event: revisions, version, size, lease. */
  readonly facts: readonly { readonly name: string; readonly value: string }[];
  readonly summary: string;
  readonly fields: readonly FieldView[];
  /** The number of changed fields that `fields` omits. */
  readonly omitted: number;
  readonly isPinned?: boolean;
}

/** The actions for the key of an event, the same as in the tree. */
const keyActions = [
  'compare',
  'compareWithNow',
  'open',
  'reveal',
  'copyKey',
  'delete',
  'restore',
  'pin',
  'unpin',
] as const;
export type KeyAction = (typeof keyActions)[number];

/**
 * The context of an event's context menu. VS Code passes it to the commands of the menu, so it comes from a page. The
 * `when` clauses in package.json use the same names.
 */
export const eventContext = record({
  webviewSection: oneOf('event'),
  watch: count,
  /** The id of a row or a pin. */
  event: count,
  watchIsWritable: flag,
});
export type EventContext = ShapeType<typeof eventContext>;

/** The maximum length of the key in the put bar, in characters. */
export const maxKeyLength = 32 * 1024;
/** The maximum length of its value: more than etcd accepts by default. */
const maxValueLength = 4 * 1024 * 1024;

/** The content of the put bar. */
export const putDraft = record({
  /** In the notation of `keyText`. */
  key: text(maxKeyLength),
  value: text(maxValueLength),
  ttl: word,
  /** Identifies the state of the key that the bar has last shown or written. */
  base: optional(count),
  /** True if the user has typed something that is not written yet. */
  isEdited: flag,
});
export type PutDraft = ShapeType<typeof putDraft>;

/** The line below the put bar. */
export interface PutNote {
  readonly text: string;
  readonly isProblem?: boolean;
  /** The button beside it. */
  readonly offer?: 'open' | 'undo';
}

/** What the put bar shows of a selected key. Without `base`, the value is omitted, and the note says why. */
export interface FillView extends Pick<PutDraft, 'key' | 'value' | 'base'> {
  readonly note: PutNote;
}

export interface PutResult {
  /** Set if the key was written. */
  readonly base?: number;
  readonly note: PutNote;
}

const byId = record({ id: count });

export const watch = contract({
  toHost: {
    requests: {
      details: { params: byId, result: unchecked<{ readonly details?: DetailsView }>() },
      fill: { params: byId, result: unchecked<{ readonly fill?: FillView }>() },
      put: { params: putDraft, result: unchecked<PutResult>() },
    },
    events: {
      ready: nothing,
      /** The visible rows: the newest ones, or those from a number on. */
      viewport: record({ from: count, limit: count, isFollowing: flag }),
      /** The page has received the last rows. The next ones can be sent. */
      taken: nothing,
      filter,
      pause: nothing,
      resume: nothing,
      clear: nothing,
      newKey: nothing,
      draft: putDraft,
      undoPut: nothing,
      earlier: nothing,
      exportEvents: nothing,
      continue: nothing,
      key: record({ id: count, action: oneOf(...keyActions) }),
    },
  },
  toPanel: unchecked<{
    readonly keep: unknown;
    readonly view: WatchView;
    readonly rows: RowsView;
    readonly figures: FiguresView;
    readonly draft: PutDraft;
  }>(),
});

export interface WatchStart extends StartData {
  /** Distinguishes this watch from others of the window. */
  readonly watch: number;
}
