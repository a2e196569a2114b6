import { emptyBytes } from '../base/bytes';
import { firstNotBefore } from '../base/collections';
import type { KeyValue, RangeRequest, RangeResult } from '../base/keyValue';
import { findInSorted } from './copyKeyspace';
import type { DatedPage } from './keyCache';
import type { KeyspaceReader } from './keyspaceReader';

const unknown = { value: emptyBytes, createRevision: 0n, modRevision: 0n, version: 0n, lease: 0n };

/**
 * Returns a reader that lists and counts cached keys without a request. It has neither values nor revisions.
 * @param pages In key order, without gaps.
 */
export function cachedReader(
  pages: readonly DatedPage[],
  { etcdPrefixes }: Pick<KeyspaceReader, 'etcdPrefixes'>,
): KeyspaceReader {
  const starts = [0];
  for (const { page } of pages) {
    starts.push((starts.at(-1) as number) + page.count);
  }
  const total = starts.at(-1) as number;
  const keyAt = (index: number) => {
    const at = firstNotBefore(each => (starts[each + 1] as number) <= index, pages.length);
    return (pages[at] as DatedPage).page.keyAt(index - (starts[at] as number));
  };
  const answer = (request: RangeRequest): RangeResult => {
    const { from, length, ...counted } = findInSorted(request, keyAt, total);
    const keyValues = Array.from({ length }, (_, index): KeyValue => ({ ...unknown, key: keyAt(from + index) }));
    return { keyValues, ...counted, revision: 1n };
  };
  return { etcdPrefixes, range: async request => answer(request), ranges: async requests => requests.map(answer) };
}
