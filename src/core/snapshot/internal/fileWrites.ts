import { emptyBytes, latin1FromBytes, startsWithBytes } from '../../base/bytes';
import { yieldIfDue } from '../../base/eventLoop';
import type { Span } from '../../keyspace/spans';
import type { HistoryWrite, ReadWrites, WriteSpan } from '../../keyspace/writeHistory';
import type { KeyIndex } from './keyIndex/keyIndex';

interface RowSource {
  readonly index: KeyIndex;
  readonly valueOf: (row: number) => Uint8Array | undefined;
  /** Throws if the read was canceled or the file was closed. */
  readonly check: () => void;
}

interface NamedKey {
  /** The position of the key's first row in key order, which identifies the key. */
  readonly place: number;
  readonly key: Uint8Array;
  readonly id: string;
  readonly isWanted: boolean;
}

/** The number of cached keys. Assembling a key from the index takes longer than classifying a routine write. */
const keptKeys = 1 << 16;
/** The maximum length of a cached key, in bytes. */
const maxKeptKey = 512;
/** The number of rows after which the loop may yield to the event loop. */
const rowsAStep = 128;

/** Passes the rows of a file to `take`, in the order of their revisions. */
export async function fileWrites(
  source: RowSource,
  { prefix = emptyBytes, progress, within, ...asked }: WriteSpan,
  take: (write: HistoryWrite) => void,
): Promise<ReadWrites> {
  const { index } = source;
  const { revision, compactRevision } = index.data;
  const since = asked.since !== undefined && asked.since > compactRevision ? asked.since : compactRevision;
  const until = asked.until !== undefined && asked.until < revision ? asked.until : revision;
  const from = index.rowsUpTo(since);
  const to = index.rowsUpTo(until);
  const { places, earlier } = linkRows(index);
  const isNeeded = within && markPlaces(index, within);
  const rows = { ...source, valueOf: keepLastValue(source.valueOf) };
  const kept = new Array<NamedKey | undefined>(keptKeys).fill(undefined);
  for (let row = from; row < to; row++) {
    if ((row - from) % rowsAStep === 0) {
      await yieldIfDue();
      source.check();
      progress?.((row - from) / (to - from));
    }
    const place = places[row] as number;
    if (isNeeded?.[place] === 0) {
      continue;
    }
    // The position is hashed, because positions are often multiples of the same number of rows, and their lower bits
    // would collide.
    const slot = Math.imul(place, 0x9e3779b1) >>> 16;
    let named = kept[slot];
    if (named?.place !== place) {
      const key = index.keys.ofRow(row);
      named = { place, key, id: latin1FromBytes(key), isWanted: prefix.length === 0 || startsWithBytes(key, prefix) };
      kept[slot] = key.length > maxKeptKey ? undefined : named;
    }
    if (named.isWanted) {
      take(new RowWrite(rows, named, row, earlier[row] as number));
    }
  }
  const isCompacted = compactRevision > 1n && (asked.since ?? since) < since;
  return { since, until, gap: isCompacted ? 'compacted' : undefined };
}

/** Returns 1 for each position in key order that is in one of the spans. */
function markPlaces(index: KeyIndex, spans: readonly Span[]): Uint8Array {
  const marks = new Uint8Array(index.keys.count);
  for (const { key, rangeEnd } of spans) {
    marks.fill(1, ...index.placesIn(key, rangeEnd));
  }
  return marks;
}

/**
 * Several rules ask for the value of the same write. A write does not keep it, because callers keep thousands of
 * writes.
 */
function keepLastValue(read: RowSource['valueOf']): RowSource['valueOf'] {
  let last: { readonly row: number; readonly value: Uint8Array | undefined } | undefined;
  return row => {
    if (last?.row !== row) {
      last = { row, value: read(row) };
    }
    return last.value;
  };
}

/** Returns, for each row, the position of its key, and the previous row of that key or -1. */
function linkRows({ keys }: KeyIndex): { readonly places: Uint32Array; readonly earlier: Int32Array } {
  const places = new Uint32Array(keys.count);
  const earlier = new Int32Array(keys.count);
  for (let first = 0; first < keys.count; ) {
    const end = keys.endOfKey(first);
    for (let place = first, before = -1; place < end; place++) {
      const row = keys.rowAt(place);
      places[row] = first;
      earlier[row] = before;
      before = row;
    }
    first = end;
  }
  return { places, earlier };
}

class RowWrite implements HistoryWrite {
  readonly key: Uint8Array;
  readonly id: string;
  readonly action: HistoryWrite['action'];

  constructor(
    private readonly source: RowSource,
    { key, id }: NamedKey,
    private readonly row: number,
    private readonly earlier: number,
  ) {
    const { rows } = source.index;
    this.key = key;
    this.id = id;
    if (rows.isDeletion(row)) {
      this.action = 'deleted';
    } else {
      const isNew = earlier < 0 ? rows.numbersOf(row).version === 1n : rows.isDeletion(earlier);
      this.action = isNew ? 'created' : 'changed';
    }
  }

  get revision(): bigint {
    return this.source.index.rows.revisionOf(this.row);
  }

  lease(): bigint {
    const row = this.action === 'deleted' ? this.earlier : this.row;
    return row < 0 ? 0n : this.source.index.rows.numbersOf(row).lease;
  }

  stateBefore() {
    const { rows } = this.source.index;
    const hasState = this.action !== 'created' && this.earlier >= 0;
    return hasState ? { ...rows.numbersOf(this.earlier), modRevision: rows.revisionOf(this.earlier) } : undefined;
  }

  value(): Uint8Array | undefined {
    return this.action === 'deleted' ? undefined : this.source.valueOf(this.row);
  }

  before(): Uint8Array | undefined {
    return this.action === 'created' || this.earlier < 0 ? undefined : this.source.valueOf(this.earlier);
  }
}
