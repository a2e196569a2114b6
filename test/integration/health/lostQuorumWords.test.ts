import assert from 'node:assert/strict';
import { runCommandLine } from '#test/support/commandLine';
import { withEtcd } from '#test/support/etcd/index';
import { cutOffMember } from '#test/support/etcd/troubledMember';
import { eventually } from '#test/support/eventually';

const doubt = /unknown whether the other members/;

async function run(line: string, endpoints: readonly string[]): Promise<string> {
  const { stdout } = await runCommandLine(line.split(' '), { ETCDCTL_ENDPOINTS: endpoints.join() });
  return stdout;
}

describe('a report that knows the quorum does not call it unknown @slow', function () {
  this.timeout(120_000);

  it('if it is lost', () =>
    withEtcd({ members: 3 }, async ({ etcd }) => {
      await Promise.all(etcd.members.slice(1).map(member => member.kill()));
      await eventually('the survivor to lose its leader', async () =>
        assert.match(await run('members --all', etcd.endpoints), /Leader: None/),
      );
      const reports = await Promise.all(['members --all', 'health --all'].map(line => run(line, etcd.endpoints)));

      for (const text of reports) {
        assert.match(text, /Quorum is lost/);
        assert.doesNotMatch(text, doubt);
      }
    }));

  it('if the other members have it', () =>
    withEtcd({ members: 3, hasPeerProxies: true }, async ({ etcd }) => {
      await cutOffMember(etcd, 0);
      const members = await eventually('the member to lose its leader', async () => {
        const text = await run('members --all', etcd.endpoints);
        assert.match(text, /member1 is cut off from a majority.*etcdserver: no leader/s);
        return text;
      });
      assert.doesNotMatch(members, doubt);
      assert.doesNotMatch(await run('health --all', etcd.endpoints), doubt);
    }));
});
