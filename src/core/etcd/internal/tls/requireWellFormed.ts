/**
 * Rejects what Go's parser rejects and the TLS libraries overlook (golang/go, src/crypto/x509/parser.go). A malformed
 * name constraint, for example, would exclude nothing. Each function throws a `RangeError`.
 */

import { isUtf8 } from 'node:buffer';
import { type DerElement, derTags, readElements, readIdentifier, readSequence, requireContent } from './der';

/** Certificates nest about seven levels deep. */
const maxDepth = 20;
const constructedBit = 0x20;
const keyTypes = { ec: '2a8648ce3d0201', rsa: '2a864886f70d010101', ed25519: '2b6570' } as const;
const uncompressedPoint = 0x04;

export function requireThat(condition: boolean): void {
  if (!condition) {
    throw new RangeError('The certificate is malformed.');
  }
}

/** Checks that each element has the one encoding that DER permits. It does not enter strings that contain DER. */
export function requireDistinguished(bytes: Buffer, depth = 0): void {
  requireThat(depth < maxDepth);
  for (const element of readElements(bytes)) {
    if (element.tag & constructedBit) {
      requireDistinguished(element.content, depth + 1);
    } else {
      requireThat(isDistinguished(element));
    }
  }
}

function isDistinguished({ tag, content }: DerElement): boolean {
  const [first = 0, second = 0] = content;
  switch (tag) {
    case derTags.boolean:
      return content.length === 1 && (first === 0x00 || first === 0xff);
    case derTags.integer: {
      const hasPadding = (first === 0x00 && second < 0x80) || (first === 0xff && second >= 0x80);
      return content.length === 1 || (content.length > 1 && !hasPadding);
    }
    case derTags.bitString:
      // The first byte counts the unused bits of the last one, which must be 0.
      return content.length > 0 && first < 8 && ((content.at(-1) ?? 0) & ((1 << first) - 1)) === 0;
    default:
      return true;
  }
}

/** Checks the strings of a subject or an issuer. */
export function requireValidName(name: DerElement | undefined): void {
  for (const attribute of readSequence(name).flatMap(set => readElements(set.content))) {
    const [, value] = readSequence(attribute);
    requireThat(value !== undefined && isValidString(value));
  }
}

function isValidString({ tag, content }: DerElement): boolean {
  switch (tag) {
    case derTags.printableString:
      // Go adds * and &, which real certificates have.
      return /^[A-Za-z0-9 '()+,./:=?*&-]*$/.test(content.toString('latin1'));
    case derTags.numericString:
      return /^[0-9 ]*$/.test(content.toString('latin1'));
    case derTags.ia5String:
      return content.every(byte => byte < 0x80);
    case derTags.utf8String:
      return isUtf8(content);
    case derTags.bmpString:
      return content.length % 2 === 0;
    default:
      return tag === derTags.teletexString;
  }
}

/** Checks the form of a public key (golang/go, src/crypto/x509/parser.go, parsePublicKey). */
export function requireValidKey(keyInfo: DerElement | undefined): void {
  const [algorithm, key] = readSequence(keyInfo);
  const [identifier, parameters] = readSequence(algorithm);
  const type = readIdentifier(identifier);
  if (type === keyTypes.ec) {
    // The curve must be named. The TLS libraries also accept its parameters, and then report the name.
    requireContent(parameters, derTags.objectIdentifier);
    requireThat(requireContent(key, derTags.bitString)[1] === uncompressedPoint);
  } else if (type === keyTypes.rsa) {
    requireContent(parameters, derTags.null);
  } else if (type === keyTypes.ed25519) {
    requireThat(parameters === undefined);
  }
}

/** Returns true if no label is empty, and none has a space or a character outside of ASCII. */
export function isValidDomain(name: string): boolean {
  return name === '' || name.split('.').every(label => /^[!-~]+$/.test(label));
}

/** Returns the host of a URI, with its port; empty if it has none. */
export function findUriHost(uri: string): string {
  return /^[a-z][a-z\d+.-]*:\/\/(?:[^/?#]*@)?([^/?#]*)/i.exec(uri)?.[1] ?? '';
}

export function isValidUri(uri: string): boolean {
  const host = findUriHost(uri);
  const hasValidHost = isValidDomain(host) && /^(\[[\da-f:.]+\]|[^:[\]\\^`{|}%]*)(:\d*)?$/i.test(host);
  return /^(?!:)[ -~]*$/.test(uri) && !/%(?![\da-f]{2})/i.test(uri) && hasValidHost;
}

/** Returns true for an address that is followed by a mask of leading ones. */
export function isValidRange(range: Buffer): boolean {
  const mask = [...range.subarray(range.length / 2)].map(byte => byte.toString(2).padStart(8, '0')).join('');
  return (range.length === 8 || range.length === 32) && /^1*0*$/.test(mask);
}
