/**
 * What the page History needs of a list. It has two: all writes, and the filter Deleted. The second one belongs to the
 * subject `recovery`, which provides it here.
 */
import type { HistoryScope } from '#capabilities/history/shared/historyScope';
import type { Disposable } from '#core/base/disposable';
import type { HistoryFilter, HistoryRow, LineAction, ListSummary } from '#protocol/history';
import type { DetailsView } from '#protocol/watch';
import type { FollowedWrites } from './followedWrites';
import type { ListOwner } from './listOwner';

export interface ListLine {
  /** From `newLineId`. A line keeps it as long as it is about the same writes. */
  readonly id: number;
}

export interface ListedLines<Line> {
  readonly lines: readonly Line[];
  /** The number of routine writes or keys that the filter hides. */
  readonly routine: number;
}

/** The methods that return a promise throw EtcdscopeError. The page calls one of `readMore` and `list` at a time. */
export interface HistoryList<Line extends ListLine = ListLine> extends Disposable {
  /** True if `readMore` has nothing to do. */
  readonly isComplete: boolean;
  /** Undefined for a file, and before the first read. */
  readonly live: FollowedWrites | undefined;
  /** Makes the next `readMore` begin anew. Returns false if the user prefers to keep the list. */
  restart(scope: HistoryScope, reason: 'shown' | 'refresh' | 'connected'): Promise<boolean>;
  readMore(): Promise<void>;
  list(filter: HistoryFilter): Promise<ListedLines<Line>>;
  /** Returns the lines that are folded into a line. */
  unfold(line: Line): readonly Line[];
  /** Reads what the lines on screen still lack, such as their times. Returns false if they lack nothing. */
  complete(lines: readonly Line[]): Promise<boolean>;
  /** The page adds whether a fold is open. */
  draw(line: Line): Omit<HistoryRow, 'fold' | 'isInFold'> & { readonly folded?: number };
  details(line: Line): Promise<DetailsView | undefined>;
  act(line: Line, action: LineAction): Promise<void>;
  /** Reverts the writes of several lines. Absent if the lines are no writes. */
  revert?(lines: readonly Line[]): Promise<void>;
  summarize(): ListSummary;
  /** Runs a button of the summary. */
  press(id: string): Promise<void>;
}

export interface DeletedKeysList extends HistoryList {
  /** Asks whether to restore the given keys that are still missing, with all that was deleted together with them. */
  restoreWith(keys: readonly Uint8Array[]): Promise<void>;
}

type CreateDeletedList = (owner: ListOwner) => Promise<DeletedKeysList>;

/** Set when the extension is activated. */
export const deletedLists: { create?: CreateDeletedList } = {};
