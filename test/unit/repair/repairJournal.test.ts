import assert from 'node:assert/strict';
import { assumeSetup } from '#core/nodes/distributions';
import { writeStepCommands } from '#core/nodes/nodeScript';
import { stepsOn } from '#core/nodes/nodeStep';
import { joinExisting } from '#core/nodes/planRejoin';
import {
  findEarlierRepair,
  formatJournal,
  parseJournal,
  type RepairJournal,
} from '#core/repair/internal/repairJournal';
import { planParts, type RepairPlan } from '#core/repair/repairPlan';
import { selectRemainingSteps, selectRepairSteps } from '#core/repair/runRepair';

const hosts = ['a', 'b'];
const nodes = hosts.map(name => assumeSetup('kubeadm', { name, peerUrl: `https://${name}:2380` }));
const plan: RepairPlan = {
  run: '20270102-031500',
  kind: 'restore',
  targets: hosts,
  gone: [],
  preparation: stepsOn(nodes, 'prepare'),
  guards: stepsOn(nodes, 'requireDown'),
  reversible: [...stepsOn(nodes, 'stop'), ...nodes.map(node => joinExisting(node, 'a=b'))],
  final: stepsOn(nodes, 'start'),
  verification: nodes.map(node => ({ kind: 'awaitMember', node, minRevision: 2n ** 60n })),
  undo: [],
};

const journal = (host: string, marks: string, own = plan) =>
  parseJournal(formatJournal(host, own) + marks.replaceAll(' ', '\n')) ?? assert.fail();
const earlier = (...journals: readonly RepairJournal[]) =>
  findEarlierRepair(new Map(journals.map((each, index) => [`given-${index}`, each])));

describe('the journal of a repair', () => {
  it('gives the same commands as the plan that was written to it', () => {
    const commands = (own: RepairPlan) =>
      selectRepairSteps(own, planParts).map(({ step }) => writeStepCommands(step, own.run));
    assert.deepEqual(commands(journal('a', '').plan), commands(plan));
  });

  it('continues with the guards until the first final step, and then after the last step that any node has noted', () => {
    const next = (one: string, other: string) => {
      const found = earlier(journal('a', one), journal('b', other));
      const [{ step } = assert.fail()] = selectRemainingSteps(found ?? assert.fail());
      return `${found?.state}: ${step.kind} ${step.node.host}`;
    };
    assert.equal(earlier(journal('a', '')), undefined);
    assert.equal(next('reversible', ''), 'reversible: requireDown a');
    assert.equal(next('reversible', 'reversible final'), 'final: start a');
    assert.equal(next('reversible final', 'reversible final 1'), 'final: start b');
    assert.equal(next('reversible final 1 2', 'reversible final 1'), 'verification: awaitMember a');
  });

  it('lets no node choose the steps of a different one', () => {
    const changed = { ...plan, run: '20270102-041500', final: stepsOn(nodes, 'setAside') };
    assert.deepEqual(earlier(journal('a', 'final'), journal('b', 'final', changed))?.missing, ['a']);
    assert.deepEqual(earlier(journal('a', 'final'), journal('a', 'final'))?.missing, hosts);
  });

  it('is not read if it has free commands, unknown steps, or a different form', () => {
    const text = formatJournal('a', plan);
    for (const kind of ['"inspect","commands":["true"]', '"unknown"', '"constructor"', '"addMember"']) {
      assert.equal(parseJournal(text.replace('"start"', kind)), undefined, kind);
    }
    assert.equal(parseJournal(text.slice(0, -20)), undefined);
  });
});
