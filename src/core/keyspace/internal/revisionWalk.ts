import { sumOf } from '../../base/collections';
import { EtcdscopeError, hasCode, throwIfAborted } from '../../base/errors';
import { nextKey } from '../../base/keyRange';
import type { CallOptions, KeyValue, RangeRequest, RangeResult } from '../../base/keyValue';
import type { KeyspaceReader } from '../keyspaceReader';
import { readRangesInBatches } from '../limitedReader';
import { cutBetweenNames, type Span } from '../spans';
import { checkCount, checkSameCount, readCounted } from './countedRead';
import { Pace } from './pace';
import { type PageSize, probePageSize } from './pageSize';
import { SpanStream } from './spanStream';

export interface WalkContext
  extends Pick<RangeRequest, 'revision' | 'keysOnly' | 'sharesMemory' | 'allowsMissingValues'>,
    CallOptions {
  readonly reader: KeyspaceReader;
}

type Page = Pick<RangeResult, 'keyValues' | 'memory'>;

/** Keys that have not been read yet. */
interface Rest extends Span {
  readonly count: number;
  /** The key before the range, if a part of the original range was already read. */
  readonly behind?: Uint8Array;
  /** Its first key, if it can be cut before any page is read, for which the server would count it once more. */
  readonly first?: Uint8Array;
  /**
   * The end of its first few keys. They show the size of its values, without the server counting the whole range for
   * that.
   */
  readonly probe?: Pick<Rest, 'rangeEnd' | 'count'> | undefined;
}

/** A range whose pages are read one after the other, because each begins after the last key of the one before. */
interface Lane {
  rest: Rest;
  readonly size: PageSize;
  /** The pages that wait for the caller. */
  readonly pages: (Page & { readonly bytes: number })[];
  isReading?: boolean;
  stream?: SpanStream | undefined;
  /** It is thrown when the caller has had all keys before it. */
  failure?: { readonly error: unknown };
}

/**
 * For each page, the server counts the remaining keys of its range, which took etcd 3.5.30 0.8 µs a key. Ranges with
 * more pages than this are cut first.
 */
const maxPagesOfLane = 4;
/**
 * Before 3.7, etcd loads the values even if it omits them. They are assumed to have the size of an object of
 * Kubernetes.
 */
const omittedValueBytes = 2048;
/** What a key takes in memory beside its value. */
const bytesOfKey = 256;

/** Reads several ranges at once, at one revision, and returns their pages in key order. */
export class RevisionWalk {
  /** In key order. */
  private readonly lanes: Lane[];
  private readonly pace = new Pace();
  private readonly closing = new AbortController();
  private readonly context: WalkContext;
  private readonly forgetSignal: () => void;
  /** The bytes of the waiting pages, and those that the running requests are expected to return. */
  private heldBytes = 0;
  private requests = 0;
  private canStream = true;
  private wake = () => {};
  readonly count: number;

  /** @param latestSize That of the last page, from which further lanes start. */
  private constructor(
    context: WalkContext,
    readonly revision: bigint,
    rests: readonly Rest[],
    private latestSize: PageSize,
  ) {
    this.context = { ...context, revision, signal: this.closing.signal };
    const close = () => this.close();
    context.signal?.addEventListener('abort', close);
    this.forgetSignal = () => context.signal?.removeEventListener('abort', close);
    this.count = rests.reduce((sum, rest) => sum + rest.count, 0);
    this.lanes = rests
      .filter(({ count }) => count > 0)
      .map((rest, index) => (index === 0 ? { rest, size: latestSize, pages: [] } : this.newLane(rest)));
  }

  /** @param spans Disjoint, and in key order. */
  static async start(context: WalkContext, spans: readonly Span[], size: PageSize): Promise<RevisionWalk> {
    const { reader, signal, revision } = context;
    const [only] = spans;
    throwIfAborted(signal);
    // The server counts the whole range for its first page anyway. For a million keys, that takes longer than the page.
    const page = only && spans.length === 1 ? await readPage(context, only, size) : undefined;
    const counting = spans.map(span => ({ ...span, countOnly: true, revision }));
    const results = page ? [page] : await readRangesInBatches(reader, counting, { signal });
    throwIfAborted(signal);
    const rests = spans.map((span, index) => ({ ...span, count: results[index]?.count ?? 0 }));
    const walk = new RevisionWalk(context, revision ?? results[0]?.revision ?? 0n, rests, size);
    const [lane] = walk.lanes;
    if (page && lane) {
      walk.keep(lane, page);
    }
    return walk;
  }

