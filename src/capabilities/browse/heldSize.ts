import { EtcdscopeError } from '#core/base/errors';
import type { KeyValue } from '#core/base/keyValue';

const maxBytes = 256 * 1024 ** 2;
/** What Node.js needs for an entry, besides its bytes. */
const entryBytes = 300;

/** Limits the keys and values that an option has to keep in memory before it can print the first one. */
export class HeldSize {
  private bytes = 0;

  /** @param option Such as `--sort-by`, for the error. */
  constructor(private readonly option: string) {}

  /** @throws EtcdscopeError `input.badOption`. */
  add({ key, value }: KeyValue): void {
    this.bytes += key.length + value.length + entryBytes;
    if (this.bytes > maxBytes) {
      throw new EtcdscopeError('input.badOption', { reason: 'tooLarge', name: this.option });
    }
  }
}
