import { createHash } from 'node:crypto';
import { equalBytes } from '../../../base/bytes';
import { isRecord } from '../../../base/collections';
import { EtcdscopeError } from '../../../base/errors';
import { openRegularFile } from '../../../base/regularFile';
import { count } from '../../../base/shape';
import { objectAt, tryParseJson } from '../../../formats/json';
import { isUnsupportedFormat } from '../../../snapshot/fileFormat';
import { notUnpacked } from '../../../snapshot/internal/archive/notUnpacked';
import { decompress, readPackedFormat, tooLargeToUnpackError, unpackError } from '../../../snapshot/unpacking';

/** A change of a key, with the time at which the backup tool received it. */
export interface IncrementEvent {
  readonly isDeletion: boolean;
  readonly key: Buffer;
  readonly value: Buffer;
  readonly modRevision: bigint;
  readonly createRevision: bigint;
  readonly version: bigint;
  readonly lease: bigint;
  /** Milliseconds since 1970. */
  readonly time: number | undefined;
}

/** In bytes. The backup tool begins a new file after 10 MB (`--delta-snapshot-memory-limit`). */
const maxFileBytes = 512 * 1024 * 1024;
const digestBytes = 32;

/**
 * Returns the events of an incremental backup of gardener/etcd-backup-restore: a JSON list, followed by its SHA-256
 * digest (pkg/snapshot/snapshotter/snapshotter.go). Their revisions ascend without a gap.
 * @throws EtcdscopeError `file.unreadable`, `snapshot.notUnpacked`.
 */
export async function readIncrement(path: string): Promise<readonly IncrementEvent[]> {
  const bytes = await unpackIncrement(path);
  const list = bytes.subarray(0, Math.max(0, bytes.length - digestBytes));
  if (!equalBytes(createHash('sha256').update(list).digest(), bytes.subarray(list.length))) {
    throw notUnpacked('damaged', { path });
  }
  const events: IncrementEvent[] = [];
  for (const event of eventsIn(list)) {
    const previous = events.at(-1)?.modRevision;
    if (!event || (previous !== undefined && event.modRevision !== previous && event.modRevision !== previous + 1n)) {
      throw notUnpacked('damaged', { path });
    }
    events.push(event);
  }
  return events;
}

/** Yields the events of a JSON list; undefined for an object that is none, and for what is no list. */
export function* eventsIn(list: Buffer): Generator<IncrementEvent | undefined, void> {
  if (!isWholeList(list)) {
    yield undefined;
  }
  for (const element of elementsOf(list)) {
    yield eventFrom(element);
  }
}

/** Without its end, a list would seem to have fewer events, or none. */
function isWholeList(list: Buffer): boolean {
  const [start, end] = [list.subarray(0, 16), list.subarray(-16)].map(part => part.toString('latin1').trim());
  return start?.startsWith('[') === true && end?.endsWith(']') === true;
}

async function unpackIncrement(path: string): Promise<Buffer> {
  const { format } = await readPackedFormat(path);
  if (isUnsupportedFormat(format)) {
    throw new EtcdscopeError('snapshot.notDatabase', { path, format });
  }
  const { handle } = await openRegularFile(path);
  const packed = handle.createReadStream({ autoClose: false });
  const chunks: Uint8Array[] = [];
  let length = 0;
  try {
    for await (const chunk of decompress(packed, format)) {
      chunks.push(chunk);
      length += chunk.length;
      if (length > maxFileBytes) {
        throw tooLargeToUnpackError(maxFileBytes);
      }
    }
    return Buffer.concat(chunks, length);
  } catch (error) {
    throw unpackError(error, path);
  } finally {
    packed.destroy();
    await handle.close();
  }
}

const [quote, backslash, opening, closing] = [...'"\\{}'].map(character => character.charCodeAt(0));

/**
 * Yields the objects in a JSON list, one at a time: all of them together would need many times the memory of the file.
 */
function* elementsOf(list: Buffer): Generator<string, void> {
  let depth = 0;
  let start = 0;
  let isText = false;
  for (let at = 0; at < list.length; at++) {
    const byte = list[at];
    if (isText) {
      if (byte === backslash) {
        at++;
      } else if (byte === quote) {
        isText = false;
      }
    } else if (byte === quote) {
      isText = true;
    } else if (byte === opening) {
      start = depth++ === 0 ? at : start;
    } else if (byte === closing && --depth === 0) {
      yield list.toString('utf8', start, at + 1);
    }
  }
}

function eventFrom(element: string): IncrementEvent | undefined {
  const { etcdEvent, time } = objectAt(tryParseJson(element));
  const { type = 0, kv } = isRecord(etcdEvent) ? etcdEvent : {};
  const { key, value = '', create_revision: created = 0, mod_revision: modified, version = 0 } = isRecord(kv) ? kv : {};
  // The number of a lease has 63 bits, more than JavaScript reads from JSON. The texts before it are base64, without a
  // quote.
  const [, lease = '0'] = /"lease"\s*:\s*(-?\d{1,19})\b/.exec(element) ?? [];
  if (
    typeof key !== 'string' ||
    key === '' ||
    typeof value !== 'string' ||
    ![created, modified, version].every(count)
  ) {
    return undefined;
  }
  const milliseconds = typeof time === 'string' ? Date.parse(time) : Number.NaN;
  return {
    isDeletion: type === 1 || type === 'DELETE',
    key: Buffer.from(key, 'base64'),
    value: Buffer.from(value, 'base64'),
    modRevision: BigInt(modified as number),
    createRevision: BigInt(created as number),
    version: BigInt(version as number),
    lease: BigInt(lease),
    time: Number.isNaN(milliseconds) ? undefined : milliseconds,
  };
}
