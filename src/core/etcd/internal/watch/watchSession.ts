import { setImmediate as othersRun } from 'node:timers/promises';
import { onAbort } from '../../../base/abortSignals';
import { EtcdscopeError, hasCode } from '../../../base/errors';
import { laterRevision } from '../../../base/keyValue';
import type { WatchOptions, WatchUpdate } from '../../watchKeys';
import type { Cluster } from '../cluster';
import type { ResponseHeader } from '../header';
import { rangeMethod } from '../keyValueMessages';
import { translateUnreadable, translateWords } from '../translateError';
import { type WatchAnswer, WatchResponseReader, watchIdOfAll } from './watchMessages';
import { WatchPosition } from './watchPosition';
import { WatchStream } from './watchStream';

export interface WatchTimeouts {
  /**
   * The time without a message, in milliseconds, after which the member is asked for one, and then the time to wait for
   * its response.
   */
  readonly silent: number;
  /** The time, in milliseconds, that the member then has to return its status. */
  readonly answer: number;
  /** The timeout of a call to the cluster, in milliseconds. */
  readonly call: number;
}

/** A batch is complete when it has about this many updates, or when this many bytes were read for it. */
const maxInBatch = 1000;
const maxBytesInBatch = 256 * 1024;

/** The time, in milliseconds, after which the watch yields to other tasks of the process. */
const turnMilliseconds = 10;

/**
 * The maximum number of revisions to replay with the previous state of the keys, if only recent events require it:
 * about as many as a server sends in two responses (etcd-io/etcd, server/storage/mvcc/watchable_store.go,
 * watchBatchMaxRevs).
 */
const maxReplayedWithPrevious = 2000n;

/** A stream and the current position in it. */
interface Reading {
  readonly stream: WatchStream;
  /** The response that is currently being read. */
  response?: WatchResponseReader;
  /** An error that occurred while there were still updates to deliver. */
  failure?: unknown;
  isProgressReliable: boolean;
}

/** The state of a watch across all its streams. */
export class WatchSession {
  private readonly position: WatchPosition;
  /** True if the watch signed in again since the last stream that the server accepted. */
  private hasSignedInAgain = false;
  /**
   * True if the stream was denied, and only a new token shows whether the user lacks the permission. This is not
   * reported.
   */
  private isDenialDoubted = false;
  /** Set only on request, or after a response was too large: fragments take the server a long time. */
  private isFragmented: boolean;
  /** True if the stream must replay history and has not returned any of it yet. */
  private isBehind = false;
  /**
   * The revision up to which events are read without the previous state of their keys, although recent events must have
   * it.
   */
  private bareUntil: bigint | undefined;
  /**
   * True during the change from one working stream to another, to start or stop reading previous states. This is not
   * reported.
   */
  private isChangingStreams = false;

  constructor(
    private readonly cluster: Cluster,
    private readonly options: WatchOptions,
    private readonly timeouts: WatchTimeouts,
  ) {
    this.position = new WatchPosition(options.startRevision);
    this.isFragmented = options.isFragmented ?? false;
  }

  /** Yields the updates from one member. Ends only with an error, or without one when the signal fires. */
  async *follow(member: number): AsyncGenerator<readonly WatchUpdate[], void, undefined> {
    this.bareUntil = undefined;
    this.isChangingStreams = false;
    while (!this.options.signal?.aborted) {
      yield* this.followStream(member);
    }
  }

  /** Ends like {@link follow}, and also when a new stream must continue. */
  private async *followStream(member: number): AsyncGenerator<readonly WatchUpdate[], void, undefined> {
    const { signal, previous } = this.options;
    this.position.begin();
    this.isBehind = false;
    const stream = await WatchStream.open(this.cluster, member, {
      ...this.options,
      startRevision: this.position.startRevision,
      previous: previous === 'recent' ? this.bareUntil === undefined : previous === true,
      isFragmented: this.isFragmented,
      silentMilliseconds: this.timeouts.silent,
      answerMilliseconds: this.timeouts.answer,
    });
    const forget = onAbort(signal, () => stream.fail(new EtcdscopeError('cancelled')));
    const reading: Reading = { stream, isProgressReliable: false };
    void stream.isProgressReliable().then(isReliable => {
      reading.isProgressReliable = isReliable;
    });
    try {
      let turnEnd = performance.now() + turnMilliseconds;
      while (!signal?.aborted) {
        yield await this.nextBatch(reading);
        if (this.hasToChangeStreams()) {
          return;
        }
        if (performance.now() > turnEnd) {
          await othersRun();
          turnEnd = performance.now() + turnMilliseconds;
        }
      }
    } finally {
      forget();
      stream.close();
    }
  }

  /** Processes the error that ended a stream. Returns true if the next stream can start without a delay. */
  canContinueImmediately(error: unknown): boolean {
    if (this.isDenialDoubted) {
      this.isDenialDoubted = false;
      return true;
    }
    const isTooLarge = hasCode(error, 'message.tooLarge') && !this.isFragmented;
    // A connection that breaks before its first large response is complete may break there every time.
    this.isFragmented ||= isTooLarge || this.isBehind;
    return isTooLarge;
  }

