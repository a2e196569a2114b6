import { groupKeys } from '../../snapshot/internal/keyIndex/groupedKeys';
import { joinParts, sharedPart } from '../../snapshot/internal/keyIndex/joinParts';
import type { KeyIndexData, ReadPart } from '../../snapshot/internal/keyIndex/keyIndexData';
import { RowKeysBuilder } from '../../snapshot/internal/keyIndex/rowKeys';
import { sortShare } from '../../snapshot/internal/keyIndex/sortShare';
import type { RecordedRows } from './recordedRows';
import type { ReplayedKeys } from './replayedKeys';

/** Builds the same index over the changes of a log as a snapshot file has. */
export function buildRecordedIndex(
  rows: RecordedRows,
  { table }: ReplayedKeys,
  { compactRevision, revision }: Pick<KeyIndexData, 'compactRevision' | 'revision'>,
): KeyIndexData {
  const keys = new RowKeysBuilder();
  keys.reserve(rows.count);
  const source = { bytes: table.bytes, view: new DataView(table.bytes.buffer) };
  for (let row = 0; row < rows.count; row++) {
    const key = rows.key[row] as number;
    keys.put(source, table.starts[key] as number, table.starts[key + 1] as number);
  }
  const part: ReadPart = {
    entries: rows.entries(),
    keys: groupKeys(keys.finish()),
    bumpedRevision: revision,
    compactRevision,
    reached: { pages: new Uint32Array(0), common: 0 },
    damagedPages: [],
  };
  return joinParts([part], [sortShare([sharedPart(part)], { from: 0, to: 1 })]);
}
