/** A watch stream to one member: queues received messages, and detects whether the member is still alive. */

import { EtcdscopeError } from '../../../base/errors';
import { isAtLeast, minorReleaseOf } from '../../../base/version';
import type { WatchOptions } from '../../watchKeys';
import type { Cluster, ClusterStream } from '../cluster';
import { encodeWatchCreate, encodeWatchProgress, watchPath } from './watchMessages';

/** The maximum size of the queue if the consumer lags. When it is reached, reading pauses. */
const maxWaitingBytes = 4 * 1024 * 1024;
const maxWaitingMessages = 4096;

/** The time between checks for silence, in milliseconds. */
const checkMilliseconds = 1000;

export interface WatchStreamOptions extends Omit<WatchOptions, 'previous'> {
  readonly previous: boolean;
  readonly isFragmented: boolean;
  /**
   * The time without a message, in milliseconds, after which the member is checked. It has the same time to respond.
   */
  readonly silentMilliseconds: number;
  /** The time that the member has to return its status. A replay asks early, while the member is at its busiest. */
  readonly answerMilliseconds: number;
}

export class WatchStream {
  private readonly waiting: Uint8Array[] = [];
  /** The size of the queued messages and of the one that was taken last, in bytes. */
  private heldBytes = 0;
  private takenBytes = 0;
  private isPaused = false;
  private isOver = false;
  private failure: EtcdscopeError | undefined;
  private wake: (() => void) | undefined;
  private stream: ClusterStream | undefined;
  private readonly clock: NodeJS.Timeout;
  /** The time of the last message, or of when reading resumed, in milliseconds since the process started. */
  private receivedAt = performance.now();
  /** The time of a progress request that has not been answered yet. */
  private requestedAt: number | undefined;
  private isAskingAgain = false;
  /** True if the member responded to a status request, but not to the watch. */
  private hasShownLife = false;
  /**
   * The time of the last check by the wall clock, in milliseconds. Unlike `performance.now()`, it advances while the
   * machine sleeps.
   */
  private lastCheckAt = Date.now();

  private constructor(
    private readonly silentMilliseconds: number,
    private readonly answerMilliseconds: number,
    private readonly endsAfterSleep: boolean,
  ) {
    this.clock = setInterval(() => this.look(), Math.min(checkMilliseconds, silentMilliseconds / 2));
    this.clock.unref();
  }

  /** @throws {EtcdscopeError} if the member cannot be reached, or the user cannot sign in. */
  static async open(cluster: Cluster, member: number, options: WatchStreamOptions): Promise<WatchStream> {
    const watch = new WatchStream(options.silentMilliseconds, options.answerMilliseconds, options.isVerified === true);
    try {
      const stream = await cluster.openStream(member, watchPath, {
        signal: options.signal,
        facts: { revision: options.startRevision },
        onMessage: bytes => watch.receive(bytes),
        onEnd: error => watch.fail(error),
      });
      watch.stream = stream;
      stream.send(encodeWatchCreate(options, options.isFragmented));
      stream.read();
      // The response to the creation has the same deadline as any other.
      watch.receivedAt = performance.now();
      watch.requestedAt = watch.receivedAt;
      return watch;
    } catch (error) {
      watch.close();
      throw error;
    }
  }

  get endpoint(): string {
    return this.stream?.endpoint ?? '';
  }

  /** The token that the stream was opened with. */
  get token(): string | undefined {
    return this.stream?.token;
  }

  /** Returns true if the member answers a progress request only after it has sent all events up to that revision. */
  async isProgressReliable(): Promise<boolean> {
    const answer = await this.stream?.ask(this.answerMilliseconds);
    return answer !== undefined && hasReliableProgress(answer.version);
  }

  /** Returns true if the member responds to a status request. */
  async isAnswering(): Promise<boolean> {
    return (await this.stream?.ask(this.answerMilliseconds)) !== undefined;
  }

  requestProgress(): void {
    if (!this.isOver) {
      this.stream?.send(encodeWatchProgress());
    }
  }

  /** Makes the next stream use a new connection, which a load balancer can lead to a different member. */
  redial(reason: EtcdscopeError): void {
    this.stream?.redial(reason);
  }