  /** Yields pages that are not empty. */
  async *pages(): AsyncGenerator<Page, void, undefined> {
    for (let [lane] = this.lanes; lane; [lane] = this.lanes) {
      throwIfAborted(this.closing.signal);
      const page = lane.pages.shift();
      this.heldBytes -= page?.bytes ?? 0;
      this.readAhead();
      if (page) {
        yield page;
      } else if (lane.failure) {
        throw lane.failure.error;
      } else if (lane.isReading || lane.rest.count > 0) {
        await new Promise<void>(resolve => {
          this.wake = resolve;
        });
      } else {
        this.lanes.shift();
      }
    }
  }

  /** Ends the requests that are no longer needed. */
  close(): void {
    this.forgetSignal();
    this.closing.abort();
    for (const { stream } of this.lanes) {
      stream?.close();
    }
    this.wake();
  }

  private newLane(rest: Rest): Lane {
    return { rest, size: this.context.keysOnly ? this.latestSize : this.latestSize.forOtherRange(), pages: [] };
  }

  /** Sends the next request of the nearest lanes, as far as the pace permits. */
  private readAhead(): void {
    const { pace } = this;
    let bytesBefore = 0;
    for (const lane of this.lanes) {
      const { rest, size, pages } = lane;
      if (bytesBefore >= pace.bytes || this.requests >= pace.requests || lane.failure || this.closing.signal.aborted) {
        return;
      }
      bytesBefore += pages.reduce((sum, { bytes }) => sum + bytes, 0);
      if (rest.count > 0 && !lane.isReading) {
        const bytes = this.estimateBytes(lane, Math.min(rest.count, size.limit));
        // Later pages that fill the bound must not block the one that the caller needs next.
        if (bytesBefore > 0 && this.heldBytes + bytes > pace.bytes) {
          return;
        }
        void this.advance(lane, bytes);
      }
      bytesBefore += this.estimateBytes(lane, rest.count);
    }
  }

  private estimateBytes({ size }: Lane, keys: number): number {
    return keys * (bytesOfKey + (this.context.keysOnly ? omittedValueBytes : Math.ceil(size.valueBytes)));
  }

  private async advance(lane: Lane, expectedBytes: number): Promise<void> {
    lane.isReading = true;
    this.requests++;
    this.heldBytes += expectedBytes;
    await this.readOrCut(lane).catch((error: unknown) => {
      lane.failure = { error };
    });
    lane.isReading = false;
    this.requests--;
    this.heldBytes -= expectedBytes;
    this.readAhead();
    this.wake();
  }

  private async readOrCut(lane: Lane): Promise<void> {
    const { rest, size } = lane;
    const known = rest.behind ?? rest.first;
    const isLong = known !== undefined && rest.count > maxPagesOfLane * (size.isKnown ? size.limit : size.max);
    if ((lane.stream || (isLong && this.canStream)) && (await this.readStream(lane))) {
      return;
    }
    const started = performance.now();
    if (isLong) {
      await this.cut(lane, known);
      this.pace.learn(0, started);
    } else {
      const asked = size.isKnown || this.context.keysOnly ? rest : { ...rest, ...rest.probe };
      const page = await readPage(this.context, asked, size);
      checkSameCount(page, asked.count);
      this.pace.learn(this.keep(lane, page), started);
    }
  }

  /** Returns the bytes of the page. */
  private keep(lane: Lane, { keyValues, memory }: Page): number {
    const { rangeEnd, count } = lane.rest;
    const { key: last } = keyValues.at(-1) as KeyValue;
    const bytes = keyValues.reduce((sum, { key, value }) => sum + key.length + value.length + bytesOfKey, 0);
    lane.rest = { key: nextKey(last), rangeEnd, count: count - keyValues.length, behind: last };
    lane.pages.push({ keyValues, memory, bytes });
    this.heldBytes += bytes;
    this.latestSize = lane.size;
    return bytes;
  }

