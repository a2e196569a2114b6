import { type KeyspaceReader, maxRangesTogether } from '#core/keyspace/keyspaceReader';
import type { ReadAtOptions } from '#core/keyspace/readKey';
import type { Reference } from '#core/kubernetes/references';

export interface FoundReference {
  readonly reference: Reference;
  /** The first of its keys that exists; absent if none exists. */
  readonly key?: Uint8Array;
}

/**
 * Checks which keys of references exist, in a single call. References beyond the maximum number of ranges in a call are
 * omitted.
 * @throws what the reader throws.
 */
export async function lookUpReferences(
  reader: KeyspaceReader,
  references: readonly Reference[],
  { revision, signal }: ReadAtOptions = {},
): Promise<readonly FoundReference[]> {
  const asked: Reference[] = [];
  let count = 0;
  for (const reference of references) {
    count += reference.keys.length;
    if (count > maxRangesTogether) {
      break;
    }
    asked.push(reference);
  }
  const requests = asked.flatMap(({ keys }) =>
    keys.map(key => ({ key, countOnly: true, ...(revision !== undefined && { revision }) })),
  );
  const answers = requests.length === 0 ? [] : await reader.ranges(requests, { signal });
  let at = 0;
  return asked.map(reference => {
    const first = at;
    at += reference.keys.length;
    const key = reference.keys.find((_, index) => (answers[first + index]?.count ?? 0) > 0);
    return { reference, ...(key && { key }) };
  });
}
