/** Reads the objects of a directory as the table that kubectl prints. */

import { stat } from 'node:fs/promises';
import * as l10n from '@vscode/l10n';
import { yieldIfDue } from '../../core/base/yieldIfDue';
import { currentRevision } from '../../core/keyspace/countKeys';
import type { KeyspaceReader } from '../../core/keyspace/keyspaceReader';
import { keyText } from '../../core/keyspace/keyText';
import { walkValues } from '../../core/keyspace/walkValues';
import type { JsonObject } from '../../core/kubernetes/json';
import { matchesSelector } from '../../core/kubernetes/references/selectors';
import { cellText } from '../../core/kubernetes/tables/cells';
import { keysText } from '../../report/messageText';
import type { RunContext } from '../capability';
import { timeOfRevision } from '../history/revisionTimes';
import { readerAt } from '../keyContent';
import { currentStore, type Source } from '../source';
import { type SourceFacts, sourceFacts } from '../sourceFacts';
import { type ObjectCells, type ObjectRows, openObjectRows } from './objectRows';

export interface ObjectRow {
  /** In the notation of `keyText`. */
  readonly key: string;
  /** One for each heading, without control characters. */
  readonly cells: readonly string[];
  readonly health: ObjectCells['health'];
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

export interface TableRequest {
  /** Each has the objects of one resource, in all namespaces or in one. */
  readonly directories: readonly Uint8Array[];
  readonly at?: string | undefined;
  /** From `parseLabelSelector`. */
  readonly selector?: JsonObject | undefined;
}

/** Kubernetes supports 150,000 Pods. The answer to an agent has room for a hundred rows. */
const [maxRows, maxConcealedRows] = [500_000, 100];

/** An object that cannot be read is a row that says so, whatever the selector. @throws any error of the reader. */
export async function readObjectTables(
  source: Source,
  request: TableRequest,
  context: RunContext,
): Promise<ObjectTables> {
  const reader = await readerAt(source.reader, request.at, context);
  const isPresent = currentStore(source) !== undefined && request.at === undefined;
  const time = isPresent ? undefined : await findAgeTime(source, reader, context);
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

/** Returns from when the ages in a file or at an earlier revision count, if that is known. @throws any error of the reader. */
export async function findAgeTime(
  source: Source,
  reader: KeyspaceReader,
  { signal }: RunContext,
): Promise<number | undefined> {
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
    const { selector, directories } = this.request;
    const objectRows = await openObjectRows(this.reader, directory, this.context, {
      width: 'narrow',
      withLabels: selector !== undefined,
      namesKind: directories.length > 1,
    });
    const objects = await this.readObjects(directory, objectRows);
    const hasNamespaces = objects.some(({ object }) => object.namespace !== '');
    const arrange = (namespace: string, name: string, others: readonly string[]) => [
      ...(hasNamespaces ? [namespace] : []),
      ...(objectRows.hidesName ? [] : [name]),
      ...others,
    ];
    return {
      directory,
      resource: objectRows.resource,
      head: arrange(
        'NAMESPACE',
        'NAME',
        objectRows.columns.map(({ title }) => title),
      ),
      rows: objects.map(({ key, object: { namespace, name, cells, health } }) => ({
        key,
        cells: arrange(
          namespace,
          name,
          cells.map(cell => cellText(cell, this.now)),
        ),
        health,
      })),
    };
  }

  private async readObjects(directory: Uint8Array, objectRows: ObjectRows) {
    const { selector } = this.request;
    const objects: { readonly key: string; readonly object: ObjectCells }[] = [];
    const options = { signal: this.context.signal, sharesMemory: true };
    for await (const { keyValues, revision } of walkValues(this.reader, [directory], options)) {
      this.revision = revision;
      await yieldIfDue();
      for (const stored of keyValues) {
        const object = await objectRows.summarize(stored);
        if (object.health === 'unreadable') {
          this.unreadable++;
        }
        if (selector && object.labels && !matchesSelector(selector, object.labels)) {
          continue;
        }
        if (this.rowsLeft-- <= 0) {
          this.isPartial = true;
          return objects;
        }
        objects.push({ key: keyText(stored.key), object });
      }
    }
    return objects;
  }
}
