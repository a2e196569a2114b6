/** The label of a value that is encrypted at rest. */

import { bytesFromText, latin1FromBytes, textFromBytes } from '../base/bytes';
import type { AtRestNames } from '../kubernetes/decodedValue';
import { WireReader } from '../protobuf/wireReader';

/**
 * The prefix reserved for encrypted values. The `identity` provider refuses to read values that begin with it
 * (k8s.io/apiserver, encrypt/identity).
 */
export const atRestPrefix = bytesFromText('k8s:enc:');

/** The first bytes of a compressed object, inside any encryption. See `compressedStorage.ts`. */
export const compressedPrefix = bytesFromText('\0k8s');

const colon = 0x3a;
const equalsSign = 0x3d;
const kms = bytesFromText('kms:');
const ownProviders = [kms, ...['aescbc:', 'aesgcm:', 'secretbox:'].map(bytesFromText)];
const kmsV1 = bytesFromText('kms:v1:');
const kmsV2 = bytesFromText('kms:v2:');

/**
 * Bytes checked at the end of a value. If there are fewer than `minBytes`, they count as readable only if none is 0x80
 * or above and there are at least `minTextBytes`.
 */
const maxBytes = 64;
const minBytes = 32;
const minTextBytes = 16;

/** Length of a run of text characters that random bytes do not have: it occurs once in 10^13 bytes. */
const textRun = 32;

/**
 * A part of a key name between two colons is told from ciphertext by its characters: a digit counts as 5, any other as
 * 2, roughly the bits that each of them proves. A ciphertext begins with such a part and a colon in about one of 30,000
 * values.
 */
const minNamePart = 8;
const digitWeight = 5;
const otherWeight = 2;

/**
 * Returns the offset of the colon after the key name that begins at `start`, or -1. Names can contain colons: k3s and
 * RKE2 name their keys by the time of the rotation, such as `aescbckey-2026-12-22T07:10:00Z`. So a name also includes
 * what follows its first colon, if that is not ciphertext.
 */
function keyNameEnd(bytes: Uint8Array, start: number, end: number): number {
  let last = colonAfter(bytes, start, end);
  let weight = 0;
  for (let at = last + 1; last >= 0 && at < end && isOfName(bytes[at] as number); at++) {
    const byte = bytes[at] as number;
    if (byte !== colon) {
      weight += byte > 0x2f && byte < 0x3a ? digitWeight : otherWeight;
    } else if (at === last + 4 && /^\d\d:\d\d:\d\dZ$/.test(latin1FromBytes(bytes.subarray(at - 9, at)))) {
      // Such a time ends its name, whatever the ciphertext looks like.
      return at;
    } else if (weight >= minNamePart) {
      last = at;
      weight = 0;
    }
  }
  return last;
}

/**
 * Returns true for letters, digits and `+-./:@_`. Text without encryption has other characters before its second colon.
 */
function isOfName(byte: number): boolean {
  const letter = byte | 0x20;
  return (
    (letter > 0x60 && letter < 0x7b) || (byte > 0x2c && byte < 0x3b) || byte === 0x2b || byte === 0x40 || byte === 0x5f
  );
}

/**
 * Returns the offset of the first colon, or -1. Names are short, so this is faster than a call of a built-in search.
 */
function colonAfter(bytes: Uint8Array, start: number, end: number): number {
  for (let at = start; at < end; at++) {
    if (bytes[at] === colon) {
      return at;
    }
  }
  return -1;
}

/**
 * Returns true if the value can be read without a key: it has no label of an encrypted value, or at least part of what
 * follows the label is not ciphertext. Half of the bytes of a ciphertext are 0x80 or above, but hardly any bytes of
 * text or of Kubernetes' protobuf encoding. Of 64 random bytes, six or fewer are 0x80 or above in one of 10^11 values.
 * Compressed text passes for ciphertext, unless it begins with the frame of an API server.
 *
 * @param start offset of the value within the bytes.
 */
export function isReadableAtRest(bytes: Uint8Array, start = 0, end = bytes.length): boolean {
  if (!hasPrefixAt(bytes, start, end, atRestPrefix)) {
    return true;
  }
  const names = start + atRestPrefix.length;
  const provider = colonAfter(bytes, names, end);
  const version = provider < 0 ? -1 : colonAfter(bytes, provider + 1, end);
  // API servers do not permit colons in the names of KMS plugins.
  const findEnd = hasPrefixAt(bytes, names, end, kms) ? colonAfter : keyNameEnd;
  const body = version < 0 ? 0 : findEnd(bytes, version + 1, end) + 1;
  if (body === 0) {
    return true;
  }
  const [from, to] = ciphertextIn(bytes, names, body, end);
  if (hasPrefixAt(bytes, from, to, compressedPrefix)) {
    return true;
  }
  return (isTextAtEnd(bytes, from, to) || hasTextRun(bytes, from, to)) && !isForeignText(bytes, names, from, to);
}

