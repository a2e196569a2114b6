import { equalBytes } from '../../../base/bytes';
import { type ErrorFacts, EtcdscopeError, hasCode, throwIfAborted, throwIfUnexpected } from '../../../base/errors';
import { prefixRange } from '../../../base/keyRange';
import type { CallOptions, KeyValue, RangeRequest, RangeResult } from '../../../base/keyValue';
import type { KeyspaceReader } from '../../keyspaceReader';
import { walkValues } from '../../walkValues';
import { PageSize } from '../pageSize';

/** One of the two sides. Its errors name the side in fact `side`. */
export class ComparedSide implements KeyspaceReader {
  private constructor(
    private readonly reader: KeyspaceReader,
    private readonly side: 'left' | 'right',
    /** The revision at which everything on this side is read. */
    readonly revision: bigint,
    /** The number of keys to compare. */
    readonly count: number,
  ) {}

  /**
   * @param asked The revision to read at. Defaults to the current revision, which is then used for the whole
   * comparison.
   */
  static async open(
    side: 'left' | 'right',
    reader: KeyspaceReader,
    prefix: Uint8Array,
    { asked, signal }: CallOptions & { readonly asked: bigint | undefined },
  ): Promise<ComparedSide> {
    const request = { ...prefixRange(prefix), countOnly: true, revision: asked };
    const { count, revision } = await naming(side, asked, () => reader.range(request, { signal }));
    return new ComparedSide(reader, side, asked ?? revision, count);
  }

  get etcdPrefixes(): KeyspaceReader['etcdPrefixes'] {
    return this.reader.etcdPrefixes;
  }

  range(request: RangeRequest, options?: CallOptions): Promise<RangeResult> {
    return naming(this.side, this.revision, () => this.reader.range(request, options));
  }

  ranges(requests: readonly RangeRequest[], options?: CallOptions): Promise<readonly RangeResult[]> {
    return naming(this.side, this.revision, () => this.reader.ranges(requests, options));
  }
}

async function naming<T>(side: string, revision: bigint | undefined, call: () => Promise<T>): Promise<T> {
  try {
    return await call();
  } catch (error) {
    throwIfUnexpected(error);
    const facts: ErrorFacts = { ...(revision !== undefined && { revision }), ...error.facts, side };
    throw new EtcdscopeError(error.code, facts, { cause: error });
  }
}

/** The keys of one side in order, taken one by one. Keeps one page in memory while it requests the next. */
export class KeySequence {
  private readonly pages: AsyncGenerator<{ readonly keyValues: readonly KeyValue[] }, void, undefined>;
  private page: readonly KeyValue[] = [];
  private at = 0;
  private isEnded = false;
  /** The number of keys taken. */
  taken = 0;

  constructor(side: ComparedSide, prefix: Uint8Array, options: CallOptions & { readonly keysOnly: boolean }) {
    this.pages = walkValues(side, [prefix], { ...options, revision: side.revision, allowsMissingValues: true });
  }

  /** The next key. Undefined after the last key, and if {@link isEmpty} is true: then call {@link load} first. */
  get current(): KeyValue | undefined {
    return this.page[this.at];
  }

  /** True if {@link load} must be called before {@link current}. */
  get isEmpty(): boolean {
    return this.at === this.page.length && !this.isEnded;
  }

  /**
   * Loads a page.
   * @throws whatever the reader of the side throws.
   */
  async load(): Promise<void> {
    while (this.isEmpty) {
      const step = await this.pages.next();
      this.at = 0;
      this.page = step.done ? [] : step.value.keyValues;
      this.isEnded = step.done === true;
    }
  }

  take(): void {
    this.at++;
    this.taken++;
  }

  /** Cancels the pending request. */
  async close(): Promise<void> {
    await this.pages.return();
  }
}

/** The maximum number of keys whose values are requested in one transaction, which allows 128 operations. */
const maxKeysTogether = 128;

/** What differs between two states of a key: its value, or only whether it has a lease. */
export type StateDifference = 'none' | 'value' | 'lease';

/** What counts as a difference between two states. See `CompareOptions`. */
interface StateRules {
  readonly comparesLeases?: boolean;
  readonly areSameValues?: (left: Uint8Array, right: Uint8Array) => boolean;
}

/** The IDs of leases are not compared, because each cluster and each run of a client has its own. */
export function compareStates(left: KeyValue, right: KeyValue, rules: StateRules): StateDifference {
  const { comparesLeases = false, areSameValues = equalBytes } = rules;
  if (!areSameValues(left.value, right.value)) {
    return 'value';
  }
  return comparesLeases && (left.lease === 0n) !== (right.lease === 0n) ? 'lease' : 'none';
}

/** Compares the values of single keys on both sides. Reads about 2 MiB at a time and keeps no values. */
export class ValueComparison {
  private readonly size = new PageSize(maxKeysTogether);

  constructor(
    private readonly left: ComparedSide,
    private readonly right: ComparedSide,
    private readonly rules: StateRules,
  ) {}

  /**
   * Returns for each key, in the given order, what differs; undefined if no file has one of its values. All keys
   * must exist on both sides.
   * @throws EtcdscopeError whatever the readers throw; `call.failed` if a key is missing at a revision that had it
   * before.
   */
  async differing(
    keys: readonly Uint8Array[],
    { signal }: CallOptions,
  ): Promise<readonly (StateDifference | undefined)[]> {
    const differ: (StateDifference | undefined)[] = [];
    while (differ.length < keys.length) {
      throwIfAborted(signal);
      const batch = keys.slice(differ.length, differ.length + this.size.limit);
      try {
        const [left, right] = await Promise.all([
          readValues(this.left, batch, signal),
          readValues(this.right, batch, signal),
        ]);
        for (const [index, one] of left.entries()) {
          const other = right[index] as KeyValue;
          const isKnown = !one.isValueMissing && !other.isValueMissing;
          differ.push(isKnown ? compareStates(one, other, this.rules) : undefined);
        }
        this.size.learn(batch.length, Math.max(bytesOf(left), bytesOf(right)));
      } catch (error) {
        if (!hasCode(error, 'message.tooLarge') || !this.size.shrink()) {
          throw error;
        }
      }
    }
    return differ;
  }
}

async function readValues(
  side: ComparedSide,
  keys: readonly Uint8Array[],
  signal: AbortSignal | undefined,
): Promise<readonly KeyValue[]> {
  const { revision } = side;
  const results = await side.ranges(
    keys.map(key => ({ key, revision, allowsMissingValues: true })),
    { signal },
  );
  return keys.map((_, index) => {
    const keyValue = results[index]?.keyValues[0];
    if (keyValue === undefined) {
      throw new EtcdscopeError('call.failed', { reason: 'a key is gone from a revision that was read before' });
    }
    return keyValue;
  });
}

function bytesOf(keyValues: readonly KeyValue[]): number {
  return keyValues.reduce((sum, { value }) => sum + value.length, 0);
}
