import { PastKeys, type PastValuesOptions } from '../../../keyspace/pastValues';
import { hasPrefixAt, isReadableAtRest } from '../../../values/atRestLabel';
import { emptyRecord, isDeletion, isRevision, readRecord, revisionBytes } from '../keyIndex/storedRecord';
import type { ElementVisitor } from '../pages/boltPage';
import { walkOfFile } from '../pages/buckets';
import { visitFreePages, visitTree } from './visitFreePages';

export type PastValuesFilter = Omit<PastValuesOptions, 'signal'>;

export interface StoredValues {
  /** The number of values for each prefix, in the given order. */
  readonly stored: readonly number[];
  /** The same for values that are only in free pages. */
  readonly freed: readonly number[];
  readonly keys: readonly Uint8Array[];
  /** Free pages with unreadable content, such as the rest of a value whose first page was overwritten. */
  readonly fragments: number;
}

/** The maximum number of revisions to remember, so that copies in free pages are not counted again. About 100 MB. */
const maxRevisions = 1_000_000;

/**
 * Counts the values that are not encrypted at rest, in all places of the file: in its tree, which contains replaced and
 * deleted values until a compaction, and in its free pages, which bbolt does not overwrite until it needs them
 * (`etcdctl snapshot save` copies them too).
 *
 * @param size Bytes of the database in the file, excluding the digest.
 * @throws EtcdscopeError `snapshot.notDatabase`, `snapshot.changed`, `snapshot.tooLarge`, `snapshot.unreadable`.
 */
export function* countPastValues(
  file: number,
  size: number,
  filter: PastValuesFilter,
): Generator<number, StoredValues> {
  const walk = walkOfFile(file, size);
  const counter = new ValueCounter(filter);
  yield* visitTree(walk, counter.element);
  const stored = counter.take();
  const fragments = yield* visitFreePages(walk, counter.element);
  return { stored, freed: counter.take(), keys: counter.keys.list(), fragments };
}

class ValueCounter {
  private readonly record = emptyRecord();
  private readonly seen = new Set<string>();
  readonly keys = new PastKeys();
  private counts: number[];

  constructor(private readonly filter: PastValuesFilter) {
    this.counts = filter.prefixes.map(() => 0);
  }

  /** Returns the counts since the last call. */
  take(): readonly number[] {
    const { counts } = this;
    this.counts = counts.map(() => 0);
    return counts;
  }

  readonly element: ElementVisitor = ({ bytes, view }, _index, isBucket, start, end, valueEnd) => {
    const { record, seen, counts } = this;
    const { prefixes, revision } = this.filter;
    if (isBucket || !isRevision(bytes, start, end) || isDeletion(bytes, start, end)) {
      return;
    }
    if (view.getBigUint64(start) > revision || !readRecord(bytes, end, valueEnd, record)) {
      return;
    }
    const index = prefixes.findIndex(prefix => hasPrefixAt(bytes, record.keyStart, record.keyEnd, prefix));
    if (index < 0 || !isReadableAtRest(bytes, record.valueStart, record.valueEnd)) {
      return;
    }
    const id = Buffer.from(bytes.buffer, bytes.byteOffset + start, revisionBytes).toString('latin1');
    if (!seen.has(id)) {
      counts[index] = (counts[index] ?? 0) + 1;
      this.keys.add(bytes, record.keyStart, record.keyEnd);
      if (seen.size < maxRevisions) {
        seen.add(id);
      }
    }
  };
}
