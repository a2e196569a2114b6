import type { Protection } from '#capabilities/encryption/shared/atRestValues';
import type { ObjectForm } from '#capabilities/values/shared/documentFormat';
import type { KeyValue } from '#core/base/keyValue';
import type { LayerKind } from '#core/formats/layer';
import type { ShownDataEntry } from '#core/kubernetes/dataEntries';
import type { AtRestNames, DecodedValue } from '#core/kubernetes/decodedValue';
import type { binaryLanguage } from '#manifest/ids';
import type { IdentityMismatch } from '../problems/identityMismatches';

/**
 * The languages that rendered values can have. `etcd-binary` is for text that only describes the bytes of a value, such
 * as a hex dump: it has no brackets, links or words.
 */
export type DocumentLanguage = 'yaml' | 'json' | typeof binaryLanguage;

export interface RenderedValue {
  /** UTF-8. For text, this is the value itself; for an object, its text in the given `form`. */
  readonly content: Uint8Array;
  /** Absent for plain text: VS Code detects its language by the name. */
  readonly language?: DocumentLanguage;
  readonly isEditable: boolean;
  /** What the value is packed in, from the outside in, if the text shows its content. */
  readonly layers?: readonly LayerKind[];
  /** Present if the content is an object that is encoded again when it is saved. */
  readonly form?: ObjectForm;
  /** True for plain JSON that is stored on one line, and shown on several. */
  readonly isFormatted?: boolean;
  /** Present if the content is one entry of a Secret or a ConfigMap. */
  readonly entry?: ShownDataEntry;
  /** Specifies if the object's managedFields are in the content; absent for an object that has none. */
  readonly managedFields?: 'hidden' | 'shown';
  readonly format: DecodedValue['format'];
  /** Fields in which the object disagrees with its key. */
  readonly mismatches?: readonly IdentityMismatch[];
  /** The position in the text from which it is not valid JSON, although it is meant as JSON. */
  readonly invalidJsonAt?: number;
  /** Present for a Kubernetes object. */
  readonly apiVersion?: string;
  readonly kind?: string;
  /** See `isSecretObject`. */
  readonly isSecret?: boolean;
  /** Specifies if the values of Secrets are in the content, or placeholders; absent for a value that has none. */
  readonly secretValues?: 'hidden' | 'revealed';
  /** True for a ConfigMap with a Helm release. */
  readonly hasRelease?: boolean;
  readonly atRest?: AtRestNames;
  /** Present for a value that is encrypted at rest. */
  readonly protection?: Protection;
  /** True for a Secret of an API server that is stored without encryption. */
  readonly isPlaintextSecret?: boolean;
}

/** The content of a document: the value of a key as text, or the empty text of a key that is not created yet. */
export interface LoadedDocument {
  /** Absent for a key that does not exist yet. */
  readonly keyValue?: KeyValue;
  /** The generation of the connection that the key was read from, see {@link Connection.generation}. */
  readonly generation?: number | undefined;
  /** The decrypted value. Equal to the stored value if that is not encrypted, or cannot be decrypted. */
  readonly plaintext?: Uint8Array;
  readonly rendered: RenderedValue;
}

/** Everything that is known about a document, except its text. */
export interface DocumentFacts extends Omit<RenderedValue, 'content'> {
  readonly keyValue?: Omit<KeyValue, 'value' | 'key'>;
  /** Size of the value in bytes. */
  readonly size: number;
}
