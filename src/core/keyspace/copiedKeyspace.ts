import { compareBytes, emptyBytes } from '../base/bytes';
import { firstNotBefore } from '../base/collections';
import {
  type CallOptions,
  type KeyValue,
  nextKey,
  prefixRange,
  type RangeRequest,
  type RangeResult,
} from '../base/keyValue';
import { checkOrder, checkSameCount } from './countedRead';
import type { KeyspaceReader } from './keyspaceReader';
import { isBelow } from './partition';

/**
 * Reads all keys in one request, and returns a reader that answers from that copy. Only requests for other revisions still reach the
 * source. The caller must know that the keyspace is small.
 * @throws EtcdscopeError `call.failed` for a response that no store gives, and whatever the source throws.
 */
export async function copyKeyspace(source: KeyspaceReader, options: CallOptions): Promise<KeyspaceReader> {
  const everything = prefixRange(emptyBytes);
  const copy = await source.range({ ...everything, sharesMemory: true }, options);
  const { keyValues, revision } = copy;
  checkOrder(keyValues, everything);
  checkSameCount(copy, keyValues.length);
  const keyAt = (index: number) => (keyValues[index] as KeyValue).key;
  const isCopied = (request: RangeRequest) =>
    (request.revision ?? revision) === revision && request.minModRevision === undefined;
  const answer = (request: RangeRequest): RangeResult => {
    const { from, length, ...counted } = findInSorted(request, keyAt, keyValues.length);
    const found = keyValues.slice(from, from + length);
    return {
      ...counted,
      revision,
      keyValues: request.keysOnly ? found.map(each => ({ ...each, value: emptyBytes })) : found,
    };
  };
  return {
    etcdPrefixes: source.etcdPrefixes,
    range: async (request, given) => (isCopied(request) ? answer(request) : source.range(request, given)),
    ranges: async (requests, given) =>
      requests.every(isCopied) ? requests.map(answer) : source.ranges(requests, given),
  };
}

/** Returns which of some sorted keys answer a request: `length` of them, beginning at the index `from`. */
export function findInSorted(
  { key, rangeEnd = nextKey(key), limit, countOnly }: RangeRequest,
  keyAt: (index: number) => Uint8Array,
  total: number,
) {
  const from = firstNotBefore(index => compareBytes(keyAt(index), key) < 0, total);
  const count = firstNotBefore(index => isBelow(keyAt(index), rangeEnd), total, from) - from;
  const length = countOnly ? 0 : Math.min(count, limit || count);
  return { from, length, count, more: !countOnly && length < count };
}
