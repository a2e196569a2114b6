/**
 * Writes `list -o wide`: the keys of a level with the columns that their table has, their leases and their revisions.
 */

import { presentItems, runsOf } from '#core/base/collections';
import { throwIfUnanswered } from '#core/base/errors';
import { yieldIfDue } from '#core/base/eventLoop';
import { formatLeaseId, type KeyValue } from '#core/base/keyValue';
import type { Leases } from '#core/etcd/leases';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { keyText } from '#core/keyspace/keyText';
import type { LevelChild } from '#core/keyspace/levelChild';
import { readKeys } from '#core/keyspace/readKeys';
import { registryOfKey } from '#core/kubernetes/registryPath';
import { formatKubectlDuration } from '#core/kubernetes/tableCells';
import { keysText } from '#report/messageText';
import type { RunContext } from '../capability';
import { AlignedLines } from './alignedLines';
import { type ColumnPath, chooseColumns, columnTitle, listValueCells, type SampledRow } from './shared/valueColumns';
import { readShownValue } from './shared/valueRows';

/** A page of a listing. */
interface ListedPage {
  readonly children: readonly LevelChild[];
  readonly revision: bigint;
  /** True if keys that are not listed can be between its keys. */
  readonly hasGaps?: boolean;
}

type KeyRow = SampledRow & Pick<KeyValue, 'lease' | 'modRevision'>;

/** Characters of a cell. A terminal wraps a longer line. */
const maxCellLength = 80;

/**
 * Yields the lines of a table. The first page decides its columns.
 * @param leases Undefined if the keys are not the current ones of a cluster, so that no time is left of their leases.
 * @throws any error of the reader.
 */
export async function* formatWideListing(
  reader: KeyspaceReader,
  pages: AsyncIterable<ListedPage>,
  leases: Pick<Leases, 'findAll'> | undefined,
  context: RunContext,
): AsyncGenerator<string> {
  const lines = new AlignedLines();
  let layout:
    | { readonly columns: readonly ColumnPath[]; readonly hasValues: boolean; readonly hasTimes: boolean }
    | undefined;
  for await (const page of pages) {
    const rows = await readRows(reader, page, context);
    const isFirst = layout === undefined;
    const columns = layout?.columns ?? chooseColumns([...rows.values()]);
    const valueCells = page.children.map(({ key, isLeaf, count }) => {
      const row = isLeaf ? rows.get(keyText(key)) : undefined;
      return row ? listValueCells(row.value, columns) : [...columns.map(() => ''), `<${keysText(count)}>`];
    });
    const ids = [...rows.values()].map(({ lease }) => lease).filter(id => id !== 0n);
    const times = await leases?.findAll(ids, { signal: context.signal }).catch(throwIfUnanswered);
    layout ??= {
      columns,
      hasTimes: Boolean(times?.size),
      hasValues: columns.length === 0 || valueCells.some(cells => cells.at(-1) !== ''),
    };
    const { hasValues, hasTimes } = layout;
    const table = page.children.map(({ key, isLeaf }, index) => {
      const { lease = 0n, modRevision = '' } = (isLeaf && rows.get(keyText(key))) || {};
      const cells = (valueCells[index] ?? []).slice(0, hasValues ? undefined : -1);
      const remaining = times?.get(lease)?.remaining;
      const time = remaining === undefined ? '' : formatKubectlDuration(remaining * 1000);
      const all = presentItems([
        ...cells.map(shorten),
        hasTimes && time,
        lease === 0n ? '' : formatLeaseId(lease),
        String(modRevision),
      ]);
      // As in kubectl, no cell is empty, so that awk finds the columns.
      return [keyText(key), ...all.map(cell => cell || '-')];
    });
    const head = presentItems([
      'KEY',
      ...columns.map(columnTitle),
      hasValues && 'VALUE',
      hasTimes && 'TTL',
      'LEASE',
      'REVISION',
    ]);
    yield* lines.format(isFirst && table.length > 0 ? [head, ...table] : table);
  }
}

function shorten(cell: string): string {
  return cell.length > maxCellLength ? `${[...cell].slice(0, maxCellLength - 1).join('')}…` : cell;
}

/** Returns the rows of the keys of a page, by the text of each key. */
async function readRows(
  reader: KeyspaceReader,
  { children, revision, hasGaps }: ListedPage,
  { signal }: RunContext,
): Promise<ReadonlyMap<string, KeyRow>> {
  const { etcdPrefixes } = reader;
  const runs = runsOf(children, child => (hasGaps ? child : child.isLeaf))
    .filter(([first]) => first?.isLeaf)
    .map(run => run.map(({ key }) => key));
  const wantsValue = (key: Uint8Array) => registryOfKey(key, etcdPrefixes) === undefined;
  const rows = new Map<string, KeyRow>();
  for await (const keyValues of readKeys(reader, { runs, revision }, { wantsValue, signal })) {
    for (const stored of keyValues) {
      await yieldIfDue();
      const { key, lease, modRevision } = stored;
      const name = keyText(key);
      rows.set(name, { name, lease, modRevision, value: readShownValue(stored, etcdPrefixes) });
    }
  }
  return rows;
}
