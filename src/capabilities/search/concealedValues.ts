/** The values that the search of an agent reads, and the keys in which it cannot see everything. */

import type { KeyValue, RangeResult } from '#core/base/keyValue';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { isEncryptedAtRest } from '#core/values/atRestLabel';
import { isCompressedObject } from '#core/values/compressedStorage';
import type { RunContext } from '../capability';
import type { Concealer } from '../concealer';
import { readPlaintext } from '../keyContent';
import type { KeyGroup } from './shared/skippedValues';

const defaultNamedKeys = 20;

/**
 * Hides the secrets of values before they are searched. Hiding only the matching lines is not enough: whether a search
 * matches would reveal a secret, one character at a time. For the same reason, this class never gets the search text.
 */
export class ConcealedValues {
  private readonly withHiddenParts = new WeakSet<Uint8Array>();
  private readonly first: Uint8Array[] = [];
  private count = 0;

  constructor(
    private readonly concealer: Concealer,
    private readonly context: RunContext,
    /** The maximum number of keys that are named. */
    private readonly limit = defaultNamedKeys,
  ) {}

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
    const keyValues: KeyValue[] = [];
    for (const stored of result.keyValues) {
      keyValues.push(stored.isValueMissing ? stored : { ...stored, value: await this.concealValue(stored) });
    }
    return { ...result, keyValues };
  }

  private async concealValue(stored: KeyValue): Promise<Uint8Array> {
    const plaintext = await readPlaintext(stored, this.context);
    const { value, hasHiddenParts } = await this.concealer.conceal(
      stored.key,
      plaintext,
      isEncryptedAtRest(stored.value),
    );
    // The search has its own sentences for encrypted values, and for objects that cannot be unpacked.
    if (hasHiddenParts && !isEncryptedAtRest(plaintext) && !isCompressedObject(plaintext)) {
      this.withHiddenParts.add(value);
    }
    return value;
  }
}
