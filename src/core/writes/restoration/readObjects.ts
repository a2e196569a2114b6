import { batchesOf } from '../../base/collections';
import { throwIfAborted } from '../../base/errors';
import type { CallOptions, KeyValue } from '../../base/keyValue';
import { yieldIfDue } from '../../base/yieldIfDue';
import type { KeyspaceReader } from '../../keyspace/keyspaceReader';
import { keyText } from '../../keyspace/keyText';
import { type PastKey, readPastKeys } from '../../keyspace/readKey';
import { corruptedAt, decodeValue, isJsonObject, type JsonObject } from '../../kubernetes';
import { readTogether, withCurrentStates } from '../changePlan';
import type { ValueCodec } from './valueCodec';

/** Reads objects that can be encrypted at rest. */
export interface ObjectSource {
  readonly reader: KeyspaceReader;
  readonly codec: Pick<ValueCodec, 'plaintextOf'>;
}

/** Maximum length of a name in characters. Those of Kubernetes have at most 253. */
const maxName = 1024;

/** Returns what an object says; undefined if it is encrypted or corrupted. */
export async function factsIn<Facts>(
  { codec }: ObjectSource,
  { key, value }: Pick<KeyValue, 'key' | 'value'>,
  factsOf: (object: JsonObject) => Facts,
): Promise<Facts | undefined> {
  await yieldIfDue();
  const decoded = decodeValue(key, await codec.plaintextOf(key, value));
  const isReadable = decoded.format !== 'encrypted' && corruptedAt(decoded) === undefined;
  return isReadable && isJsonObject(decoded.object) ? factsOf(decoded.object) : undefined;
}

/**
 * Adds to each key what its object says at its revision. Omits keys that no longer have a value. A state that was kept
 * is not read again, because its revision can be compacted in the meantime.
 */
export async function formerFacts<T extends PastKey & { readonly state?: KeyValue }, Facts>(
  source: ObjectSource,
  keys: readonly T[],
  factsOf: (object: JsonObject) => Facts,
  options: CallOptions,
): Promise<readonly (T & { readonly facts: Facts | undefined })[]> {
  const found: (T & { readonly facts: Facts | undefined })[] = [];
  for (const each of keys) {
    if (each.state) {
      found.push({ ...each, facts: await factsIn(source, each.state, factsOf) });
    }
  }
  const others = keys.filter(({ state }) => !state);
  for (const part of batchesOf(others, readTogether)) {
    throwIfAborted(options.signal);
    for (const [index, state] of (await readPastKeys(source.reader, part, options)).entries()) {
      if (state && state !== 'compacted') {
        found.push({ ...(part[index] as T), facts: await factsIn(source, state, factsOf) });
      }
    }
  }
  return found;
}

/** Returns what the objects of existing keys say now, by `keyText`. */
export async function currentFacts<Facts>(
  target: ObjectSource,
  keys: readonly Uint8Array[],
  factsOf: (object: JsonObject) => Facts,
  options: CallOptions,
): Promise<ReadonlyMap<string, Facts | undefined>> {
  const found = new Map<string, Facts | undefined>();
  const requests = keys.map(key => ({ key }));
  for await (const [, state] of withCurrentStates(target.reader, requests, options)) {
    if (state) {
      found.set(keyText(state.key), await factsIn(target, state, factsOf));
    }
  }
  return found;
}

/** Returns a field with a name; undefined if it is empty, or longer than any name. */
export function nameIn(object: JsonObject, field: string): string | undefined {
  const value = object[field];
  return typeof value === 'string' && value !== '' && value.length <= maxName ? value : undefined;
}