  /**
   * Resolves when {@link take} returns a message or {@link takeSignOfLife} returns true, or after {@link interrupt}.
   * @throws {EtcdscopeError} the reason why the stream ended, after all messages that arrived before were taken.
   */
  async untilWaiting(): Promise<void> {
    if (this.waiting.length === 0 && !this.hasShownLife) {
      if (this.failure) {
        throw this.failure;
      }
      await new Promise<void>(resolve => {
        this.wake = resolve;
      });
    }
  }

  /** Ends a call of {@link untilWaiting}. */
  interrupt(): void {
    this.wake?.();
  }

  /**
   * Returns the next message in the queue, if there is one. The previous message no longer counts toward the queue
   * size.
   */
  take(): Uint8Array | undefined {
    const message = this.waiting.shift();
    this.heldBytes -= this.takenBytes;
    this.takenBytes = message?.length ?? 0;
    if (this.isPaused && this.hasRoom()) {
      this.isPaused = false;
      this.receivedAt = performance.now();
      this.stream?.read();
    }
    return message;
  }

  /** Returns true if the member has responded to a status request since the last call of this method. */
  takeSignOfLife(): boolean {
    const { hasShownLife } = this;
    this.hasShownLife = false;
    return hasShownLife;
  }

  close(): void {
    this.isOver = true;
    clearInterval(this.clock);
    this.stream?.cancel();
    this.waiting.length = 0;
  }

  /** Ends the stream with an error for its consumer. */
  fail(error: EtcdscopeError): void {
    this.isOver = true;
    this.failure ??= error;
    clearInterval(this.clock);
    this.wake?.();
  }

  private receive(bytes: Uint8Array): void {
    this.receivedAt = performance.now();
    this.requestedAt = undefined;
    this.waiting.push(bytes);
    this.heldBytes += bytes.length;
    if (this.hasRoom()) {
      this.stream?.read();
    } else {
      this.isPaused = true;
    }
    this.wake?.();
  }

  private hasRoom(): boolean {
    return this.heldBytes < maxWaitingBytes && this.waiting.length < maxWaitingMessages;
  }

  /** Sends a progress request after a silence, and a status request if it is not answered. */
  private look(): void {
    const wallClock = Date.now();
    const hasSlept = wallClock - this.lastCheckAt > this.silentMilliseconds + 2 * checkMilliseconds;
    this.lastCheckAt = wallClock;
    if (hasSlept && this.endsAfterSleep) {
      // The connection has probably not survived, and waiting for its silence would take ten seconds.
      this.stream?.abandon();
      this.fail(new EtcdscopeError('watch.slept', { endpoint: this.endpoint }));
    }
    if (!this.stream || this.isPaused || this.isOver || this.isAskingAgain) {
      return;
    }
    const now = performance.now();
    if (this.requestedAt !== undefined) {
      if (now - this.requestedAt >= this.silentMilliseconds) {
        void this.askAgain(this.stream);
      }
    } else if (hasSlept || now - this.receivedAt >= this.silentMilliseconds) {
      this.requestedAt = now;
      this.requestProgress();
    }
  }

  /**
   * Sends a status request. A server does not answer progress requests while the watch reads old revisions or waits for
   * its first one, and some versions not even after that (etcd-io/etcd, server/storage/mvcc/watchable_store.go,
   * progressIfSync, and pull 17566). Any response on the same connection shows that the member is alive. Without one,
   * the stream ends.
   */
  private async askAgain(stream: ClusterStream): Promise<void> {
    this.isAskingAgain = true;
    const asked = performance.now();
    const answer = await stream.ask(this.answerMilliseconds);
    this.isAskingAgain = false;
    if (this.isOver || this.receivedAt > asked) {
      return;
    }
    if (answer) {
      this.receivedAt = performance.now();
      this.requestedAt = undefined;
      this.hasShownLife = true;
      this.wake?.();
      return;
    }
    stream.abandon();
    const milliseconds = Math.round(performance.now() - this.receivedAt);
    this.fail(new EtcdscopeError('call.timeout', { endpoint: stream.endpoint, milliseconds }));
  }
}

/**
 * Returns true if the server's version reports progress reliably. Earlier versions can report a revision whose events
 * they have not sent yet, or not report any (etcd-io/etcd, issues 15220 and 17507). Kubernetes uses the same versions
 * (kubernetes/kubernetes, apiserver/pkg/storage/feature/feature_support_checker.go).
 */
export function hasReliableProgress(version: string): boolean {
  return minorReleaseOf(version) === '3.4' ? isAtLeast(version, 3, 4, 31) : isAtLeast(version, 3, 5, 13);
}
