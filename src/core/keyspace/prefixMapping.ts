/** Pairs the keys below one prefix with those below another. */
import { concatBytes, equalBytes, startsWithBytes } from '../base/bytes';
import type { KeyRange } from '../base/keyRange';
import { endOfKeyspace, prefixEnd, prefixRange } from '../base/keyRange';
import type { RangeRequest, RangeResult } from '../base/keyValue';
import type { KeyspaceReader } from './keyspaceReader';
import type { Span } from './spans';
import { clipSpansToRange } from './spans';

/**
 * Pairs the keys below two prefixes by what follows the prefix: `/shop/staging/web` is `/shop/web` in an environment at
 * `/shop/`.
 */
export interface PrefixMapping {
  readonly from: Uint8Array;
  readonly to: Uint8Array;
}

export function reversedMapping({ from, to }: PrefixMapping): PrefixMapping {
  return { from: to, to: from };
}

/**
 * Returns the key that a key is paired with; undefined for keys outside `from`, and if the pair would have an empty
 * name.
 */
export function mappedKey(key: Uint8Array, { from, to }: PrefixMapping): Uint8Array | undefined {
  const isMapped = startsWithBytes(key, from) && to.length + key.length > from.length;
  return isMapped ? concatBytes(to, key.subarray(from.length)) : undefined;
}

/** Returns the parts of the keyspace below `to` whose pairs are in some parts. */
export function mappedSpans(spans: readonly Span[], mapping: PrefixMapping): readonly Span[] {
  return spans.flatMap(span => sourceSpan(span, reversedMapping(mapping)) ?? []);
}

/** Returns a reader that shows the keys below `from` as if they were below `to`, and no others. */
export function mappedReader(source: KeyspaceReader, mapping: PrefixMapping): KeyspaceReader {
  const { isIncomplete, completeSince, etcdPrefixes } = source;
  return {
    etcdPrefixes,
    ...(isIncomplete !== undefined && { isIncomplete }),
    ...(completeSince !== undefined && { completeSince }),
    range: async (request, options) =>
      shownResult(request, await source.range(sourceRequest(request, mapping), options), mapping),
    ranges: async (requests, options) => {
      const results = await source.ranges(
        requests.map(request => sourceRequest(request, mapping)),
        options,
      );
      return results.map((result, index) => shownResult(requests[index] as RangeRequest, result, mapping));
    },
  };
}

function shownResult(request: RangeRequest, result: RangeResult, mapping: PrefixMapping): RangeResult {
  if (!sourceRange(request, mapping)) {
    return { ...result, keyValues: [], count: 0, more: false };
  }
  const keyValues = result.keyValues.flatMap(keyValue => {
    const name = mappedKey(keyValue.key, mapping);
    return name ? [{ ...keyValue, key: name }] : [];
  });
  return { ...result, keyValues };
}

/** If nothing is in the range, the request only returns the revision. */
function sourceRequest(request: RangeRequest, mapping: PrefixMapping): RangeRequest {
  const { key, rangeEnd, ...others } = request;
  return { ...others, ...(sourceRange(request, mapping) ?? { key: prefixRange(mapping.from).key, countOnly: true }) };
}

/** Returns what to read in the source; undefined if no key of the range is below `to`. */
function sourceRange({ key, rangeEnd }: KeyRange, mapping: PrefixMapping): KeyRange | undefined {
  if (rangeEnd) {
    return sourceSpan({ key, rangeEnd }, mapping);
  }
  const source = mappedKey(key, reversedMapping(mapping));
  return source && { key: source };
}

function sourceSpan(span: Span, { from, to }: PrefixMapping): Span | undefined {
  const below = prefixRange(to);
  const [part] = clipSpansToRange([below], span);
  if (!part) {
    return undefined;
  }
  const key = part.key.length > to.length ? concatBytes(from, part.key.subarray(to.length)) : prefixRange(from).key;
  if (equalBytes(part.rangeEnd, below.rangeEnd)) {
    return { key, rangeEnd: prefixEnd(from) };
  }
  const rangeEnd = concatBytes(from, part.rangeEnd.subarray(to.length));
  // Before the first key there is none. etcd would take this end for that of the keyspace.
  return equalBytes(rangeEnd, endOfKeyspace) ? undefined : { key, rangeEnd };
}
