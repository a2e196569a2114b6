import { compareBytes } from '../../base/bytes';
import { EtcdscopeError, throwIfAborted } from '../../base/errors';
import { isBeforeRangeEnd } from '../../base/keyRange';
import type { KeyValue, RangeRequest, RangeResult } from '../../base/keyValue';
import type { KeyspaceReader } from '../keyspaceReader';
import { readRangesInBatches } from '../limitedReader';
import type { CountedSpan, Span } from '../spans';

/** The reader, revision and signal that all calls of one listing or walk share. */
export interface ReadContext {
  readonly reader: KeyspaceReader;
  /** Absent until the first response has reported it. */
  readonly revision?: bigint;
  readonly signal?: AbortSignal;
}

export interface CountedRead extends Span {
  readonly limit: number;
}

/**
 * Reads keys and counts of several ranges in one call, without values.
 * Checks that each response is one that a store can give, so that a wrong response never keeps a caller in an endless
 * loop.
 * @throws EtcdscopeError `call.failed` for keys that are out of order or out of range, or if there are more keys than
 * the count says; and whatever the reader throws.
 */
export async function readCounted(
  context: ReadContext,
  reads: readonly CountedRead[],
): Promise<readonly RangeResult[]> {
  const { reader, revision, signal } = context;
  throwIfAborted(signal);
  const requests = reads.map((read): RangeRequest => ({ ...read, keysOnly: true, revision }));
  const results = await readRangesInBatches(reader, requests, { signal });
  throwIfAborted(signal);
  for (const [index, result] of results.entries()) {
    checkCount(result, reads[index] as CountedRead);
  }
  return results;
}

/**
 * Returns the spans that have keys, each beginning at its first key.
 * @throws EtcdscopeError as {@link readCounted}.
 */
export async function countSpans(
  context: ReadContext,
  spans: readonly Span[],
): Promise<{ readonly counted: readonly CountedSpan[]; readonly revision: bigint }> {
  const results = await readCounted(
    context,
    spans.map(span => ({ ...span, limit: 1 })),
  );
  const counted = results.flatMap(({ keyValues: [first], count }, index): CountedSpan[] =>
    first ? [{ first: first.key, rangeEnd: (spans[index] as Span).rangeEnd, count }] : [],
  );
  return { counted, revision: context.revision ?? results[0]?.revision ?? 0n };
}

/**
 * Checks that keys and count of a response to a request with a limit agree. A walk ends when it has as many keys as
 * were counted, so it would miss the others if a count were too low.
 * @throws EtcdscopeError `call.failed` for a response that no store gives.
 */
export function checkCount({ keyValues, count, more }: RangeResult, span: Span): void {
  checkOrder(keyValues, span);
  const least = keyValues.length + (more ? 1 : 0);
  if (count < least || (count > 0 && keyValues.length === 0)) {
    throw new EtcdscopeError('call.failed', { reason: 'count does not fit the keys', count });
  }
}

/**
 * Checks that a range still has as many keys as at the beginning of a walk, which reads at one revision.
 * @throws EtcdscopeError `call.failed` for a response that no store gives.
 */
export function checkSameCount(result: Pick<RangeResult, 'count'> | undefined, count: number): void {
  if (result?.count !== count) {
    throw new EtcdscopeError('call.failed', { reason: 'counts of one revision contradict each other' });
  }
}

/**
 * Checks that keys are in order and within the requested range. Walks rely on this to continue and to end.
 * @throws EtcdscopeError `call.failed` for a response that no store gives.
 */
export function checkOrder(keyValues: readonly KeyValue[], { key, rangeEnd }: Span): void {
  let before: Uint8Array | undefined;
  for (const keyValue of keyValues) {
    const isInOrder = before ? compareBytes(before, keyValue.key) < 0 : compareBytes(key, keyValue.key) <= 0;
    if (!isInOrder) {
      throw outOfOrder();
    }
    before = keyValue.key;
  }
  if (before && !isBeforeRangeEnd(before, rangeEnd)) {
    throw outOfOrder();
  }
}

function outOfOrder(): EtcdscopeError {
  return new EtcdscopeError('call.failed', { reason: 'keys out of order or out of range' });
}
