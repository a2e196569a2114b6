import { type KeyRange, nextKey, prefixRange } from '../../../base/keyRange';
import type { KeyspaceReader } from '../../../keyspace/keyspaceReader';
import { type CountedSpan, cutSpan, cutSpanAfterFirst, type Span, spanBoundariesByByte } from '../../../keyspace/spans';

/** How often the largest part is split further. Each time takes two sequential reads. */
const maxRefinements = 2;

/**
 * Returns ranges that together cover all keys of a directory, split where the key names differ, for example by the
 * first letters of their namespaces. Prefers few reads over an even distribution, because each read waits for the
 * previous one and the network may be slow.
 *
 * @param wanted The number of places that is sufficient; usually there are more.
 * @throws any error of the reader.
 */
export async function placesBelow(
  reader: KeyspaceReader,
  directory: Uint8Array,
  wanted: number,
  signal?: AbortSignal,
): Promise<readonly KeyRange[]> {
  const context = { reader, signal };
  let parts = await countedParts(context, cutSpan(prefixRange(directory), spanBoundariesByByte(directory)));
  for (let refinement = 0; parts.length < wanted && refinement < maxRefinements; refinement++) {
    const [largest] = parts.toSorted((a, b) => b.count - a.count);
    if (!largest || largest.count <= wanted) {
      break;
    }
    const finer = await refined(context, largest);
    parts = parts.flatMap(part => (part === largest ? finer : [part]));
  }
  return parts.map(({ first, rangeEnd }) => ({ key: first, rangeEnd }));
}

interface Context {
  readonly reader: KeyspaceReader;
  readonly signal?: AbortSignal;
}

/** Splits a part at each byte that follows the common prefix of its keys. */
async function refined(context: Context, part: CountedSpan): Promise<readonly CountedSpan[]> {
  // The boundaries are derived from the first key, shortened byte by byte. The first key of the last nonempty piece
  // shows which prefix all keys share.
  const { first, rangeEnd } = part;
  const rest = await countedParts(context, cutSpanAfterFirst(part, nextKey(first)));
  const last = rest.at(-1);
  if (!last) {
    return [part];
  }
  const shared = first.subarray(0, sharedLength(first, last.first));
  return countedParts(context, cutSpan({ key: first, rangeEnd }, spanBoundariesByByte(shared)));
}

/** Returns the spans that contain keys, with their counts. */
async function countedParts({ reader, signal }: Context, spans: readonly Span[]): Promise<readonly CountedSpan[]> {
  const results = await reader.ranges(
    spans.map(span => ({ ...span, limit: 1, keysOnly: true })),
    { signal },
  );
  return spans.flatMap(({ rangeEnd }, index) => {
    const { keyValues = [], count = 0 } = results[index] ?? {};
    const [keyValue] = keyValues;
    return keyValue ? [{ first: keyValue.key, rangeEnd, count }] : [];
  });
}

function sharedLength(a: Uint8Array, b: Uint8Array): number {
  let length = 0;
  while (length < a.length && length < b.length && a[length] === b[length]) {
    length++;
  }
  return length;
}
