/** The two kinds of table: objects with the columns of kubectl, and other keys with their values, leases and locks. */

import * as l10n from '@vscode/l10n';
import { openObjectRows } from '#capabilities/browse/shared/objectRows';
import { findAgeTime } from '#capabilities/browse/shared/objectTables';
import { readValueRow, type ValueRow } from '#capabilities/browse/shared/valueRows';
import type { RunContext } from '#capabilities/capability';
import { detailsOfValue } from '#capabilities/keys/shared/objectDetails';
import { currentStore, type Source } from '#capabilities/source';
import { latin1FromBytes } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import { formatLeaseId, type KeyValue } from '#core/base/keyValue';
import { visibleText } from '#core/base/visibleText';
import { maxReadAtOnce } from '#core/formats/configurationFile';
import type { ObjectCells } from '#core/inspection/objectCells';
import { delimiterAtEnd, delimitersFrom, nextDelimiter, parentByDelimiter } from '#core/keyspace/delimiters';
import { keyText } from '#core/keyspace/keyText';
import { findLockName } from '#core/keyspace/locks';
import { commonReadableParts } from '#core/keyspace/readableKeyspace';
import type { ValueBudget } from '#core/keyspace/readKeys';
import type { Span } from '#core/keyspace/spans';
import { type EtcdPrefixes, registryOfKey } from '#core/kubernetes/registryPath';
import type { ProblemState, TableSort } from '#protocol/tableMessages';
import type { ContentColumn, RowCells, RowDirectory } from './rowCells';
import { findObjectsPlace, type ObjectsPlace } from './tablePlace';

interface RowFormat {
  readonly columns: readonly ContentColumn[];
  /** Absent for the order of the keys. */
  readonly defaultSort?: TableSort | undefined;
  readonly wantsValue?: ValueBudget;
  summarize(stored: KeyValue): RowCells | Promise<RowCells>;
}

export interface TableContent extends RowFormat {
  readonly source: Source;
  readonly prefix: Uint8Array;
  /** Undefined if the keys are no objects. */
  readonly place: ObjectsPlace | undefined;
  /** From when ages count, in milliseconds since 1970; undefined for the present. */
  readonly time: number | undefined;
}

/** The columns whose cells depend on more than their key. Those of objects have neither. */
export const timeToLiveColumn: ContentColumn = { name: 'TTL', isOptional: true, isReadOnScreen: true };
export const lockColumn: ContentColumn = { name: 'LOCK', isOptional: true };
export const leaseColumn: ContentColumn = { name: 'LEASE', isWide: true, isOptional: true };
export const namespaceColumn: ContentColumn = { name: 'NAMESPACE', isOptional: true };

/**
 * After so many bytes of values, one read fetches only the remaining keys and their leases. The keys within directories
 * can use up only half of it, because the others are on screen.
 */
const maxValueBytes = 64 * 1024 * 1024;
/** Bytes. A key can have a megabyte. */
const maxShownKey = 1024;

/**
 * Finds out how to show the keys with a prefix.
 * @param context Its signal must last as long as rows are made.
 * @param delimiter As in the setting.
 * @throws any error of the reader.
 */
export async function openTableContent(
  source: Source,
  prefix: Uint8Array,
  context: RunContext,
  delimiter = '/',
): Promise<TableContent> {
  const place = findObjectsPlace(prefix, source.etcdPrefixes);
  const [format, time] = await Promise.all([
    place ? openObjectFormat(source, prefix, place, context) : createKeyFormat(prefix, delimiter, source.etcdPrefixes),
    place && !currentStore(source) ? findAgeTime(source, source.reader, context) : undefined,
    source.readable?.parts({ signal: context.signal }),
  ]);
  return { ...format, source, prefix, place, time };
}

/** Returns the parts of the prefix that the user can read. etcd refuses a watch that includes any other key. */
export function listReadableSpans({ source, prefix }: TableContent): readonly Span[] {
  const range = prefixRange(prefix);
  const readable = commonReadableParts(range, [source.readable?.knownParts]);
  return readable?.length ? readable : [range];
}

const problemsByHealth: Readonly<Record<ObjectCells['health'], ProblemState | undefined>> = {
  bad: 'unhealthy',
  warning: 'warning',
  unreadable: 'unreadable',
  good: undefined,
  neutral: undefined,
};

