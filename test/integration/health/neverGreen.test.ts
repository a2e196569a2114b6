import assert from 'node:assert/strict';
import { runCommandLine } from '#test/support/commandLine';
import { withEtcd } from '#test/support/etcd/withEtcd';

async function checkHealth(...endpoints: readonly string[]): Promise<string> {
  const { code, stdout } = await runCommandLine(['health', '--only=operation', `--endpoints=${endpoints}`]);
  return `${code} ${stdout}`.replaceAll(/\s+/g, ' ');
}

describe('a member that answers, but is not as it seems', function () {
  this.timeout(60_000);

  it('still has --force-new-cluster @newEtcd', () =>
    withEtcd({ arguments: ['--force-new-cluster'] }, async ({ etcd }) => {
      assert.match(await checkHealth(...etcd.endpoints), /^[^✓]*▲ member1 was started with --force-new-cluster/);
    }));

  it('is a learner without a voter @slow @newEtcd', () =>
    withEtcd({}, async ({ etcd }) => {
      const [voter = assert.fail()] = etcd.members;
      const learner = await etcd.addLearner();
      assert.doesNotMatch(await checkHealth(learner.endpoint), /✕ No voting member/);
      await voter.kill();
      for (const answer of await Promise.all([
        checkHealth(learner.endpoint),
        checkHealth(voter.endpoint, learner.endpoint),
      ])) {
        assert.match(answer, /^1 [^✓▲✕]*✕ No voting member answers/);
      }
    }));

  it('has only v2 keys', () =>
    withEtcd({ version: '3.5', arguments: ['--enable-v2'] }, async ({ etcd }) => {
      await fetch(`${etcd.endpoints[0]}/v2/keys/web/host?value=x`, { method: 'PUT' });
      assert.match(await checkHealth(...etcd.endpoints), /No v3 keys\. The v2 API is on and has keys/);
    }));
});
