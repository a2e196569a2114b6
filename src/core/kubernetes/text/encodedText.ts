/**
 * Returns true if bytes can be a text in an encoding that includes ASCII, such as Latin-1 or GBK. They do not say in
 * which one.
 */
export function mayBeEncodedText(bytes: Uint8Array): boolean {
  return bytes.every(byte => byte >= 0x20 || byte === 0x09 || byte === 0x0a || byte === 0x0d);
}
