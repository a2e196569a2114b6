/** Makes the cells that kubectl prints for a stored object. */
import { textFromBytes } from '../base/bytes';
import { presentItems } from '../base/collections';
import { copiedText } from '../base/memory';
import { visibleText } from '../base/visibleText';
import type { JsonObject, JsonValue } from '../formats/json';
import { objectAt, textAt } from '../formats/json';
import { fitsPath } from '../formats/keyLayout';
import { keyText } from '../keyspace/keyText';
import { ageTable, findBuiltInTable, summarizeRow } from '../kubernetes/builtInTables';
import { readCustomTable } from '../kubernetes/customTable';
import type { DecodedValue } from '../kubernetes/decodedValue';
import type { EtcdPrefixes } from '../kubernetes/registryPath';
import { describeRegistryKey } from '../kubernetes/registryPath';
import { shownMessage } from '../kubernetes/shownValue';
import type { Cell } from '../kubernetes/tableCells';
import type { LayoutColumn, ObjectHealth, TableLayout, TableWidth } from '../kubernetes/tableLayout';
import { isSecretName } from '../secrets/secretNames';
import { isEncryptedAtRest } from '../values/atRestLabel';
import { concealValue } from '../values/concealValue';
import { isUndecodable } from '../values/corruptedValue';
import { decodeForTable } from '../values/decodeValue';
import type { TaskValue, ValueTask } from './valueTask';

/** What a table keeps of an object. Its texts have no control characters, except for the labels. */
export interface ObjectCells {
  /** Empty if the object has none, or if the directory is that of one namespace. */
  readonly namespace: string;
  readonly name: string;
  /** Present if the key does not fit the name and the namespace of the object, as on kcp. */
  readonly misplacedKey?: string | undefined;
  /** One for each column. */
  readonly cells: readonly Cell[];
  /** If the object is unreadable, its first cell says so. */
  readonly health: ObjectHealth | 'unreadable';
  /**
   * For `matchesSelector`. They are hostile text. Undefined if the object is unreadable, or if they were not requested.
   */
  readonly labels: JsonObject | undefined;
}

/** What is not requested is not decoded. */
export interface CellSettings {
  /** Has the objects of one resource, in all namespaces or in one. */
  readonly directory: Uint8Array;
  readonly etcdPrefixes: EtcdPrefixes;
  /** The CustomResourceDefinition, for a resource without a built-in table. */
  readonly definition: JsonValue | undefined;
  readonly width: TableWidth;
  readonly withLabels: boolean;
  /** True for names such as `deployment.apps/web`. */
  readonly namesKind: boolean;
  /**
   * True to hide credentials in the columns of custom resources and in the messages of Events, which kubectl would
   * print.
   */
  readonly hidesSecrets: boolean;
  /** True if the secrets in the values are already replaced, as for an agent. Titles can still mark further ones. */
  readonly isConcealed: boolean;
}

export interface CellMaker {
  /** Those after NAMESPACE and NAME. */
  readonly columns: readonly LayoutColumn[];
  /** True for Events, whose names say nothing. */
  readonly hidesName: boolean;
  /**
   * Takes a key below the directory.
   * @param value Undefined if the source lacks it.
   * @param isConcealed True if its secrets were replaced by texts, which need not fit the types of their fields.
   */
  makeCells(key: Uint8Array, value: Uint8Array | undefined, isConcealed?: boolean): ObjectCells;
}

/** The message of an Event has up to 1 KiB. */
const maxCellLength = 1024;

export const cellsTask: ValueTask<CellSettings, ObjectCells> = {
  name: 'cells',
  prepare(settings) {
    const { makeCells } = createCellMaker(settings);
    return ({ key, value }: TaskValue) => makeCells(key, value);
  },
};

