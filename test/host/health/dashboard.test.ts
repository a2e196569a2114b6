import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { clusterSource } from '#capabilities/source';
import { EtcdscopeError } from '#core/base/errors';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { commands } from '#manifest/commands';
import { extensionId } from '#manifest/ids';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { eventually } from '#test/support/eventually';
import { DashboardPanel } from '#vscode/health/dashboard/dashboardPanel';
import type { Connection } from '#vscode/shared/connections/connection';
import { showPreview } from '#vscode/shared/dialogs/showPreview';
import type { FactStore } from '#vscode/shared/facts/factStore';
import { MemberReadings } from '#vscode/shared/facts/memberReadings';
import { Log } from '#vscode/shared/log';
import { Selection } from '#vscode/shared/selection';
import type { Services } from '#vscode/shared/services';
import { exportedReport } from '../shared/exportedReport';
import { closeEditors } from '../testCluster';
import { setConnections, untilConnected } from '../testConnections';

const connectionId = 'watched';

describe('the member dashboard', function () {
  this.timeout(60_000);
  let etcd: RunningEtcd;
  let store: EtcdStore;
  let log: Log;

  before(async function () {
    this.timeout(120_000);
    etcd = await startEtcd({ members: 3 });
    store = await openEtcd({ endpoints: etcd.endpoints });
    // Not disposed of: its channel is that of the extension under development, which goes on writing to it.
    log = new Log();
    await vscode.extensions.getExtension(extensionId)?.activate();
    await setConnections([{ id: connectionId, name: 'Watched', endpoints: etcd.endpoints }]);
    await untilConnected(connectionId);
  });
  after(async () => {
    await closeEditors();
    await setConnections(undefined);
    store?.close();
    await etcd?.stop();
  });
  afterEach(closeEditors);

  const memory = new MemberReadings();
  const facts: Pick<FactStore, 'members' | 'addMembers'> = {
    members: () => memory,
    addMembers: (_id, reading, options) => memory.add(reading, options),
  };
  /** Opens one as the extension does, to look at what it tells its page. */
  const open = (state: Connection['state'] = { kind: 'connected' }) => {
    const configuration = { id: connectionId, name: 'Watched', endpoints: etcd.endpoints };
    const source = state.kind === 'connected' ? clusterSource(configuration, store, '3.5') : undefined;
    const connection: Connection = { configuration, state, source };
    const services = {
      extensionUri: vscode.extensions.getExtension(extensionId)?.extensionUri,
      log,
      selection: new Selection(),
      connections: {
        all: [connection],
        find: () => connection,
        connect: async () => {
          if (state.kind === 'failed') {
            throw state.error;
          }
        },
        onDidChangeState: () => ({ dispose: () => undefined }),
      },
    } as unknown as Services;
    return new DashboardPanel(services, connectionId, facts);
  };

  it('opens one tab a connection, by the command and by its row @packaged', async () => {
    await vscode.commands.executeCommand(commands.showDashboard, { connectionId });
    await eventually('the dashboard', () => assert.equal(dashboards().length, 1));
    assert.match(dashboards()[0]?.label ?? '', /Watched/);
    await vscode.commands.executeCommand(commands.showDashboard);
    assert.equal(dashboards().length, 1, 'the only connection, which has its tab');
  });

  it('closes with its connection', async () => {
    await vscode.commands.executeCommand(commands.showDashboard, { connectionId });
    await eventually('one dashboard', () => assert.equal(dashboards().length, 1));
    const { endpoints } = etcd;
    await setConnections([]);
    await eventually('the dashboard to close', () => assert.deepEqual(dashboards(), []));
    await setConnections([{ id: connectionId, name: 'Watched', endpoints }]);
    await untilConnected(connectionId);
  });

  it('tells each member by its own answer', async () => {
    const panel = open();
    await eventually('the quorum', () => assert.notEqual(panel.view?.quorum, undefined));
    const view = panel.view;
    assert.ok(view);
    assert.deepEqual(
      view.members.map(({ name, reach, endpoints }) => [name, reach, endpoints[0]]),
      etcd.endpoints.map((endpoint, index) => [`member${index + 1}`, 'reachable', endpoint]),
    );
    assert.equal(view.members.filter(({ role }) => role === 'leader').length, 1);
    assert.equal(view.quorum?.sentence, 'All 3 voting members reachable; one can fail.');
    panel.dispose();
  });

  it('looks only while it is on screen', async () => {
    const panel = open();
    await eventually('the live view', () => assert.equal(panel.view?.phase, 'live'));
    assert.equal(panel.isLooking, true);
    await vscode.window.showTextDocument(await vscode.workspace.openTextDocument({ content: 'in front' }));
    await eventually('the polling to stop', () => !panel.isLooking);
    panel.reveal();
    await eventually('the polling to resume', () => panel.isLooking);
    await vscode.commands.executeCommand('workbench.action.closeAllEditors');
    await eventually('the dashboard to close', () => assert.deepEqual(dashboards(), []));
    assert.equal(panel.isLooking, false, 'nothing goes on after the tab is closed');
  });

  it('goes on with what was seen before its tab was closed', async () => {
    const { history } = memory;
    const first = open();
    await eventually('the first sample', () => history.view.times.length > 0);
    first.dispose();
    const [oldest] = history.view.times;
    const count = history.view.times.length;
    const second = open();
    await eventually('another sample', () => history.view.times.length > count);
    assert.equal(history.view.times[0], oldest);
    second.dispose();
  });

  it('shows a member that ends, and that it is back', async () => {
    const panel = open();
    const reach = () => panel.view?.members[2]?.reach;
    await eventually('a reachable member', () => assert.equal(reach(), 'reachable'));
    await etcd.members[2]?.kill();
    await eventually('an unreachable member', () => assert.equal(reach(), 'unreachable'));
    assert.equal(panel.view?.members[2]?.name, 'member3', 'the others know its name');
    // What was under way when it ended failed in a way of its own.
    await eventually('the reason in the row', () =>
      assert.match(panel.view?.members[2]?.notes[0]?.text ?? '', /refused the connection/),
    );
    await etcd.members[2]?.restart();
    await eventually('the member to be reachable again', () => assert.equal(reach(), 'reachable'));
    panel.dispose();
  });

  it('shows the other members, as a health report does, if the only endpoint of a connection fails', async () => {
    const single = { id: 'single', name: 'Single', endpoints: etcd.endpoints.slice(0, 1) };
    await setConnections([{ id: connectionId, name: 'Watched', endpoints: etcd.endpoints }, single]);
    await untilConnected(single.id);
    const reportOf = () => exportedReport(single.id, 'Markdown');
    try {
      assert.match(await reportOf(), /3 members/);
      await etcd.members[0]?.kill();
      await eventually('the report to name the quorum', async () =>
        assert.match(await reportOf(), /member1 is down; one more failure loses quorum/),
      );
      assert.match(await reportOf(), /etcdscope diagnose( --ssh \S+){3}/);
    } finally {
      await etcd.members[0]?.restart();
      await setConnections([{ id: connectionId, name: 'Watched', endpoints: etcd.endpoints }]);
    }
    await untilConnected(connectionId);
  });

  it('says why there is nothing to show', async () => {
    const failed = open({ kind: 'failed', error: new EtcdscopeError('tls.unknownAuthority', { connectionId }) });
    await eventually('the failed view', () => assert.equal(failed.view?.phase, 'failed'));
    assert.match(failed.view?.problem ?? '', /which this machine does not trust/);
    failed.dispose();
    const ended = open({ kind: 'disconnected' });
    await eventually('the calm view', () => assert.equal(ended.view?.phase, 'closed'));
    assert.equal(ended.view?.problem, "'Watched' is not connected. Refresh connects it.");
    ended.dispose();
  });

  it('shows the status as a document that cannot be edited, and anew', async () => {
    for (const text of ['[1]\n', '[2]\n']) {
      await showPreview(text, 'Watched status.json');
      await eventually('the text in an editor', () =>
        assert.equal(vscode.window.activeTextEditor?.document.getText(), text),
      );
    }
    const document = vscode.window.activeTextEditor?.document;
    assert.equal(document?.languageId, 'json');
    await vscode.commands.executeCommand('type', { text: 'x' });
    assert.equal(document?.isDirty, false);
  });
});

function dashboards(): readonly vscode.Tab[] {
  return tabsOf('Members: ');
}

function tabsOf(title: string): readonly vscode.Tab[] {
  return vscode.window.tabGroups.all.flatMap(({ tabs }) => tabs).filter(({ label }) => label.startsWith(title));
}
