import assert from 'node:assert/strict';
import { losesNoMore, type PreparedAction } from '#capabilities/diagnosis/repair/prepareAction';
import { assumeSetup } from '#core/nodes/distributions';
import type { Machine } from '#core/repair/machines';
import { decideNextStep, isAction, type RepairAction, type RepairDecisions } from '#core/repair/nextAction';
import { findCertificateProblem } from '#core/repair/observeCluster';
import type { ObservedCluster, ObservedMember } from '#core/repair/observedCluster';
import { addUnseenMembers, planAction, planNewCluster } from '#core/repair/planRepair';
import { beginRepairRun } from '#core/repair/runRepair';
import { type Fault, ModelCluster } from '#test/support/modelCluster';

const run = '20270101-000001';
const backup = { revision: 5, time: 0, keys: 5 };

function observe(faults: readonly Fault[], alarms: readonly string[] = []): ObservedCluster {
  return new ModelCluster(faults, alarms).observe();
}

function changeMember(cluster: ObservedCluster, name: string, changes: Partial<ObservedMember>): ObservedCluster {
  const members = cluster.members.map(member => (member.name === name ? { ...member, ...changes } : member));
  return { ...cluster, members };
}

/** Returns the kind of the next action, or the reason of the refusal with its names. */
function decide(cluster: ObservedCluster, decisions: Partial<RepairDecisions> = {}): string {
  const next = decideNextStep(cluster, { gone: [], replace: [], ...decisions });
  if (next === 'healthy') {
    return next;
  }
  return isAction(next) ? next.kind : [next.reason, ...next.names].join(' ');
}

function nextAction(cluster: ObservedCluster, decisions: Partial<RepairDecisions> = {}): RepairAction {
  const next = decideNextStep(cluster, { gone: [], replace: [], ...decisions });
  assert.ok(isAction(next), decide(cluster, decisions));
  return next;
}

describe('a repair refuses', () => {
  const oneCorrupted = observe(['none', 'none', 'corrupted']);

  it('to give up a machine that answers', () => {
    const cluster = observe(['none', 'none', 'off']);
    assert.equal(decide(cluster, { gone: ['m3'] }), 'remove');
    assert.equal(decide(cluster, { gone: ['m2'] }), 'notGone m2');
  });

  it('to touch a node of an unrelated cluster', () => {
    assert.equal(decide(oneCorrupted), 'replace');
    assert.equal(decide(changeMember(oneCorrupted, 'm3', { state: { kind: 'stranger' } })), 'stranger m3');
  });

  it('to replace a member that can be healthy, or whose settings are at fault, even on request', () => {
    assert.equal(decide(observe(['none', 'none', 'wrongSettings']), { replace: ['m3'] }), 'obstacle m3');
    const unasked = changeMember(oneCorrupted, 'm3', { state: { kind: 'notAsked' } });
    assert.equal(decide(unasked, { replace: ['m3'] }), 'notReplaceable m3');
  });

  it('to replace a member whose node was not named, or would not work with new data', () => {
    assert.equal(decide(changeMember(oneCorrupted, 'm3', { node: undefined })), 'needsHost m3');
    const node = oneCorrupted.members[2]?.node ?? assert.fail();
    assert.equal(decide(changeMember(oneCorrupted, 'm3', { node: { ...node, hasObstacle: true } })), 'obstacle m3');
  });

  it('to replace a majority with the data of a minority', () => {
    const two = changeMember(oneCorrupted, 'm2', { state: { kind: 'withoutData', servesEmptyCluster: false } });
    assert.equal(decide(two), 'competing m2 m3');
  });

  it('everything on a node that is in doubt, but frees space under an unknown system', () => {
    const full = observe(['none', 'none', 'none'], ['NOSPACE']);
    assert.equal(decide({ ...full, doubt: { reason: 'system', names: ['m1'] } }), 'space');
    assert.equal(decide({ ...full, doubt: { reason: 'owner', names: ['m1'] } }), 'owner m1');
    assert.equal(decide({ ...oneCorrupted, doubt: { reason: 'system', names: ['m1'] } }), 'system m1');
  });

  it('to continue a repair that is being undone, that lacks a node, or after which clients have written', () => {
    const earlier = {
      plan: planAction(oneCorrupted, nextAction(oneCorrupted), run),
      state: 'reversible',
      reversibleStepsDone: 0,
      finalStepsDone: 0,
      stoppedRevision: 0,
      hosts: new Map<string, string>(),
      missing: [],
      hasServedSince: false,
    } as const;
    assert.equal(decide({ ...oneCorrupted, earlier }), 'replace');
    assert.equal(decide({ ...oneCorrupted, earlier: { ...earlier, state: 'undo' } }), 'undoing');
    assert.equal(decide({ ...oneCorrupted, earlier: { ...earlier, missing: ['m2'] } }), 'otherNodes m2');
    assert.equal(decide({ ...oneCorrupted, earlier: { ...earlier, hasServedSince: true } }), `servedSince ${run}`);
  });

  it('to continue with a survivor that the data does not list', () => {
    const cluster = { ...observe(['none', 'off', 'off']), clusterId: undefined };
    const gone = ['m2', 'm3'];
    const action = nextAction(observe(['none', 'off', 'off']), { gone });
    assert.deepEqual(addUnseenMembers(cluster, action, { members: cluster.members }, gone), action);
    assert.deepEqual(addUnseenMembers(cluster, action, { members: cluster.members.slice(1) }, gone), {
      reason: 'stranger',
      names: ['m1'],
    });
  });

  it('to restore a backup that fills the quota', () => {
    const cluster = observe(['corrupted']);
    const needs = { bytes: cluster.members[0]?.node?.quotaBytes ?? 0, release: '3.6', keyNames: [] };
    const data = { file: 'a', needs, minRevision: 1n, kept: backup, members: [] };
    const plan = planNewCluster(cluster, nextAction(cluster, { backup }), data, run);
    assert.deepEqual(plan, { reason: 'aboveQuota', names: ['m1'] });
  });
});

