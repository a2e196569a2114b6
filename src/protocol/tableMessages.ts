/**
 * The messages of the table of a directory. The extension keeps the rows, their order and the selection. The page draws
 * the rows on screen, and names a row only by its id.
 */

import { count, flag, nothing, oneOf, record, type Shape, type ShapeType, text } from '#core/base/shape';
import { contract, type StartData, unchecked } from './contract';

/** The states that the heading counts, in its order. */
export const problemStates = ['unhealthy', 'warning', 'unreadable', 'plaintext'] as const;
export type ProblemState = (typeof problemStates)[number];

export interface TableRowView {
  /** Never reused: a key that is deleted and created again gets a new one. */
  readonly id: number;
  /** One for each column. */
  readonly cells: readonly string[];
  readonly problem: ProblemState | undefined;
  /** The words that the conditions of its menu match, as those of a row of the tree. */
  readonly tokens: string;
  readonly isSelected: boolean;
  readonly isDirectory: boolean;
}

export interface TableColumnView {
  readonly name: string;
  /** The characters of the longest cell so far; 0 if the column has nothing to show. */
  readonly length: number;
  /** True if kubectl shows it only with `-o wide`. */
  readonly isWide: boolean;
  readonly isSortable: boolean;
}

/**
 * A part of the list. Rows are numbered from `first`, which changes so that the row at the top of the screen keeps its
 * number.
 */
export interface TableRowsView {
  /** Changes with the directory, the filter and the order. */
  readonly generation: number;
  readonly first: number;
  readonly end: number;
  /** The number of the first of `rows`. */
  readonly from: number;
  readonly rows: readonly TableRowView[];
  /** The number of the row that the arrow keys start from. */
  readonly active: number | undefined;
  /** The number of the row to scroll to; undefined to stay. */
  readonly top: number | undefined;
  readonly selectedCount: number;
}

export interface TableHeadingView {
  readonly connection: string;
  /** Such as `Pods`, or a prefix. */
  readonly kind: string;
  /** Undefined if the kind has none. */
  readonly namespace: string | undefined;
  /** Such as `3 of 13 Pods`. */
  readonly count: string;
  readonly problems: readonly { readonly state: ProblemState; readonly text: string }[];
  /** Why the rows are old or incomplete; empty if they are neither. */
  readonly notice: string;
  readonly isStale: boolean;
  /** The label of the button that sends `retry`; undefined if there is none. */
  readonly retryLabel: string | undefined;
  /** What is shown instead of an empty list. */
  readonly emptyText: string;
  /** True if the tab has shown a different kind or directory before. */
  readonly canGoBack: boolean;
  /** True if the rows are keys of an application, whose fields can be columns. */
  readonly hasValues: boolean;
  /** How the keys within directories are listed; undefined if there are none. */
  readonly listing: 'directories' | 'flat' | undefined;
}

export interface TableFrame {
  readonly heading: TableHeadingView;
  readonly columns: readonly TableColumnView[];
  /** Undefined for the order of the keys. */
  readonly sort: TableSort | undefined;
  readonly list: TableRowsView;
}

export interface TableStart extends StartData {
  /** Distinguishes the table from others of this window. */
  readonly table: number;
  /** The id of the tree, which the conditions of its menus name. */
  readonly view: string;
}

export const maxFilterLength = 500;
export const filterText = text(maxFilterLength);
const columnName = text();
export const tableSort = record({ column: columnName, isDescending: flag });
export type TableSort = ShapeType<typeof tableSort>;

/** It is negative for rows that were added above the first ones. */
const rowNumber: Shape<number> = (value): value is number => Number.isSafeInteger(value);

const selectionMode = oneOf('only', 'toggle', 'range');
export type SelectionMode = ShapeType<typeof selectionMode>;
const step = oneOf('up', 'down', 'pageUp', 'pageDown', 'first', 'last');
export type Step = ShapeType<typeof step>;

/** What the context menu of a row passes to a command. It comes from the page. */
export const rowContext = record({ table: count, row: count, listMultiSelection: flag });
export type RowContext = ShapeType<typeof rowContext>;

export const table = contract({
  toHost: {
    requests: {},
    events: {
      ready: nothing,
      /** Acknowledges a frame. */
      taken: nothing,
      viewport: record({ generation: count, top: rowNumber, visibleRows: count }),
      filter: filterText,
      /** Sorts by a column, then reverses that order, and then returns to the default one. */
      sort: columnName,
      select: record({ row: count, mode: selectionMode }),
      move: record({ step, isExtending: flag }),
      selectAll: nothing,
      /** Takes one step back: clears a selection of several rows or the filter, or returns to the previous table. */
      escape: nothing,
      back: nothing,
      chooseColumns: nothing,
      toggleListing: nothing,
      open: record({ row: count }),
      openActive: nothing,
      deleteSelected: nothing,
      copySelected: nothing,
      chooseKind: nothing,
      /** A character that was typed after `:`, before the question of `chooseKind` had the focus. */
      typeAhead: text(2),
      chooseNamespace: nothing,
      retry: nothing,
    },
  },
  toPanel: unchecked<{
    readonly keep: unknown;
    readonly frame: TableFrame;
    /** Replaces the text of the field. It is not in a frame, which would overwrite what the user has typed since. */
    readonly filter: string;
  }>(),
});
