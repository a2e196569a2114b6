/** The columns of a table, and the summary of an object in a row. */

import type { JsonObject, JsonValue } from '../formats/json';
import { objectsAt, timeAt } from '../formats/json';
import type { FieldSelection } from './fieldSelection';
import { selectFields } from './fieldSelection';
import type { Cell } from './tableCells';

/** `neutral` for what has ended well, and for kinds that have no state. */
export type ObjectHealth = 'good' | 'neutral' | 'warning' | 'bad';

export interface ObjectSummary {
  /** One for each column of its layout. They are hostile text. */
  readonly cells: readonly Cell[];
  /** What the cells say about its state, in a word or two: `CrashLoopBackOff`, `2/3`. */
  readonly status?: string;
  readonly health?: ObjectHealth;
}

export interface LayoutColumn {
  readonly title: string;
  /** True if kubectl shows it only with `-o wide`. It can be between other columns. */
  readonly isWide: boolean;
}

/** A narrow table lacks the wide columns, and decodes less. */
export type TableWidth = 'narrow' | 'wide';

/** The table that `kubectl get` prints for one resource. */
export interface TableLayout {
  /** Those after NAMESPACE and NAME. */
  readonly columns: readonly LayoutColumn[];
  /** True for Events, whose names say nothing. */
  readonly hidesName?: boolean;
  /** True if its status takes into account that an object is being deleted. */
  readonly showsDeletion?: boolean;
  /** What `summarize` reads. */
  readonly fields: FieldSelection;
  /** Takes an object of any shape. */
  summarize(object: JsonValue): ObjectSummary;
}

export type TableLayouts = Readonly<Record<TableWidth, TableLayout>>;

/** Every row has an age, and says if its object is being deleted. */
export const commonFields = selectFields('metadata.creationTimestamp', 'metadata.deletionTimestamp');

export const noneCell = '<none>';

export function ageSince(time: number | undefined): Cell {
  return time === undefined ? '<unknown>' : { time };
}

export function objectAge(object: JsonValue): Cell {
  return ageSince(timeAt(object, 'metadata', 'creationTimestamp'));
}

export function findStatusCondition(object: JsonValue, type: string): JsonObject | undefined {
  return objectsAt(object, 'status', 'conditions').find(condition => condition.type === type);
}

export function isConditionTrue(object: JsonValue, type: string): boolean {
  return findStatusCondition(object, type)?.status === 'True';
}
