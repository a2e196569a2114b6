/**
 * Helpers of the capabilities that read keys: they resolve the revision of an input, and decrypt and conceal values.
 */

import * as l10n from '@vscode/l10n';
import { concatBytes } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import type { KeyValue } from '#core/base/keyValue';
import { text } from '#core/base/shape';
import { settleAsFact } from '#core/health/fact';
import { delimitersFrom, withoutDelimiter } from '#core/keyspace/delimiters';
import { type KeyspaceReader, readerAtRevision } from '#core/keyspace/keyspaceReader';
import { limitedReader } from '#core/keyspace/limitedReader';
import { readableRevision } from '#core/keyspace/oldestRevision';
import { unitedSpans } from '#core/keyspace/spans';
import { type WalkedPage, walkKeys } from '#core/keyspace/walkKeys';
import { registryOfKey } from '#core/kubernetes/registryPath';
import { isEncryptedAtRest } from '#core/values/atRestLabel';
import { decompressObject } from '#core/values/compressedStorage';
import { quoted } from '#report/keyInput';
import { keysText, numberText } from '#report/messageText';
import { field, type RunContext } from './capability';
import { resolveRevision } from './resolveRevision';
import { utcSpanText } from './timeSpanTexts';

export const atField = () =>
  field.text(l10n.t('Reads as it was at a revision, or at a time: 1469, 30m, 02:40 or 2026-12-24T02:40:00Z.'));

/**
 * Returns a reader at the revision or time that an {@link atField} names.
 * @param key The only key that will be read, see {@link revisionOfKey}.
 * @throws what {@link resolveRevision} throws.
 */
export async function readerAt(
  reader: KeyspaceReader,
  at: string | undefined,
  context: RunContext,
  key?: Uint8Array,
): Promise<KeyspaceReader> {
  const { signal, completeness, warn } = context;
  if (at === undefined) {
    return reader;
  }
  const { revision, time } = await resolveRevision(reader, at, signal);
  if (time !== undefined) {
    warn?.(
      l10n.t(
        'Read at revision {0}, of {1}: the last one that is known to be before this time. Writes after it are not included.',
        numberText(revision),
        utcSpanText({ from: time, to: time }),
      ),
    );
  }
  const readable = await revisionOfKey(reader, key, revision, context);
  completeness?.readsAt(readable);
  return readerAtRevision(reader, readable);
}

/**
 * Returns the {@link readableRevision} of a single key, and says if it is a different one. Without a key, returns the
 * given revision.
 */
export async function revisionOfKey(
  reader: KeyspaceReader,
  key: Uint8Array | undefined,
  revision: bigint,
  context: RunContext,
): Promise<bigint> {
  const readable = key ? await readableRevision(reader, key, revision, context) : revision;
  if (readable !== revision) {
    const both = [revision, readable].map(numberText);
    context.warn?.(
      l10n.t(
        'Revision {0} was compacted, but the key has the same value at revision {1}, which is read instead.',
        ...both,
      ),
    );
  }
  return readable;
}

/** Returns the key of the named object; undefined if no single object was named. */
export const namedKey = ({ named }: RunContext) => (named?.kind === 'object' ? named.key : undefined);

/** Returns false for a key that only begins with that of the named object. */
export function isNamed({ named }: RunContext, key: Uint8Array): boolean {
  return named?.kind !== 'object' || key.length === named.key.length;
}

/** Like {@link readerAt}. If an object was named, the reader has no other keys that begin with its key. */
export async function namedReader(
  source: KeyspaceReader,
  at: string | undefined,
  context: RunContext,
): Promise<KeyspaceReader> {
  const key = namedKey(context);
  const reader = await readerAt(source, at, context, key);
  return key ? limitedReader(reader, unitedSpans([{ key }])) : reader;
}

/** Like `walkKeys`. If a compaction moves the walk to a later revision, that is a gap of the answer. */
export async function* walkKeysOfAnswer(
  reader: KeyspaceReader,
  prefix: Uint8Array,
  { signal, completeness }: RunContext,
): AsyncGenerator<WalkedPage> {
  let first: bigint | undefined;
  for await (const page of walkKeys(reader, prefix, { signal })) {
    first ??= page.revision;
    if (page.revision !== first) {
      completeness?.readsSeveralRevisions();
    }
    yield page;
  }
}

/**
 * Returns a value as the reader of a result may see it: decrypted if possible, and without secrets if the front end
 * hides them.
 */
export async function readShownContent(keyValue: KeyValue, context: RunContext): Promise<Uint8Array> {
  const plaintext = await readPlaintext(keyValue, context);
  return context.conceal?.value(keyValue.key, plaintext, isEncryptedAtRest(keyValue.value)) ?? plaintext;
}

/** Returns a value decrypted and unpacked as far as possible. It has its secrets, so never show it. */
export async function readPlaintext(
  keyValue: Pick<KeyValue, 'key' | 'value'>,
  { decrypt }: RunContext,
): Promise<Uint8Array> {
  return (
    (isEncryptedAtRest(keyValue.value) ? await decrypt?.(keyValue) : undefined) ?? decompressObject(keyValue.value)
  );
}

export const delimiterField = () =>
  field.text(l10n.t("What separates the parts of a key. Several, or any byte: '/ \\x00'. Default: /"), text(16));

/**
 * Says that a directory has further entries after a zero byte, which nobody sees in a key. SeaweedFS stores the files
 * of `docs/` as `docs\x00NAME`. Undefined if there are none.
 */
export async function zeroDelimitedText(reader: KeyspaceReader, prefix: Uint8Array): Promise<string | undefined> {
  const name = withoutDelimiter(prefix, delimitersFrom('/'));
  if (name.length === 0 || name.length === prefix.length || registryOfKey(prefix, reader.etcdPrefixes) !== undefined) {
    return undefined;
  }
  const other = concatBytes(name, Uint8Array.of(0));
  const { count } = (await settleAsFact(reader.range({ ...prefixRange(other), countOnly: true }))).value ?? {};
  return count
    ? l10n.t('Not included: {0} with the prefix {1}, which ends with a zero byte.', keysText(count), quoted(other))
    : undefined;
}
