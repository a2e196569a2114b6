import assert from 'node:assert/strict';
import { bytesFromText, textFromBytes } from '#core/base/bytes';
import { groupKeys } from '#core/snapshot/internal/keyIndex/groupedKeys';
import { RowKeysBuilder } from '#core/snapshot/internal/keyIndex/rowKeys';

describe('groupKeys', () => {
  it('keeps the names only once in memory', () => {
    const rows = 10_000;
    const builder = new RowKeysBuilder();
    builder.reserve(rows);
    for (let row = 0; row < rows; row++) {
      const bytes = bytesFromText(`/${row % 2}/${String(row).padStart(5, '0')}`);
      builder.put({ bytes, view: new DataView(bytes.buffer, bytes.byteOffset) }, 0, bytes.length);
    }
    const keys = builder.finish();
    const { names } = groupKeys(keys);
    assert.deepEqual([keys.names.bytes.buffer.byteLength, keys.names.starts.buffer.byteLength], [0, 0]);
    assert.equal(names.bytes.length, 5 * rows);
    assert.equal(textFromBytes(names.bytes.slice(0, 15)), '000000000200004');
  });
});
