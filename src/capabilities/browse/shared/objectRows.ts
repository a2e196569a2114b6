/** Makes the row of a stored object, with the cells that kubectl prints. The terminal and the tab both draw from it. */

import { bytesFromText } from '#core/base/bytes';
import { throwUnless } from '#core/base/errors';
import type { KeyValue } from '#core/base/keyValue';
import type { JsonValue } from '#core/formats/json';
import {
  type CellMaker,
  type CellSettings,
  cellsTask,
  createCellMaker,
  type ObjectCells,
} from '#core/inspection/objectCells';
import type { ValueWork } from '#core/inspection/valueMapper';
import { orderTask } from '#core/inspection/valueTask';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { keyText } from '#core/keyspace/keyText';
import { readKey } from '#core/keyspace/readKey';
import { findBuiltInTable } from '#core/kubernetes/builtInTables';
import { describeRegistryKey, registryOfKey } from '#core/kubernetes/registryPath';
import { isEncryptedAtRest } from '#core/values/atRestLabel';
import { decodeValue } from '#core/values/decodeValue';
import type { RunContext } from '../../capability';
import { readPlaintext, readShownContent } from '../../keyContent';
import { definitions } from '../../search/resourceDirectories';

export interface ObjectRows extends Pick<CellMaker, 'columns' | 'hidesName'>, ValueWork<ObjectCells> {
  /** Such as `pods`. */
  readonly resource: string;
  /** Takes a key below the directory, and decrypts its value if possible. @throws EtcdscopeError `cancelled`. */
  summarize(stored: KeyValue): ObjectCells | Promise<ObjectCells>;
  /** Like `summarize`, but skips the slow hiding of secrets from agents. Only for rows that are counted, not shown. */
  summarizeUnlisted(stored: KeyValue): ObjectCells | Promise<ObjectCells>;
}

/** By default, a table is wide and has labels. */
type RowOptions = Partial<Pick<CellSettings, 'width' | 'withLabels' | 'namesKind' | 'hidesSecrets'>>;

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
  const { etcdPrefixes } = reader;
  const settings: CellSettings = {
    directory,
    etcdPrefixes,
    definition: await readDefinition(reader, directory, context),
    width,
    withLabels,
    namesKind,
    hidesSecrets: hidesSecrets || context.conceal !== undefined,
    isConcealed: context.conceal !== undefined,
  };
  const { columns, hidesName, makeCells } = createCellMaker(settings);
  const summarizeUnconcealed = (stored: KeyValue) => {
    if (isEncryptedAtRest(stored.value)) {
      return readPlaintext(stored, context).then(value => makeCells(stored.key, value));
    }
    return makeCells(stored.key, stored.isValueMissing ? undefined : stored.value);
  };
  const summarizeConcealed = async (stored: KeyValue): Promise<ObjectCells> => {
    // The concealed value is written anew, without the corrupted parts and perhaps without the state.
    const actual = await summarizeUnconcealed(stored);
    if (actual.health === 'unreadable') {
      return actual;
    }
    const { health, namespace, name, misplacedKey } = actual;
    return {
      ...makeCells(stored.key, await readShownContent(stored, context), true),
      health,
      namespace,
      name,
      misplacedKey,
    };
  };
  return {
    resource: describeRegistryKey(directory, etcdPrefixes)?.resource ?? keyText(directory),
    columns,
    hidesName,
    order: context.conceal ? undefined : orderTask(cellsTask, settings),
    summarize: context.conceal ? summarizeConcealed : summarizeUnconcealed,
    summarizeUnlisted: summarizeUnconcealed,
  };
}

/** Returns undefined for a built-in resource, and for a definition that cannot be read. */
async function readDefinition(
  reader: KeyspaceReader,
  directory: Uint8Array,
  context: RunContext,
): Promise<JsonValue | undefined> {
  const described = describeRegistryKey(directory, reader.etcdPrefixes);
  if (!described || findBuiltInTable(described)) {
    return undefined;
  }
  const { resource, group } = described;
  const key = bytesFromText(`${registryOfKey(directory, reader.etcdPrefixes)}/${definitions}${resource}.${group}`);
  const stored = await readKey(reader, key, { signal: context.signal }).catch(
    error => void throwUnless(error, 'auth.permissionDenied', 'log.valueMissing'),
  );
  if (!stored) {
    return undefined;
  }
  // A title such as Client Secret says which column to hide, so it must not be replaced like a secret itself.
  const value = isEncryptedAtRest(stored.value) ? await readShownContent(stored, context) : stored.value;
  return decodeValue(key, value).object;
}
