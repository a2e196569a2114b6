/** The two kinds of table: objects with the columns of kubectl, and other keys with their values, leases and locks. */

import * as l10n from '@vscode/l10n';
import { openObjectRows } from '#capabilities/browse/shared/objectRows';
import { findAgeTime } from '#capabilities/browse/shared/objectTables';
import type { RunContext } from '#capabilities/capability';
import { detailsOfPlainKey, detailsOfValue, maxPreviewBytes } from '#capabilities/keys/shared/objectDetails';
import { currentStore, type Source } from '#capabilities/source';
import { latin1FromBytes } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import { formatLeaseId, type KeyValue } from '#core/base/keyValue';
import { visibleText } from '#core/base/visibleText';
import type { ValueBudget } from '#core/etcd/watchKeys';
import type { ObjectCells } from '#core/inspection/objectCells';
import { keyText } from '#core/keyspace/keyText';
import { findLockName } from '#core/keyspace/locks';
import { commonReadableParts } from '#core/keyspace/readableKeyspace';
import type { Span } from '#core/keyspace/spans';
import { type EtcdPrefixes, registryOfKey } from '#core/kubernetes/registryPath';
import type { ProblemState, TableSort } from '#protocol/tableMessages';
import { bytesText } from '#report/messageText';
import type { ContentColumn, RowCells } from './rowCells';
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
  /** The parts of the prefix that the user can read. etcd refuses a watch that includes any other key. */
  readonly spans: readonly Span[];
  /** From when ages count, in milliseconds since 1970; undefined for the present. */
  readonly time: number | undefined;
}

/** The columns whose cells depend on more than their key. Those of objects have neither. */
export const timeToLiveColumn: ContentColumn = { name: 'TTL', isOptional: true, isReadOnScreen: true };
export const lockColumn: ContentColumn = { name: 'LOCK', isOptional: true };
export const namespaceColumn: ContentColumn = { name: 'NAMESPACE', isOptional: true };

/**
 * Only short values are shown. After so many bytes of values, one read fetches only the remaining keys and their
 * leases.
 */
const maxValueBytes = 16 * 1024 * 1024;
/** Bytes. A key can have a megabyte. */
const maxShownKey = 1024;

/**
 * Finds out how to show the keys with a prefix.
 * @param context Its signal must last as long as rows are made.
 * @throws any error of the reader.
 */
export async function openTableContent(source: Source, prefix: Uint8Array, context: RunContext): Promise<TableContent> {
  const place = findObjectsPlace(prefix, source.etcdPrefixes);
  const [format, parts, time] = await Promise.all([
    place ? openObjectFormat(source, prefix, place, context) : createKeyFormat(prefix, source.etcdPrefixes),
    source.readable?.parts({ signal: context.signal }),
    place && !currentStore(source) ? findAgeTime(source, source.reader, context) : undefined,
  ]);
  const range = prefixRange(prefix);
  const readable = commonReadableParts(range, [parts]);
  return { ...format, source, prefix, place, spans: readable?.length ? readable : [range], time };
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
      const { namespace, name, cells, health, labels } = await objects.summarize(stored);
      const problem = problemsByHealth[health];
      const row: RowCells = {
        name,
        cells: objects.hidesName ? [namespace, ...cells] : [namespace, name, ...cells],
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

function createKeyFormat(prefix: Uint8Array, etcdPrefixes: EtcdPrefixes): RowFormat {
  const isOfKubernetes = (key: Uint8Array) => registryOfKey(key, etcdPrefixes) !== undefined;
  const start = latin1FromBytes(prefix);
  // A prefix that ends inside a name would leave only the rest of that name.
  const hiddenBytes = start.lastIndexOf('/') + 1;
  return {
    columns: [
      { name: 'KEY' },
      { name: 'VALUE' },
      timeToLiveColumn,
      lockColumn,
      { name: 'LEASE', isWide: true, isOptional: true },
    ],
    wantsValue: (key, bytesRead) => bytesRead < maxValueBytes && !isOfKubernetes(key),
    summarize(stored) {
      const { key } = stored;
      const rest = key.length > hiddenBytes ? key.subarray(hiddenBytes) : key;
      const text = keyText(rest.subarray(0, maxShownKey)) + (rest.length > maxShownKey ? '…' : '');
      // A key with a space at its edge would look like its neighbor.
      const name = text.replace(/^ | $/g, '\\x20');
      const value = isOfKubernetes(key) ? l10n.t('<not shown>') : describeValue(stored, etcdPrefixes);
      const tokens = isOfKubernetes(key) ? 'kubernetes' : 'plain';
      if (stored.lease === 0n) {
        return { name, cells: [name, value, '', '', ''], tokens };
      }
      const lock = findLockName(stored);
      return {
        name,
        cells: [name, value, l10n.t('<lease>'), '', formatLeaseId(stored.lease)],
        tokens,
        lease: stored.lease,
        // The other keys of its queue must be in the table.
        lock: lock?.startsWith(start) ? lock : undefined,
      };
    },
  };
}

function describeValue(stored: KeyValue, etcdPrefixes: EtcdPrefixes): string {
  if (stored.isValueMissing) {
    return l10n.t('<not read>');
  }
  const preview = stored.value.length === 0 ? '' : detailsOfPlainKey(stored, etcdPrefixes)?.preview;
  if (preview !== undefined) {
    return visibleText(preview);
  }
  return stored.value.length > maxPreviewBytes ? `<${bytesText(stored.value.length)}>` : l10n.t('<not shown>');
}
