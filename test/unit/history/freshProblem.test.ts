import assert from 'node:assert/strict';
import { join } from 'node:path';
import { runCommandLine } from '#test/support/commandLine';
import { repositoryRoot } from '#test/support/repositoryRoot';

describe('an incident that is only seconds old @slow', () => {
  const run = async (name: string, since: string, ...words: string[]) => {
    const file = join(repositoryRoot, `test/fixtures/incidents/${name}.db.gz`);
    return (await runCommandLine([...words, `--snapshot=${file}`, `--since=2026-12-28T${since}Z`])).stdout;
  };

  it('leads from refused Pods to the parameters of the admission policy', async () => {
    const timeline = await run('policy-parameter', '07:22:44', 'changes');
    assert.match(timeline, /First\n(?:.*lines are shown.*\n)?.*ConfigMap policy\/registries.*\n.*Likely cause/);
    assert.doesNotMatch(timeline, /has ended/);
  });

  it('does not call a waiting rollout healthy, and omits problem from before the span', async () => {
    const timeline = await run('compacted-probe', '07:23:28', 'changes');
    assert.match(timeline, /First\n(?:.*lines are shown.*\n)?.*Deployment video\/app.*\/readyz/);
    assert.doesNotMatch(timeline, /FailedCreate/);
  });

  it('lists the autoscaler of an object that shows no problem', async () => {
    assert.match(await run('policy-parameter', '07:21:48', 'why', 'deploy/app', '-n', 'feed'), /maxReplicas 12 → 1/);
  });
});
