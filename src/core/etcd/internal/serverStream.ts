import { onAbort } from '../../base/abortSignals';
import { EtcdscopeError } from '../../base/errors';
import type { CallOptions } from '../../base/keyValue';
import type { Cluster } from './cluster';
import type { MemberChannel } from './memberChannel';
import { translateUnreadable } from './translateError';

export interface ServerStreamOptions extends CallOptions {
  /** The gRPC path. */
  readonly path: string;
  /** The encoded request. */
  readonly request: Uint8Array;
  /** True if the member must refuse or end the stream when it has no leader. */
  readonly needsLeader: boolean;
  /** The maximum time without any data while the consumer waits for it. */
  readonly silentMilliseconds: number;
}

/** The size of the queue, in bytes, at which reading pauses. */
const maxWaitingBytes = 1024 * 1024;

/** The response of a member that consists of many messages. Reads only as fast as its consumer. */
export class ServerStream {
  /** The token that the stream was opened with. */
  token: string | undefined;
  private readonly waiting: Uint8Array[] = [];
  private waitingBytes = 0;
  private isPaused = false;
  private end: { readonly error?: EtcdscopeError | undefined } | undefined;
  private wake = () => {};
  private read = () => {};
  private cancel = () => {};

  constructor(
    readonly endpoint: string,
    private readonly options: ServerStreamOptions,
  ) {}

  /** @throws {EtcdscopeError} if the member cannot be reached, or the user cannot sign in. */
  async open(cluster: Cluster, channel: MemberChannel): Promise<void> {
    const { signal, path, request, needsLeader } = this.options;
    const stream = await cluster.openStreamOver(channel, path, {
      signal,
      needsLeader,
      onMessage: message => this.receive(message),
      onEnd: error => this.finish(error),
    });
    const forget = onAbort(signal, () => this.finish(new EtcdscopeError('cancelled', { endpoint: this.endpoint })));
    this.token = stream.token;
    this.read = stream.read;
    this.cancel = () => {
      forget();
      stream.cancel();
    };
    stream.send(request);
    stream.endRequests();
    stream.read();
  }

  /**
   * Returns the next message that has data; undefined at the end of the stream.
   * @param decode returns undefined for a message without data, which does not extend the time limit.
   * @throws {EtcdscopeError} the reason why the stream ended; `call.timeout`, `cancelled`.
   */
  async next<T>(decode: (message: Uint8Array) => T | undefined): Promise<T | undefined> {
    const deadline = performance.now() + this.options.silentMilliseconds;
    for (;;) {
      if (this.end?.error) {
        throw this.end.error;
      }
      const message = this.take();
      try {
        const data = message && decode(message);
        if (data !== undefined) {
          return data;
        }
      } catch (cause) {
        throw translateUnreadable(cause, { endpoint: this.endpoint });
      }
      if (!message && this.end) {
        return undefined;
      }
      if (performance.now() >= deadline) {
        const facts = { endpoint: this.endpoint, milliseconds: this.options.silentMilliseconds };
        throw new EtcdscopeError('call.timeout', facts);
      }
      if (!message) {
        await this.waitForMessage(deadline - performance.now());
      }
    }
  }

  close(): void {
    this.cancel();
    this.waiting.length = 0;
  }

  private receive(message: Uint8Array): void {
    this.waiting.push(message);
    this.waitingBytes += message.length;
    this.isPaused = this.waitingBytes >= maxWaitingBytes;
    if (!this.isPaused) {
      this.read();
    }
    this.wake();
  }

  private take(): Uint8Array | undefined {
    const message = this.waiting.shift();
    this.waitingBytes -= message?.length ?? 0;
    if (this.isPaused && this.waitingBytes < maxWaitingBytes) {
      this.isPaused = false;
      this.read();
    }
    return message;
  }

  private finish(error: EtcdscopeError | undefined): void {
    this.end ??= { error };
    this.wake();
  }

  /** Resolves when a message arrives or the stream ends, at the latest after the given time. */
  private async waitForMessage(milliseconds: number): Promise<void> {
    let timer: NodeJS.Timeout | undefined;
    await new Promise<void>(resolve => {
      this.wake = resolve;
      timer = setTimeout(resolve, milliseconds);
    });
    clearTimeout(timer);
  }
}
