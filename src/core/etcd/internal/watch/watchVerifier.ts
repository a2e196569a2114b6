/**
 * Compares a watch with what a quorum has agreed on. A stream cannot show that it is current: a follower that lags
 * reports its own progress, and `etcd grpc-proxy` keeps a stream open after it has lost the watch behind it, and never
 * answers a progress request (etcd-io/etcd, server/proxy/grpcproxy/watch.go).
 */

import { EtcdscopeError, hasCode, throwIfAborted, throwUnless } from '../../../base/errors';
import type { KeyRange } from '../../../base/keyRange';
import { laterRevision, type RangeRequest } from '../../../base/keyValue';
import { pause } from '../../../base/timers';
import type { Cluster } from '../cluster';
import { rangeMethod } from '../keyValueMessages';

/** What the verifier needs of one stream of a watch. */
export interface VerifiedStream {
  readonly endpoint: string;
  /** Returns the latest revision that an event or a progress response has shown. */
  reachedRevision(): bigint;
  /** Returns true if everything that has arrived is delivered. Otherwise, a delay is that of the consumer. */
  isDrained(): boolean;
  requestProgress(): void;
  /** Returns true if the server has answered a progress request on this stream. */
  hasReportedProgress(): boolean;
  /** @param time When the watch was current, in milliseconds since 1970. */
  confirm(time: number): void;
}

export interface VerifierOptions {
  readonly range: KeyRange;
  /** Milliseconds between two comparisons. */
  readonly interval: number;
  /** The revision of the member when it created the watch. */
  readonly createdRevision: bigint;
  /** True if the stream begins far in the past, so that the server can be silent for long while it searches. */
  readonly isReplaying: boolean;
  readonly signal: AbortSignal;
}

/** Milliseconds for a linearizable read. A member that lags answers only after it has caught up. */
const readTimeout = 4000;

/** The milliseconds to wait for a revision before each comparison of the keys. After the last, the watch is behind. */
const usualWaits = [1000, 2000];
const replayWaits = [1000, 5000, 25_000];
const waitStep = 50;

/**
 * etcd reads all values of a range to find the keys that were modified. If there are more keys than this, or if that has
 * taken more milliseconds than this beyond counting them, only their number is compared.
 */
const maxComparedKeys = 10_000;
const maxComparisonTime = 250;

export class WatchVerifier {
  private isReplaying: boolean;
  private isRangeLarge = false;
  /** The revision at which the keys were last found unchanged, and their number. */
  private compared: { readonly revision: bigint; readonly count: number } | undefined;

  constructor(
    private readonly cluster: Cluster,
    private readonly stream: VerifiedStream,
    private readonly options: VerifierOptions,
  ) {
    this.isReplaying = options.isReplaying;
  }

  /**
   * Confirms the stream again and again.
   * @throws {EtcdscopeError} `watch.behind`; `cluster.replaced` after a restore; the error of a read; `cancelled`.
   */
  async run(): Promise<never> {
    const { cluster, stream } = this;
    const { range, interval, createdRevision, signal } = this.options;
    for (let round = 0; ; round++) {
      // A proxy hides that a member has restarted, which is the usual occasion to check for a restore.
      const checksHistory = round > 0 && !stream.hasReportedProgress();
      const agreed = await readAgreedRevision(cluster, range.key, { maxAge: interval / 2, checksHistory });
      throwIfAborted(signal);
      // A shared read can be older than the stream, whose start may still turn out to be compacted.
      await this.catchUp(laterRevision(agreed.revision, createdRevision));
      this.isReplaying = false;
      stream.confirm(agreed.time);
      // All watches of a cluster then wake up together, and share the next read.
      await pause(Math.min(interval, agreed.time + interval - Date.now()), signal);
      throwIfAborted(signal);
    }
  }

  /** Resolves when no write up to a revision is missing. */
  private async catchUp(revision: bigint): Promise<void> {
    for (const milliseconds of this.isReplaying ? replayWaits : usualWaits) {
      this.stream.requestProgress();
      if ((await this.waitFor(revision, milliseconds)) || (await this.areKeysUnchanged())) {
        return;
      }
    }
    if (this.stream.reachedRevision() < revision) {
      throw new EtcdscopeError('watch.behind', { endpoint: this.stream.endpoint, revision });
    }
  }

