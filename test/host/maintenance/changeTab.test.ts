import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { bytesFromText } from '#core/base/bytes';
import { collectMembers } from '#core/health/collectMembers';
import { commands } from '#manifest/commands';
import type { AnyReport } from '#report/reportView';
import { assertSome, eventually } from '#test/support/eventually';
import { scriptDialogs, skipIfPackaged } from '../scriptedDialogs';
import { pressButton, reportAfter, shownReport } from '../shownParts';
import { closeEditors, startTestCluster, type TestCluster } from '../testCluster';
import { setConnections, untilConnected } from '../testConnections';

describe('the tab of a long change', function () {
  this.timeout(120_000);
  let cluster: TestCluster;
  const { now } = Date;
  const writable = { connectionId: 'writable' };
  const key = bytesFromText('/key');

  /** The texts of all dialogs, notifications and input boxes. */
  let shown: string[];
  /** What is typed into the next input boxes. Undefined closes one. */
  let typed: (string | undefined)[];
  /** Runs while a dialog is open. */
  let whileAsked: () => unknown;

  before(async function () {
    skipIfPackaged(this);
    cluster = await startTestCluster();
  });
  after(() => cluster?.stop());

  beforeEach(() => {
    shown = [];
    typed = [];
    whileAsked = () => undefined;
    // Each dialog is confirmed, and the first button of each notification is pressed.
    const showMessage = async (message: string, first?: vscode.MessageOptions | string, second?: string) => {
      shown.push(message);
      if (typeof first !== 'object') {
        return first;
      }
      await whileAsked();
      return second;
    };
    scriptDialogs({
      error: async (text: string) => void shown.push(text),
      information: showMessage,
      warning: showMessage,
      pick: async ([first]: readonly vscode.QuickPickItem[]) => first,
      input: async ({ prompt = '' }: vscode.InputBoxOptions) => {
        shown.push(prompt);
        return typed.shift();
      },
    });
  });
  afterEach(async () => {
    Date.now = now;
    await closeEditors();
  });

  const verdict = (pattern: RegExp): Promise<AnyReport> =>
    eventually(`the verdict ${pattern}`, () => {
      const view = shownReport() ?? assert.fail('No report is shown.');
      assert.match(`${view.verdict.sentence} ${view.verdict.detail}`, pattern);
      return view;
    });
  const message = (pattern: RegExp) =>
    eventually(`the message ${pattern}`, () => assertSome(shown, text => pattern.test(text)));
  const passElevenMinutes = () => {
    const clock = Date.now;
    Date.now = () => clock() + 11 * 60_000;
  };

  /** Shows a plan that compacts. Returns a revision that can be read until the plan is carried out. */
  async function planFreeSpace(connectionId: string): Promise<bigint> {
    await cluster.put(key, 'old');
    const { revision } = await cluster.store.range({ key });
    await cluster.put(key, 'new');
    await vscode.commands.executeCommand(commands.freeSpace, { connectionId });
    await verdict(/./);
    return revision;
  }

  async function planWithoutHistory(connectionId: string): Promise<bigint> {
    const revision = await planFreeSpace(connectionId);
    // The first plan can have the same text.
    const { sections } = await reportAfter('Keep History…');
    assert.match(JSON.stringify(sections), /No earlier revision can be read/);
    return revision;
  }

  it('shows the plan of a read-only connection, without a button that carries it out', async () => {
    await planFreeSpace('frozen');
    const { notice, actions } = await verdict(/./);
    assert.match(String(notice), /read-only/);
    assert.deepEqual(
      actions.map(({ label }) => label),
      ['Check Again'],
    );
  });

  it('makes a plan again that has become too old, before or during its question', async () => {
    const revision = await planWithoutHistory('writable');
    passElevenMinutes();
    await pressButton('Free Space…');
    await message(/older than 10 minutes/);
    assert.equal(shown.length, 1);
    shown = [];
    whileAsked = passElevenMinutes;
    await pressButton('Free Space…');
    await message(/older than 10 minutes/);
    assert.equal(shown[0], "Free space in 'Writable'?");
    await cluster.store.range({ key, revision });
  });

  it('does not carry out a plan that was replaced during its question', async () => {
    const revision = await planWithoutHistory('writable');
    const replaced = new Promise(resolve => {
      whileAsked = () => vscode.commands.executeCommand(commands.freeSpace, writable).then(resolve);
    });
    await pressButton('Free Space…');
    await replaced;
    await vscode.commands.executeCommand(commands.freeSpace, writable);
    await verdict(/^Not needed/);
    await cluster.store.range({ key, revision });
  });

  /** Presses a button while the connection has a different address of the same cluster ID, as that of a clone is. */
  async function assertRefusedElsewhere(button: string): Promise<void> {
    await setConnections([{ id: 'writable', name: 'Writable', endpoints: cluster.frozenEndpoints }]);
    try {
      await untilConnected('writable');
      await pressButton(button);
      await message(/The address of 'Writable' .* was edited/);
    } finally {
      await setConnections(cluster.connections);
      await untilConnected('writable');
      await untilConnected('production');
    }
  }

  it('frees no space at a different address than that of the plan', async () => {
    const revision = await planWithoutHistory('writable');
    await assertRefusedElsewhere('Free Space…');
    await cluster.store.range({ key, revision });
  });

  it('adds no member at a different address than that of the plan', async () => {
    typed = ['http://127.0.0.1:9', 'joining'];
    await vscode.commands.executeCommand(commands.addMember, writable);
    await verdict(/^joining will join the cluster/);
    await assertRefusedElsewhere('Add Member…');
    assert.equal((await collectMembers(cluster.store)).members.length, 1);
  });

  // This comes after the others, because a cluster that was just compacted has no plan.
  it('changes a production connection only after its name is typed', async () => {
    const revision = await planWithoutHistory('production');
    await pressButton('Free Space…');
    await message(/production connection/);
    await cluster.store.range({ key, revision });
    typed = ['Production'];
    await pressButton('Free Space…');
    await verdict(/^Freed .+ Writes work/);
    await assert.rejects(cluster.store.range({ key, revision }), { code: 'revision.compacted' });
  });

  it('continues without its tab, stops, continues with the added member, and reports an end that nobody saw', async () => {
    typed = ['http://127.0.0.1:9', 'joining'];
    await vscode.commands.executeCommand(commands.addMember, writable);
    await verdict(/^joining will join the cluster/);
    await pressButton('Add Member…');
    await verdict(/^Step 2 of 3/);

    await closeEditors();
    await vscode.commands.executeCommand(commands.removeMember, writable);
    await message(/already being changed/);
    await verdict(/^Step 2 of 3/);
    await pressButton('Stop Waiting');
    await verdict(/^Canceled after 1 of 3 steps .*stays a learner/);

    await pressButton('Check Again');
    await verdict(/It was added earlier/);
    await pressButton('Add Member…');
    await verdict(/^Step 1 of 2/);
    await closeEditors();
    const { members } = await collectMembers(cluster.store);
    const learner = members.find(({ isLearner }) => isLearner) ?? assert.fail();
    await cluster.store.maintenance.removeMember(cluster.etcd.endpoints[0] ?? '', learner.id, {
      timeoutMilliseconds: 20_000,
    });
    await message(/^Add Member in 'Writable': Stopped after 0 of 2 steps/);
    await verdict(/^Stopped after 0 of 2 steps/);
  });
});
