/** Reads the objects of a directory as the table that kubectl prints. */

import { stat } from 'node:fs/promises';
import * as l10n from '@vscode/l10n';
import { startsWithBytes } from '#core/base/bytes';
import { getOrCreate, presentItems } from '#core/base/collections';
import { nextKey, prefixRange } from '#core/base/keyRange';
import type { KeyValue } from '#core/base/keyValue';
import { visibleText } from '#core/base/visibleText';
import type { JsonObject } from '#core/formats/json';
import type { ObjectCells } from '#core/inspection/objectCells';
import { mapValuePages, type ValueWork } from '#core/inspection/valueMapper';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { keyText } from '#core/keyspace/keyText';
import { currentRevision } from '#core/keyspace/readKey';
import type { Span } from '#core/keyspace/spans';
import { walkSpans } from '#core/keyspace/walkValues';
import { matchesSelector } from '#core/kubernetes/labelSelectors';
import { cellText } from '#core/kubernetes/tableCells';
import type { TableWidth } from '#core/kubernetes/tableLayout';
import { keysText, numberText } from '#report/messageText';
import type { RunContext } from '../../capability';
import { readerAt } from '../../keyContent';
import { defaultLimit, type Page } from '../../listed';
import { timeOfRevision } from '../../revisionTimes';
import { currentStore, type Source } from '../../source';
import { type SourceFacts, sourceFacts } from '../../sourceFacts';
import { type ObjectRows, openObjectRows } from './objectRows';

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
  /** Those on the requested page. */
  readonly rows: readonly ObjectRow[];
  /** The number of objects on all pages. */
  readonly total: number;
}

export interface ObjectTables {
  readonly source: SourceFacts;
  readonly tables: readonly ObjectTable[];
  /** From when ages count, in milliseconds since 1970; absent for the present. */
  readonly time: number | undefined;
  /** The number of rows before the page. It runs through all tables. */
  readonly skip: number;
  /** The numbers of objects on all pages. */
  readonly countsByHealth: Readonly<Partial<Record<ObjectCells['health'], number>>>;
}

export interface TableRequest extends Page {
  /** Each has the objects of one resource, in all namespaces or in one. */
  readonly directories: readonly Uint8Array[];
  /** The only object to show. It is in the only directory. */
  readonly key?: Uint8Array | undefined;
  /** Default: `narrow`. */
  readonly width?: TableWidth;
  /** See `CellSettings`. */
  readonly hidesSecrets?: boolean;
  readonly at?: string | undefined;
  /** From `parseLabelSelector`. */
  readonly selector?: JsonObject | undefined;
  /** The objects in the order of their rows, if they have already been read. */
  readonly selected?: readonly { readonly stored: KeyValue; readonly revision: bigint }[] | undefined;
  readonly showLabels?: boolean | undefined;
  readonly noHeaders?: boolean | undefined;
}

/** Kubernetes supports 150,000 Pods. */
export const maxTableRows = 500_000;

/** An object that cannot be read is a row that says so, whatever the selector. @throws any error of the reader. */
export async function readObjectTables(
  source: Source,
  request: TableRequest,
  context: RunContext,
): Promise<ObjectTables> {
  const reader = await readerAt(source.reader, request.at, context, request.key);
  const isPresent = currentStore(source) !== undefined && request.at === undefined;
  const time = isPresent ? undefined : await findAgeTime(source, reader, context);
  const reading = new TableReading(reader, request, time ?? Date.now(), context);
  const tables: ObjectTable[] = [];
  for (const directory of request.directories) {
    tables.push(await reading.readTable(directory));
  }
  const { revision = await currentRevision(reader, context), countsByHealth, unread } = reading;
  noteOmissions(unread, context);
  return { source: sourceFacts(source, revision), tables, time, skip: request.skip ?? 0, countsByHealth };
}

/** Counts the objects of a table that cannot be read, and those whose keys cannot be interpreted. */
export class UnreadObjects {
  unreadable = 0;
  misplaced = 0;