  /** Returns false if the stream has not reached a revision in time. */
  private async waitFor(revision: bigint, milliseconds: number): Promise<boolean> {
    const { stream } = this;
    const { signal } = this.options;
    let waited = 0;
    while (stream.reachedRevision() < revision) {
      if (waited >= milliseconds) {
        return false;
      }
      const before = stream.reachedRevision();
      await pause(waitStep, signal);
      throwIfAborted(signal);
      if (this.isReplaying && stream.reachedRevision() > before) {
        waited = 0;
      } else if (stream.isDrained()) {
        waited += waitStep;
      }
    }
    return true;
  }

  /** Returns true if a quorum has the keys as they were at the revision that the stream has reached. */
  private async areKeysUnchanged(): Promise<boolean> {
    const since = laterRevision(this.stream.reachedRevision(), this.compared?.revision ?? 0n);
    const startedAt = performance.now();
    const [current, countBefore] = await Promise.all([this.read({ countOnly: true }), this.countAt(since)]);
    const { count } = current;
    const { revision } = current.header;
    if (count !== countBefore) {
      return false;
    }
    this.isRangeLarge ||= count > maxComparedKeys;
    if (!this.isRangeLarge) {
      const countedAt = performance.now();
      const modified = await this.read({ keysOnly: true, minModRevision: since + 1n, limit: 1 });
      this.isRangeLarge = performance.now() - countedAt > countedAt - startedAt + maxComparisonTime;
      if (modified.keyValues.length > 0) {
        return false;
      }
    }
    this.compared = { revision, count };
    return true;
  }

  /** Returns the number of keys at a revision; undefined if it was compacted. */
  private async countAt(revision: bigint): Promise<number | undefined> {
    if (this.compared?.revision === revision) {
      return this.compared.count;
    }
    try {
      return (await this.read({ countOnly: true, revision })).count;
    } catch (error) {
      throwUnless(error, 'revision.compacted');
      return undefined;
    }
  }

  private read(request: Omit<RangeRequest, 'key' | 'rangeEnd'>) {
    const { range, signal } = this.options;
    return this.cluster.call(rangeMethod, { ...range, ...request }, { timeoutMilliseconds: readTimeout, signal });
  }
}

interface AgreedRevision {
  readonly revision: bigint;
  /** All writes that were complete at this time, in milliseconds since 1970, have at most that revision. */
  readonly time: number;
}

interface SharedRead {
  readonly time: number;
  readonly checksHistory: boolean;
  readonly result: Promise<AgreedRevision>;
}

const latestReads = new WeakMap<Cluster, SharedRead>();

/**
 * Returns the revision of a linearizable read. A tree has up to 32 watches, so they share a read that is at most
 * `maxAge` milliseconds old.
 * @param key A key that the user can read.
 */
async function readAgreedRevision(
  cluster: Cluster,
  key: Uint8Array,
  { maxAge, checksHistory }: { readonly maxAge: number; readonly checksHistory: boolean },
): Promise<AgreedRevision> {
  const time = Date.now();
  const latest = latestReads.get(cluster);
  if (latest && Math.abs(time - latest.time) < maxAge && (latest.checksHistory || !checksHistory)) {
    try {
      return await latest.result;
    } catch (error) {
      // That is about the key of a different watch.
      if (!hasCode(error, 'auth.permissionDenied')) {
        throw error;
      }
    }
  }
  const result = cluster
    .call(rangeMethod, { key, countOnly: true }, { timeoutMilliseconds: readTimeout, mayHideRestart: checksHistory })
    .then(({ header }) => ({ revision: header.revision, time }));
  latestReads.set(cluster, { time, checksHistory, result });
  // A stream that is opened after a failure must not inherit it.
  result.catch(() => latestReads.get(cluster)?.result === result && latestReads.delete(cluster));
  return result;
}
