import { equalBytes, latin1FromBytes } from '#core/base/bytes';
import { yieldIfDue } from '#core/base/eventLoop';
import { prefixRange } from '#core/base/keyRange';
import type { CallOptions, KeyValue } from '#core/base/keyValue';
import type { MessageTypeOf } from '#core/formats/messageType';
import { RawFilter } from '#core/inspection/rawFilter';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import { keyPagesOf } from '#core/writes/keyPages';
import type { RewriteRequest } from '#core/writes/rewriteValues';
import { type ReplacedValue, type TextChange, type ValueReplacer, valueReplacer } from './replaceInValue';
import type { KeyGroup, SkippedValues, SkipReason } from './skippedValues';

/** The maximum number of keys to remember: about 3 MB. */
const maxKeys = 20_000;
/** The maximum size of the values to remember, in bytes. */
const maxRememberedBytes = 16 * 1024 * 1024;

export interface PlannedReplacements extends RewriteRequest {
  /** The size of all values before and after, in bytes. */
  readonly bytes: number;
  readonly kept: SkippedValues;
  /** Returns the new value for one of the first values that were read, so that it is worked out only once. */
  recall(keyValue: Pick<KeyValue, 'key' | 'value'>): Uint8Array | undefined;
}

export interface ReplacementRequest {
  readonly connectionId: string;
  readonly changes: readonly TextChange[];
  readonly messageTypeOf?: MessageTypeOf;
  /** Which keys to read: some, or all with a prefix. */
  readonly source: { readonly keys: readonly Uint8Array[] } | { readonly prefix: Uint8Array };
  /** Returns false for keys that stay as they are, and are not reported. */
  readonly isConcerned?: (key: Uint8Array) => boolean;
  /** Returns false for keys that the user must not write. */
  readonly canWrite?: (key: Uint8Array) => boolean;
}

export interface PlanOptions extends CallOptions {
  readonly onProgress?: (read: number) => void;
}

/** The maximum number of keys that a {@link KeyGroup} names. */
const maxNamed = 3;

/**
 * Finds out what changes if a text is replaced in values. Keeps only the first values, so that any number of them
 * can be planned.
 * @throws {EtcdscopeError} `search.badPattern`, and whatever the reader throws.
 */
export async function planReplacements(
  reader: KeyspaceReader,
  request: ReplacementRequest,
  { signal, onProgress }: PlanOptions = {},
): Promise<PlannedReplacements> {
  const { source, isConcerned = () => true, canWrite = () => true } = request;
  const replacer = await createReplacer(request, reader.etcdPrefixes);
  const prefix = 'prefix' in source ? source.prefix : undefined;
  const wanted = 'keys' in source ? source.keys.map(key => ({ key })) : [];
  const first = prefix ? prefixRange(prefix) : { key: wanted[0]?.key ?? Uint8Array.of(0) };
  const { revision } = await reader.range({ ...first, countOnly: true }, { signal });
  const options = { revision, sharesMemory: true, signal };
  const keys: Pick<KeyValue, 'key' | 'modRevision'>[] = [];
  const kept = new Map<SkipReason | 'denied', KeyGroup>();
  const remembered = new Map<string, { readonly before: Uint8Array; readonly after: Uint8Array }>();
  let read = 0;
  let count = 0;
  let bytes = 0;
  const keep = (why: SkipReason | 'denied', { key }: KeyValue) => {
    const group = kept.get(why) ?? { count: 0, first: [] };
    const named = group.first.length < maxNamed ? [...group.first, key.slice()] : group.first;
    kept.set(why, { count: group.count + 1, first: named });
  };
  const plan = (keyValue: KeyValue, result: ReplacedValue) => {
    if (!canWrite(keyValue.key)) {
      keep('denied', keyValue);
      return;
    }
    // The key can share the memory of its page.
    const key = keyValue.key.slice();
    count++;
    bytes += keyValue.value.length + result.value.length;
    if (result.keepsName) {
      keep('named', keyValue);
    }
    if (keys.length < maxKeys) {
      keys.push({ key, modRevision: keyValue.modRevision });
      if (bytes <= maxRememberedBytes) {
        remembered.set(latin1FromBytes(key), { before: new Uint8Array(keyValue.value), after: result.value });
      }
    }
  };
  for await (const page of keyPagesOf(reader, { prefix, keys: wanted }, options)) {
    for (const keyValue of page) {
      await yieldIfDue();
      const result = isConcerned(keyValue.key) ? await replacer.replace(keyValue) : undefined;
      if (typeof result === 'string') {
        keep(result, keyValue);
      } else if (result) {
        plan(keyValue, result);
      }
    }
    read += page.length;
    onProgress?.(read);
  }
  const recall: PlannedReplacements['recall'] = ({ key, value }) => {
    const known = remembered.get(latin1FromBytes(key));
    return known && equalBytes(known.before, value) ? known.after : undefined;
  };
  return { count, bytes, kept, recall, keys, revision, ...(prefix && { prefix }) };
}

/**
 * Returns a replacer that skips values whose bytes show that they do not have the text, which is a hundred times
 * faster.
 */
export async function createReplacer(
  { connectionId, changes, messageTypeOf }: Pick<ReplacementRequest, 'connectionId' | 'changes' | 'messageTypeOf'>,
  etcdPrefixes: EtcdPrefixes,
): Promise<ValueReplacer> {
  const replacer = valueReplacer(connectionId, changes, etcdPrefixes, messageTypeOf);
  const filters = changes.map(({ query }) => new RawFilter(query));
  return {
    replace: async keyValue => {
      const mayMatch = filters.some(filter => filter.mayMatch(keyValue.value));
      // The text of a message also has the names of its type, but what it omits is only in the bytes.
      const result = mayMatch || messageTypeOf?.(keyValue.key) ? await replacer.replace(keyValue) : undefined;
      return result === 'notText' && !mayMatch ? undefined : result;
    },
  };
}
