import type { AtRestValues } from '../../capabilities/encryption/atRest/atRestValues';
import { type ObjectDetails, openDetails } from '../../capabilities/keys/objectDetails';
import { hexFromBytes } from '../../core/base/bytes';
import { runsOf } from '../../core/base/collections';
import { throwIfAborted } from '../../core/base/errors';
import { nextKey } from '../../core/base/keyValue';
import { yieldIfDue } from '../../core/base/yieldIfDue';
import type { KeyspaceReader } from '../../core/keyspace/keyspaceReader';
import type { EtcdPrefixes } from '../../core/kubernetes/registryPath';
import { appearanceOfKey } from '../shared/targets/keyAppearance';
import type { KeyNode, LevelNode } from './treeNode';

/** Number of keys in the first range, when the size of their values is still unknown. */
const firstKeys = 8;
/** Maximum factor by which the number of keys grows from one range to the next. */
const maxGrowth = 4;
/** Target size of the values in one range, in bytes. Decoding them takes a few milliseconds. */
const wantedBytes = 512 * 1024;
/** Maximum size of the values that are read for one page, in bytes. 500 Pods have about 4 MiB. */
const maxBytes = 8 * 1024 * 1024;
/** Maximum number of ranges for one page. If directories and keys alternate in a level, each key requires its own range. */
const maxCalls = 64;
/** Maximum number of calls to KMS plugins for one page. A current API server has one seed for all values written since it started. */
const maxPluginCalls = 16;

/**
 * Reads the current values of rows, and sets the details of the rows. Rows beyond the maximum number of bytes and calls get no
 * details.
 *
 * @param runs Groups of adjacent rows. Between the rows of a group, there are no keys except those that are newer than the
 * listing.
 * @param changed Called for each row whose details changed.
 * @param atRest Decrypts values. Without it, the rows of encrypted values only show that they are encrypted.
 * @throws what the reader throws; `cancelled` when the signal is aborted.
 */
export async function readRowDetails(
  reader: KeyspaceReader,
  runs: readonly (readonly KeyNode[])[],
  signal: AbortSignal,
  changed: (row: KeyNode) => void,
  atRest?: Pick<AtRestValues, 'open'>,
): Promise<void> {
  const budget = { pluginCalls: maxPluginCalls };
  const unread = new Map(runs.flat().map(row => [hexFromBytes(row.key), row]));
  const set = (row: KeyNode, details: ObjectDetails | undefined) => {
    if (JSON.stringify(row.details) !== JSON.stringify(details)) {
      row.details = details;
      changed(row);
    }
  };
  let limit = firstKeys;
  let bytes = 0;
  let calls = 0;
  for (const run of runs) {
    let from = run[0]?.key;
    const last = run.at(-1)?.key;
    while (from && last && bytes < maxBytes && calls < maxCalls) {
      const { keyValues, more } = await reader.range({ key: from, rangeEnd: nextKey(last), limit }, { signal });
      throwIfAborted(signal);
      calls++;
      let read = 0;
      for (const { key, value } of keyValues) {
        read += value.length;
        const id = hexFromBytes(key);
        const row = unread.get(id);
        if (row) {
          unread.delete(id);
          const { connectionId } = row;
          await yieldIfDue();
          set(row, await openDetails({ connectionId, key }, value, atRest, reader.etcdPrefixes, { signal, budget }));
        }
      }
      bytes += read;
      limit = nextLimit(limit, read / Math.max(1, keyValues.length));
      const lastRead = keyValues.at(-1)?.key;
      from = more && lastRead ? nextKey(lastRead) : undefined;
    }
  }
  for (const row of unread.values()) {
    set(row, undefined);
  }
}

function nextLimit(limit: number, averageBytes: number): number {
  const wanted = Math.floor(wantedBytes / Math.max(1, averageBytes));
  return Math.max(1, Math.min(wanted, limit * maxGrowth));
}

/** Returns groups of object rows without any other row between them, so that the values of each group can be read as a range. */
export function runsOfObjects(rows: readonly LevelNode[], etcdPrefixes: EtcdPrefixes): KeyNode[][] {
  const isObject = (row: LevelNode) => row.kind === 'key' && appearanceOfKey(row.key, etcdPrefixes).note !== undefined;
  return runsOf(rows, isObject).filter((run): run is KeyNode[] => isObject(run[0] as LevelNode));
}
