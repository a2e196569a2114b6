import type { AtRestValues } from '../../capabilities/encryption/atRest/atRestValues';
import { detailsOfPlainKey, type ObjectDetails, openDetails } from '../../capabilities/keys/objectDetails';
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
/** Only short values of other programs are shown. After so many bytes of them, only the leases of the remaining keys are read. */
const maxPlainBytes = 256 * 1024;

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
    const isPlain = classifyRow(run[0] as KeyNode, reader.etcdPrefixes) === 'plain';
    while (from && last && bytes < maxBytes && calls < maxCalls) {
      const { keyValues, more } = await reader.range(
        { key: from, rangeEnd: nextKey(last), limit, ...(isPlain && bytes > maxPlainBytes && { keysOnly: true }) },
        { signal },
      );
      throwIfAborted(signal);
      calls++;
      let read = 0;
      for (const stored of keyValues) {
        const { key, value } = stored;
        read += value.length;
        const id = hexFromBytes(key);
        const row = unread.get(id);
        if (row) {
          unread.delete(id);
          const { connectionId } = row;
          await yieldIfDue();
          set(
            row,
            isPlain
              ? detailsOfPlainKey(stored, reader.etcdPrefixes)
              : await openDetails({ connectionId, key }, value, atRest, reader.etcdPrefixes, { signal, budget }),
          );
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

function classifyRow(row: LevelNode, etcdPrefixes: EtcdPrefixes): 'directory' | 'object' | 'plain' {
  if (row.kind !== 'key') {
    return 'directory';
  }
  return appearanceOfKey(row.key, etcdPrefixes).note === undefined ? 'plain' : 'object';
}

/** Returns groups of objects, or of other keys, without any other row between them, so that the values of each group can be read as a range. */
export function runsOfKeys(rows: readonly LevelNode[], etcdPrefixes: EtcdPrefixes): KeyNode[][] {
  return runsOf(rows, row => classifyRow(row, etcdPrefixes)).filter((run): run is KeyNode[] => run[0]?.kind === 'key');
}
