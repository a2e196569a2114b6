import { keyHash } from '../../snapshot/internal/keyIndex/keyTable';
import { type DatabaseRow, type LoggedDatabase, visitRows } from './loggedDatabase';
import type { Span } from './loggedRequest';
import type { KeyBytes } from './replayedKeys';

/** More changes than any transaction of Kubernetes makes. Further ones are not compared. */
const maxChanges = 1024;
/** More than any cluster has. Further ones are not compared. */
const maxRows = 2 ** 23;
/** Bytes. Most objects differ near their end, where their status is. */
const comparedBytes = 256;

/**
 * What a database has at each revision, to compare others with. In one history, this never changes; after a cluster was
 * restored, the same revisions are written anew.
 */
export class KnownRevisions {
  /** The revisions with the number of the change, ascending, and a hash of what each has written. */
  private readonly places: number[] = [];
  private readonly hashes: number[] = [];

  *read(database: LoggedDatabase): Generator<number, void> {
    yield* visitRows(database, row => {
      if (row.change < maxChanges && this.places.length < maxRows) {
        this.places.push(placeOf(row));
        this.hashes.push(hashOfRow(row));
      }
    });
  }

  /** Returns true if another database has something else at one of the revisions. */
  *contradict(database: LoggedDatabase): Generator<number, boolean> {
    const { places, hashes } = this;
    let next = 0;
    let isDifferent = false;
    yield* visitRows(database, row => {
      const place = placeOf(row);
      while ((places[next] ?? Number.POSITIVE_INFINITY) < place) {
        next++;
      }
      isDifferent ||= row.change < maxChanges && places[next] === place && hashes[next] !== hashOfRow(row);
    });
    return isDifferent;
  }
}

function placeOf({ revision, change }: DatabaseRow): number {
  return Number(revision) * maxChanges + change;
}

/** Returns a hash of a key and its value, by which a write in a log and its revision in a database are recognized. */
export function hashOfRow({ source, key, value }: Pick<DatabaseRow, 'source' | 'key' | 'value'>): number {
  const end = { start: Math.max(value.start, value.end - comparedBytes), end: value.end };
  return hashOf(key, source) ^ (31 * hashOf(end, source) + value.end - value.start);
}

function hashOf({ start, end }: Span, { bytes }: KeyBytes): number {
  return keyHash(bytes, start, end, 1, 1);
}
