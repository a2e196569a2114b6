import assert from 'node:assert/strict';
import { runCommandLine } from '#test/support/commandLine';
import { withEtcd } from '#test/support/etcd/index';
import { eventually } from '#test/support/eventually';

it('the health check explains leader changes with the restarts that caused them @slow', () =>
  withEtcd({ members: 3 }, async ({ etcd }) => {
    const findLeader = () =>
      eventually('a leader', async () => {
        const all: { Endpoint: string; Status: { leader: number; header: { member_id: number } } }[] = JSON.parse(
          await etcd.etcdctl(['endpoint', 'status', '-w', 'json']),
        );
        const leading = all.find(({ Status }) => Status.leader === Status.header.member_id);
        return etcd.members.find(({ endpoint }) => endpoint === leading?.Endpoint) ?? assert.fail();
      });
    // One of the three members has seen both elections.
    for (let count = 0; count < 2; count++) {
      const leader = await findLeader();
      await leader.terminate();
      await leader.restart();
    }
    await eventually('the advice', async () => {
      const { stdout } = await runCommandLine(['health', '--all'], { ETCDCTL_ENDPOINTS: etcd.endpoints.join() });
      assert.match(stdout, /Leader changes: .*Each stop of the leader causes an election, which can explain/s);
    });
  }));
