/** Reads the events up to a revision with a watch that then ends. */

import { emptyBytes } from '../../base/bytes';
import { EtcdscopeError, throwIfAborted, throwUnless } from '../../base/errors';
import { yieldIfDue } from '../../base/eventLoop';
import { isInRange, type KeyRange, prefixRange } from '../../base/keyRange';
import type { CallOptions } from '../../base/keyValue';
import type { KeyspaceReader } from '../../keyspace/keyspaceReader';
import type { WatchEvent, WatchOptions, WatchUpdate } from '../watchKeys';

export interface PastRange extends KeyRange, Pick<WatchOptions, 'within'> {
  readonly startRevision: bigint;
  readonly onlyDeletions?: boolean;
  readonly previous?: boolean;
}

export interface PastSource extends KeyspaceReader {
  /** Returns true if a watch leads through a gRPC proxy, which never reports its progress. */
  isBehindGrpcProxy(options: CallOptions): Promise<boolean>;
  watch(options: WatchOptions): AsyncIterable<readonly WatchUpdate[]>;
}

const maxReconnects = 3;
/** A batch has up to a thousand events, and a caller can decode each of them. */
const eventsOfTurn = 16;
/** The time without an event, in milliseconds, after which the server is asked for its progress. */
const silentMilliseconds = 500;
/**
 * The number of progress reports without an event in between, after which a server that cannot confirm its progress is
 * considered to have sent everything. More if the server leaves out events, as those would show that it is not done.
 */
const maxIdleAnswers = 3;
const maxIdleAnswersOfDeletions = 8;
/** The number of times that a server can be busy reading its history, at least half a second each. */
const maxBusyAnswers = 240;
/** A gRPC proxy looks busy whenever it has nothing to send. */
const maxBusyAnswersOfProxy = 4;

/**
 * Passes each event up to a revision to `take`, and waits if that returns a promise. Returns false if the server could
 * not confirm that these are all.
 */
export async function readEvents(
  source: PastSource,
  range: PastRange,
  revision: bigint,
  take: (event: WatchEvent) => unknown,
  signal?: AbortSignal,
): Promise<boolean> {
  if (!(await source.isBehindGrpcProxy({ signal }))) {
    return readWatch(source, range, { revision, take, signal, maxBusyAnswers });
  }
  // Each revision has an event, so a watch of all keys shows its own end. Keys outside a namespace remain hidden.
  const everything = { ...prefixRange(emptyBytes), startRevision: range.startRevision, previous: range.previous };
  const takeOfRange = (event: WatchEvent) => {
    const isWanted = isInRange(event.key, range) && (event.type === 'delete' || !range.onlyDeletions);
    return isWanted ? take(event) : undefined;
  };
  const reading = { revision, signal, maxBusyAnswers: maxBusyAnswersOfProxy };
  return readWatch(source, everything, { ...reading, take: takeOfRange }).catch(error => {
    throwUnless(error, 'auth.permissionDenied');
    return readWatch(source, range, { ...reading, take });
  });
}

interface WatchReading {
  readonly revision: bigint;
  readonly signal: AbortSignal | undefined;
  readonly maxBusyAnswers: number;
  take(event: WatchEvent): unknown;
}

async function readWatch(
  source: PastSource,
  range: PastRange,
  { revision, take, signal: outerSignal, maxBusyAnswers }: WatchReading,
): Promise<boolean> {
  const controller = new AbortController();
  const signal = outerSignal ? AbortSignal.any([outerSignal, controller.signal]) : controller.signal;
  const maxIdle = range.onlyDeletions ? maxIdleAnswersOfDeletions : maxIdleAnswers;
  const end = new EndDetector(revision, maxIdle, maxBusyAnswers);
  let taken = 0;
  try {
    for await (const updates of source.watch({ ...range, silentMilliseconds, endRevision: revision, signal })) {
      for (const update of updates) {
        const ending = end.detect(update);
        if (ending) {
          return ending === 'confirmed';
        }
        if (update.type !== 'put' && update.type !== 'delete') {
          continue;
        }
        const taking = take(update);
        if (taking instanceof Promise) {
          await taking;
        }
        if (++taken % eventsOfTurn === 0) {
          await yieldIfDue();
        }
      }
    }
  } finally {
    controller.abort();
  }
  throwIfAborted(outerSignal);
  throw new EtcdscopeError('call.failed', { reason: 'the watch ended' });
}

/** Decides when a watch has sent all events up to a revision. */
class EndDetector {
  private idleAnswers = 0;
  private busyAnswers = 0;

  constructor(
    private readonly revision: bigint,
    private readonly maxIdle: number,
    private readonly maxBusy: number,
  ) {}

  /** Returns undefined if the watch must continue. Throws the error of a watch that has reconnected too often. */
  detect(update: WatchUpdate): 'confirmed' | 'assumed' | undefined {
    if (update.type === 'put' || update.type === 'delete') {
      this.idleAnswers = 0;
      this.busyAnswers = 0;
      return update.modRevision > this.revision ? 'confirmed' : undefined;
    }
    if (update.type === 'progress') {
      if (update.revision >= this.revision) {
        return 'confirmed';
      }
      if (update.isBusy) {
        this.busyAnswers++;
      } else {
        this.idleAnswers++;
      }
      return this.idleAnswers === this.maxIdle || this.busyAnswers === this.maxBusy ? 'assumed' : undefined;
    }
    if (update.type === 'reconnecting' && update.attempt >= maxReconnects) {
      throw update.error;
    }
    return undefined;
  }
}
