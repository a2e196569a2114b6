import type { OpenedValue, OpenOptions } from '#capabilities/encryption/shared/atRestValues';
import { hasCode, isEtcdscopeError } from '#core/base/errors';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import type { WriteOrigin } from '#core/kubernetes/writeOrigin';
import { isEncryptedAtRest } from '#core/values/atRestLabel';
import type { DescribedChange } from '#core/values/describeChange';
import { type describeChange, describeDecryptedChange } from '#core/values/describeChange';
import type { EventEntry } from './listEntry';

export interface DescribeTools {
  readonly describeChange: typeof describeChange;
  /** Returns the previous value for an event that came without it; undefined if it is no longer available. */
  readonly valueBefore?: ((entry: EventEntry) => Promise<Uint8Array | undefined>) | undefined;
  /** Returns true if this window wrote the revision. */
  readonly isOwnWrite?: (revision: bigint) => boolean;
  /** Decrypts a value if the connection has its key. Omitted if nothing is to be decrypted. */
  readonly openValue?: (key: Uint8Array, value: Uint8Array, options?: OpenOptions) => Promise<OpenedValue>;
}

/**
 * Returns who made the change. An object does not record a write of this window, but still names the managers of
 * earlier ones.
 */
export function originOf(
  { modRevision }: EventEntry,
  described: DescribedChange | undefined,
  { isOwnWrite }: Pick<DescribeTools, 'isOwnWrite'>,
): WriteOrigin | undefined {
  return isOwnWrite?.(modRevision) ? { kind: 'thisWindow' } : described?.origin;
}

/** Returns what an event changed, based on the values as they are stored. Undefined if they are no longer available. */
export function describeEntry(
  { key, change, before, after, hasDroppedValues }: EventEntry,
  { describeChange }: DescribeTools,
  max: number,
  etcdPrefixes: EtcdPrefixes,
): DescribedChange | undefined {
  // If the previous revision has been compacted in the meantime, the event has no previous value
  // (WatchCreateRequest.prev_kv).
  const isKnown = !hasDroppedValues && (change !== 'updated' || before !== undefined);
  return !isKnown ? undefined : describeChange({ key, before, after }, etcdPrefixes, { max, showsValue: true });
}

/** Returns true if an event came without its previous value, like most events of a long history. */
export function lacksBefore({ change, before, hasDroppedValues }: EventEntry): boolean {
  return change !== 'created' && before === undefined && !hasDroppedValues;
}

/**
 * Returns an event with its previous value, if that is still available. Undefined if it could not be read.
 * @throws EtcdscopeError `cancelled`.
 */
export async function withBefore(
  entry: EventEntry,
  { valueBefore }: Pick<DescribeTools, 'valueBefore'>,
): Promise<EventEntry | undefined> {
  if (!valueBefore || !lacksBefore(entry)) {
    return entry;
  }
  try {
    const before = await valueBefore(entry);
    return before ? { ...entry, before } : entry;
  } catch (error) {
    if (isEtcdscopeError(error) && !hasCode(error, 'cancelled')) {
      return undefined;
    }
    throw error;
  }
}

/** Returns true if decrypting the values may show more than {@link describeEntry}. */
export function isEncrypted({ before, after, hasDroppedValues }: EventEntry): boolean {
  return !hasDroppedValues && [before, after].some(value => value && isEncryptedAtRest(value));
}

/**
 * Returns what an event changed, with its values decrypted if the connection has the keys. For decrypted values, only
 * the names of the changed fields are included, because the user considers these objects worth encrypting.
 * @throws EtcdscopeError `cancelled`.
 */
export async function describeOpened(
  entry: EventEntry,
  tools: DescribeTools,
  max: number,
  etcdPrefixes: EtcdPrefixes,
  options: OpenOptions = {},
): Promise<DescribedChange | undefined> {
  const stored = describeEntry(entry, tools, max, etcdPrefixes);
  const { openValue } = tools;
  if (!stored || !openValue || !isEncrypted(entry)) {
    return stored;
  }
  const { key } = entry;
  const open = async (value: Uint8Array | undefined) => value && (await openValue(key, value, options)).plaintext;
  const before = await open(entry.before);
  const after = await open(entry.after);
  const value = { key, ...(before && { before }), ...(after && { after }) };
  return describeDecryptedChange(stored, value, max, etcdPrefixes);
}
