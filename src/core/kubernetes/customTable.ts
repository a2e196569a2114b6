/**
 * The table of a custom resource. Source: k8s.io/apiextensions-apiserver, pkg/registry/customresource/tableconvertor.
 */

import type { JsonValue } from '../formats/json';
import { objectAt, objectsAt, textAt } from '../formats/json';
import { ageTable } from './builtInTables';
import { FieldSelection } from './fieldSelection';
import { compileJsonPath } from './internal/tables/jsonPath';
import type { Cell } from './tableCells';
import type { TableLayout, TableWidth } from './tableLayout';

const maxColumns = 30;

/** Returns the columns of the version in which objects are stored. */
export function readCustomTable(definition: JsonValue | undefined, width: TableWidth): TableLayout {
  const version = objectsAt(definition, 'spec', 'versions').find(({ storage }) => storage === true);
  // Definitions are stored as v1beta1, which has the columns beside the versions if they are the same for all.
  const all = [version, objectAt(definition, 'spec')]
    .map(each => objectsAt(each, 'additionalPrinterColumns'))
    .find(({ length }) => length > 0);
  if (!all) {
    return ageTable[width];
  }
  const columns = all
    .filter(({ priority }) => width === 'wide' || !priority)
    .slice(0, maxColumns)
    .map(column => ({
      title: (textAt(column, 'name') ?? '').toUpperCase(),
      isWide: Boolean(column.priority),
      type: textAt(column, 'type'),
      select: compileJsonPath(textAt(column, 'jsonPath') ?? textAt(column, 'JSONPath') ?? ''),
    }));
  return {
    columns: columns.map(({ title, isWide }) => ({ title, isWide })),
    // A definition can name any field.
    fields: FieldSelection.all,
    summarize: object => ({
      cells: columns.map(({ type, select }) => (select ? makeCell(type, select(object)[0]) : '<unsupported>')),
    }),
  };
}

/** A value of a different type than its column is omitted. */
function makeCell(type: string | undefined, value: JsonValue | undefined): Cell {
  const isNumber = typeof value === 'number' || typeof value === 'bigint';
  switch (type) {
    case 'string':
      return value === undefined ? '' : formatText(value);
    case 'integer':
      return isNumber ? String(value).replace(/\.\d+$/, '') : '';
    case 'number':
      return isNumber ? String(value) : '';
    case 'boolean':
      return typeof value === 'boolean' ? String(value) : '';
    default:
      return typeof value === 'string' ? makeDateCell(Date.parse(value)) : '';
  }
}

function formatText(value: JsonValue): string {
  return typeof value === 'object'
    ? JSON.stringify(value, (_, each) => (typeof each === 'bigint' ? Number(each) : each))
    : String(value);
}

const invalid = '<invalid>';

function makeDateCell(time: number): Cell {
  return Number.isNaN(time) ? invalid : { time, ifFuture: invalid };
}