export function createCellMaker(settings: CellSettings): CellMaker {
  const { directory, etcdPrefixes, withLabels, namesKind, hidesSecrets } = settings;
  const layout = chooseLayout(settings);
  const named = layout.fields.with('metadata.name', 'metadata.namespace');
  const fields = withLabels ? named.with('metadata.labels') : named;
  const directoryText = keyText(directory);
  const described = describeRegistryKey(directory, etcdPrefixes);
  const what = described?.what;
  // The parts of the directory after its resource. For an unknown resource, they can belong to the resource itself.
  const inner = what === 'other' ? [] : presentItems([described?.namespace, described?.name]);
  const pathStart = inner.map(part => `${part}/`).join('');
  const hidesMessages = hidesSecrets && what === 'event';
  const hidesFields = hidesSecrets && what === 'customResource';
  const isFreeText = layout.columns.map(({ title }) => hidesMessages && (title === 'MESSAGE' || title === 'REASON'));
  const isSecretColumn = layout.columns.map(({ title }) => hidesFields && isSecretTitle(title));
  // The texts of a decoded object are slices of its value, which a row must not keep in memory.
  const cleanCell = (cell: Cell, column: number) => {
    if (typeof cell !== 'string') {
      return cell;
    }
    if (isSecretColumn[column] && cell !== '') {
      return '…';
    }
    return copiedText(cleanText(isFreeText[column] ? shownMessage(cell.slice(0, 4 * maxCellLength), []) : cell));
  };
  return {
    columns: layout.columns.map(({ title, isWide }) => ({ title: cleanText(title), isWide })),
    hidesName: layout.hidesName ?? false,
    makeCells(key, value, isConcealed = false) {
      const path = keyText(key).slice(directoryText.length);
      const slash = path.indexOf('/');
      const namespace = slash < 0 ? '' : cleanText(path.slice(0, slash));
      const name = path.slice(slash + 1);
      if (value === undefined) {
        return markUnreadable(layout, namespace, name, '<unreadable>');
      }
      // A definition can name any field as a column.
      const needsConcealing = hidesFields && !settings.isConcealed && !isEncryptedAtRest(value);
      const shown = needsConcealing ? concealValue(key, value, etcdPrefixes, { replacement: () => '…' }) : value;
      const decoded = decodeForTable(fields, shown);
      const { object, format } = decoded;
      if (object === undefined || (!isConcealed && isUndecodable(decoded))) {
        return markUnreadable(layout, namespace, name, format === 'encrypted' ? '<encrypted>' : '<unreadable>');
      }
      const { cells, health = 'neutral' } = summarizeRow(layout, object);
      const isInPlace =
        isConcealed || fitsPath(object, pathStart + (textFromBytes(key.subarray(directory.length)) ?? ''));
      const own = (field: string) => copiedText(textAt(object, 'metadata', field) ?? '');
      const shownName = isInPlace ? name : own('name');
      return {
        namespace: isInPlace ? namespace : cleanText(own('namespace')),
        name: cleanText(namesKind ? `${nameKind(decoded)}/${shownName}` : shownName),
        misplacedKey: isInPlace ? undefined : cleanText(keyText(key)),
        cells: cells.map(cleanCell),
        health,
        labels: withLabels ? copyLabels(object) : undefined,
      };
    },
  };
}

/** A column SECRET, or one such as TLS SECRET NAME, only says which Secret an object uses. */
const referenceTitle = /^SECRETS?$|SECRET[ _-]?(?:NAME|NAMESPACE|REF|STORE|TYPE)S?$/;

/** @param title In capitals, as kubectl prints it. */
function isSecretTitle(title: string): boolean {
  return isSecretName(title.toLowerCase()) && !referenceTitle.test(title);
}

function chooseLayout({ directory, etcdPrefixes, definition, width }: CellSettings): TableLayout {
  const described = describeRegistryKey(directory, etcdPrefixes);
  if (!described) {
    return ageTable[width];
  }
  return findBuiltInTable(described)?.[width] ?? readCustomTable(definition, width);
}

function copyLabels(object: JsonValue): JsonObject {
  const labels = Object.entries(objectAt(object, 'metadata', 'labels'));
  return Object.fromEntries(labels.map(([name, value]) => [name, typeof value === 'string' ? copiedText(value) : '']));
}

function markUnreadable(layout: TableLayout, namespace: string, name: string, mark: string): ObjectCells {
  const first = cleanText(layout.hidesName ? `${mark} ${name}` : mark);
  const cells = layout.columns.map((_, column) => (column === 0 ? first : ''));
  return { namespace, name: cleanText(name), cells, health: 'unreadable', labels: undefined };
}

/** Returns `pod` or `deployment.apps`. */
function nameKind({ apiVersion = '', kind = '' }: DecodedValue): string {
  return [kind.toLowerCase(), ...apiVersion.split('/').slice(0, -1)].join('.');
}

/** As in kubectl, a cell ends with its first line. */
function cleanText(text: string): string {
  if (text.length <= maxCellLength && /^[ -~]*$/.test(text)) {
    return text;
  }
  const [line = ''] = text.slice(0, maxCellLength).split(/[\f\n\r]/, 1);
  return visibleText(line) + (line.length < text.length ? '...' : '');
}
