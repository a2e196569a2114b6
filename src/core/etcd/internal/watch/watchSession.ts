import { setImmediate as othersRun } from 'node:timers/promises';
import { onAbort } from '../../../base/abortSignals';
import { EtcdscopeError, hasCode, isEtcdscopeError } from '../../../base/errors';
import { laterRevision } from '../../../base/keyValue';
import { pause } from '../../../base/timers';
import type { WatchOptions, WatchUpdate } from '../../watchKeys';
import type { Cluster } from '../cluster';
import type { ResponseHeader } from '../header';
import { rangeMethod } from '../keyValueMessages';
import { translateUnreadable, translateWords } from '../translateError';
import { type WatchAnswer, WatchResponseReader, watchIdOfAll } from './watchMessages';
import { WatchPosition } from './watchPosition';
import { WatchStream } from './watchStream';
import { WatchVerifier } from './watchVerifier';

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

/** A server sends up to this many revisions at once. A stream that begins further back can be silent for long. */
const minReplayedRevisions = 1000n;

/** A server serves the watches that are behind every 100 ms (watchable_store.go, syncWatchersLoop). */
const passMilliseconds = 110;

/** A stream and the current position in it. */
interface Reading {
  readonly stream: WatchStream;
  /** The response that is currently being read. */
  response?: WatchResponseReader;
  /** An error that occurred while there were still updates to deliver. */
  failure?: unknown;
  isProgressReliable: boolean;
  /** Resolves when `isProgressReliable` is known. */
  readonly versionCheck: Promise<void>;
  /** Fires when the stream is closed. */
  readonly signal: AbortSignal;
  /** The revision of the member when it created the watch. */
  createdRevision?: bigint;
  /** The revision of the latest progress response, reliable or not. */
  reportedRevision?: bigint;
  /** False behind `etcd grpc-proxy`, which passes on only the notifications that the server sends on its own. */
  hasAnsweredProgress?: boolean;
  /** True while the consumer waits for the next message. */
  isDrained?: boolean;
  /** The latest confirmation that was not delivered yet. */
  confirmedAt?: number | undefined;
  /** The `live` of a stream that follows one that was behind. It is delivered once this stream has done better. */
  withheld?: WatchUpdate | undefined;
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
  /** True if the verifier has ended the last stream. */
  private wasRejected = false;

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
    const closing = new AbortController();
    const versionCheck = stream.isProgressReliable().then(isReliable => {
      reading.isProgressReliable = isReliable;
    });
    const reading: Reading = { stream, isProgressReliable: false, versionCheck, signal: closing.signal };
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
      closing.abort();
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
        if (reading.confirmedAt !== undefined) {
          updates.push(...this.takeWithheld(reading), { type: 'confirmed', time: reading.confirmedAt });
          reading.confirmedAt = undefined;
        }
        const response = takeResponse(reading);
        if (!response) {
          if (updates.length > 0) {
            return updates;
          }
          const { completeRevision } = this.position;
          if (reading.stream.takeSignOfLife() && completeRevision !== undefined) {
            return [{ type: 'progress', revision: completeRevision, isBusy: true }];
          }
          reading.isDrained = true;
          const question = this.askForEndSoon(reading);
          await reading.stream.untilWaiting().finally(() => clearTimeout(question));
          reading.isDrained = false;
        } else if (response.hasEvents) {
          updates.push(...this.takeWithheld(reading));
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

  /**
   * Nothing marks the last event of a replay. A member that still has events to send ignores the question, and one that
   * lags behind the end is not asked: its answers would use up the patience of the caller.
   */
  private askForEndSoon(reading: Reading): NodeJS.Timeout | undefined {
    const { endRevision } = this.options;
    const { createdRevision = 0n, reportedRevision = 0n, stream } = reading;
    if (!endRevision || createdRevision < endRevision || reportedRevision >= endRevision) {
      return undefined;
    }
    const ask = async () => {
      await reading.versionCheck;
      if (reading.isProgressReliable) {
        stream.requestProgress();
      }
    };
    return setTimeout(() => void ask(), this.isBehind ? passMilliseconds : 0);
  }

  /** @returns true if the batch is complete because of the bytes that were read for it. */
  private readEvents(response: WatchResponseReader, stream: WatchStream, updates: WatchUpdate[]): boolean {
    const events = wellFormed(stream, () => response.read(maxInBatch, maxBytesInBatch));
    const isPart = response.answer.hasMoreFragments || !response.isAtEnd;
    for (const event of this.position.accept(events, isPart)) {
      updates.push(event);
    }
    this.cluster.history.reached(events.at(-1)?.modRevision ?? 0n);
    if (this.options.isVerified) {
      // The last event is enough, and a digest for each would slow a flood down.
      this.cluster.history.keepWitness(response.answer.header, events.slice(-1));
    }
    this.isBehind = false;
    return updates.length > 0 && !response.isAtEnd;
  }

  /** Returns the update for the consumer, if there is one. */
  private async readAnswer(answer: WatchAnswer, reading: Reading): Promise<WatchUpdate | undefined> {
    const { stream, isProgressReliable } = reading;
    const { revision } = answer.header;
    if (answer.isCanceled) {
      throw await this.explainCancel(answer, stream);
    }
    if (answer.isCreated) {
      await this.checkHistory(answer.header);
      this.hasSignedInAgain = false;
      this.position.created(revision);
      reading.createdRevision = revision;
      const isContinued = this.isChangingStreams;
      this.begin(revision);
      if (this.options.isVerified) {
        void this.verify(reading, revision);
      }
      const live = {
        type: 'live',
        revision: laterRevision(revision, this.position.completeRevision ?? 0n),
        endpoint: stream.endpoint,
      } as const;
      reading.withheld = this.wasRejected ? live : undefined;
      return isContinued || this.wasRejected ? undefined : live;
    }
    reading.reportedRevision = revision;
    reading.hasAnsweredProgress ||= answer.watchId === watchIdOfAll;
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

  private takeWithheld(reading: Reading): readonly WatchUpdate[] {
    const { withheld } = reading;
    reading.withheld = undefined;
    this.wasRejected = false;
    return withheld ? [withheld] : [];
  }

  /**
   * Confirms a stream until it is closed, and ends it if that fails. Never rejects.
   * @param newest The revision of the member when it created the watch.
   */
  private async verify(reading: Reading, newest: bigint): Promise<void> {
    const { stream, signal } = reading;
    const { key, rangeEnd, isSingleServer } = this.options;
    const interval = this.timeouts.silent;
    const deliveredRevision = () => this.position.completeRevision ?? 0n;
    let isReplaying = newest - deliveredRevision() > minReplayedRevisions;
    // An old server answers a progress request with its own revision, even while it still sends its history.
    const reachedRevision = () =>
      isReplaying && !reading.isProgressReliable
        ? deliveredRevision()
        : laterRevision(deliveredRevision(), reading.reportedRevision ?? 0n);
    const confirm = (time: number) => {
      isReplaying = false;
      reading.confirmedAt = time;
      stream.interrupt();
    };
    if (isSingleServer) {
      await confirmWhileAnswering(stream, confirm, interval, signal);
      return;
    }
    const verifier = new WatchVerifier(
      this.cluster,
      {
        endpoint: stream.endpoint,
        reachedRevision,
        isDrained: () => reading.isDrained === true,
        requestProgress: () => stream.requestProgress(),
        hasReportedProgress: () => reading.hasAnsweredProgress === true,
        confirm,
      },
      {
        range: { key, rangeEnd },
        interval,
        createdRevision: newest,
        isReplaying,
        signal,
      },
    );
    const error = await verifier.run().catch((cause: unknown) => cause);
    if (!signal.aborted) {
      const failure = isEtcdscopeError(error) ? error : new EtcdscopeError('call.failed', {}, { cause: error });
      this.wasRejected = true;
      stream.redial(failure);
      stream.fail(failure);
    }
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

/** A stream that is silent for too long ends itself. */
async function confirmWhileAnswering(
  stream: WatchStream,
  confirm: (time: number) => void,
  interval: number,
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted) {
    const time = Date.now();
    if (await stream.isAnswering()) {
      confirm(time);
    }
    await pause(interval, signal);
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
