import assert from 'node:assert/strict';
import type { SearchedSource } from '../../../src/capabilities/recovery/deleted/locateDeleted';
import { deletedView } from '../../../src/vscode/recovery/deleted/deletedView';

describe('the page Deleted', () => {
  const viewOf = (kinds: readonly SearchedSource['kind'][], unopened?: readonly string[]) =>
    deletedView({
      name: 'lab',
      filter: '',
      rows: [],
      unopened,
      sources: kinds.map(kind => ({
        connectionId: kind,
        name: kind,
        kind,
        keys: [],
        hasDiverged: false,
        relation: 'same',
        gaps: [],
      })),
    });

  it('says what its files cannot show, and which of them it has not read', () => {
    assert.match(viewOf(['snapshot']).verdict.detail, /Only this file was searched/);
    assert.match(viewOf(['cluster', 'snapshot']).verdict.detail, /created after a file was saved/);
    assert.match(String(viewOf(['cluster'], ['backup.db']).notice), /'backup.db' was not searched/);
  });
});