  /** Returns the next batch: from many messages if they are small, or from a part of a large one. */
  private async nextBatch(reading: Reading): Promise<readonly WatchUpdate[]> {
    const updates: WatchUpdate[] = [];
    try {
      while (updates.length < maxInBatch) {
        const response = takeResponse(reading);
        if (!response) {
          if (updates.length > 0) {
            return updates;
          }
          const { completeRevision } = this.position;
          if (reading.stream.takeSignOfLife() && completeRevision !== undefined) {
            return [{ type: 'progress', revision: completeRevision, isBusy: true }];
          }
          await reading.stream.untilWaiting();
        } else if (response.hasEvents) {
          const isLarge = this.readEvents(response, reading.stream, updates);
          if (isLarge) {
            return updates;
          }
        } else {
          const update = await this.readAnswer(response.answer, reading);
          if (update) {
            updates.push(update);
          }
        }
      }
    } catch (error) {
      if (updates.length === 0) {
        throw error;
      }
      // Deliver the updates that arrived before the stream ended, then its error.
      reading.failure = error;
    }
    return updates;
  }

  /** @returns true if the batch is complete because of the bytes that were read for it. */
  private readEvents(response: WatchResponseReader, stream: WatchStream, updates: WatchUpdate[]): boolean {
    const events = wellFormed(stream, () => response.read(maxInBatch, maxBytesInBatch));
    const isPart = response.answer.hasMoreFragments || !response.isAtEnd;
    for (const event of this.position.accept(events, isPart)) {
      updates.push(event);
    }
    this.cluster.history.reached(events.at(-1)?.modRevision ?? 0n);
    this.isBehind = false;
    return updates.length > 0 && !response.isAtEnd;
  }

  /** Returns the update for the consumer, if there is one. */
  private async readAnswer(
    answer: WatchAnswer,
    { stream, isProgressReliable }: Reading,
  ): Promise<WatchUpdate | undefined> {
    const { revision } = answer.header;
    if (answer.isCanceled) {
      throw await this.explainCancel(answer, stream);
    }
    if (answer.isCreated) {
      await this.checkHistory(answer.header);
      this.hasSignedInAgain = false;
      this.position.created(revision);
      const isContinued = this.isChangingStreams;
      this.begin(revision);
      if (isContinued) {
        return undefined;
      }
      return {
        type: 'live',
        revision: laterRevision(revision, this.position.completeRevision ?? 0n),
        endpoint: stream.endpoint,
      };
    }
    this.isBehind = false;
    if (this.options.isProgressEarly) {
      return { type: 'progress', revision: laterRevision(revision, this.position.completeRevision ?? 0n) };
    }
    // The progress notifications that a server sends on its own have always been reliable.
    if (isProgressReliable || answer.watchId !== watchIdOfAll) {
      this.position.progressed(revision);
    }
    return { type: 'progress', revision: this.position.completeRevision ?? revision };
  }

  /** Called when a server at this revision begins to send. */
  private begin(revision: bigint): void {
    const startRevision = this.position.startRevision ?? 0n;
    this.isBehind = startRevision <= revision;
    const isFarBehind = revision - startRevision >= maxReplayedWithPrevious;
    this.isChangingStreams = this.options.previous === 'recent' && this.bareUntil === undefined && isFarBehind;
    if (this.isChangingStreams) {
      this.bareUntil = revision;
    }
  }

  /** Returns true if a new stream must continue, with or without the previous state of the keys. */
  private hasToChangeStreams(): boolean {
    if (this.bareUntil !== undefined && (this.position.completeRevision ?? 0n) >= this.bareUntil) {
      this.bareUntil = undefined;
      this.isChangingStreams = true;
    }
    return this.isChangingStreams;
  }

  /**
   * After a restore, a watch would wait forever for a revision of the old history. The member that responds may only
   * lag behind the others, so the history is checked with a response that a quorum agrees on.
   */
  private async checkHistory(header: ResponseHeader): Promise<void> {
    const isUpToDate = this.cluster.history.isReachedBy(header);
    const { key, signal } = this.options;
    const settings = { timeoutMilliseconds: this.timeouts.call, signal };
    const agreement = this.cluster.call(rangeMethod, { key, countOnly: true }, settings);
    if (isUpToDate) {
      // If the history has ended nevertheless, this stream ends with it.
      agreement.catch(() => undefined);
    } else {
      await agreement;
    }
  }

  private async explainCancel(answer: WatchAnswer, { endpoint, token }: WatchStream): Promise<EtcdscopeError> {
    const revision = this.position.startRevision;
    if (answer.compactRevision > 0n) {
      return new EtcdscopeError('revision.compacted', { endpoint, revision, compactRevision: answer.compactRevision });
    }
    const error = translateWords(answer.cancelReason, { endpoint, revision });
    if (token === undefined || this.hasSignedInAgain || !isRefusal(error)) {
      return error;
    }
    this.hasSignedInAgain = true;
    await this.cluster.authentication.forget(token);
    // etcd 3.4 reports an unknown token as a lack of permission (etcdserver/api/v3rpc/watch.go).
    this.isDenialDoubted = error.code === 'auth.permissionDenied';
    return this.isDenialDoubted
      ? error
      : new EtcdscopeError('auth.tokenExpired', { endpoint, revision }, { cause: error });
  }
}

/** Returns the next response that is not completely read, if there is one. */
function takeResponse(reading: Reading): WatchResponseReader | undefined {
  if (reading.failure !== undefined) {
    throw reading.failure;
  }
  if (!reading.response?.hasEvents || reading.response.isAtEnd) {
    const message = reading.stream.take();
    reading.response = message && wellFormed(reading.stream, () => new WatchResponseReader(message));
  }
  return reading.response;
}

function wellFormed<T>({ endpoint }: WatchStream, read: () => T): T {
  try {
    return read();
  } catch (cause) {
    throw translateUnreadable(cause, { endpoint });
  }
}

function isRefusal(error: EtcdscopeError): boolean {
  return hasCode(error, 'auth.permissionDenied', 'auth.tokenExpired', 'auth.required');
}
