/** What the bytes of a value can be packed in. */
export type LayerKind = 'gzip' | 'zlib' | 'zstandard' | 'snappy' | 'snappyFrames' | 'base64';

/** Proper names, which are the same in all languages. */
const layerNames: Readonly<Record<LayerKind, string>> = {
  gzip: 'gzip',
  zlib: 'zlib',
  zstandard: 'Zstandard',
  snappy: 'Snappy',
  snappyFrames: 'Snappy',
  base64: 'base64',
};

/** Returns the names of layers from the outside in, such as `base64 › gzip`. */
export function layersText(layers: readonly LayerKind[]): string {
  return layers.map(layer => layerNames[layer]).join(' › ');
}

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
