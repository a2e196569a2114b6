import { EtcdscopeError } from '../../base/errors';
import { nextKey } from '../../base/keyRange';
import type { KeyValue, RangeRequest } from '../../base/keyValue';
import type { KeyspaceReader } from '../keyspaceReader';
import type { Span } from '../spans';
import { checkOrder } from './countedRead';

export interface SpanStreamOptions extends Pick<RangeRequest, 'revision' | 'keysOnly' | 'sharesMemory'> {
  /** The number of keys in the span, at that revision. */
  readonly count: number;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Reads a span in one request, which takes a third of the time that pages take. Can end early, see
 * `KeyspaceReader.stream`.
 */
export class SpanStream {
  private readonly closing = new AbortController();
  private readonly parts: AsyncIterator<readonly KeyValue[]> | undefined;
  private remaining: number;

  constructor(
    reader: KeyspaceReader,
    private span: Span,
    { count, signal, ...request }: SpanStreamOptions,
  ) {
    this.remaining = count;
    const ending = signal ? AbortSignal.any([signal, this.closing.signal]) : this.closing.signal;
    this.parts = reader.stream?.({ ...span, ...request }, { signal: ending })[Symbol.asyncIterator]();
  }

  /**
   * Returns the next keys, in key order. Undefined after the last, or if the stream has ended early.
   * @throws EtcdscopeError `call.failed` for a response that no store gives.
   */
  async next(): Promise<readonly KeyValue[] | undefined> {
    const { value: part } = (await this.parts?.next()) ?? {};
    const last = part?.at(-1);
    if (!part || !last) {
      return undefined;
    }
    checkOrder(part, this.span);
    this.remaining -= part.length;
    if (this.remaining < 0) {
      throw new EtcdscopeError('call.failed', { reason: 'more keys than were counted' });
    }
    this.span = { key: nextKey(last.key), rangeEnd: this.span.rangeEnd };
    return part;
  }

  close(): void {
    this.closing.abort();
    void this.parts?.return?.();
  }
}
