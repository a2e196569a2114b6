import { type BatchLimits, batchesOf } from '#core/base/collections';
import { yieldIfDue } from '#core/base/eventLoop';
import { keepIgnoredFields } from '#core/folders/ignoredFields';
import { keysPerTransaction } from '#core/keyspace/keyspaceReader';
import { readFormerStates } from '#core/restoration/usableStates';
import type { DescribedChange } from '#core/values/describeChange';
import type { RunContext } from '../../capability';
import { describeWrite } from '../../describeWrite';
import type { Source } from '../../source';
import type { Side } from './comparisonRequest';
import type { ListedDifference } from './differenceList';
import type { Differences } from './selectDifferences';

/** The rows whose values are in memory at a time. They are read in one round trip. */
const describedTogether: BatchLimits<ListedDifference> = { ...keysPerTransaction, maxItems: 100 };

function changedRows({ rows }: Differences): readonly ListedDifference[] {
  return rows.items.filter(row => row.kind === 'changed');
}

/**
 * Adds the changed fields of the rows. It reads no other keys.
 * @throws EtcdscopeError what the sources throw, except that a revision is compacted; `cancelled`.
 */
export async function describeRows(
  differences: Differences,
  { left, right }: Readonly<Record<Side, Source>>,
  context: RunContext,
): Promise<Differences> {
  const { etcdPrefixes, rules } = differences.comparison;
  const { signal } = context;
  const writes = new Map(differences.writes);
  for (const rows of batchesOf(changedRows(differences), describedTogether)) {
    const leftKeys = rows.map(({ key, leftKey = key, leftRevision }) => ({ key: leftKey, revision: leftRevision }));
    const rightKeys = rows.map(({ key, rightRevision }) => ({ key, revision: rightRevision }));
    const [leftStates, rightStates] = await Promise.all([
      readFormerStates(left.wholeReader, leftKeys, { signal }),
      readFormerStates(right.wholeReader, rightKeys, { signal }),
    ]);
    for (const [index, row] of rows.entries()) {
      await yieldIfDue();
      const before = leftStates[index];
      const after = rightStates[index];
      if (typeof before !== 'object' || typeof after !== 'object') {
        writes.set(row, undefined);
        continue;
      }
      const options = { namesManagers: true };
      const values = { value: before.value, target: after.value };
      const shown = await keepIgnoredFields(row.key, values, rules?.listIgnoredFields(row.key) ?? [], etcdPrefixes);
      const write = await describeWrite(row.key, shown ?? before.value, after.value, etcdPrefixes, context, options);
      writes.set(row, withoutOrigin(write));
    }
  }
  return { ...differences, writes };
}

/** The last writer has usually only updated the status. Each field names its own manager instead. */
function withoutOrigin({ origin: _, ...described }: DescribedChange): DescribedChange {
  return described;
}
