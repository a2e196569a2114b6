/** Reads single keys, now or at an earlier revision. */

import { emptyBytes } from '../base/bytes';
import type { ErrorCode } from '../base/errors';
import { throwUnless } from '../base/errors';
import { prefixRange } from '../base/keyRange';
import type { CallOptions, KeyValue } from '../base/keyValue';
import type { KeyspaceReader } from './keyspaceReader';

export interface ReadAtOptions extends CallOptions {
  /** The revision to read at. Defaults to the current revision. */
  readonly revision?: bigint;
}

/** Returns the revision at which a reader reads. @throws whatever the reader throws. */
export async function currentRevision(reader: KeyspaceReader, { signal }: CallOptions = {}): Promise<bigint> {
  return (await reader.range({ ...prefixRange(emptyBytes), countOnly: true }, { signal })).revision;
}

export interface ReadKeyOptions extends CallOptions {
  /** Defaults to the current revision. */
  readonly revision?: bigint;
  readonly keysOnly?: boolean;
}

/**
 * Returns a key, or undefined if it does not exist.
 * @throws EtcdscopeError whatever the reader throws.
 */
export async function readKey(
  reader: Pick<KeyspaceReader, 'range'>,
  key: Uint8Array,
  { signal, ...request }: ReadKeyOptions = {},
): Promise<KeyValue | undefined> {
  const { keyValues } = await reader.range({ key, ...request }, { signal });
  return keyValues[0];
}

const goneCodes: readonly ErrorCode[] = ['revision.compacted', 'log.valueMissing'];

/**
 * Returns a key at an earlier revision, or `compacted` if that revision was compacted, or if its value is not in a
 * write-ahead log.
 * @throws EtcdscopeError whatever else the reader throws.
 */
export async function readKeyAtRevision(
  reader: Pick<KeyspaceReader, 'range'>,
  key: Uint8Array,
  options: ReadKeyOptions & { readonly revision: bigint },
): Promise<KeyValue | undefined | 'compacted'> {
  try {
    return await readKey(reader, key, options);
  } catch (error) {
    throwUnless(error, ...goneCodes);
    return 'compacted';
  }
}

/** A key at a revision. */
export type PastKey = Pick<KeyValue, 'key'> & { readonly revision: bigint };

/**
 * Returns several keys, each at its own revision, or `compacted`, as {@link readKeyAtRevision} does. Reads them in one
 * request, unless one of them is compacted.
 * @param keys At most as many as `KeyspaceReader.ranges` accepts.
 * @throws EtcdscopeError whatever else the reader throws.
 */
export async function readPastKeys(
  reader: KeyspaceReader,
  keys: readonly PastKey[],
  { signal, keysOnly = false }: Omit<ReadKeyOptions, 'revision'> = {},
): Promise<readonly (KeyValue | undefined | 'compacted')[]> {
  const requests = keys.map(({ key, revision }) => ({ key, revision, keysOnly }));
  try {
    return (await reader.ranges(requests, { signal })).map(({ keyValues }) => keyValues[0]);
  } catch (error) {
    throwUnless(error, ...goneCodes);
  }
  return Promise.all(requests.map(({ key, ...request }) => readKeyAtRevision(reader, key, { ...request, signal })));
}
