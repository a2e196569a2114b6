import assert from 'node:assert/strict';
import { join } from 'node:path';
import { deletedCapability } from '#capabilities/recovery/deleted/listDeletedCapability';
import type { SearchedSource } from '#capabilities/recovery/deleted/locateDeleted';
import { emptyBytes } from '#core/base/bytes';
import { HeldStates } from '#core/keyspace/heldStates';
import { openFileSource } from '#sources/openFileSource';
import { searchedSource, viewOfDeleted } from '#test/support/deletedKeys';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { runToAnswer } from '#test/support/runInTest';

describe('the report Deleted', () => {
  const viewOf = (kinds: readonly SearchedSource['kind'][]) => viewOfDeleted(kinds.map(kind => searchedSource(kind)));

  it('says what its files cannot show', () => {
    assert.match(viewOf(['snapshot']).verdict.detail, /Only this file was searched/);
    assert.match(viewOf(['cluster', 'snapshot']).verdict.detail, /created after a file was saved/);
  });

  it('has a gap for each file that it has not read, or cannot read', async () => {
    const path = join(repositoryRoot, 'test/fixtures/kubernetes-a/snapshot.db.gz');
    const source = await openFileSource(path);
    const closed = await openFileSource(join(repositoryRoot, 'test/fixtures/incidents/class-deleted.db.gz'));
    await closed.close();
    const selection = { prefix: emptyBytes };
    const held = new HeldStates(0);
    const tab = { selection, files: [closed], unopened: ['backup.db'], cluster: undefined, held, earlier: undefined };
    const { gaps, report } = await runToAnswer(deletedCapability, source, { tab }).finally(() => source.close());
    assert.match(gaps.join('\n'), /^'backup.db' was not searched.*\n.*class-deleted\.db\.gz"?: /);
    assert.match(report.verdict.sentence, /deleted keys were found/);
  });
});
