import type { LayerKind } from '../../decodedValue';

/** How one kind of layer is recognized, removed and applied again. */
export interface LayerFormat {
  readonly kind: LayerKind;
  /**
   * True if the bytes alone prove the format. Otherwise they can be something else by chance, so the format counts only
   * if its content is recognized, too.
   */
  readonly isCertain: boolean;
  /**
   * Returns false for bytes that cannot have the format. Must be fast, because each value that is searched is checked.
   */
  mayHave(bytes: Uint8Array): boolean;
  /**
   * Returns the content; undefined if the bytes do not have the format, or if packing the content again would lose a
   * part of them.
   * @throws {LayerTooLargeError}
   */
  unpack(bytes: Uint8Array, maxSize: number): Uint8Array | undefined;
  /** @param before the bytes that had the format, which determine variants of it. */
  pack(content: Uint8Array, before: Uint8Array): Uint8Array | Promise<Uint8Array>;
}

/** The content is larger than the limit. A few bytes can unpack to gigabytes. */
export class LayerTooLargeError extends Error {
  constructor() {
    super('The content is larger than the limit.');
    this.name = 'LayerTooLargeError';
  }
}
