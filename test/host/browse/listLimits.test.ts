import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import { applyChanges } from '#core/writes/applyChanges';
import { commands } from '#manifest/commands';
import { views } from '#manifest/ids';
import { eventually } from '#test/support/eventually';
import { quickPickOf } from '../connections/quickInput';
import { answering } from '../scriptedDialogs';
import { searchValues } from '../search/replaceInValues';
import { showDeleted, writeFromLine } from '../shownHistory';
import { waitForViewText } from '../shownParts';
import { startTestCluster, type TestCluster } from '../testCluster';

describe('more keys than a list shows', function () {
  this.timeout(120_000);
  const target = { connectionId: 'writable', prefix: bytesFromText('/sessions/') };
  let cluster: TestCluster;

  before(async () => {
    cluster = await startTestCluster();
    const changes = Array.from({ length: 50_001 }, (_, index) => ({
      key: bytesFromText(`/sessions/${index}`),
      value: bytesFromText('active'),
      lease: 0n,
    }));
    await applyChanges(cluster.store, { changes, unchanged: 0, isUnordered: true });
  });
  after(() => cluster?.stop());

  it('are searched with an example that is not from Kubernetes, and counted as "at least"', async function () {
    const pick = await quickPickOf(this, commands.searchValues, target);
    await eventually('the number of keys', () => assert.match(pick.title ?? '', /50,001 keys/));
    assert.match(pick.placeholder ?? '', /rollout > 50/);
    pick.hide();
    await searchValues(target, 'active');
    await waitForViewText(views.search, /At least 5,000 keys\./);
  });

  it('are listed as deleted up to a limit, which is named as the reason', async function () {
    await cluster.store.deletePrefix(target.prefix);
    await showDeleted({ connectionId: 'writable' }, /Only 50,000 deleted keys are listed\./);
    const { dialogs } = await answering(this, [undefined], () => writeFromLine(/^50,000 keys with/, 'restore'));
    assert.match(dialogs[0]?.detail ?? '', /Created again: 50,000 keys/);
    assert.equal(dialogs[0]?.choices[0], 'Restore 50,000 Keys');
  });
});
