import { keyText } from '#core/keyspace/keyText';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import { keyQuery } from './keyQuery';

/** The maximum number of bytes of a key that a filter searches. */
const maxSearched = 4096;

/** Returns a test that requires each word in the key or in the texts of a line, or an object as kubectl names it. */
export function createWordFilter(
  text: string,
  etcdPrefixes: EtcdPrefixes,
): (key: Uint8Array, describe: () => string) => boolean {
  const words = text.toLowerCase().split(/\s+/).filter(Boolean);
  if (words.length === 0) {
    return () => true;
  }
  const query = keyQuery(text.trim(), etcdPrefixes);
  return (key, describe) => {
    const all = `${keyText(key.subarray(0, maxSearched))} ${describe()}`.toLowerCase();
    return words.every(word => all.includes(word)) || ((query.isForKubectl || query.hasWildcard) && query.matches(key));
  };
}
