/** A stored value after decoding. */

import type { Problem } from '../base/decodingProblem';
import type { JsonValue } from '../formats/json';
import type { LayerKind } from '../formats/layer';
import type { WireField } from '../protobuf/wireStructure';
import type { Envelope } from './objectEnvelope';

/** The format in which a value is stored. */
export type ValueFormat =
  /** A Kubernetes object in its protobuf envelope, `k8s\0`. */
  | 'kubernetes-protobuf'
  /** A compressed Kubernetes object, `\0k8s`, that cannot be unpacked. All others have the format of their content. */
  | 'kubernetes-compressed'
  /** JSON text: custom resources, and any other valid JSON that begins with `{` or `[`. */
  | 'json'
  /**
   * YAML text of a Kubernetes object (`--storage-media-type=application/yaml`). If the text is too large to be parsed
   * immediately, the problem is `tooLarge` and there is no object.
   */
  | 'yaml'
  /** Self-described CBOR, `d9 d9 f7`. */
  | 'cbor'
  /** Encrypted at rest, `k8s:enc:…`. */
  | 'encrypted'
  /** Bytes that consist entirely of whole protobuf fields, without an envelope. */
  | 'protobuf'
  /** Valid UTF-8 without control characters, or an empty value. */
  | 'text'
  | 'binary';

/** The names in front of an encrypted value. They are stored in plaintext. */
export interface AtRestNames {
  /** `aescbc`, `kms` or any other name; empty if it cannot be read. */
  readonly provider: string;
  /** `v1`; for kms also `v2`. */
  readonly version: string;
  /** The name of the key in the EncryptionConfiguration; for kms, the name of the plugin. */
  readonly keyName: string;
}

/** A stored value with its detected format, and the content that could be decoded. */
export interface DecodedValue {
  readonly format: ValueFormat;
  /** Set for Kubernetes objects in any format. */
  readonly apiVersion?: string;
  readonly kind?: string;
  /**
   * The content of the value, as `kubectl get -o json --show-managed-fields` prints it. Whole numbers beyond 2^53 are
   * bigint. If the kind is unknown, only apiVersion, kind and metadata.
   */
  readonly object?: JsonValue;
  readonly atRest?: AtRestNames;
  /** What is wrong with the value. In that case, `object` contains everything that could be read. */
  readonly problem?: Problem;
  /** The value as text, if it is text. */
  readonly text?: string;
  /** Fields of a known kind that are not in the schema table, because a newer version of Kubernetes wrote them. */
  readonly unknownFields?: readonly UnknownField[];
  /**
   * Fields of which only the number and wire type are known: those of an unknown kind except its metadata, or those of
   * any other protobuf message.
   */
  readonly structure?: readonly WireField[];
  /** The position of the object's message in the value. */
  readonly envelope?: Envelope;
  /** The stored bytes, or what they contain if there are `layers` or if an API server has compressed them. */
  readonly value: Uint8Array;
  /** What the stored bytes are packed in, from the outside in. Only `decodeContent` unpacks them. */
  readonly layers?: readonly LayerKind[];
}

/** Returns true for a text of one line that ends with a line end, as `echo` writes it. In JSON, that has no meaning. */
export function isLineWithEnd({ format, text = '' }: DecodedValue): boolean {
  return format === 'text' && /^[^\r\n]+[\r\n]+$/.test(text);
}

/** A field that is not in the schema table, and its position. */
export interface UnknownField {
  /** The path of the message in the object, such as `spec.containers[0]`; empty for the object itself. */
  readonly path: string;
  readonly number: number;
  /** In bytes from the beginning of the value, starting with the field's tag. */
  readonly start: number;
  readonly end: number;
}
