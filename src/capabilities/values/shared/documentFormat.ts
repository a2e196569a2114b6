import type { MessageType } from '#core/formats/messageType';
import type { Notation } from '#core/formats/notation';
import type { DecodedValue } from '#core/kubernetes/decodedValue';
import { hasWrongFieldType } from '#core/kubernetes/fieldTypes';
import { kindOfResource } from '#core/kubernetes/objectKinds';
import { describeRegistryKey, type EtcdPrefixes } from '#core/kubernetes/registryPath';
import { isHelmConfigMap } from '#core/secrets/secretValue';
import { corruptedObjectAt } from '#core/values/corruptedValue';

/**
 * Maximum size of a value that is shown completely, in bytes. Editors are slow with larger ones; etcd accepts 1.5 MiB
 * by default.
 */
export const maxShown = 8 * 1024 * 1024;

/** How a value that is not text is written as text: a Kubernetes object, or any other value. */
export interface ObjectForm {
  readonly language: 'yaml' | 'json';
  /** Omits `metadata.managedFields` from the text. Saving the text does not change them. */
  readonly hideManagedFields: boolean;
  /** The notation of a binary value that the user edits. Without it, the value is a hex dump, which is read-only. */
  readonly notation?: Notation | 'messagePack';
  /** The type of a protobuf message whose text is YAML, see `messageTypeSettings.ts`. */
  readonly messageType?: MessageType;
  /** The encoding of a text that is not UTF-8, by its name in VS Code. Only the user can know it. */
  readonly encoding?: string;
  /** True to show a value as it is stored, although it is packed, or JSON on one line. */
  readonly isStored?: boolean;
  /**
   * True for a text that the user wrote, until it is rendered again: it can lack what the save has added, such as a
   * uid.
   */
  readonly isTyped?: boolean;
  /** Present to hide the values of Secrets, see `hideValues`. */
  readonly placeholderKey?: Uint8Array | undefined;
}

/** The maximum size in bytes of a binary value to edit: more than etcd accepts by default. */
const maxNotated = 2 * 1024 * 1024;

/** Returns true for bytes that the user can edit in a {@link Notation}: those that nothing else can read or write. */
export function isEditableAsBytes({ format, value, object }: DecodedValue): boolean {
  return (format === 'binary' || format === 'protobuf' || (format === 'cbor' && !object)) && value.length <= maxNotated;
}

/**
 * How an edited value is saved: as the text itself, or as the object that the text describes. Undefined for a value
 * that is read-only.
 */
export type EditMode = 'text' | 'object';

export function chooseEditMode(
  key: Uint8Array,
  decoded: DecodedValue,
  etcdPrefixes: EtcdPrefixes,
): EditMode | undefined {
  const { format, value, object, problem } = decoded;
  if (value.length > maxShown) {
    return undefined;
  }
  if (format === 'text' || isYamlText(key, decoded, etcdPrefixes)) {
    return 'text';
  }
  if (!isKubernetesObject(decoded)) {
    return format === 'json' ? 'text' : undefined;
  }
  // An object that cannot be decoded completely cannot be written back without data loss.
  return object !== undefined && problem === undefined && writableFormats.has(format) ? 'object' : undefined;
}

/** Returns true if the value is a Kubernetes object, in any storage format. */
export function isKubernetesObject({ apiVersion, kind }: DecodedValue): boolean {
  return apiVersion !== undefined && kind !== undefined;
}

/** Returns true if the API server stores an object at this key, or would if the key existed. */
export function isObjectKey(key: Uint8Array, etcdPrefixes: EtcdPrefixes): boolean {
  return describeRegistryKey(key, etcdPrefixes)?.name !== undefined;
}

/**
 * Returns true if the API server reads the key when it lists a resource, even if no object can have this key, such as
 * `/registry/pods/web` without a namespace.
 */
export function isListedByApiServer(key: Uint8Array, etcdPrefixes: EtcdPrefixes): boolean {
  const { name, namespace } = describeRegistryKey(key, etcdPrefixes) ?? {};
  return name !== undefined || namespace !== undefined;
}

const writableFormats: ReadonlySet<DecodedValue['format']> = new Set(['kubernetes-protobuf', 'json', 'yaml', 'cbor']);

/**
 * Returns true if a YAML value is saved as text. An API server writes YAML without comments, and only to its own keys.
 * Any other YAML was written by a user, and saving it as an object would lose its formatting. YAML that is too large to
 * be parsed as an object is saved as text, too.
 */
function isYamlText(key: Uint8Array, { format, object, text = '' }: DecodedValue, etcdPrefixes: EtcdPrefixes): boolean {
  return format === 'yaml' && (object === undefined || !isObjectKey(key, etcdPrefixes) || /(?:^|\s)#/.test(text));
}

/**
 * Returns true if Show Decoded Data applies to a value, or to the document with these facts: a Secret, or a ConfigMap
 * with a Helm release.
 */
export function hasEncodedData(
  value: Pick<DecodedValue, 'apiVersion' | 'kind' | 'object'> & { readonly hasRelease?: boolean },
): boolean {
  const { apiVersion, kind, object, hasRelease = isHelmConfigMap(object) } = value;
  return apiVersion === 'v1' && (kind === 'Secret' || hasRelease);
}

/** Returns true for a plaintext value that would make the API server fail to list the resource of its key. */
export function breaksList(key: Uint8Array, value: DecodedValue, etcdPrefixes: EtcdPrefixes): boolean {
  const described = describeRegistryKey(key, etcdPrefixes);
  const kind = described?.what === 'customResource' ? undefined : kindOfResource(described?.resource ?? '');
  return (
    isListedByApiServer(key, etcdPrefixes) &&
    (!isKubernetesObject(value) ||
      corruptedObjectAt(described, value) !== undefined ||
      (kind !== undefined && (kind !== value.kind || hasWrongFieldType(value))))
  );
}
