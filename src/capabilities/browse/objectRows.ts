/** Makes the row of a stored object, with the cells that kubectl prints. The terminal and the tab both draw from it. */

import { bytesFromText } from '../../core/base/bytes';
import { copiedText } from '../../core/base/copiedText';
import { throwUnless } from '../../core/base/errors';
import type { KeyValue } from '../../core/base/keyValue';
import { visible } from '../../core/base/visible';
import type { KeyspaceReader } from '../../core/keyspace/keyspaceReader';
import { keyText } from '../../core/keyspace/keyText';
import { readKey } from '../../core/keyspace/readKey';
import { isEncryptedAtRest } from '../../core/kubernetes/atRest/atRestNames';
import { corruptedAt } from '../../core/kubernetes/corruption';
import type { DecodedValue } from '../../core/kubernetes/decodedValue';
import { decodeValue } from '../../core/kubernetes/decodeValue';
import { type JsonObject, type JsonValue, objectAt } from '../../core/kubernetes/json';
import { describeRegistryKey, registryOfKey } from '../../core/kubernetes/registryPath';
import { concealValue } from '../../core/kubernetes/secrets/concealValue';
import { isSecretName } from '../../core/kubernetes/secrets/secretNames';
import { shownMessage } from '../../core/kubernetes/secrets/shownValue';
import { ageTable, decodeForTable, findBuiltInTable, summarizeRow } from '../../core/kubernetes/tables/builtInTables';
import type { Cell } from '../../core/kubernetes/tables/cells';
import { readCustomTable } from '../../core/kubernetes/tables/customTable';
import type { LayoutColumn, ObjectHealth, TableLayout, TableWidth } from '../../core/kubernetes/tables/tableLayout';
import type { RunContext } from '../capability';
import { readShownContent } from '../keyContent';
import { definitions } from '../search/resourceDirectories';

/** What a table keeps of an object. Its texts have no control characters, except for the labels. */
export interface ObjectCells {
  /** Empty if the object has none, or if the directory is that of one namespace. */
  readonly namespace: string;
  readonly name: string;
  /** One for each column. */
  readonly cells: readonly Cell[];
  /** If the object is unreadable, its first cell says so. */
  readonly health: ObjectHealth | 'unreadable';
  /** For `matchesSelector`. They are hostile text. Undefined if the object is unreadable, or if they were not requested. */
  readonly labels: JsonObject | undefined;
}

export interface ObjectRows {
  /** Such as `pods`. */
  readonly resource: string;
  /** Those after NAMESPACE and NAME. */
  readonly columns: readonly LayoutColumn[];
  /** True for Events, whose names say nothing. */
  readonly hidesName: boolean;
  /** Takes a key below the directory, and decrypts its value if possible. @throws EtcdscopeError `cancelled`. */
  summarize(stored: KeyValue): Promise<ObjectCells>;
}

/** What a caller does not request is not decoded. */
export interface RowOptions {
  /** Default: `wide`. */
  readonly width?: TableWidth;
  /** Default: true. */
  readonly withLabels?: boolean;
  /** True for names such as `deployment.apps/web`. */
  readonly namesKind?: boolean;
  /** True to hide credentials in the columns of custom resources and in the messages of Events, which kubectl would print. */
  readonly hidesSecrets?: boolean | undefined;
}

/** The message of an Event has up to 1 KiB. */
const maxCellLength = 1024;

/**
 * Finds the columns for the objects of a directory. For a custom resource, it reads the definition.
 * @param directory Has the objects of one resource, in all namespaces or in one.
 * @throws any error of the reader.
 */
export async function openObjectRows(
  reader: KeyspaceReader,
  directory: Uint8Array,
  context: RunContext,
  { width = 'wide', withLabels = true, namesKind = false, hidesSecrets = false }: RowOptions = {},
): Promise<ObjectRows> {
  const layout = await findLayout(reader, directory, width, context);
  const fields = withLabels ? layout.fields.with('metadata.labels') : layout.fields;
  const directoryText = keyText(directory);
  const { etcdPrefixes } = reader;
  const { resource = directoryText, what } = describeRegistryKey(directory, etcdPrefixes) ?? {};
  // For an agent, the whole value is already concealed.
  const hides = hidesSecrets && !context.conceal;
  const messageColumn = hides && what === 'event' ? layout.columns.findIndex(({ title }) => title === 'MESSAGE') : -1;
  // A column SECRET usually has the name of one.
  const isSecretColumn = layout.columns.map(
    ({ title }) => hides && what === 'customResource' && isSecretName(title.toLowerCase()) && !title.includes('SECRET'),
  );
  const readValue = async (stored: KeyValue) => {
    const value =
      context.conceal || isEncryptedAtRest(stored.value) ? await readShownContent(stored, context) : stored.value;
    // A definition can name any field as a column.
    const needsConcealing = hides && what === 'customResource' && !isEncryptedAtRest(value);
    return needsConcealing ? concealValue(stored.key, value, etcdPrefixes, { replacement: () => '…' }) : value;
  };
  // The texts of a decoded object are slices of its value, which a row must not keep in memory.
  const cleanCell = (cell: Cell, column: number) => {
    if (typeof cell !== 'string') {
      return cell;
    }
    if (isSecretColumn[column] && cell !== '') {
      return '…';
    }
    return copiedText(cleanText(column === messageColumn ? shownMessage(cell.slice(0, 4 * maxCellLength), []) : cell));
  };
  return {
    resource,
    columns: layout.columns.map(({ title, isWide }) => ({ title: cleanText(title), isWide })),
    hidesName: layout.hidesName ?? false,
    async summarize(stored) {
      const path = keyText(stored.key).slice(directoryText.length);
      const slash = path.indexOf('/');
      const namespace = slash < 0 ? '' : cleanText(path.slice(0, slash));
      const name = path.slice(slash + 1);
      if (stored.isValueMissing) {
        return markUnreadable(layout, namespace, name, '<unreadable>');
      }
      const decoded = decodeForTable(fields, await readValue(stored));
      const { object, format } = decoded;
      if (object === undefined || corruptedAt(decoded) !== undefined) {
        return markUnreadable(layout, namespace, name, format === 'encrypted' ? '<encrypted>' : '<unreadable>');
      }
      const { cells, health = 'neutral' } = summarizeRow(layout, object);
      return {
        namespace,
        name: cleanText(namesKind ? `${nameKind(decoded)}/${name}` : name),
        cells: cells.map(cleanCell),
        health,
        labels: withLabels ? copyLabels(object) : undefined,
      };
    },
  };
}

async function findLayout(
  reader: KeyspaceReader,
  directory: Uint8Array,
  width: TableWidth,
  context: RunContext,
): Promise<TableLayout> {
  const described = describeRegistryKey(directory, reader.etcdPrefixes);
  if (!described) {
    return ageTable[width];
  }
  const builtIn = findBuiltInTable(described);
  if (builtIn) {
    return builtIn[width];
  }
  const { resource, group } = described;
  const key = bytesFromText(`${registryOfKey(directory, reader.etcdPrefixes)}/${definitions}${resource}.${group}`);
  const stored = await readKey(reader, key, { signal: context.signal }).catch(
    error => void throwUnless(error, 'auth.permissionDenied', 'log.valueMissing'),
  );
  return readCustomTable(stored && decodeValue(key, await readShownContent(stored, context)).object, width);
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
  return visible(line) + (line.length < text.length ? '...' : '');
}
