/** The messages of a KMS v2 plugin. Field numbers: kubernetes/kubernetes, staging/src/k8s.io/kms/apis/v2/api.proto. */

import { emptyBytes } from '../../../base/bytes';
import {
  BinaryWriter,
  decoderOf,
  field,
  listField,
  type Method,
  readBytesToKeep,
  readText,
  writeBytes,
  writeMessage,
  writeText,
} from '../wire';

/** What a plugin reports about itself (`StatusResponse` in api.proto). */
export interface KmsStatus {
  /** The version of the plugin's API, for example v2. */
  readonly version: string;
  /** `ok`, or a description of the problem. */
  readonly health: string;
  /** The id of the key that the plugin currently encrypts with. */
  readonly keyId: string;
}

/** What a plugin returns when it encrypts, and requires to decrypt (`EncryptResponse` in api.proto). */
export interface KmsCiphertext {
  readonly ciphertext: Uint8Array;
  /** The plugin's id of the key that it encrypted with. */
  readonly keyId: string;
  /** Data that the plugin requires to decrypt the value, by name. */
  readonly annotations: ReadonlyMap<string, Uint8Array>;
}

/** A request with an id for the plugin's log. */
interface Named {
  readonly uid: string;
}

/**
 * The maximum number of annotations. A plugin can use 32 kB of them, and their names are domain names
 * (k8s.io/apiserver, kmsv2/envelope.go).
 */
const maxAnnotations = 1024;

const keyIdAt = (number: number) => field(number, reader => reader.string(), '');
const decodeDecrypted = decoderOf({ plaintext: field(1, readBytesToKeep, emptyBytes) });
const decodeAnnotation = decoderOf({
  name: field(1, reader => reader.string(), ''),
  value: field<Uint8Array>(2, reader => reader.bytes().slice(), emptyBytes),
});
const decodeEncrypted = decoderOf(
  {
    ciphertext: field(1, readBytesToKeep, emptyBytes),
    keyId: keyIdAt(2),
    annotations: listField(3, reader => decodeAnnotation(reader.bytes())),
  },
  maxAnnotations,
);

export const kmsStatusMethod: Method<void, KmsStatus> = {
  path: '/v2.KeyManagementService/Status',
  isWrite: false,
  encode: () => emptyBytes,
  decode: decoderOf({ version: field(1, readText, ''), health: field(2, readText, ''), keyId: keyIdAt(3) }),
};

export const kmsDecryptMethod: Method<KmsCiphertext & Named, Uint8Array> = {
  path: '/v2.KeyManagementService/Decrypt',
  isWrite: false,
  encode: ({ ciphertext, keyId, annotations, uid }) => {
    const writer = new BinaryWriter();
    writeBytes(writer, 1, ciphertext);
    writeText(writer, 2, uid);
    writeText(writer, 3, keyId);
    for (const [name, value] of annotations) {
      writeMessage(writer, 4, entry => {
        writeText(entry, 1, name);
        writeBytes(entry, 2, value);
      });
    }
    return writer.finish();
  },
  decode: bytes => decodeDecrypted(bytes).plaintext,
};

export const kmsEncryptMethod: Method<{ readonly plaintext: Uint8Array } & Named, KmsCiphertext> = {
  path: '/v2.KeyManagementService/Encrypt',
  isWrite: false,
  encode: ({ plaintext, uid }) => {
    const writer = new BinaryWriter();
    writeBytes(writer, 1, plaintext);
    writeText(writer, 2, uid);
    return writer.finish();
  },
  decode: bytes => {
    const { annotations, ...encrypted } = decodeEncrypted(bytes);
    if (annotations.length > maxAnnotations) {
      throw new RangeError('A plugin has too many annotations');
    }
    return { ...encrypted, annotations: new Map(annotations.map(({ name, value }) => [name, value])) };
  },
};
