/** Reads the objects of a directory as the table that kubectl prints. */

import { stat } from 'node:fs/promises';
import * as l10n from '@vscode/l10n';
import { bytesFromText } from '../../core/base/bytes';
import { throwUnless } from '../../core/base/errors';
import { visible } from '../../core/base/visible';
import { yieldIfDue } from '../../core/base/yieldIfDue';
import { currentRevision } from '../../core/keyspace/countKeys';
import type { KeyspaceReader } from '../../core/keyspace/keyspaceReader';
import { keyText } from '../../core/keyspace/keyText';
import { readKey } from '../../core/keyspace/readKey';
import { walkValues } from '../../core/keyspace/walkValues';
import { isEncryptedAtRest } from '../../core/kubernetes/atRest/atRestNames';
import { corruptedAt } from '../../core/kubernetes/corruption';
import type { DecodedValue } from '../../core/kubernetes/decodedValue';
import { decodeValue } from '../../core/kubernetes/decodeValue';
import { type JsonObject, objectAt } from '../../core/kubernetes/json';
import { matchesSelector } from '../../core/kubernetes/references/selectors';
import { describeRegistryKey, type RegistryKey, registryOfKey } from '../../core/kubernetes/registryPath';
import { ageTable, decodeForTable, findBuiltInTable, summarizeRow } from '../../core/kubernetes/tables/builtInTables';
import { readCustomTable } from '../../core/kubernetes/tables/customTable';
import type { ObjectHealth, TableLayout } from '../../core/kubernetes/tables/tableLayout';
import type { TableColumn } from '../../report/buildTable';
import { keysText } from '../../report/messageText';
import type { RunContext } from '../capability';
import { timeOfRevision } from '../history/revisionTimes';
import { readerAt, readShownContent } from '../keyContent';
import { definitions } from '../search/resourceDirectories';
import { currentStore, type Source } from '../source';
import { type SourceFacts, sourceFacts } from '../sourceFacts';

export interface ObjectRow {
  /** In the notation of `keyText`. */
  readonly key: string;
  /** One for each heading, without control characters. */
  readonly cells: readonly string[];
  readonly health: ObjectHealth | 'unreadable';
}

export interface ObjectTable {
  readonly directory: Uint8Array;
  /** Such as `pods`. */
  readonly resource: string;
  readonly head: readonly string[];
  readonly rows: readonly ObjectRow[];
}

export interface ObjectTables {
  readonly source: SourceFacts;
  readonly tables: readonly ObjectTable[];
  /** From when ages count, in milliseconds since 1970; absent for the present. */
  readonly time: number | undefined;
  /** True if there are more objects than rows. */
  readonly isPartial: boolean;
}

/** A row before it is known which columns the table has. Its texts have no control characters. */
interface SummarizedObject extends Omit<ObjectRow, 'cells'> {
  readonly namespace: string;
  readonly name: string;
  /** One for each column of the layout. */
  readonly summary: readonly string[];
}

export interface TableRequest {
  /** Each has the objects of one resource, in all namespaces or in one. */
  readonly directories: readonly Uint8Array[];
  readonly at?: string | undefined;
  /** From `parseLabelSelector`. */
  readonly selector?: JsonObject | undefined;
}

/** Kubernetes supports 150,000 Pods. The answer to an agent has room for a hundred rows. */
const [maxRows, maxConcealedRows] = [500_000, 100];
/** The message of an Event has up to 1 KiB. */
const maxCellLength = 1024;

/** An object that cannot be read is a row that says so, whatever the selector. @throws any error of the reader. */
export async function readObjectTables(
  source: Source,
  request: TableRequest,
  context: RunContext,
): Promise<ObjectTables> {
  const reader = await readerAt(source.reader, request.at, context);
  const isPresent = currentStore(source) !== undefined && request.at === undefined;
  const time = isPresent ? undefined : await findTime(source, reader, context);
  const reading = new TableReading(reader, request, time ?? Date.now(), context);
  const tables: ObjectTable[] = [];
  for (const directory of request.directories) {
    tables.push(await reading.readTable(directory));
  }
  const { revision = await currentRevision(reader, context), isPartial, unreadable } = reading;
  if (unreadable > 0) {
    context.completeness?.omit(
      l10n.t(
        'Not readable, because they are corrupted or require the EncryptionConfiguration: {0}.',
        keysText(unreadable),
      ),
    );
  }
  if (isPartial) {
    context.completeness?.omit(partialTableText());
  }
  return { source: sourceFacts(source, revision), tables, time, isPartial };
}

function partialTableText(): string {
  return l10n.t('There are more objects. Name a namespace or labels, or list the keys.');
}

async function findTime(source: Source, reader: KeyspaceReader, { signal }: RunContext): Promise<number | undefined> {
  const span = await timeOfRevision(source.reader, await currentRevision(reader, { signal }), { signal });
  const path = source.configuration.file?.path;
  return span?.from ?? (path === undefined ? undefined : (await stat(path).catch(() => undefined))?.mtimeMs);
}

