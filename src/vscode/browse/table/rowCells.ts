import type { ValueRow } from '#capabilities/browse/shared/valueRows';
import type { LiveRow } from '#core/etcd/liveRows';
import type { JsonObject } from '#core/formats/json';
import type { Cell } from '#core/kubernetes/tableCells';
import type { ProblemState } from '#protocol/tableMessages';

/** What the table keeps of a key. */
export interface RowCells {
  /** What Copy Name copies. */
  readonly name: string;
  /** One for each column. */
  readonly cells: readonly Cell[];
  readonly problem?: ProblemState | undefined;
  /** The words for the conditions of its menu that depend on the key. */
  readonly tokens: string;
  /** Absent if the key is no object, or is unreadable. */
  readonly labels?: JsonObject | undefined;
  /** Present if the key is no object, and has a lease. */
  readonly lease?: bigint | undefined;
  /** The name of the lock that the key holds or waits for, as `findLockName` returns it. */
  readonly lock?: string | undefined;
  /** Present if the key is no object, once it is parsed. Its cells are not in `cells` before `FieldColumns` inserts them. */
  value?: ValueRow | undefined;
  /** Present until `parseValueOf` has set `value` with it. */
  parseValue?: (() => ValueRow) | undefined;
  /** Present if the key is within a directory of the table's prefix, whose row then replaces that of the key. */
  readonly directory?: RowDirectory | undefined;
  /** True for the row of a directory. Its key is the prefix of the directory. */
  readonly isDirectory?: boolean;
}

export interface RowDirectory {
  /** With its delimiter, such as `routes/`. */
  readonly name: string;
  /** The bytes of the key that are the prefix of the directory. */
  readonly prefixLength: number;
  readonly tokens: string;
}

export type TableRow = LiveRow<RowCells>;

export interface ContentColumn {
  readonly name: string;
  readonly isWide?: boolean;
  /** True if it is shown only after a row has had something in it. */
  readonly isOptional?: boolean;
  /** True if its cells are known only for the rows on screen, so that it cannot be sorted. */
  readonly isReadOnScreen?: boolean;
}
