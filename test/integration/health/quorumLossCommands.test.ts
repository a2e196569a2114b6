import assert from 'node:assert/strict';
import type { HealthOutcome } from '#capabilities/health/checks/healthOutcome';
import { healthReport } from '#capabilities/health/checks/healthReportView';
import { checkViews } from '#capabilities/health/checks/healthView';
import { clusterSource } from '#capabilities/source';
import { bytesFromText } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { collectMembers } from '#core/health/collectMembers';
import { planMemberChange } from '#core/operations/planMembers';
import type { Button } from '#report/buttons';
import type { ReportFinding } from '#report/reportView';
import { freePorts } from '#test/support/etcd/freePorts';
import { withEtcd } from '#test/support/etcd/index';
import { createTestHost } from '#test/support/runInTest';
import { connectedTo } from '#test/support/sources';
import { examine } from '#vscode/health/examine';
import type { Connections } from '#vscode/shared/connections/connection';

it('the commands against a lost quorum are those for the cluster that was there before @slow', () =>
  withEtcd({ members: 3 }, async ({ etcd, open }) => {
    const store = await open();
    await store.put(bytesFromText('/registry/namespaces/default'), bytesFromText('{}'));
    const check = (previous?: HealthOutcome) =>
      examine(connectionsTo(store, etcd.endpoints), 'lab', { changes: {}, host: createTestHost(), previous });
    const before = await check();
    await Promise.all(etcd.members.slice(1).map(member => member.kill()));
    const after = await check(before);
    assert.match(commandsOf(after), /crictl/);
    assert.doesNotMatch(commandsOf(after), /systemctl/);
    const [finding] = findingsOf(after);
    assert.deepEqual(
      [finding?.action, ...(finding?.nextActions ?? [])].map(each => each?.label),
      ['Diagnose', 'Save Snapshot…', 'Restore Plan…'],
    );
    // Together, since each waits for the members that are gone.
    const [next, first] = await Promise.all([check(after), check()]);
    assert.match(commandsOf(next), /crictl/);
    assert.match(
      commandsOf(first),
      /# If etcd runs as a static pod of Kubernetes:\ncrictl [\s\S]+# If etcd runs as a systemd service:\nsystemctl /,
    );
  }));

it('members that left or never came are named, and not called unhealthy', () =>
  withEtcd({}, async ({ etcd, open }) => {
    const [port = 0] = await freePorts(1);
    const old = `http://127.0.0.1:${port}`;
    const endpoints = [...etcd.endpoints, old];
    const store = await open({ endpoints });
    await etcd.etcdctl(['member', 'add', 'node-4', '--learner', '--peer-urls=http://127.0.0.1:1']);
    const outcome = await examine(connectionsTo(store, endpoints), 'lab', {
      changes: {},
      host: createTestHost(),
      previous: undefined,
    });
    const findings = findingsOf(outcome);
    const buttonOf = (title: string) => findings.find(finding => finding.title === title)?.action?.label;
    assert.equal(buttonOf(`This connection has an endpoint that no member uses: ${old}`), 'Edit Connection…');
    const learner = findings.find(({ title }) => title.includes('was added as a learner, and has never started'));
    assert.equal(learner?.action?.label, 'Remove Member…');
    const all = findings.map(({ title, commands }) => [title, ...commands].join('\n')).join('\n');
    assert.match(all, /member remove [0-9a-f]+/);
    assert.doesNotMatch(all, /unhealthy|promote/);
    const plan = planMemberChange(await collectMembers(store), {
      kind: 'add',
      name: 'node-5',
      peerUrls: ['http://127.0.0.1:2'],
      isLearner: true,
    });
    assert.deepEqual(
      plan.obstacles.map(({ reason }) => reason),
      ['learnerUnstarted'],
    );
  }));

const wording = { connections: { all: [] } };

function findingsOf(outcome: HealthOutcome): readonly ReportFinding<Button>[] {
  return healthReport(outcome, { wording }).sections.flatMap(({ findings = [] }) => findings);
}

function commandsOf(outcome: HealthOutcome): string {
  assert.equal(outcome.kind, 'examined');
  const views = outcome.kind === 'examined' ? checkViews(outcome, wording) : [];
  const quorum = views.find(({ id }) => id === 'quorum');
  assert.match(quorum?.found ?? '', /^Quorum is lost/);
  return quorum?.advice.commands?.join('\n') ?? '';
}

function connectionsTo(store: EtcdStore, endpoints: readonly string[]): Connections {
  const connection = connectedTo(clusterSource({ id: 'lab', name: 'Lab', endpoints }, store));
  return { connect: async () => undefined, find: () => connection } as Partial<Connections> as Connections;
}