  /** Returns false if the source cannot stream, or has stopped in the middle. The rest is then read in pages. */
  private async readStream(lane: Lane): Promise<boolean> {
    const { reader, signal, keysOnly, sharesMemory, revision } = this.context;
    const { key, rangeEnd, count } = lane.rest;
    lane.stream ??= new SpanStream(reader, { key, rangeEnd }, { count, revision, keysOnly, sharesMemory, signal });
    const keyValues = await lane.stream.next();
    if (keyValues?.length === count) {
      // Fails if there are more keys than were counted.
      await lane.stream.next();
    }
    if (!keyValues || keyValues.length === count) {
      lane.stream.close();
      lane.stream = undefined;
    }
    this.canStream &&= keyValues !== undefined;
    if (keyValues) {
      this.keep(lane, { keyValues });
    }
    return keyValues !== undefined;
  }

  /** Moves the rest of a lane into several new ones. @param known The key before it, or its first one. */
  private async cut(lane: Lane, known: Uint8Array): Promise<void> {
    const { key, rangeEnd, count, behind } = lane.rest;
    // As many pieces as for a large range.
    const pieces = cutBetweenNames({ first: known, rangeEnd, count: Number.POSITIVE_INFINITY }, key);
    const peeked = this.context.keysOnly ? 1 : probePageSize;
    const results = await readCounted(
      this.context,
      pieces.map(piece => ({ ...piece, limit: peeked })),
    );
    checkSameCount({ count: sumOf(results, piece => piece.count) }, count);
    const rests = results.flatMap(({ keyValues, count: own }, index): readonly Rest[] => {
      const first = keyValues[0]?.key;
      const last = keyValues.at(-1)?.key;
      if (!first || !last) {
        return [];
      }
      // Cuts that follow each other without a page must halve the range, so that keys cannot be chosen to make them
      // endless.
      const canCut = behind !== undefined || own <= count / 2;
      const probe = { rangeEnd: nextKey(last), count: keyValues.length };
      return [{ ...(pieces[index] as Span), key: first, count: own, probe, ...(canCut && { first }) }];
    });
    const { limit } = lane.size.isKnown ? lane.size : this.latestSize;
    const lanes = joined(rests, (maxPagesOfLane / 2) * limit).map(rest => this.newLane(rest));
    this.lanes.splice(this.lanes.indexOf(lane) + 1, 0, ...lanes);
    lane.rest = { ...lane.rest, count: 0 };
  }
}

/** Joins neighbors up to a number of keys, because each range costs a round trip. No key is between them. */
function joined(rests: readonly Rest[], max: number): Rest[] {
  const all: Rest[] = [];
  for (const rest of rests) {
    const last = all.at(-1);
    if (last && last.count + rest.count <= max) {
      const probe =
        last.count < probePageSize && rest.probe ? { ...rest.probe, count: last.count + rest.probe.count } : last.probe;
      all[all.length - 1] = { key: last.key, probe, rangeEnd: rest.rangeEnd, count: last.count + rest.count };
    } else {
      all.push(rest);
    }
  }
  return all;
}

/** Reads the first keys of a span. The count is that of the whole span. */
async function readPage(
  { reader, signal, revision, ...context }: WalkContext,
  span: Span,
  size: PageSize,
): Promise<RangeResult> {
  const { key, rangeEnd } = span;
  const { keysOnly, sharesMemory, allowsMissingValues } = context;
  for (;;) {
    const { limit } = size;
    try {
      const request = { key, rangeEnd, limit, revision, keysOnly, sharesMemory, allowsMissingValues };
      const result = await reader.range(request, { signal });
      const { keyValues } = result;
      checkCount(result, span);
      if (keyValues.length > limit) {
        throw new EtcdscopeError('call.failed', { reason: 'more keys than were asked for' });
      }
      size.learn(
        keyValues.length,
        keyValues.reduce((sum, { value }) => sum + value.length, 0),
      );
      return result;
    } catch (error) {
      if (!hasCode(error, 'message.tooLarge') || !size.shrink(limit)) {
        throw error;
      }
    }
  }
}
