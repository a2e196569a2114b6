import type { OpenFile } from '../../../base/regularFile';
import { runJob } from '../../runJob';
import type { DigestCheck } from '../checkDigest';

/**
 * A check of the digest that runs beside other work on the file. Nothing can divide SHA-256, so it is usually the last
 * to end.
 */
export class StartedDigest {
  private readonly stopping = new AbortController();
  /** Rejects as `runJob` does. */
  readonly result: Promise<DigestCheck>;

  constructor({ handle, size }: OpenFile, outerSignal: AbortSignal | undefined) {
    const signal = outerSignal ? AbortSignal.any([outerSignal, this.stopping.signal]) : this.stopping.signal;
    this.result = runJob('digest', { file: handle.fd, fileSize: size }, { signal });
    // It can fail before it is awaited.
    this.result.catch(() => undefined);
  }

  /** Resolves when the file is no longer read. */
  async stop(): Promise<void> {
    this.stopping.abort();
    await this.result.catch(() => undefined);
  }
}
