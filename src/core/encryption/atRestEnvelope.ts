/**
 * The envelope of a value that the API server encrypted before storing it (k8s.io/apiserver,
 * pkg/storage/value/encrypt).
 */
import type { AtRestNames } from '../kubernetes/decodedValue';

export interface EncryptedObject {
  readonly encryptedData: Uint8Array;
  /** The plugin's ID of the key that encrypted the data key. */
  readonly keyId: string;
  readonly encryptedDekSource: Uint8Array;
  /** One of {@link dekSourceTypes}, or a number from a newer API server. */
  readonly dekSourceType: number;
  /** Data that the plugin needs to decrypt, by name. */
  readonly annotations: ReadonlyMap<string, Uint8Array>;
}

/** The layout of an encrypted value. Positions are in bytes from the beginning of the value. */
export interface AtRestEnvelope extends AtRestNames {
  /** The position after the names. */
  readonly bodyStart: number;
  /** Contiguous from the first byte to the last, in order. */
  readonly parts: readonly EnvelopePart[];
  /** Only for kms v2, as far as it was readable. */
  readonly encryptedObject?: EncryptedObject;
  /** Why the API server would reject the value. */
  readonly problem?: EnvelopeProblem;
}

/** The meaning of a range of bytes in an encrypted value. */
export type EnvelopePartName =
  /** `k8s:enc:`, with which only encrypted values begin. */
  | 'prefix'
  | 'provider'
  | 'version'
  | 'keyName'
  /** The colon after each name. */
  | 'separator'
  | 'iv'
  | 'nonce'
  | 'tag'
  | 'ciphertext'
  /** Only for kms v1: the length of the encrypted key, in two bytes. */
  | 'dekLength'
  /** The data key, or the seed for data keys, as encrypted by the plugin. */
  | 'encryptedDek'
  /** Only for kms v1: nonce, ciphertext and tag, or IV and blocks from an older server. The length does not show which. */
  | 'encryptedData'
  /** Only for kms v2: the input from which the value's own key is derived. */
  | 'info'
  /** Only for kms v2: number, wire type and length of a field. */
  | 'fieldHeader'
  | 'keyId'
  | 'annotation'
  | 'dekSourceType'
  | 'unknownField'
  /** Bytes that could not be parsed: of an unknown provider, or after a problem. */
  | 'rest';

/** A half-open range of bytes [start, end) of the value. */
export interface EnvelopePart {
  readonly name: EnvelopePartName;
  readonly start: number;
  readonly end: number;
}

export type EnvelopeProblemCode =
  /** A colon is missing after the provider, the version or the key name. */
  | 'badPrefix'
  | 'badKeyName'
  /** Fewer bytes than the IV or nonce, the tag and one block require. */
  | 'shortBody'
  /** AES-CBC data whose last block has fewer than 16 bytes. */
  | 'partialBlock'
  /** A length that exceeds the end of the value. */
  | 'badLength'
  | 'badProtobuf'
  /** An EncryptedObject without data, key ID or encrypted key. */
  | 'missingField'
  /** A field of an EncryptedObject that exceeds the API server's limit. */
  | 'fieldTooLong'
  | 'unknownDekSourceType';

export interface EnvelopeProblem {
  readonly code: EnvelopeProblemCode;
  /** Bytes from the start of the value. */
  readonly offset: number;
}

/**
 * Lengths in bytes (k8s.io/apiserver, pkg/storage/value/encrypt: aes/aes.go, aes/aes_extended_nonce.go,
 * secretbox/secretbox.go).
 */

export const aesBlockLength = 16;
export const gcmNonceLength = 12;
export const gcmTagLength = 16;
export const secretboxNonceLength = 24;

/** The length of the input from which a value's own key is derived. It precedes the nonce in kms v2 with a seed. */
export const infoLength = 32;
/** AES has keys of 128, 192 and 256 bits. */
export const aesKeyLengths: readonly number[] = [16, 24, 32];
export const minSeedLength = 32;
