/** The messages of the page History. Its rows and their details are those of the watch panel. */
import { count, flag, nothing, oneOf, record, type ShapeType, text } from '#core/base/shape';
import type { ReportSection } from '#report/reportView';
import { contract, unchecked } from './contract';
import type { DetailsView, RowsView, RowView, StateView } from './watch';

const filter = record({
  /** Words that the key, the writer or the change must contain. */
  text: text(300),
  /** True to list the keys that were deleted and are still missing, instead of all writes. */
  isDeleted: flag,
  hasRoutine: flag,
});
export type HistoryFilter = ShapeType<typeof filter>;

const lineActions = [
  'toggle',
  'compare',
  'compareWithNow',
  'revert',
  'restoreVersion',
  'restore',
  'open',
  'openValue',
  'showHistory',
  'reveal',
  'copyKey',
  'browse',
  'browseBefore',
  'rebuildBefore',
  'exportManifests',
] as const;
/** What can be done with a line. `toggle` shows or hides the writes that are folded into it. */
export type LineAction = (typeof lineActions)[number];

export interface HistoryRow extends RowView {
  /** The first one is run for the Enter key and a double click. */
  readonly actions: readonly LineAction[];
  /** Present if writes are folded into the line. */
  readonly fold?: { readonly count: number; readonly isOpen: boolean };
  /** True if the line is shown because the line that it is folded into is open. */
  readonly isInFold?: boolean;
  readonly isRoutine?: boolean;
  /** True if it is one of several selected lines. */
  readonly isMarked?: boolean;
}

/** A button of the page. The page sends back its id. */
export interface PageButton {
  readonly id: string;
  readonly label: string;
}

/** What a list says besides its rows. */
export interface ListSummary {
  /** The answer in one sentence, if the rows alone do not give it. */
  readonly headline?: string | undefined;
  readonly detail?: string | undefined;
  /** What the list lacks, as sentences. */
  readonly warnings: readonly string[];
  /** The buttons below the list. */
  readonly buttons: readonly PageButton[];
  /** Longer texts, which are folded. */
  readonly guide?: readonly Pick<ReportSection, 'title' | 'text' | 'items' | 'commands'>[];
}

export interface HistoryView extends ListSummary {
  readonly name: string;
  readonly scope: string;
  /** True if all rows are about the same key. */
  readonly isOneKey: boolean;
  /** Absent for a file, which does not change. */
  readonly state?: StateView | undefined;
  readonly filter: HistoryFilter;
  /** The number of routine writes or keys that match the text of the filter. */
  readonly routine: number;
  readonly isReading: boolean;
  /** The number of selected lines that `press` with the id `revertMarked` reverts. */
  readonly marked: number;
  /** The buttons beside the heading. */
  readonly headingButtons: readonly PageButton[];
}

/**
 * The context of a line's context menu. VS Code passes it to the commands of the menu, so it comes from a page. The
 * `when` clauses in package.json use the same names.
 */
export const lineContext = record({
  webviewSection: oneOf('write'),
  /** The id of a row. It is unique in the window. */
  line: count,
  /** The actions of the row, separated by spaces. */
  lineActions: text(300),
});
export type LineContext = ShapeType<typeof lineContext>;

export const history = contract({
  toHost: {
    requests: {
      details: { params: record({ id: count }), result: unchecked<{ readonly details?: DetailsView | undefined }>() },
    },
    events: {
      ready: nothing,
      /** The visible rows. While the list is not scrolled, new writes appear at its top. */
      viewport: record({ from: count, limit: count, isAtTop: flag }),
      /** The page has received the last rows. The next ones can be sent. */
      taken: nothing,
      filter,
      act: record({ id: count, action: oneOf(...lineActions) }),
      /** Selects several lines. `from` is the line that was active before. */
      mark: record({ id: count, from: count, mode: oneOf('toggle', 'range', 'none') }),
      press: record({ id: text(600) }),
      copy: record({ text: text(10_000) }),
    },
  },
  toPanel: unchecked<{
    readonly keep: unknown;
    readonly view: HistoryView;
    readonly rows: RowsView<HistoryRow>;
  }>(),
});