class TableReading {
  revision: bigint | undefined;
  isPartial = false;
  unreadable = 0;
  private rowsLeft: number;

  constructor(
    private readonly reader: KeyspaceReader,
    private readonly request: TableRequest,
    private readonly now: number,
    private readonly context: RunContext,
  ) {
    this.rowsLeft = context.conceal ? maxConcealedRows : maxRows;
  }

  async readTable(directory: Uint8Array): Promise<ObjectTable> {
    const described = describeRegistryKey(directory, this.reader.etcdPrefixes);
    const layout = described
      ? (findBuiltInTable(described) ?? (await this.readCustomLayout(directory, described)))
      : ageTable;
    const rows = await this.readRows(directory, layout);
    const nameColumns = [
      { title: 'NAMESPACE', cell: row => row.namespace, isShown: rows.some(row => row.namespace !== '') },
      { title: 'NAME', cell: row => row.name, isShown: !layout.hidesName },
    ] satisfies readonly TableColumn<SummarizedObject>[];
    const shown = nameColumns.filter(({ isShown }) => isShown);
    return {
      directory,
      resource: described?.resource ?? keyText(directory),
      head: [...shown.map(({ title }) => title), ...layout.columns.map(cleanCell)],
      rows: rows.map(row => ({
        key: row.key,
        cells: [...shown.map(({ cell }) => cell(row)), ...row.summary],
        health: row.health,
      })),
    };
  }

  private async readCustomLayout(directory: Uint8Array, { resource, group }: RegistryKey): Promise<TableLayout> {
    const { reader, context } = this;
    const key = bytesFromText(`${registryOfKey(directory, reader.etcdPrefixes)}/${definitions}${resource}.${group}`);
    const stored = await readKey(reader, key, { signal: context.signal }).catch(
      error => void throwUnless(error, 'auth.permissionDenied', 'log.valueMissing'),
    );
    return readCustomTable(stored && decodeValue(key, await readShownContent(stored, context)).object);
  }

  private async readRows(directory: Uint8Array, layout: TableLayout): Promise<readonly SummarizedObject[]> {
    const { context } = this;
    const rows: SummarizedObject[] = [];
    const nameStart = keyText(directory).length;
    for await (const { keyValues, revision } of walkValues(this.reader, [directory], {
      signal: context.signal,
      sharesMemory: true,
    })) {
      this.revision = revision;
      await yieldIfDue();
      for (const stored of keyValues) {
        const value =
          context.conceal || isEncryptedAtRest(stored.value) ? await readShownContent(stored, context) : stored.value;
        const row = this.makeRow(keyText(stored.key), nameStart, decodeForTable(layout, value), layout);
        if (!row) {
          continue;
        }
        if (this.rowsLeft-- <= 0) {
          this.isPartial = true;
          return rows;
        }
        rows.push(row);
      }
    }
    return rows;
  }

  /** Returns undefined if the selector does not match. */
  private makeRow(
    key: string,
    nameStart: number,
    decoded: DecodedValue,
    layout: TableLayout,
  ): SummarizedObject | undefined {
    const { selector, directories } = this.request;
    const [first = '', ...rest] = key.slice(nameStart).split('/');
    const namespace = rest.length > 0 ? cleanCell(first) : '';
    const name = rest.length > 0 ? rest.join('/') : first;
    const { object, format } = decoded;
    if (object === undefined || corruptedAt(decoded) !== undefined) {
      this.unreadable++;
      const mark = format === 'encrypted' ? '<encrypted>' : '<unreadable>';
      const cells = layout.columns.map((_, column) =>
        column === 0 ? `${mark}${layout.hidesName ? ` ${name}` : ''}` : '',
      );
      return { key, namespace, name: cleanCell(name), summary: cells.map(cleanCell), health: 'unreadable' };
    }
    if (selector && !matchesSelector(selector, objectAt(object, 'metadata', 'labels'))) {
      return undefined;
    }
    const { cells, health = 'neutral' } = summarizeRow(layout, object, this.now);
    return {
      key,
      namespace,
      name: cleanCell(directories.length > 1 ? `${nameKind(decoded)}/${name}` : name),
      summary: cells.map(cleanCell),
      health,
    };
  }
}

/** Returns `pod` or `deployment.apps`. */
function nameKind({ apiVersion = '', kind = '' }: DecodedValue): string {
  return [kind.toLowerCase(), ...apiVersion.split('/').slice(0, -1)].join('.');
}

/** As in kubectl, a cell ends with its first line. */
function cleanCell(text: string): string {
  if (text.length <= maxCellLength && /^[ -~]*$/.test(text)) {
    return text;
  }
  const [line = ''] = text.slice(0, maxCellLength).split(/[\f\n\r]/, 1);
  return visible(line) + (line.length < text.length ? '...' : '');
}
