/** Chooses the fields of an application's values that become the columns of a table. */

import { getOrCreate } from '#core/base/collections';
import { visibleText } from '#core/base/visibleText';
import { isIdentifier } from '#core/formats/isIdentifier';
import { childOf, type JsonValue, objectAt, pathText } from '#core/formats/json';
import { isTimestampName } from '#core/kubernetes/fieldChanges';
import { hasHiddenMark } from '#core/secrets/secretText';
import { fieldLine } from '#core/values/valueLine';
import { type FieldRole, findFieldRole } from '#core/values/valueNames';
import type { ShownValue } from './valueRows';

/** The names from the top of a value to a field, such as `upstream`, `type`. */
export type ColumnPath = readonly string[];

/** One key of a table. */
export interface SampledRow {
  /** The key without the prefix of the table. */
  readonly name: string;
  readonly value: ShownValue;
}

/** A field that some of the rows have. */
export interface FoundField {
  readonly path: ColumnPath;
  /** Its cells by the index of their row. */
  readonly cells: ReadonlyMap<number, string>;
  /** True if it contains objects in any row. */
  readonly isNested: boolean;
}

/** The number of rows from which the default columns are chosen. */
export const maxSampledRows = 200;
const maxDefaultColumns = 4;
/** Limits for the fields that are offered. A map with addresses as its names has different fields in each row. */
const maxDepth = 6;
const maxFields = 2000;
/** More elements of a list than a cell has room for. */
const maxElements = 50;

/** The titles of the columns that are not fields. */
const fixedTitles = new Set(['KEY', 'VALUE', 'TTL', 'LOCK', 'LEASE', 'REVISION']);

/** Returns the title of a column, such as `upstream.type`. It differs from the titles of all other columns. */
export function columnTitle(path: ColumnPath): string {
  const title = visibleText(pathText(path));
  return fixedTitles.has(title) ? `.${title}` : title;
}

/**
 * Returns one cell for each column, followed by that of the column VALUE. That one has the start of the value if the
 * other cells are empty.
 */
export function listValueCells(shown: ShownValue, columns: readonly ColumnPath[]): readonly string[] {
  const values = columns.map(path => path.reduce(readField, shown.fields));
  const cells = values.map(value => (value === undefined ? '' : fieldLine(value)));
  return [...cells, cells.some(cell => cell !== '') ? '' : shown.start];
}

/** In a list of objects, returns the field of each of them, such as the `address` of all `nodes`. */
function readField(value: JsonValue | undefined, name: string): JsonValue | undefined {
  if (!Array.isArray(value)) {
    return childOf(value, name);
  }
  const found = value.slice(0, maxElements).flatMap(element => childOf(element, name) ?? []);
  return found.length > 0 ? found : undefined;
}

function listNames(value: JsonValue | undefined): ReadonlySet<string> {
  const objects = Array.isArray(value) ? value.slice(0, maxElements) : [value];
  return new Set(objects.flatMap(object => Object.keys(objectAt(object))));
}

/** Returns the fields of some rows, in the order in which they first appear. */
export function findFields(rows: readonly SampledRow[]): readonly FoundField[] {
  const found = new Map<string, { path: ColumnPath; cells: Map<number, string>; isNested: boolean }>();
  const visit = (object: JsonValue | undefined, parent: ColumnPath, row: number) => {
    for (const name of parent.length < maxDepth ? listNames(object) : []) {
      const value = readField(object, name) ?? null;
      const path = [...parent, name];
      const id = JSON.stringify(path);
      if (found.size < maxFields || found.has(id)) {
        const field = getOrCreate(found, id, () => ({ path, cells: new Map(), isNested: false }));
        field.cells.set(row, fieldLine(value));
        field.isNested ||= [value].flat().some(each => typeof each === 'object' && each !== null);
        visit(value, path, row);
      }
    }
  };
  for (const [index, { value }] of rows.entries()) {
    visit(value.fields, [], index);
  }
  return [...found.values()];
}

/**
 * Returns the few fields that best tell the rows apart, with names first and states last. Returns none if most rows
 * have no field in common, because the start of each value then says more.
 */
export function chooseColumns(sample: readonly SampledRow[]): readonly ColumnPath[] {
  const rows = sample.filter(({ value }) => value.fields !== undefined || value.start !== '').slice(0, maxSampledRows);
  const rated = findFields(rows)
    .map((field, position) => ({ field, position, score: rateField(field, rows) }))
    .filter(({ score }) => score > 0)
    .sort((one, other) => other.score - one.score);
  const chosen: typeof rated = [];
  for (const candidate of rated) {
    if (chosen.length < maxDefaultColumns && !chosen.some(({ field }) => hasSameCells(field, candidate.field))) {
      chosen.push(candidate);
    }
  }
  return chosen
    .sort((one, other) => findRole(one.field).order - findRole(other.field).order || one.position - other.position)
    .map(({ field }) => field.path);
}

/** The place of a field among the columns, and how much more it is worth than one with the same variety. */
const roles: Readonly<Record<FieldRole, { readonly order: number; readonly bonus: number }>> = {
  name: { order: 0, bonus: 3 },
  address: { order: 1, bonus: 1.5 },
  other: { order: 2, bonus: 0 },
  state: { order: 3, bonus: 1.5 },
};

function findRole({ path }: FoundField) {
  return roles[findFieldRole(path.at(-1) ?? '')];
}

/** Characters. A column of longer texts pushes the others out of the table. */
const maxUsualLength = 60;

/** Returns how well a field tells the rows apart; 0 or less if it is of no use. */
function rateField(field: FoundField, rows: readonly SampledRow[]): number {
  const { path, cells, isNested } = field;
  const filled = [...cells].filter(([, cell]) => cell !== '' && !hasHiddenMark(cell));
  const coverage = filled.length / rows.length;
  const repeatsKey = filled.every(([row, cell]) => rows[row]?.name.split('/').at(-1) === cell);
  if (coverage <= 0.5 || repeatsKey || isTimestampName(path.at(-1) ?? '')) {
    return 0;
  }
  const texts = filled.map(([, cell]) => cell);
  const role = findRole(field);
  const distinct = new Set(texts).size;
  const isMost = (isSo: (text: string) => boolean) => texts.filter(isSo).length * 2 > texts.length;
  const isLong = isMost(text => text.length > maxUsualLength);
  // A state is the same in all rows until one of them fails. A single row has no variety at all.
  const mayBeConstant = role === roles.state || role === roles.name || (rows.length === 1 && role === roles.address);
  // A short map can consist of addresses, as in `nodes: {"10.0.0.1:80": 1}`.
  if ((distinct === 1 && !mayBeConstant) || (isNested && (role !== roles.address || isLong))) {
    return 0;
  }
  const variety = rows.length > 1 ? Math.log(distinct) / Math.log(rows.length) : 0;
  const bonus = distinct === 1 ? role.bonus / 4 : role.bonus;
  const isUnreadable = isLong || isMost(text => text.length >= 10 && isIdentifier(text));
  return ((variety + bonus) * coverage * (isUnreadable ? 0.02 : 1)) / path.length;
}

function hasSameCells(one: FoundField, other: FoundField): boolean {
  return one.cells.size === other.cells.size && [...one.cells].every(([row, cell]) => other.cells.get(row) === cell);
}
