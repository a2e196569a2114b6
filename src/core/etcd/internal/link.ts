/**
 * On a narrow link, a response waits behind the data of other calls, and so does the answer to a ping. The bytes that
 * arrive show life.
 */

import type { Socket } from 'node:net';

/**
 * Milliseconds between two pings. etcd refuses pings less than 5 s apart (etcd-io/etcd, server/embed/config.go,
 * DefaultGRPCKeepAliveMinTime).
 */
export const pingInterval = 10_000;
/**
 * A member that hangs is given up 5 s after a ping. These are counted and not timed, because a busy process reads
 * nothing either.
 */
const maxSilentSeconds = 15;

/** More than pings and progress reports, and less than any link that can be worked with. */
const minBytesPerSecond = 8 * 1024;
/** A server that trickles bytes must not hold a call forever. */
const maxExtensionMilliseconds = 5 * 60_000;
/** Milliseconds. A shorter time can fall between two packets. */
const extensionStep = 2000;

/** The socket of one connection, and the calls that wait for it. */
export class Link {
  private calls = 0;
  private clock: NodeJS.Timeout | undefined;
  private lastBytes = 0;
  private silentSeconds = 0;

  /** @param findSocket Returns undefined until there is one. */
  constructor(private readonly findSocket: () => Socket | undefined) {}

  /**
   * Notes a call. While there is one, a socket that stays silent is destroyed. Returns a function for the end of the
   * call.
   */
  beginCall(): () => void {
    if (this.calls++ === 0) {
      this.silentSeconds = 0;
      this.clock = setInterval(() => this.checkSilence(), 1000).unref();
    }
    let hasEnded = false;
    return () => {
      if (!hasEnded && --this.calls === 0) {
        clearInterval(this.clock);
      }
      hasEnded = true;
    };
  }

  /** Calls a function after a time, or later as long as data arrives. Returns a function that cancels that. */
  setTimeout(onTimeout: () => void, milliseconds: number): () => void {
    let timer: NodeJS.Timeout;
    const wait = (period: number, extendedBy: number) => {
      const before = this.receivedBytes;
      timer = setTimeout(() => {
        const minBytes = (minBytesPerSecond * Math.max(period, 1000)) / 1000;
        if (this.receivedBytes - before >= minBytes && extendedBy < maxExtensionMilliseconds) {
          wait(extensionStep, extendedBy + extensionStep);
        } else {
          onTimeout();
        }
      }, period);
    };
    wait(milliseconds, 0);
    return () => clearTimeout(timer);
  }

  private get receivedBytes(): number {
    return this.findSocket()?.bytesRead ?? 0;
  }

  private checkSilence(): void {
    const bytes = this.receivedBytes;
    this.silentSeconds = bytes === this.lastBytes ? this.silentSeconds + 1 : 0;
    this.lastBytes = bytes;
    if (this.silentSeconds >= maxSilentSeconds) {
      this.findSocket()?.destroy();
    }
  }
}