describe('an action that is prepared again after its confirmation', () => {
  const cluster = observe(['none', 'none', 'off']);
  const [first = assert.fail(), , third = assert.fail()] = cluster.members;

  function prepare(revision: number, gone = [third], more: Partial<PreparedAction> = {}): PreparedAction {
    const action = { ...nextAction(cluster, { backup, gone: ['m3'] }), gone };
    const needs = { bytes: 1, release: '3.6', keyNames: [] };
    const data = { file: 'a', needs, minRevision: 1n, kept: { ...backup, revision }, members: [] };
    const plan = planNewCluster(cluster, action, data, run);
    assert.ok(!('reason' in plan));
    return { action, run: beginRepairRun(plan, new Map()), ...more };
  }

  it('is carried out if it keeps at least as much', () => {
    assert.equal(losesNoMore(prepare(5), prepare(5)), true);
    assert.equal(losesNoMore(prepare(5), prepare(6)), true);
  });

  it('is not if it keeps less, gives up a further machine, or has a new surprise', () => {
    assert.equal(losesNoMore(prepare(5), prepare(4)), false);
    assert.equal(losesNoMore(prepare(5), prepare(5, [first, third])), false);
    assert.equal(losesNoMore(prepare(5), prepare(5, [third], { notAsked: [third] })), false);
  });
});

describe('a repair renews expired certificates', () => {
  const now = Date.parse('2027-01-01');

  /** Returns a machine with only the facts that this decision reads. */
  function machine(name: string, { probedAt = now, authority = 'A', validTo = '2036-01-01' } = {}): Machine {
    const ca = '/etc/kubernetes/pki/etcd/ca.crt';
    const certificates = [
      { path: ca, role: 'ca', certificate: { fingerprint256: authority, validTo } },
      {
        path: '/etc/kubernetes/pki/etcd/peer.crt',
        role: 'peer',
        certificate: { validTo: '2026-12-31' },
        authority: { path: ca, hasSigned: true },
      },
    ];
    const facts = { node: assumeSetup('kubeadm', { name }), member: {}, profile: { probedAt, certificates } };
    return facts as unknown as Machine;
  }

  const reasonWith = (second: Machine) => findCertificateProblem([machine('m1'), second], now)?.reason;

  it('if all nodes have the same valid CA', () => {
    assert.equal(reasonWith(machine('m2')), undefined);
  });

  it('not on a node whose clock is wrong', () => {
    assert.equal(reasonWith(machine('m2', { probedAt: now + 60 * 60_000 })), 'clock');
  });

  it('not with a CA that differs or has expired', () => {
    assert.equal(reasonWith(machine('m2', { authority: 'B' })), 'authority');
    assert.equal(reasonWith(machine('m2', { validTo: '2026-06-01' })), 'authority');
  });
});