  add({ health, misplacedKey }: ObjectCells): void {
    this.misplaced += Number(misplacedKey !== undefined);
    if (health === 'unreadable') {
      this.unreadable++;
    }
  }
}

/** Adds the gaps of a table to its answer. */
export function noteOmissions({ unreadable, misplaced }: UnreadObjects, context: RunContext): void {
  if (misplaced > 0) {
    context.warn?.(
      l10n.t(
        'The layout of the keys is unknown, so NAMESPACE and NAME are taken from the values. Keys that do not fit their values: {0}. To name such an object, use its key.',
        numberText(misplaced),
      ),
    );
  }
  if (unreadable > 0) {
    context.completeness?.omit(
      l10n.t(
        'Not readable, because they are corrupted or require the EncryptionConfiguration: {0}.',
        keysText(unreadable),
      ),
    );
  }
}

/** Returns what makes the rows of one directory of a request. @throws any error of the reader. */
export function openRequestedRows(
  reader: KeyspaceReader,
  directory: Uint8Array,
  { directories, selector, width = 'narrow', hidesSecrets, showLabels = false }: TableRequest,
  context: RunContext,
): Promise<ObjectRows> {
  const options = {
    width,
    withLabels: showLabels || selector !== undefined,
    namesKind: directories.length > 1,
    hidesSecrets,
  };
  return openObjectRows(reader, directory, context, options);
}

/** Returns the keys that a request shows of one of its directories. */
export function requestedSpan(directory: Uint8Array, { key }: TableRequest): Span {
  return key ? { key, rangeEnd: nextKey(key) } : prefixRange(directory);
}

/** An unreadable object has no labels, and matches every selector. */
export function isSelected({ labels }: ObjectCells, { selector }: TableRequest): boolean {
  return !selector || !labels || matchesSelector(selector, labels);
}

/** The columns of a table with NAMESPACE and NAME, as kubectl arranges them. */
export interface ArrangedColumns {
  readonly head: readonly string[];
  /** Returns one text for each heading. @param now Milliseconds since 1970. */
  formatCells(object: ObjectCells, now: number): readonly string[];
}

export function arrangeColumns(
  { columns, hidesName }: ObjectRows,
  hasNamespaces: boolean,
  { showLabels = false }: TableRequest,
): ArrangedColumns {
  const arrange = (namespace: string, name: string, others: readonly string[]) =>
    presentItems([hasNamespaces && namespace, !hidesName && name, ...others]);
  const titles = columns.map(({ title }) => title);
  return {
    head: arrange('NAMESPACE', 'NAME', showLabels ? [...titles, 'LABELS'] : titles),
    formatCells: ({ namespace, name, cells, labels }, now) => {
      const texts = cells.map(cell => cellText(cell, now));
      return arrange(namespace, name, showLabels ? [...texts, formatLabels(labels)] : texts);
    },
  };
}

function formatLabels(labels: JsonObject | undefined): string {
  if (!labels) {
    return '<unknown>';
  }
  const pairs = Object.entries(labels).map(([name, value]) => `${name}=${value}`);
  return visibleText(pairs.sort().join(',')) || '<none>';
}

/**
 * Returns from when the ages in a file or at an earlier revision count, if that is known.
 * @throws any error of the reader.
 */
export async function findAgeTime(
  source: Source,
  reader: KeyspaceReader,
  { signal }: RunContext,
): Promise<number | undefined> {
  const span = await timeOfRevision(source.reader, await currentRevision(reader, { signal }), { signal });
  const path = source.configuration.file?.path;
  return span?.from ?? (path === undefined ? undefined : (await stat(path).catch(() => undefined))?.mtimeMs);
}

const maxSharedTexts = 10_000;

/** Most cells repeat a few texts. A copy for each row would be half of the memory of a large table. */
class SharedTexts {
  private readonly known = new Map<string, string>();

