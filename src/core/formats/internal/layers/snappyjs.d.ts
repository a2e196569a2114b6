/** The part that is used. The package has no types of its own. */
declare module 'snappyjs' {
  export function compress(content: Uint8Array): Uint8Array;
  /** @throws if the content is longer than `maxLength`, or the bytes are invalid. */
  export function uncompress(bytes: Uint8Array, maxLength: number): Uint8Array;
}
