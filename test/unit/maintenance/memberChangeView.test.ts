import assert from 'node:assert/strict';
import { memberChangeView } from '#capabilities/maintenance/operations/memberChangeView';
import { assumeSetup } from '#core/nodes/distributions';
import { launchCommand } from '#core/nodes/internal/drivers/launchCommand';
import type { NodeSetup } from '#core/nodes/nodeSetup';
import type { MemberChange } from '#core/operations/plan';
import { planMemberChange } from '#core/operations/planMembers';
import { markdownOfReport } from '#report/writers/reportMarkdown';
import { healthFacts, memberFacts, metricsFacts, unreachable } from '#test/support/healthFacts';

const peerUrls = ['https://10.0.0.9:2380'];

/** A member that is connected to one other. */
const alone = (id: bigint, peer: bigint) => memberFacts(id, { metrics: metricsFacts(id, { activePeers: [peer] }) });

function textOf(change: MemberChange, members = [alone(1n, 2n), alone(2n, 1n), unreachable(3n)]): string {
  const plan = planMemberChange(healthFacts({ members }), change);
  const state = { plan, takenAt: 0, phase: 'planned' as const, steps: [] };
  const view = memberChangeView(state, 'cluster');
  return markdownOfReport(view).replaceAll(/\\/g, '');
}

describe('a plan to change members in words', () => {
  it('says why a dead member goes first, and how many can fail at the end', () => {
    const text = textOf({ kind: 'replace', member: 3n, name: 'member3', peerUrls });
    assert.match(text, /• A new member will replace member3/);
    assert.match(
      text,
      /removed first, so that it no longer counts towards the quorum\. Afterwards: All 3 voting members reachable; one can fail\./,
    );
  });

  it('tells members of the same name apart by their ids', () => {
    const members = [memberFacts(1n, { name: 'default' }), memberFacts(2n), memberFacts(10n, { name: 'default' })];
    assert.match(textOf({ kind: 'remove', member: 10n }, members), /Remove default\/a from the cluster/);
  });

  it('names the worst instead of a plan that would harm', () => {
    assert.match(textOf({ kind: 'remove', member: 2n }), /✕ The cluster would lose its quorum/);
  });
});

describe('the command that starts a member', () => {
  const launch = (known: Partial<NodeSetup>, initialCluster = 'new=x') =>
    launchCommand({ kind: 'launch', node: { ...assumeSetup('other'), ...known }, initialCluster });
  const listening = (urls: readonly string[]) => /--listen-peer-urls=(\S+)/.exec(launch({ peerUrl: urls.join() }))?.[1];

  it('listens on addresses only, and once on each port', () => {
    assert.equal(listening(['https://node:2380', 'https://10.0.0.4:2380']), 'https://0.0.0.0:2380');
    assert.equal(
      listening(['https://[fd00::1]:2380', 'http://10.0.0.4:80']),
      "'https://[fd00::1]:2380,http://10.0.0.4:80'",
    );
  });

  it('quotes what a shell would run', () => {
    const command = launch({ name: '$(reboot)' }, "a'b;c=http://x:1");
    assert.match(command, /--name='\$\(reboot\)'/);
    assert.match(command, /--initial-cluster='a'"'"'b;c=http:\/\/x:1'/);
  });
});
