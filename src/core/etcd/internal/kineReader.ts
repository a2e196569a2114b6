/**
 * Reads kine, which answers a part of etcd's protocol from a SQL database. Facts are from k3s-io/kine,
 * pkg/server/list.go and pkg/drivers/generic/generic.go:
 * - Before 0.16.3, a range must end at the end of a directory, and matches with SQL's LIKE, so it can return other
 *   keys.
 * - Before 0.14, it omits its first key, and there is no `keys_only`.
 * - Keys are in the order of the database's collation.
 * Therefore this lists the smallest directory around a range, and answers from that list. Keys that do not begin with a
 * slash are kine's own.
 */

import { LRUCache } from 'lru-cache';
import {
  bytesFromText,
  compareBytes,
  emptyBytes,
  equalBytes,
  latin1FromBytes,
  startsWithBytes,
} from '../../base/bytes';
import { firstNotBefore } from '../../base/collections';
import { Limiter, mapAtOnce } from '../../base/concurrency';
import { EtcdscopeError, hasCode } from '../../base/errors';
import { isBeforeRangeEnd, type KeyRange, prefixEnd } from '../../base/keyRange';
import type { CallOptions, KeyValue, RangeRequest, RangeResult } from '../../base/keyValue';
import type { KeyspaceReader } from '../../keyspace/keyspaceReader';

const root = bytesFromText('/');
/** kine creates this key when it starts. */
const healthKey = bytesFromText('/registry/health');

/** The page sizes of requests without values and with values. */
const keysPerPage = 5000;
const valuesPerPage = 500;
/** The maximum number of keys of a directory: about 100 MB in memory. */
const maxKeys = 250_000;
const maxListings = 4;
/** kine has no transaction that reads several ranges, so each takes a request. */
const readsAtOnce = 8;

interface Listing {
  readonly directory: Uint8Array;
  readonly revision: bigint;
  /** In key order, without values. */
  readonly keyValues: readonly KeyValue[];
}

type Reading = CallOptions & { readonly revision: bigint };

export class KineReader implements KeyspaceReader {
  private readonly listings = new LRUCache<Listing, true>({ max: maxListings });
  /** Runs one listing at a time, because the next caller often needs the same one and can reuse it. */
  private readonly listing = new Limiter(1);
  private hasKeysOnly = true;
  private newest = 0n;

  /** @param send Sends a range request to kine unchanged. */
  constructor(private readonly send: KeyspaceReader['range']) {}

  async revision(options: CallOptions = {}): Promise<bigint> {
    const { revision } = await this.send({ key: healthKey }, options);
    if (revision < this.newest) {
      // The database may have been restored.
      this.listings.clear();
    }
    this.newest = revision;
    return revision;
  }

  async range(request: RangeRequest, options?: CallOptions): Promise<RangeResult> {
    return (await this.ranges([request], options))[0] as RangeResult;
  }

  /**
   * Answers all requests at the same revision.
   * @throws {EtcdscopeError} `call.unsupported` with the fact `limit` for a directory with too many keys, and the
   * errors of the calls.
   */
  async ranges(requests: readonly RangeRequest[], { signal }: CallOptions = {}): Promise<readonly RangeResult[]> {
    const current = await this.revision({ signal });
    const read = async (request: RangeRequest): Promise<RangeResult> => {
      const reading = { revision: request.revision || current, signal };
      const all = request.rangeEnd ? await this.keysIn(request, reading) : await this.get(request.key, reading);
      const chosen = request.countOnly ? [] : all.slice(0, request.limit || undefined);
      let keyValues: readonly KeyValue[] = chosen;
      if (request.keysOnly) {
        keyValues = chosen.map(withoutValue);
      } else if (request.rangeEnd) {
        keyValues = await this.withValues(chosen, reading);
      }
      const more = !request.countOnly && chosen.length < all.length;
      return { keyValues: keyValues.map(asInEtcd), count: all.length, more, revision: current };
    };
    return mapAtOnce(requests, readsAtOnce, read);
  }

  /** Returns the key with its value, or nothing. */
  private async get(key: Uint8Array, reading: Reading): Promise<readonly KeyValue[]> {
    const { revision, signal } = reading;
    // A key that is not listed still causes a request, so that a compacted revision fails as it does in etcd.
    const isListed = startsWithBytes(key, root);
    const [found] = (await this.send({ key: isListed ? key : healthKey, revision }, { signal })).keyValues;
    if (!isListed || !found) {
      return [];
    }
    if (equalBytes(found.key, key)) {
      return [found];
    }
    // kine has matched a different key with LIKE. The requested key can still exist, so its directory is searched.
    const directory = directoryAround({ key, rangeEnd: key });
    for await (const page of this.pages(directory, directory, valuesPerPage, reading)) {
      const same = page.filter(each => equalBytes(each.key, key));
      if (same.length > 0) {
        return same;
      }
    }
    return [];
  }

  private async keysIn(range: KeyRange, reading: Reading): Promise<readonly KeyValue[]> {
    const { keyValues } = await this.list(directoryAround(range), reading);
    const { key, rangeEnd = key } = range;
    const end = firstNotBefore(at => isBeforeRangeEnd((keyValues[at] as KeyValue).key, rangeEnd), keyValues.length);
    return keyValues.slice(indexOf(keyValues, key), end);
  }

