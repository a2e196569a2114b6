/** A copy of all keys in memory, which answers like the keyspace. */

import { compareBytes, emptyBytes } from '../base/bytes';
import { firstNotBefore, sumOf } from '../base/collections';
import { isBeforeRangeEnd, nextKey, prefixRange } from '../base/keyRange';
import type { CallOptions, KeyValue, RangeRequest, RangeResult } from '../base/keyValue';
import { checkOrder, checkSameCount } from './internal/countedRead';
import type { KeyspaceReader } from './keyspaceReader';
import { walkSpans } from './walkValues';

/** A health check reads this much anyway, and an API server lists as much at each start. */
const maxBytes = 32 * 1024 * 1024;
/** More objects of Kubernetes than this do not fit. */
const maxKeys = 12_000;
const everything = prefixRange(emptyBytes);

/**
 * No copy reaches it. It marks the request in the log of a slow member, so that a diagnosis does not blame a client for
 * it.
 */
export const copyRequestLimit = 1_000_000_007;

type Copy = Pick<RangeResult, 'keyValues' | 'revision'>;

/**
 * Reads all keys, and returns a reader that answers from that copy. Only requests for other revisions still reach the
 * source.
 * @param bytesInUse Of the database, including its history.
 * @returns undefined for a keyspace of more than about 32 MiB.
 * @throws EtcdscopeError `call.failed` for a response that no store gives, and whatever the source throws.
 */
export async function copyKeyspace(
  source: KeyspaceReader,
  bytesInUse: bigint,
  options: CallOptions,
): Promise<KeyspaceReader | undefined> {
  const copy = await (bytesInUse <= maxBytes ? readAtOnce : readInPages)(source, options);
  return copy && readerOfCopy(copy, source);
}

async function readAtOnce(source: KeyspaceReader, options: CallOptions): Promise<Copy> {
  const copy = await source.range({ ...everything, limit: copyRequestLimit, sharesMemory: true }, options);
  checkOrder(copy.keyValues, everything);
  checkSameCount(copy, copy.keyValues.length);
  return copy;
}

/** In a busy cluster, most of the database is history, so only reading shows the size of the values. */
async function readInPages(source: KeyspaceReader, options: CallOptions): Promise<Copy | undefined> {
  const { count, revision } = await source.range({ ...everything, countOnly: true }, options);
  if (count > maxKeys) {
    return undefined;
  }
  const keyValues: KeyValue[] = [];
  let bytes = 0;
  for await (const page of walkSpans(source, [everything], { ...options, revision, sharesMemory: true })) {
    keyValues.push(...page.keyValues);
    bytes += sumOf(page.keyValues, ({ key, value }) => key.length + value.length);
    if (bytes > maxBytes || keyValues.length > maxKeys) {
      return undefined;
    }
  }
  return { keyValues, revision };
}

function readerOfCopy({ keyValues, revision }: Copy, source: KeyspaceReader): KeyspaceReader {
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
  const count = firstNotBefore(index => isBeforeRangeEnd(keyAt(index), rangeEnd), total, from) - from;
  const length = countOnly ? 0 : Math.min(count, limit || count);
  return { from, length, count, more: !countOnly && length < count };
}
