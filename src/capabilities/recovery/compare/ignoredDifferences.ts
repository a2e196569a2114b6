/** Leaves out the differences that rules ignore, and counts them. */

import { equalBytes } from '#core/base/bytes';
import { yieldIfDue } from '#core/base/eventLoop';
import type { CallOptions } from '#core/base/keyValue';
import { keepIgnoredFields } from '#core/folders/ignoredFields';
import type { KeyRules } from '#core/folders/keyRules';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import { readFormerStates } from '#core/restoration/usableStates';
import type { ComparedSource, FoundDifference } from './compareSources';
import type { Side } from './comparisonRequest';
import { findLeaseChange } from './differenceList';

/** The number of differences whose values are read in one round trip. */
const readTogether = 100;

export class IgnoredDifferences {
  readonly counts = { keys: 0, fields: 0 };

  constructor(
    private readonly rules: KeyRules,
    private readonly sides: Readonly<Record<Side, ComparedSource>>,
    private readonly etcdPrefixes: EtcdPrefixes,
    private readonly options: CallOptions,
  ) {}

  async *select(found: AsyncIterable<FoundDifference>): AsyncGenerator<FoundDifference> {
    const batch: FoundDifference[] = [];
    for await (const difference of found) {
      if (this.rules.ignoresKey(difference.key)) {
        this.counts.keys++;
      } else if (batch.push(difference) === readTogether) {
        yield* await this.selectByFields(batch.splice(0));
      }
    }
    yield* await this.selectByFields(batch);
  }

  private async selectByFields(batch: readonly FoundDifference[]): Promise<readonly FoundDifference[]> {
    const { rules, etcdPrefixes } = this;
    const doubtful = batch.filter(({ kind, key }) => kind === 'changed' && rules.listIgnoredFields(key).length > 0);
    const [lefts, rights] = await Promise.all([this.read('left', doubtful), this.read('right', doubtful)]);
    const ignored = new Set<FoundDifference>();
    for (const [index, difference] of doubtful.entries()) {
      await yieldIfDue();
      const { key } = difference;
      const value = lefts[index];
      const target = rights[index];
      const kept =
        value &&
        target &&
        (await keepIgnoredFields(key, { value, target }, rules.listIgnoredFields(key), etcdPrefixes));
      if (kept && target && kept !== value) {
        this.counts.fields++;
        if (equalBytes(kept, target) && !findLeaseChange(difference)) {
          ignored.add(difference);
        }
      }
    }
    return batch.filter(difference => !ignored.has(difference));
  }

  /** Returns the decrypted values of one side; undefined for one that is gone. */
  private async read(
    side: Side,
    differences: readonly FoundDifference[],
  ): Promise<readonly (Uint8Array | undefined)[]> {
    const { source, codec } = this.sides[side];
    const keys = differences.map(({ key, leftKey = key, leftRevision, rightRevision }) =>
      side === 'left' ? { key: leftKey, revision: leftRevision } : { key, revision: rightRevision },
    );
    const states = await readFormerStates(source.wholeReader, keys, this.options);
    return Promise.all(
      states.map(state => (typeof state === 'object' ? codec.plaintextOf(state.key, state.value) : undefined)),
    );
  }
}
