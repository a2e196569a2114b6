import { mayBeEncodedText } from '../../formats/guessLanguage';
import type { DecodedValue } from '../../kubernetes/decodedValue';
import { renderYaml } from '../../kubernetes/renderValue';
import { formatOneLineJson } from './plainJson/formatJson';

/**
 * Returns the text that the document of a key shows, which is also what a search finds: stored text as it is, JSON on
 * several lines, Kubernetes objects as YAML without their managedFields, and the fields of protobuf messages.
 * Compressed values and those in base64 are unpacked. Empty for other binary values.
 *
 * `packLike` returns the bytes to store for an edited text.
 */
export function textOfContent(decoded: DecodedValue): string {
  if (decoded.format === 'protobuf') {
    // The first line of the document describes the value, and the second one is empty.
    return `\n\n${renderYaml(decoded)}`;
  }
  if (isKubernetesObject(decoded)) {
    return renderYaml(decoded, { hideManagedFields: true });
  }
  return formatOneLineJson(decoded) ?? decoded.text ?? '';
}

/**
 * Returns true if a value can contain a text that {@link textOfContent} lacks: one in a different encoding than UTF-8,
 * or in unknown bytes.
 */
export function mayHideText(decoded: DecodedValue): boolean {
  // A short text can be a protobuf message by chance.
  return decoded.format === 'protobuf'
    ? mayBeEncodedText(decoded.value)
    : decoded.text === undefined && !isKubernetesObject(decoded);
}

/** Returns true if a value is a Kubernetes object that could be read at least in part. */
export function isKubernetesObject({ object, kind, apiVersion }: DecodedValue): boolean {
  return object !== undefined && kind !== undefined && apiVersion !== undefined;
}
