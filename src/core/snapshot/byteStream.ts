import { joinBytes } from '../base/bytes';
import { notUnpacked } from './internal/archive/notUnpacked';

/** Reads a stream in parts of any length. */
export class ByteStream {
  private readonly chunks: AsyncIterator<Uint8Array>;
  private rest: Uint8Array = new Uint8Array(0);

  constructor(source: AsyncIterable<Uint8Array>) {
    this.chunks = source[Symbol.asyncIterator]();
  }

  /**
   * Yields the next bytes in pieces.
   * @throws EtcdscopeError `snapshot.notUnpacked` with the reason `damaged` if the stream ends before.
   */
  async *pieces(bytes: number): AsyncGenerator<Uint8Array, void> {
    let left = bytes;
    while (left > 0) {
      if (!(await this.hasMore())) {
        throw notUnpacked('damaged');
      }
      const piece = this.rest.subarray(0, left);
      this.rest = this.rest.subarray(piece.length);
      left -= piece.length;
      yield piece;
    }
  }

  async hasMore(): Promise<boolean> {
    while (this.rest.length === 0) {
      const next = await this.chunks.next();
      if (next.done) {
        return false;
      }
      this.rest = next.value;
    }
    return true;
  }

  /** Returns the next bytes as one array. */
  async take(bytes: number): Promise<Buffer> {
    const pieces: Uint8Array[] = [];
    for await (const piece of this.pieces(bytes)) {
      pieces.push(piece);
    }
    return Buffer.from(joinBytes(pieces).buffer);
  }
}
