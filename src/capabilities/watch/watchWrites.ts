/** Runs the watch of the command `watch`: its writes, its gaps and the state of its connection, in their order. */

import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import { interleave } from '#core/base/concurrency';
import { EtcdscopeError, throwIfAborted, throwUnless } from '#core/base/errors';
import type { KeyRange } from '#core/base/keyRange';
import { laterRevision } from '#core/base/keyValue';
import { watchAcrossGaps } from '#core/etcd/watchGaps';
import type { WatchUpdate } from '#core/etcd/watchKeys';
import { settleAsFact } from '#core/health/fact';
import { commonReadableParts } from '#core/keyspace/readableKeyspace';
import type { Span } from '#core/keyspace/spans';
import { errorSentence } from '#report/errors/errorSentences';
import { partsText } from '#report/errors/errorSubject';
import { shortened } from '#report/messageText';
import type { RunContext } from '../capability';
import type { ClusterSource } from '../source';
import { describeEvent, type Write, type WriteOptions } from './describeEvent';
import {
  describeCompaction,
  interruptedText,
  type MissedWrites,
  missedWrites,
  replacedText,
  unfinishedText,
  unstartedText,
} from './watchGapTexts';

export interface WatchRequest extends Omit<WriteOptions, 'etcdPrefixes' | 'replayedUpTo'> {
  readonly range: KeyRange;
  /** The revision after which the watch begins; undefined for the present. */
  readonly since: bigint | undefined;
  /** Undefined to watch until the signal fires. */
  readonly seconds: number | undefined;
}

export interface ConnectionState {
  readonly type: 'connection';
  /** Why the watch is interrupted, as a sentence; undefined if it is established. */
  readonly problem: string | undefined;
}

/** Follows the items that have arrived together, so that they can be printed together. */
export interface BatchEnd {
  readonly type: 'batchEnd';
}

export type WatchItem = Write | MissedWrites | ConnectionState | BatchEnd;

/** Milliseconds of silence after which a watch with an end asks whether its replay is complete. */
const replaySilence = 400;
/** Each range of a watch requires its own stream. */
const maxRanges = 32;

/** @throws EtcdscopeError `auth.permissionDenied`, and as `watchAcrossGaps`, except for `cluster.replaced`. */
export async function* watchWrites(
  source: ClusterSource,
  { range, since, seconds, ...shown }: WatchRequest,
  context: RunContext,
): AsyncGenerator<WatchItem> {
  throwIfAborted(context.signal);
  const { store, configuration } = source;
  const permitted = await findPermittedParts(source, range, context);
  if (permitted) {
    yield missedWrites(
      l10n.t('The user {user} can read only a part of these keys. The watch covers {keys}.', {
        user: shortened(store.user ?? ''),
        keys: partsText(permitted) ?? '',
      }),
    );
  }
  const ranges = permitted ?? [range];
  // The user may be permitted to read only these ranges.
  const readRevision = async () => (await store.range({ ...(ranges[0] ?? range), countOnly: true }, context)).revision;
  const replayedUpTo = since === undefined ? undefined : await readRevision();
  const describing: WriteOptions = { ...shown, etcdPrefixes: store.etcdPrefixes, replayedUpTo };
  const streams = ranges.map(() => new StreamProgress(since));
  const ended = new AbortController();
  const timer = seconds === undefined ? undefined : setTimeout(() => ended.abort(), seconds * 1000);
  const options = {
    previous: true,
    isVerified: true,
    signal: AbortSignal.any(presentItems([ended.signal, context.signal])),
    ...(since !== undefined && { startRevision: since + 1n }),
    ...(since !== undefined && timer && { silentMilliseconds: replaySilence }),
  };
  try {
    const watches = ranges.map(each => watchAcrossGaps(store, { ...each, ...options }));
    for await (const { index, item: updates } of interleave(watches)) {
      for (const update of updates) {
        if (update.type === 'gap') {
          yield describeCompaction(update);
          continue;
        }
        // kine confirms only that it responds.
        if (update.type !== 'confirmed' || !store.isKine) {
          streams[index]?.take(update);
        }
        if (update.type === 'put' || update.type === 'delete') {
          yield await describeEvent(update, describing, context);
        } else if (update.type === 'reconnecting') {
          yield { type: 'connection', problem: errorSentence(update.error, { all: [{ configuration }] }) };
        } else if (streams.every(({ state }) => state === 'live') && update.type === 'live') {
          yield { type: 'connection', problem: undefined };
        }
      }
      yield { type: 'batchEnd' };
    }
    // Whoever stops a watch does not wait for its start or its replay. A watch that has run out of time was meant to.
    const isTimeUp = ended.signal.aborted;
    if (streams.some(({ state }) => state === 'reconnecting')) {
      yield missedWrites(interruptedText());
    } else if (isTimeUp && streams.some(({ state }) => state === 'starting')) {
      yield missedWrites(unstartedText());
    } else if (isTimeUp && streams.some(({ isBehind }) => isBehind)) {
      yield missedWrites(unfinishedText());
    }
  } catch (error) {
    throwUnless(error, 'cluster.replaced');
    yield missedWrites(replacedText());
  } finally {
    clearTimeout(timer);
    ended.abort();
  }
}

/** How far the stream of one range has come. */
class StreamProgress {
  state: 'starting' | 'live' | 'reconnecting' = 'starting';
  /** The revision of the member when the stream was last established. */
  private newest = 0n;

  constructor(private reached: bigint | undefined) {}

  /** True if writes from before the stream was established can still come. */
  get isBehind(): boolean {
    return (this.reached ?? 0n) < this.newest;
  }

  take(update: WatchUpdate): void {
    switch (update.type) {
      case 'live':
        this.state = 'live';
        this.newest = update.revision;
        this.reached ??= update.revision;
        break;
      case 'reconnecting':
        this.state = 'reconnecting';
        break;
      case 'confirmed':
        this.reach(this.newest);
        break;
      case 'progress':
        this.reach(update.revision);
        break;
      default:
        this.reach(update.modRevision);
    }
  }

  private reach(revision: bigint): void {
    this.reached = laterRevision(this.reached ?? 0n, revision);
  }
}

/**
 * Returns the parts of a range that the user can read; undefined if that is all of it.
 * @throws EtcdscopeError `auth.permissionDenied` if there are none, or too many.
 */
async function findPermittedParts(
  { store, readable }: ClusterSource,
  range: KeyRange,
  { signal }: RunContext,
): Promise<readonly Span[] | undefined> {
  // If the permissions cannot be read, as without a quorum, the watch itself finds out.
  const { value: parts } = await settleAsFact(readable.parts({ signal }));
  const permitted = commonReadableParts(range, [parts]);
  if (permitted && (permitted.length === 0 || permitted.length > maxRanges)) {
    throw new EtcdscopeError('auth.permissionDenied', { endpoint: store.endpoints[0] });
  }
  return permitted;
}
