/** The values that the search of an agent reads, and the keys in which it cannot see everything. */

import type { KeyValue, RangeResult } from '#core/base/keyValue';
import { ValueMapper } from '#core/inspection/valueMapper';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { isEncryptedAtRest } from '#core/values/atRestLabel';
import { isCompressedObject } from '#core/values/compressedStorage';
import type { ConcealedValue } from '#core/values/concealValue';
import type { RunContext } from '../capability';
import type { Concealer } from '../concealer';
import { readPlaintext } from '../keyContent';
import type { KeyGroup } from './shared/skippedValues';

const defaultNamedKeys = 20;

/**
 * Hides the secrets of values before they are searched. Hiding only the matching lines is not enough: whether a search
 * matches would reveal a secret, one character at a time. For the same reason, this class never gets the search text.
 * It must be closed.
 */
export class ConcealedValues {
  private readonly withHiddenParts = new WeakSet<Uint8Array>();
  private readonly first: Uint8Array[] = [];
  private readonly mapper: ValueMapper<ConcealedValue | undefined>;
  private count = 0;

  constructor(
    private readonly concealer: Concealer,
    private readonly context: RunContext,
    /** The maximum number of keys that are named. */
    private readonly limit = defaultNamedKeys,
  ) {
    this.mapper = new ValueMapper({
      summarize: stored => (stored.isValueMissing ? undefined : this.concealHere(stored)),
      order: concealer.order,
    });
  }

  /** The searched keys that have hidden parts. */
  get hiddenKeys(): KeyGroup {
    return { count: this.count, first: this.first };
  }

  /** Returns a reader whose values have no secrets. */
  wrap(reader: KeyspaceReader): KeyspaceReader {
    return {
      etcdPrefixes: reader.etcdPrefixes,
      range: async (request, options) => this.conceal(await reader.range(request, options), request.keysOnly),
      ranges: async (requests, options) => {
        const results = await reader.ranges(requests, options);
        return Promise.all(results.map((each, at) => this.conceal(each, requests[at]?.keysOnly)));
      },
    };
  }

  /** Starts the threads that this number of keys is worth. */
  expect(keys: number): void {
    this.mapper.expect(keys);
  }

  close(): void {
    this.mapper.close();
  }

  /** Counts the searched values that have hidden parts. The reader cannot, because it may read a key twice. */
  noteSearched(keyValues: readonly KeyValue[]): void {
    for (const { key } of keyValues.filter(({ value }) => this.withHiddenParts.has(value))) {
      this.count++;
      if (this.first.length < this.limit) {
        // The key shares the memory of its page.
        this.first.push(new Uint8Array(key));
      }
    }
  }

  private async conceal(result: RangeResult, keysOnly = false): Promise<RangeResult> {
    if (keysOnly) {
      return result;
    }
    const results = await this.mapper.mapPage(result.keyValues);
    const keyValues: KeyValue[] = [];
    for (const [index, stored] of result.keyValues.entries()) {
      if (stored.isValueMissing) {
        keyValues.push(stored);
        continue;
      }
      const concealed = results[index] ?? (await this.concealHere(stored));
      const value = this.concealer.remember(concealed);
      if (concealed.hasHiddenParts) {
        this.withHiddenParts.add(value);
      }
      keyValues.push({ ...stored, value });
    }
    return { ...result, keyValues };
  }

  private async concealHere(stored: KeyValue): Promise<ConcealedValue> {
    const plaintext = await readPlaintext(stored, this.context);
    const concealed = await this.concealer.conceal(stored.key, plaintext, isEncryptedAtRest(stored.value));
    // The search has its own sentences for encrypted values, and for objects that cannot be unpacked.
    const isUnreadable = isEncryptedAtRest(plaintext) || isCompressedObject(plaintext);
    return isUnreadable ? { ...concealed, hasHiddenParts: false } : concealed;
  }
}
