import assert from 'node:assert/strict';
import type { SearchedSource } from '../../../src/capabilities/recovery/deleted/locateDeleted';
import { deletedKey, searchedSource, viewOfDeleted } from '../../support/deletedKeys';

describe('the page Deleted', () => {
  const viewOf = (kinds: readonly SearchedSource['kind'][], unopened?: readonly string[]) =>
    viewOfDeleted(
      kinds.map(kind => searchedSource(kind)),
      { unopened },
    );

  it('says what its files cannot show, and which of them it has not read', () => {
    assert.match(viewOf(['snapshot']).verdict.detail, /Only this file was searched/);
    assert.match(viewOf(['cluster', 'snapshot']).verdict.detail, /created after a file was saved/);
    assert.match(String(viewOf(['cluster'], ['backup.db']).notice), /'backup.db' was not searched/);
  });

  it('offers Restore only where it has a value', () => {
    const keys = [deletedKey('/known', 5), deletedKey('/unknown', 9, { isValueMissing: true })];
    const { sections, verdictActions } = viewOfDeleted([searchedSource('wal', ...keys)]);
    assert.deepEqual(
      sections[0]?.table?.rowActions?.map(action => action?.label),
      [undefined, 'Restore /known'],
    );
    assert.deepEqual(verdictActions, []);
  });
});