  share(text: string): string {
    if (this.known.size >= maxSharedTexts) {
      this.known.clear();
    }
    return getOrCreate(this.known, text, () => text);
  }
}

class TableReading {
  revision: bigint | undefined;
  readonly countsByHealth: Partial<Record<ObjectCells['health'], number>> = {};
  readonly unread = new UnreadObjects();
  /** The number of selected objects so far, in all tables. */
  private selected = 0;

  constructor(
    private readonly reader: KeyspaceReader,
    private readonly request: TableRequest,
    private readonly now: number,
    private readonly context: RunContext,
  ) {}

  async readTable(directory: Uint8Array): Promise<ObjectTable> {
    const objectRows = await openRequestedRows(this.reader, directory, this.request, this.context);
    const { formatCells } = arrangeColumns(objectRows, true, this.request);
    const texts = new SharedTexts();
    const rows: ObjectRow[] = [];
    const selectedBefore = this.selected;
    let hasNamespaces = false;
    let hasMisplaced = false;
    await this.readObjects(directory, objectRows, (key, object) => {
      hasNamespaces ||= object.namespace !== '';
      hasMisplaced ||= object.misplacedKey !== undefined;
      const cells = formatCells(object, this.now).map(cell => (cell === object.name ? cell : texts.share(cell)));
      rows.push({ key: keyText(key), cells, health: object.health });
    });
    const shown = hasNamespaces ? rows : rows.map(row => ({ ...row, cells: row.cells.slice(1) }));
    const { head } = arrangeColumns(objectRows, hasNamespaces, this.request);
    return {
      directory,
      resource: objectRows.resource,
      // Objects of different workspaces can have the same namespace and name.
      head: hasMisplaced ? [...head, 'KEY'] : head,
      rows: hasMisplaced ? shown.map(row => ({ ...row, cells: [...row.cells, row.key] })) : shown,
      total: this.selected - selectedBefore,
    };
  }

  private async readObjects(
    directory: Uint8Array,
    objectRows: ObjectRows,
    take: (key: Uint8Array, object: ObjectCells) => void,
  ): Promise<void> {
    const add = (key: Uint8Array, object: ObjectCells) => {
      this.unread.add(object);
      if (!isSelected(object, this.request)) {
        return;
      }
      this.countsByHealth[object.health] = (this.countsByHealth[object.health] ?? 0) + 1;
      if (this.isOnPage(this.selected++)) {
        take(key, object);
      }
    };
    if (this.request.selected) {
      for (const { stored, revision } of this.request.selected) {
        if (startsWithBytes(stored.key, directory)) {
          this.revision = revision;
          add(stored.key, await objectRows.summarize(stored));
        }
      }
      return;
    }
    const span = requestedSpan(directory, this.request);
    const options = { signal: this.context.signal, sharesMemory: true, freesValues: true, wholePages: true };
    const pages = walkSpans(this.reader, [span], options);
    for await (const { page, keys, results } of mapValuePages(pages, this.chooseWork(objectRows))) {
      this.revision = page.revision;
      if (page.moves > 0) {
        this.context.completeness?.readsSeveralRevisions();
      }
      for (const [index, object] of results.entries()) {
        add(keys[index] as Uint8Array, object);
      }
    }
  }

  private isOnPage(position: number): boolean {
    const { skip = 0, limit = this.context.conceal ? defaultLimit : maxTableRows } = this.request;
    return position >= skip && position < skip + limit;
  }

  /**
   * Conceals only the rows that an agent gets. With a selector it conceals all, because the number of matches would
   * otherwise reveal a hidden label.
   */
  private chooseWork(objectRows: ObjectRows): ValueWork<ObjectCells> {
    if (!this.context.conceal || this.request.selector) {
      return objectRows;
    }
    // Without an order for other threads, the values are summarized one after the other.
    let position = this.selected;
    return {
      summarize: stored =>
        this.isOnPage(position++) ? objectRows.summarize(stored) : objectRows.summarizeUnlisted(stored),
    };
  }
}
