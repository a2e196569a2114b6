import assert from 'node:assert/strict';
import { openEtcd } from '#core/etcd/openEtcd';
import { startEtcd } from '#test/support/etcd/index';
import { eventually } from '#test/support/eventually';
import { LiveMembers } from '#vscode/health/liveMembers';
import type { Services } from '#vscode/shared/services';

describe('the readings of the Overview', function () {
  this.timeout(60_000);

  it('have the connection checked when they find an outage first', async () => {
    const etcd = await startEtcd();
    const store = await openEtcd({ endpoints: etcd.endpoints });
    const checked: string[] = [];
    const connections = { find: () => ({ source: { store } }), check: (id: string) => checked.push(id) };
    const members = new LiveMembers({ connections } as unknown as Services, {
      isShown: () => true,
      changed: () => undefined,
    });
    try {
      members.readNow('a');
      await eventually('a reading', async () => assert.ok(members.last('a')?.live));
      assert.equal(checked.length, 0);
      await etcd.members[0]?.kill();
      members.readNow('a');
      await eventually('a check', async () => assert.equal(checked[0], 'a'));
    } finally {
      members.dispose();
      store.close();
      await etcd.stop();
    }
  });
});
