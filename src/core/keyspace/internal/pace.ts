import { pageBytes } from './pageSize';

/** Two keep a near server and this process busy at the same time. More only hide the time on a link. */
const nearRequests = 2;
const maxRequests = 16;
/** About the time that a server needs for a small page. Each such part of a round trip permits one more request. */
const millisecondsOfRequest = 5;
/** The bytes that have arrived count less and less, over about this time. */
const memoryMilliseconds = 1000;
/**
 * What is requested takes this many seconds at the speed seen so far, so that a narrow link or a slow server causes no
 * timeout.
 */
const secondsAhead = 2;

/** Decides how much of a walk is under way at once: more for a distant source, and less for a slow one. */
export class Pace {
  private fastest: number | undefined;
  private bytesPerSecond = 0;
  private lastEnd = 0;

  get requests(): number {
    return Math.min(maxRequests, Math.max(nearRequests, Math.floor((this.fastest ?? 0) / millisecondsOfRequest)));
  }

  /** The bytes that can be requested or waiting for the caller. */
  get bytes(): number {
    return Math.min(this.requests * pageBytes, pageBytes + secondsAhead * this.bytesPerSecond);
  }

  /** Records a response. The times are milliseconds of `performance.now()`. */
  learn(bytes: number, start: number, end = performance.now()): void {
    this.fastest = Math.min(this.fastest ?? end - start, end - start);
    const shareOfLastSecond = Math.min(1, memoryMilliseconds / (end - start));
    this.bytesPerSecond =
      this.bytesPerSecond * Math.exp((this.lastEnd - end) / memoryMilliseconds) + bytes * shareOfLastSecond;
    this.lastEnd = end;
  }
}