/**
 * Returns the range of the encrypted data. KMS plugins may use text for the encrypted key next to it, as Vault does,
 * and for the name of their key.
 */
function ciphertextIn(bytes: Uint8Array, names: number, body: number, end: number): readonly [number, number] {
  if (hasPrefixAt(bytes, names, end, kmsV1) && end - body > 2) {
    // Two bytes with the length of the encrypted key, then that key (k8s.io/apiserver, value/encrypt/envelope).
    const length = ((bytes[body] as number) << 8) | (bytes[body + 1] as number);
    return [Math.min(end, body + 2 + length), end];
  }
  if (hasPrefixAt(bytes, names, end, kmsV2) && bytes[body] === 0x0a) {
    // A protobuf message whose first field is the data (value/encrypt/envelope/kmstypes/v2).
    return readContentRange(new WireReader(bytes, body + 1, end)) ?? [body, end];
  }
  return [body, end];
}

/** Returns the range of a length-delimited field, which can be truncated; undefined if its length is malformed. */
function readContentRange(reader: WireReader): readonly [number, number] | undefined {
  try {
    const length = reader.uint32();
    return [reader.position, Math.min(reader.end, reader.position + length)];
  } catch {
    return undefined;
  }
}

/**
 * Returns true for text such as base64 from a provider that Kubernetes does not have: only that provider can tell what
 * it means.
 */
function isForeignText(bytes: Uint8Array, names: number, from: number, to: number): boolean {
  let at = from;
  while (at < to && (isOfName(bytes[at] as number) || bytes[at] === equalsSign)) {
    at++;
  }
  return at === to && !ownProviders.some(provider => hasPrefixAt(bytes, names, to, provider));
}

function isTextAtEnd(bytes: Uint8Array, from: number, to: number): boolean {
  let high = 0;
  const first = Math.max(from, to - maxBytes);
  for (let at = first; at < to; at++) {
    high += (bytes[at] as number) >>> 7;
  }
  const length = to - first;
  return length < minBytes ? length >= minTextBytes && high === 0 : high <= (length - minBytes) / 5;
}

/**
 * Reads backwards from the end of each possible run, so that it reads only about one in twenty bytes of a ciphertext.
 */
function hasTextRun(bytes: Uint8Array, from: number, to: number): boolean {
  let start = from;
  while (start + textRun <= to) {
    let at = start + textRun - 1;
    while (at >= start && isText(bytes[at] as number)) {
      at--;
    }
    if (at < start) {
      return true;
    }
    start = at + 1;
  }
  return false;
}

function isText(byte: number): boolean {
  return (byte >= 0x20 && byte < 0x7f) || byte === 0x0a || byte === 0x09;
}

/**
 * Returns true if `prefix` is at `start`. Creates no view of the bytes, because it is called for a large number of
 * values.
 */
export function hasPrefixAt(bytes: Uint8Array, start: number, end: number, prefix: Uint8Array): boolean {
  if (end - start < prefix.length) {
    return false;
  }
  for (let at = 0; at < prefix.length; at++) {
    if (bytes[start + at] !== prefix[at]) {
      return false;
    }
  }
  return true;
}

/**
 * How stored objects begin: protobuf's envelope, JSON, CBOR, and YAML, whose first field is one of these two
 * (k8s.io/apimachinery, runtime/serializer). Go writes JSON without whitespace. `{` alone would accept about one in
 * 65,536 values that were decrypted with the wrong AES-CBC key.
 */
const beginnings: readonly Uint8Array[] = [
  ...['k8s\0', '{"', 'apiVersion:', 'kind:'].map(bytesFromText),
  Uint8Array.of(0xd9, 0xd9, 0xf7),
  compressedPrefix,
];

/** Returns true if a plaintext begins like an object that an API server stores. */
export function looksLikeStoredObject(plaintext: Uint8Array): boolean {
  return beginnings.some(beginning => hasPrefixAt(plaintext, 0, plaintext.length, beginning));
}

/**
 * Maximum lengths in bytes. Names of providers and versions are short words. Kubernetes does not limit key names, so
 * that limit is ours.
 */
const maxWord = 64;
const maxKeyName = 1024;
/** Names with more colons than this are not read completely. */
const maxColons = 16;
const word = /^[!-~]+$/;
const printable = /^[ -~]*$/;

/**
 * The offset at which each name of an encrypted value ends. If there is a problem, all names that could not be read end
 * at its offset.
 */
export interface NamePlaces extends AtRestNames {
  readonly providerEnd: number;
  readonly versionEnd: number;
  readonly keyNameEnd: number;
  /** The offset after the last colon. */
  readonly bodyStart: number;
  /** Set if a name does not end with a colon, or is not text. */
  readonly problem?: { readonly code: 'badPrefix' | 'badKeyName'; readonly offset: number };
}

