/** The table of a custom resource. Source: k8s.io/apiextensions-apiserver, pkg/registry/customresource/tableconvertor. */

import { type JsonValue, objectAt, objectsAt, textAt } from '../json';
import { ageTable } from './builtInTables';
import { compileJsonPath } from './jsonPath';
import { formatAge, type TableLayout } from './tableLayout';

const maxColumns = 30;

/** Returns the columns of the version in which objects are stored, without those that only `-o wide` shows. */
export function readCustomTable(definition: JsonValue | undefined): TableLayout {
  const version = objectsAt(definition, 'spec', 'versions').find(({ storage }) => storage === true);
  // Definitions are stored as v1beta1, which has the columns beside the versions if they are the same for all.
  const all = [version, objectAt(definition, 'spec')]
    .map(each => objectsAt(each, 'additionalPrinterColumns'))
    .find(({ length }) => length > 0);
  if (!all) {
    return ageTable;
  }
  const columns = all
    .filter(({ priority }) => !priority)
    .slice(0, maxColumns)
    .map(column => ({
      name: (textAt(column, 'name') ?? '').toUpperCase(),
      type: textAt(column, 'type'),
      select: compileJsonPath(textAt(column, 'jsonPath') ?? textAt(column, 'JSONPath') ?? ''),
    }));
  return {
    columns: columns.map(({ name }) => name),
    summarize: (object, now) => ({
      cells: columns.map(({ type, select }) => (select ? formatCell(type, select(object)[0], now) : '<unsupported>')),
    }),
  };
}

/** A value of a different type than its column is omitted. */
function formatCell(type: string | undefined, value: JsonValue | undefined, now: number): string {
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
      return typeof value === 'string' ? formatDate(Date.parse(value), now) : '';
  }
}

function formatText(value: JsonValue): string {
  return typeof value === 'object'
    ? JSON.stringify(value, (_, each) => (typeof each === 'bigint' ? Number(each) : each))
    : String(value);
}

/** Milliseconds by which the time of a file can be too early. */
const timeTolerance = 60_000;

function formatDate(time: number, now: number): string {
  return time <= now + timeTolerance ? formatAge(time, now) : '<invalid>';
}
