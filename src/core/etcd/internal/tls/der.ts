/** Reads ASN.1 in its distinguished encoding (ITU-T X.690), as much of it as a certificate requires. */

export interface DerElement {
  readonly tag: number;
  readonly content: Buffer;
}

export const derTags = {
  boolean: 0x01,
  integer: 0x02,
  bitString: 0x03,
  octetString: 0x04,
  null: 0x05,
  objectIdentifier: 0x06,
  utf8String: 0x0c,
  numericString: 0x12,
  printableString: 0x13,
  teletexString: 0x14,
  ia5String: 0x16,
  bmpString: 0x1e,
  sequence: 0x30,
} as const;

/** Three bytes of length are 16 MiB, more than a handshake or a CA file can hold. */
const maxLengthBytes = 3;

/**
 * Returns the elements that follow each other in these bytes.
 * @throws {RangeError} if the bytes are not DER.
 */
export function readElements(bytes: Buffer): readonly DerElement[] {
  const elements: DerElement[] = [];
  let at = 0;
  while (at < bytes.length) {
    const tag = bytes.readUInt8(at);
    const first = bytes.readUInt8(at + 1);
    const lengthBytes = first < 0x80 ? 0 : first - 0x80;
    if (first === 0x80 || lengthBytes > maxLengthBytes) {
      throw new RangeError('The length of an element is not supported.');
    }
    const start = at + 2 + lengthBytes;
    const end = start + (lengthBytes === 0 ? first : bytes.readUIntBE(at + 2, lengthBytes));
    if (lengthBytes > 0 && (end - start < 0x80 || bytes.readUInt8(at + 2) === 0)) {
      throw new RangeError('The length of an element is not in its shortest form.');
    }
    if (end > bytes.length) {
      throw new RangeError('An element is incomplete.');
    }
    elements.push({ tag, content: bytes.subarray(start, end) });
    at = end;
  }
  return elements;
}

/** @throws {RangeError} if the element is missing, or has a different tag. */
export function requireContent(element: DerElement | undefined, tag: number): Buffer {
  if (element?.tag !== tag) {
    throw new RangeError('An element is missing, or has the wrong type.');
  }
  return element.content;
}

/** Returns the members of a sequence. @throws {RangeError} */
export function readSequence(element: DerElement | undefined): readonly DerElement[] {
  return readElements(requireContent(element, derTags.sequence));
}

/** Returns an object identifier as its bytes in hexadecimal, such as `551d11` for 2.5.29.17. @throws {RangeError} */
export function readIdentifier(element: DerElement | undefined): string {
  return requireContent(element, derTags.objectIdentifier).toString('hex');
}