/** Returns true if the API server treats the value as encrypted. */
export function isEncryptedAtRest(value: Uint8Array): boolean {
  return hasPrefixAt(value, 0, value.length, atRestPrefix);
}

/**
 * Returns the names in front of an encrypted value's body; undefined if the value is not encrypted.
 *
 * @param knownNames key names to match first. A name can contain colons, and only the configuration proves where it
 * ends. If none
 *   matches, see {@link keyNameEnd}.
 */
export function readAtRestNames(value: Uint8Array, knownNames: readonly Uint8Array[] = []): NamePlaces | undefined {
  if (!isEncryptedAtRest(value)) {
    return undefined;
  }
  const provider = readWord(value, atRestPrefix.length);
  if (provider === undefined) {
    return unreadable(atRestPrefix.length, {});
  }
  const version = readWord(value, provider.end + 1);
  if (version === undefined) {
    return unreadable(provider.end + 1, { provider });
  }
  const start = version.end + 1;
  const limit = Math.min(value.length, start + maxKeyName + 1);
  // API servers do not permit colons in the names of KMS plugins.
  const findEnd = provider.text === 'kms' ? colonAfter : keyNameEnd;
  return withKeyName(
    value,
    { provider, version },
    longestNameAt(value, start, knownNames) ?? findEnd(value, start, limit),
  );
}

/**
 * Returns all places where the key name of a value can end, if it contains colons.
 * @param knownNames as in {@link readAtRestNames}. A name that begins with one of them is longer.
 */
export function listKeyNamePlaces(
  value: Uint8Array,
  names: NamePlaces,
  knownNames: readonly Uint8Array[],
): readonly NamePlaces[] {
  const { provider, version, providerEnd, versionEnd } = names;
  const words = { provider: { text: provider, end: providerEnd }, version: { text: version, end: versionEnd } };
  const start = versionEnd + 1;
  const limit = Math.min(value.length, start + maxKeyName + 1);
  const found: NamePlaces[] = [];
  let end = colonAfter(value, (longestNameAt(value, start, knownNames) ?? start - 1) + 1, limit);
  while (end >= 0 && found.length < maxColons) {
    const read = withKeyName(value, words, end);
    // Quotes, brackets and control characters are not part of a name, but of a value without encryption.
    if (read.problem || /[\p{Cc}"'{}<>[\]]/u.test(read.keyName)) {
      break;
    }
    found.push(read);
    end = colonAfter(value, end + 1, limit);
  }
  return found;
}

function withKeyName(
  value: Uint8Array,
  { provider, version }: { readonly provider: Word; readonly version: Word },
  end: number,
): NamePlaces {
  const start = version.end + 1;
  const keyName = end < 0 ? undefined : readableText(value, start, end);
  if (keyName === undefined) {
    return { ...unreadable(start, { provider, version }), problem: { code: 'badKeyName', offset: start } };
  }
  return {
    provider: provider.text,
    version: version.text,
    keyName,
    providerEnd: provider.end,
    versionEnd: version.end,
    keyNameEnd: end,
    bodyStart: end + 1,
  };
}

interface Word {
  readonly text: string;
  readonly end: number;
}

function readWord(value: Uint8Array, start: number): Word | undefined {
  const end = colonAfter(value, start, Math.min(value.length, start + maxWord + 1));
  const text = end < 0 ? '' : readableText(value, start, end);
  return text !== undefined && word.test(text) ? { text, end } : undefined;
}

/** Returns undefined if the bytes are not valid UTF-8. */
function readableText(value: Uint8Array, start: number, end: number): string | undefined {
  const text = Buffer.from(value.buffer, value.byteOffset + start, end - start).toString('latin1');
  return printable.test(text) ? text : textFromBytes(value.subarray(start, end));
}

/** Returns the end of the longest of the names that is at `start` and followed by a colon. */
function longestNameAt(value: Uint8Array, start: number, names: readonly Uint8Array[]): number | undefined {
  let longest: number | undefined;
  for (const name of names) {
    const end = start + name.length;
    if (value[end] === colon && hasPrefixAt(value, start, end, name) && end > (longest ?? -1)) {
      longest = end;
    }
  }
  return longest;
}

function unreadable(offset: number, { provider, version }: { provider?: Word; version?: Word }): NamePlaces {
  return {
    provider: provider?.text ?? '',
    version: version?.text ?? '',
    keyName: '',
    providerEnd: provider?.end ?? offset,
    versionEnd: version?.end ?? offset,
    keyNameEnd: offset,
    bodyStart: offset,
    problem: { code: 'badPrefix', offset },
  };
}
