/** Walks over many values, at one revision. */

import { compareBytes } from '../base/bytes';
import type { BatchLimits } from '../base/collections';
import { batchesOf } from '../base/collections';
import { hasCode } from '../base/errors';
import { yieldIfDue } from '../base/eventLoop';
import { isBeforeRangeEnd, nextKey } from '../base/keyRange';
import type { KeyValue, RangeRequest } from '../base/keyValue';
import { freeMemory } from '../base/memory';
import { PageSize } from './internal/pageSize';
import { RevisionWalk } from './internal/revisionWalk';
import type { KeyspaceReader } from './keyspaceReader';
import type { Span } from './spans';
import { disjointSpans, subtractSpans } from './spans';

export interface WalkValuesOptions extends Pick<RangeRequest, 'allowsMissingValues'> {
  /** True if values can share the memory of their page: for callers that do not keep them. */
  readonly sharesMemory?: boolean;
  /**
   * With `sharesMemory`: true if the caller is done with all values when it asks for the next page. They are empty
   * afterwards. Otherwise, V8 lets about 60 MB of responses pile up before it collects them.
   */
  readonly freesValues?: boolean;
  /** The revision to read at. Defaults to the current revision, which is then used for the whole walk. */
  readonly revision?: bigint;
  /** Omits the values. The pages contain more keys, each with its revisions and version. */
  readonly keysOnly?: boolean;
  /** Omits all keys with one of these prefixes. */
  readonly except?: readonly Uint8Array[];
  /**
   * Yields pages as they were read, up to 2 MiB: for callers that send requests for each page, or let the event loop
   * run themselves.
   */
  readonly wholePages?: boolean;
  readonly signal?: AbortSignal;
}

export interface ValuesPage {
  /** In key order. The first page at each revision is empty: it reports revision and total before any key is read. */
  readonly keyValues: readonly KeyValue[];
  readonly revision: bigint;
  /** The number of keys of this page and all previous ones. */
  readonly walked: number;
  /** The number of all keys of the walk, as far as it is known at this revision. */
  readonly total: number;
  /** The number of times that the walk had to change to a new revision. */
  readonly moves: number;
}

/**
 * The number of keys of a first page without values, which a user may be waiting for, and of later pages: 5 MB with
 * keys of 1 kB.
 */
const firstKeysWithoutValues = 1_000;
const maxKeysWithoutValues = 5_000;
const maxRetriesWithoutProgress = 3;
/**
 * What a caller works on at once. It can take 10 µs for each byte of a value, and the event loop has to wait for that:
 * a page of 2 MiB would block VS Code for many seconds.
 */
export const maxBytesOfTurn = 16 * 1024;
const workLimits: BatchLimits<KeyValue> = {
  maxItems: 1000,
  maxSize: maxBytesOfTurn,
  sizeOf: ({ key, value }) => key.length + value.length,
};

/** Yields a page in parts, and lets the event loop run between them if the caller takes long. */
export async function* splitValuesPage(
  page: readonly KeyValue[],
): AsyncGenerator<readonly KeyValue[], void, undefined> {
  for (const part of batchesOf(page, workLimits)) {
    await yieldIfDue();
    yield part;
  }
}

/**
 * Yields all keys and values that begin with one of the prefixes, in key order and each once. Reads ahead
 * while the caller processes a page: about 4 MiB from a near source, and up to 32 MiB from a distant one (see `Pace`).
 * The event loop runs while the caller processes the parts of a page.
 *
 * The walk stays at one revision. If it is compacted in the meantime and the caller did not request it, the walk
 * continues after the last key at the current revision.
 * @throws EtcdscopeError `revision.compacted` for a requested revision, `call.failed` for a response that no store
 * gives, and whatever the reader throws.
 */
export function walkValues(
  reader: KeyspaceReader,
  prefixes: readonly Uint8Array[],
  options: WalkValuesOptions = {},
): AsyncGenerator<ValuesPage, void, undefined> {
  return walkSpans(reader, disjointSpans(prefixes), options);
}

/** Like {@link walkValues}, for disjoint spans in key order. */
export async function* walkSpans(
  reader: KeyspaceReader,
  whole: readonly Span[],
  options: WalkValuesOptions = {},
): AsyncGenerator<ValuesPage, void, undefined> {
  const size = options.keysOnly ? new PageSize(maxKeysWithoutValues, firstKeysWithoutValues) : new PageSize();
  let spans = subtractSpans(whole, disjointSpans(options.except ?? []));
  let walked = 0;
  let moves = 0;
  let retriesWithoutProgress = 0;
  for (;;) {
    let walk: RevisionWalk | undefined;
    try {
      walk = await RevisionWalk.start({ reader, ...options }, spans, size);
      const total = walked + walk.count;
      yield { keyValues: [], revision: walk.revision, walked, total, moves };
      for await (const { keyValues, memory } of walk.pages()) {
        retriesWithoutProgress = 0;
        spans = spansBehind(spans, (keyValues.at(-1) as KeyValue).key);
        for await (const part of options.wholePages ? [keyValues] : splitValuesPage(keyValues)) {
          walked += part.length;
          yield { keyValues: part, revision: walk.revision, walked, total, moves };
        }
        if (options.freesValues && memory) {
          freeMemory(memory);
        }
      }
      return;
    } catch (error) {
      const mayMove = options.revision === undefined && hasCode(error, 'revision.compacted');
      if (!mayMove || ++retriesWithoutProgress > maxRetriesWithoutProgress) {
        throw error;
      }
      moves++;
    } finally {
      walk?.close();
    }
  }
}

/** Returns the parts of ascending spans after a key. */
function spansBehind(spans: readonly Span[], key: Uint8Array): readonly Span[] {
  const from = nextKey(key);
  return spans
    .filter(span => isBeforeRangeEnd(from, span.rangeEnd))
    .map(span => (compareBytes(span.key, from) < 0 ? { key: from, rangeEnd: span.rangeEnd } : span));
}
