import { textFromBytes } from '../../base/bytes';
import { atRestPrefix, colonAfter, hasAt, keyNameEnd } from './atRestLabel';

const colon = 0x3a;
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

/** The names in front of an encrypted value. They are stored in plaintext. */
export interface AtRestNames {
  /** `aescbc`, `kms` or any other name; empty if it cannot be read. */
  readonly provider: string;
  /** `v1`; for kms also `v2`. */
  readonly version: string;
  /** The name of the key in the EncryptionConfiguration; for kms, the name of the plugin. */
  readonly keyName: string;
}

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
  return hasAt(value, 0, value.length, atRestPrefix);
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
export function otherNames(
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
    if (value[end] === colon && hasAt(value, start, end, name) && end > (longest ?? -1)) {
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