  /** Returns the listing of a directory, or of one that contains it. */
  private async list(directory: Uint8Array, reading: Reading): Promise<Listing> {
    const { revision, signal } = reading;
    const known = () =>
      [...this.listings.keys()].find(each => each.revision === revision && startsWithBytes(directory, each.directory));
    const read = async (): Promise<Listing> => {
      const found = new Map<string, KeyValue>();
      for await (const page of this.pages(directory, directory, undefined, reading)) {
        for (const each of page.filter(({ key }) => startsWithBytes(key, directory))) {
          found.set(latin1FromBytes(each.key), withoutValue(each));
        }
      }
      return { directory, revision, keyValues: [...found.values()].sort((a, b) => compareBytes(a.key, b.key)) };
    };
    const remember = (listing: Listing) => {
      this.listings.set(listing, true);
      return listing;
    };
    return remember(known() ?? (await this.listing.run(async () => remember(known() ?? (await read())), signal)));
  }

  /**
   * Reads the values of keys.
   * @param wanted Consecutive keys of a listing.
   */
  private async withValues(wanted: readonly KeyValue[], reading: Reading): Promise<readonly KeyValue[]> {
    const first = wanted[0];
    const last = wanted.at(-1);
    if (!first || !last) {
      return [];
    }
    const found = new Map<string, KeyValue | undefined>(wanted.map(each => [latin1FromBytes(each.key), undefined]));
    const directory = directoryAround({ key: first.key, rangeEnd: last.key });
    let left = wanted.length;
    const pages = left > 1 ? this.pages(directory, first.key, Math.min(left, valuesPerPage), reading) : [];
    for await (const page of pages) {
      for (const each of page.filter(keyValue => found.has(latin1FromBytes(keyValue.key)))) {
        found.set(latin1FromBytes(each.key), each);
      }
      // Pages can overlap by one key.
      left -= Math.max(1, page.length - 1);
      if (left <= 1) {
        break;
      }
    }
    const keyValues: KeyValue[] = [];
    for (const each of wanted) {
      // A key that the pages have missed is read separately: the first key before kine 0.14, and keys that the
      // collation sorts elsewhere.
      const read = found.get(latin1FromBytes(each.key));
      if (read) {
        keyValues.push(read);
      } else {
        keyValues.push(...(await this.get(each.key, reading)));
      }
    }
    return keyValues;
  }

  /**
   * Yields the keys of a directory in the order of the database. A page can begin with the last key of the previous
   * one.
   * @param values The number of keys of a page with values; undefined if they are not required.
   */
  private async *pages(
    directory: Uint8Array,
    from: Uint8Array,
    values: number | undefined,
    { revision, signal }: Reading,
  ): AsyncGenerator<readonly KeyValue[], void, undefined> {
    let maxLimit = values ?? keysPerPage;
    for (let key = from, read = 0; read <= maxKeys; ) {
      const keysOnly = values === undefined && this.hasKeysOnly;
      const limit = keysOnly ? maxLimit : Math.min(maxLimit, valuesPerPage);
      let page: RangeResult;
      try {
        page = await this.send({ key, rangeEnd: prefixEnd(directory), revision, limit, keysOnly }, { signal });
      } catch (error) {
        if (keysOnly && hasCode(error, 'call.unsupported')) {
          this.hasKeysOnly = false;
        } else if (limit > 2 && hasCode(error, 'message.tooLarge')) {
          maxLimit = Math.ceil(limit / 2);
        } else {
          throw error;
        }
        continue;
      }
      yield page.keyValues;
      const last = page.keyValues.at(-1);
      if (!page.more || !last) {
        return;
      }
      key = last.key;
      read += page.keyValues.length;
    }
    throw new EtcdscopeError('call.unsupported', { reason: 'kine', limit: maxKeys });
  }
}

/** Returns the smallest directory that contains a range, or `/`. */
export function directoryAround({ key, rangeEnd = key }: KeyRange): Uint8Array {
  for (let length = startsWithBytes(key, root) ? key.length : 0; length > 1; length--) {
    const directory = key.subarray(0, length);
    if (
      key[length - 1] === root[0] &&
      (startsWithBytes(rangeEnd, directory) || equalBytes(rangeEnd, prefixEnd(directory)))
    ) {
      return directory;
    }
  }
  return root;
}

/**
 * Converts kine's metadata to etcd's. kine does not count writes, so the version is known only for a new key. Its lease
 * field holds a TTL, not a lease id.
 */
export function asInEtcd<State extends Pick<KeyValue, 'createRevision' | 'modRevision'>>(state: State) {
  return { ...state, version: state.createRevision === state.modRevision ? 1n : 0n, lease: 0n };
}

function withoutValue(keyValue: KeyValue): KeyValue {
  return { ...keyValue, value: emptyBytes };
}

function indexOf(keyValues: readonly KeyValue[], key: Uint8Array): number {
  return firstNotBefore(at => compareBytes((keyValues[at] as KeyValue).key, key) < 0, keyValues.length);
}
