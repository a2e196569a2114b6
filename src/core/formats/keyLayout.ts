/**
 * Compares the key of an object with its name. Kubernetes stores an object as `RESOURCE/NAMESPACE/NAME`, but other API
 * servers add parts: kcp puts a workspace before the namespace (kcp-dev/kcp#1905).
 */
import { type JsonValue, textAt } from './json';

/**
 * Returns true if an object belongs at a path, or has no name to compare.
 * @param path The part of its key after the directory of its resource, as text.
 */
export function fitsPath(object: JsonValue | undefined, path: string): boolean {
  const name = textAt(object, 'metadata', 'name');
  if (!name) {
    return true;
  }
  // Old objects without a namespace can still have that field.
  return path === name || path === `${textAt(object, 'metadata', 'namespace')}/${name}`;
}
