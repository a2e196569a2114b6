/** Detects a prefix such as `/app` that probably stands for the directory `/app/`, but also covers `/apple`. */

import * as l10n from '@vscode/l10n';
import { bytesFromText, concatBytes, equalBytes, startsWithBytes } from '#core/base/bytes';
import { nextKey, prefixEnd, prefixRange } from '#core/base/keyRange';
import type { CallOptions } from '#core/base/keyValue';
import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import { delimitersFrom } from '#core/keyspace/delimiters';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { quoted } from '#report/keyInput';

interface Keyspace {
  readonly store: Pick<KeyspaceReader, 'ranges'>;
  readonly configuration: Pick<ConnectionConfiguration, 'delimiter'>;
}

/** A key that a prefix covers beside the directory of the same name. */
export interface PrefixNeighbor {
  readonly sentence: string;
  /** True if the directory has keys, so that the prefix was probably meant to select only those. */
  readonly isDirectoryUsed: boolean;
}

/** Returns true if a prefix ends within a name. One that ends with any punctuation, such as `app-`, is taken as meant. */
export function endsWithinName(prefix: Uint8Array): boolean {
  const last = prefix.at(-1) ?? 0;
  // Bytes from 0x80 on belong to letters that are not ASCII.
  return last >= 0x80 || /[a-z\d]/i.test(String.fromCharCode(last));
}

/** Returns the directory that has the name of a prefix. */
export function directoryOfPrefix({ configuration }: Keyspace, prefix: Uint8Array): Uint8Array {
  const [delimiter = bytesFromText('/')] = delimitersFrom(configuration.delimiter ?? '');
  return concatBytes(prefix, delimiter);
}

function neighborSentence(prefix: Uint8Array, neighbor: Uint8Array, directory: Uint8Array): string {
  const words = { prefix: quoted(prefix), other: quoted(neighbor), directory: quoted(directory) };
  return l10n.t('The prefix {prefix} also covers {other}, which is not below {directory}.', words);
}

/**
 * Returns the first such key; undefined if there is none. The key that equals the prefix does not count.
 * @throws whatever the reader throws.
 */
export async function findPrefixNeighbor(
  keyspace: Keyspace,
  prefix: Uint8Array,
  options: CallOptions = {},
): Promise<PrefixNeighbor | undefined> {
  if (!endsWithinName(prefix)) {
    return undefined;
  }
  const directory = directoryOfPrefix(keyspace, prefix);
  const parts = [
    prefixRange(directory),
    { key: nextKey(prefix), rangeEnd: directory },
    { key: prefixEnd(directory), rangeEnd: prefixEnd(prefix) },
  ];
  const requests = parts.map(part => ({ ...part, limit: 1, keysOnly: true }));
  const [inside, ...beside] = await keyspace.store.ranges(requests, options);
  const [neighbor] = beside.flatMap(({ keyValues }) => keyValues);
  if (!neighbor) {
    return undefined;
  }
  return {
    sentence: neighborSentence(prefix, neighbor.key, directory),
    isDirectoryUsed: (inside?.count ?? 0) > 0,
  };
}

/**
 * Returns the `overreach` of a change that applies to all keys with a prefix; undefined if it has none.
 * @throws whatever the reader throws.
 */
export async function prefixOverreach(
  keyspace: Keyspace,
  prefix: Uint8Array,
  options: CallOptions = {},
): Promise<string | undefined> {
  const neighbor = await findPrefixNeighbor(keyspace, prefix, options);
  return neighbor?.isDirectoryUsed ? neighbor.sentence : undefined;
}

/**
 * Returns the `overreach` of a change that writes `keys`, which were selected by a prefix and need not exist now.
 * @throws whatever the reader throws.
 */
export async function overreachOfKeys(
  keyspace: Keyspace,
  prefix: Uint8Array,
  keys: readonly Uint8Array[],
): Promise<string | undefined> {
  if (!endsWithinName(prefix)) {
    return undefined;
  }
  const directory = directoryOfPrefix(keyspace, prefix);
  const isInside = (key: Uint8Array): boolean => startsWithBytes(key, directory);
  const neighbor = keys.find(key => !isInside(key) && !equalBytes(key, prefix));
  if (!neighbor) {
    return undefined;
  }
  const [stored] = await keyspace.store.ranges([{ ...prefixRange(directory), limit: 1, keysOnly: true }]);
  const isDirectoryUsed = keys.some(isInside) || (stored?.count ?? 0) > 0;
  return isDirectoryUsed ? neighborSentence(prefix, neighbor, directory) : undefined;
}
