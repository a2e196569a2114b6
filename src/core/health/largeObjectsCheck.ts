import { hexFromBytes, textFromBytes } from '../base/bytes';
import { grade } from './gradeStatus';
import type { LargeObject } from './healthFacts';
import { reported } from './internal/checks/checkTools';
import { defineKeyCheck, type KeyResult, passedIfSeen } from './internal/checks/defineKeyCheck';

interface LargeObjectsMeasures {
  /** Keys in the store. */
  readonly count: number;
  /** Keys whose values were read. */
  readonly sampled: number;
  /** Size of the largest value that was read, in bytes. */
  readonly largest: number;
  /** The values over the limit, largest first. */
  readonly objects: readonly (Omit<LargeObject, 'key'> & { readonly key: string })[];
}

/** Checks for values, anywhere in the keyspace, that are close to the largest request that etcd accepts. */
export const largeObjectsCheck = defineKeyCheck({
  id: 'largeObjects',
  theme: 'space',
  judgesDatabaseSize: false,
  area: 'operation',
  appliesTo: ['etcd', 'kine'],
  provesHealth: false,
  threatensService: false,
  isLasting: true,
  endsFinding: ({ sampled }: LargeObjectsMeasures) => sampled > 0,
  evaluate: ({ valueSizes }, thresholds): KeyResult<LargeObjectsMeasures> | undefined => {
    if (!valueSizes) {
      return undefined;
    }
    const threshold = thresholds.largeObjects;
    const { value, problem } = valueSizes;
    if (!value) {
      return { status: 'unknown', threshold, problem: reported(problem) };
    }
    const { count, examined: sampled, largest: objects } = value;
    const largest = objects[0]?.size ?? 0;
    return {
      ...passedIfSeen(grade(largest, threshold), sampled >= count),
      measured: {
        count,
        sampled,
        largest,
        objects: objects
          .filter(({ size }) => grade(size, threshold) !== 'ok')
          .map(({ key, ...object }) => ({ ...object, key: keyTextOf(key) })),
      },
      threshold,
    };
  },
});

const maxCharacters = 500;

/**
 * Returns a key for the report: as text, or as `0x` and hexadecimal digits if it is not valid text. Long keys are
 * truncated.
 */
function keyTextOf(key: Uint8Array): string {
  return (textFromBytes(key) ?? `0x${hexFromBytes(key)}`).slice(0, maxCharacters);
}
