import type { KeyValue, RangeRequest, RangeResult } from '../base/keyValue';
import type { KeyspaceReader } from './keyspaceReader';
import { keyText } from './keyText';

/** A state of a key, and the last revision at which the key had it. */
export interface FormerValue {
  readonly keyValue: KeyValue;
  readonly until: bigint;
  /** True if later writes of the key can be unknown. */
  readonly isBeforeGap?: boolean;
}

/** The bytes that a state takes besides its key and its value. */
const overhead = 200;

/** Earlier states of single keys in memory, as they are stored, so that a compaction cannot take them away. */
export class HeldStates {
  /** Each was the state of its key from its `modRevision` up to `until`. */
  private readonly states = new Map<string, { readonly keyValue: KeyValue; until: bigint }[]>();
  private bytes = 0;
  /** True once a state had no room. */
  isFull = false;

  constructor(private readonly maxBytes: number) {}

  find(key: Uint8Array, revision: bigint): KeyValue | undefined {
    return this.states
      .get(keyText(key))
      ?.find(({ keyValue, until }) => keyValue.modRevision <= revision && revision <= until)?.keyValue;
  }

  /** Holds a state that was read elsewhere, as that of its key up to a revision. */
  add(keyValue: KeyValue, revision: bigint): void {
    this.hold({ key: keyValue.key, revision }, { keyValues: [keyValue], count: 1, more: false, revision });
  }

  /** Returns a reader that holds each key that it reads at a revision, and answers from memory where it can. */
  over(source: KeyspaceReader): KeyspaceReader {
    const ranges: KeyspaceReader['ranges'] = async (requests, options) => {
      const known = requests.map(request => this.answerTo(request));
      const asked = requests.filter((_, index) => !known[index]);
      const results = asked.length > 0 ? [...(await source.ranges(asked, options))] : [];
      return requests.map((request, index) => known[index] ?? this.hold(request, results.shift() as RangeResult));
    };
    return {
      etcdPrefixes: source.etcdPrefixes,
      range: async (request, options) =>
        this.answerTo(request) ?? this.hold(request, await source.range(request, options)),
      ranges,
    };
  }

  private answerTo({ key, rangeEnd, revision = 0n }: RangeRequest): RangeResult | undefined {
    const keyValue = rangeEnd ? undefined : this.find(key, revision);
    return keyValue && { keyValues: [keyValue], count: 1, more: false, revision };
  }

  private hold({ rangeEnd, revision, keysOnly }: RangeRequest, result: RangeResult): RangeResult {
    const [read] = result.keyValues;
    if (!read || !revision || rangeEnd || keysOnly) {
      return result;
    }
    const states = this.states.get(keyText(read.key)) ?? [];
    const same = states.find(({ keyValue }) => keyValue.modRevision === read.modRevision);
    const size = 2 * read.key.length + read.value.length + overhead;
    if (same) {
      same.until = revision > same.until ? revision : same.until;
    } else if (this.bytes + size > this.maxBytes) {
      this.isFull = true;
    } else {
      this.bytes += size;
      // The bytes are copied, because they share the memory of a whole response.
      const keyValue = { ...read, key: new Uint8Array(read.key), value: new Uint8Array(read.value) };
      this.states.set(keyText(read.key), [...states, { keyValue, until: revision }]);
    }
    return result;
  }
}
