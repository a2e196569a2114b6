/** Finds JSON in values that are no Kubernetes objects. */
import type { DecodedValue } from '../kubernetes/decodedValue';

/** Maximum number of characters of JSON that is formatted or merged: more than etcd accepts by default. */
const maxLength = 2 * 1024 * 1024;

/**
 * Returns the text of valid JSON that is not a Kubernetes object; undefined for other values, and for very long ones.
 */
export function findPlainJson({ format, apiVersion, kind, text = '' }: DecodedValue): string | undefined {
  const isObject = apiVersion !== undefined && kind !== undefined;
  return format === 'json' && !isObject && text.length <= maxLength ? text : undefined;
}

/**
 * Returns the text of plain JSON that is stored on one line. JSON with several lines already has the layout of its
 * author.
 */
export function findOneLineJson(decoded: DecodedValue): string | undefined {
  const text = findPlainJson(decoded);
  return text === undefined || /[\r\n]/.test(text.trim()) ? undefined : text;
}