async function openObjectFormat(
  { reader, etcdPrefixes }: Source,
  prefix: Uint8Array,
  { described: { what } }: ObjectsPlace,
  context: RunContext,
): Promise<RowFormat> {
  const objects = await openObjectRows(reader, prefix, context, { hidesSecrets: true });
  const columns: ContentColumn[] = objects.hidesName ? [namespaceColumn] : [namespaceColumn, { name: 'NAME' }];
  columns.push(...objects.columns.map(({ title, isWide }) => ({ name: title, isWide, isOptional: isWide })));
  if (what === 'secret') {
    columns.push({ name: 'ENCRYPTION' });
  }
  // A Deployment with all replicas ready can still be stuck in a rollout.
  const showsHealth = what === 'pod' || what === 'configMap' || what === 'secret';
  return {
    columns,
    defaultSort: what === 'event' ? { column: 'LAST SEEN', isDescending: false } : undefined,
    async summarize(stored) {
      const { namespace, name, cells, health, labels, misplacedKey } = await objects.summarize(stored);
      // In an unknown layout, several objects can have the same namespace and name.
      const shownName = misplacedKey ? l10n.t('{0} (unknown layout: {1})', name, misplacedKey) : name;
      const problem = problemsByHealth[health];
      const row: RowCells = {
        name,
        cells: objects.hidesName ? [namespace, ...cells] : [namespace, shownName, ...cells],
        problem,
        tokens: showsHealth && !problem ? 'kubernetes healthy' : 'kubernetes',
        labels,
      };
      return what === 'secret' ? addEncryption(row, stored, etcdPrefixes) : row;
    },
  };
}

function addEncryption(row: RowCells, { key, value, isValueMissing }: KeyValue, etcdPrefixes: EtcdPrefixes): RowCells {
  const details = isValueMissing ? undefined : detailsOfValue(key, value, etcdPrefixes);
  if (details?.isPlaintextSecret) {
    return { ...row, cells: [...row.cells, l10n.t('plaintext')], problem: 'plaintext' };
  }
  return { ...row, cells: [...row.cells, visibleText(details?.encryptedBy ?? '')] };
}

function createKeyFormat(prefix: Uint8Array, delimiter: string, etcdPrefixes: EtcdPrefixes): RowFormat {
  const isOfKubernetes = (key: Uint8Array) => registryOfKey(key, etcdPrefixes) !== undefined;
  const delimiters = delimitersFrom(delimiter);
  const findDirectoryEnd = (key: Uint8Array) => nextDelimiter(key, delimiters, prefix.length)?.end;
  // A prefix that ends inside a name would leave only the rest of that name.
  const hiddenBytes = delimiterAtEnd(prefix, delimiters) ? prefix.length : parentByDelimiter(prefix, delimiters).length;
  const findDirectory = (key: Uint8Array): RowDirectory | undefined => {
    const prefixLength = findDirectoryEnd(key);
    if (prefixLength === undefined) {
      return undefined;
    }
    const directory = key.subarray(0, prefixLength);
    const tokens = isOfKubernetes(directory) ? 'kubernetes' : 'plain';
    return { name: nameKey(directory, hiddenBytes), prefixLength, tokens };
  };
  const start = latin1FromBytes(prefix);
  return {
    columns: [{ name: 'KEY' }, timeToLiveColumn, lockColumn, leaseColumn],
    wantsValue: (key, bytesRead) =>
      bytesRead < maxValueBytes / (findDirectoryEnd(key) === undefined ? 1 : 2) && !isOfKubernetes(key),
    summarize(stored) {
      const { key, lease } = stored;
      const name = nameKey(key, hiddenBytes);
      const row = {
        name,
        parseValue: parseLater(stored, etcdPrefixes),
        tokens: isOfKubernetes(key) ? 'kubernetes' : 'plain',
      };
      if (lease === 0n) {
        return { ...row, cells: [name, '', '', ''], directory: findDirectory(key) };
      }
      const lockName = findLockName(stored);
      // The other keys of its queue must be in the table.
      const lock = lockName?.startsWith(start) ? lockName : undefined;
      const directory = findDirectory(key);
      // A lock is a directory of its clients. Their rows say more than its count: who holds it, and who waits.
      const isQueued = lock !== undefined && directory?.prefixLength === latin1FromBytes(key).lastIndexOf('/') + 1;
      const cells = [name, l10n.t('<lease>'), '', formatLeaseId(lease)];
      return {
        ...row,
        tokens: `${row.tokens} leased`,
        cells,
        lease,
        lock,
        directory: isQueued ? undefined : directory,
      };
    },
  };
}

/** Keeps no more bytes than the parsed value would take: neither a large value, nor the response that it is a view of. */
function parseLater(stored: KeyValue, etcdPrefixes: EtcdPrefixes): () => ValueRow {
  if (stored.value.length > maxReadAtOnce) {
    const row = readValueRow(stored, etcdPrefixes);
    return () => row;
  }
  const copy = { ...stored, key: Buffer.from(stored.key), value: Buffer.from(stored.value) };
  return () => readValueRow(copy, etcdPrefixes);
}

/** Returns the text of a key without its first bytes. */
function nameKey(key: Uint8Array, hiddenBytes: number): string {
  const rest = key.length > hiddenBytes ? key.subarray(hiddenBytes) : key;
  const text = keyText(rest.subarray(0, maxShownKey)) + (rest.length > maxShownKey ? '…' : '');
  // A key with a space at its edge would look like its neighbor.
  return text.replace(/^ | $/g, '\\x20');
}
