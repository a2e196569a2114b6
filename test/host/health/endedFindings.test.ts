/** Ends the cause of a finding, and checks that the window stops reporting it without a new health check. */

import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { bytesFromText } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { commands } from '#manifest/commands';
import { extensionId, views } from '#manifest/ids';
import { fillQuota, type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { eventually } from '#test/support/eventually';
import { scriptDialogs, skipIfPackaged } from '../scriptedDialogs';
import { describeRow, pressButton, shownReport, statusBarTooltip, waitForReportText } from '../shownParts';
import { closeEditors } from '../testCluster';
import { setConnections, untilConnected } from '../testConnections';
import { patience, setThresholds } from './thresholds';

describe('a finding whose cause has ended @slow', function () {
  this.timeout(180_000);
  let etcd: RunningEtcd;
  let store: EtcdStore;
  let clusters = 0;
  let target: { readonly connectionId: string };
  const run = vscode.commands.executeCommand;

  async function connect(options: Parameters<typeof startEtcd>[0] = {}): Promise<void> {
    etcd = await startEtcd(options);
    store = await openEtcd({ endpoints: etcd.endpoints });
    target = { connectionId: `ended${++clusters}` };
    await setConnections([{ id: target.connectionId, name: 'Ended', endpoints: etcd.endpoints }]);
    await untilConnected(target.connectionId);
  }

  const untilReported = (finding: RegExp) =>
    eventually(`${finding} in the status bar`, () => assert.match(statusBarTooltip('Ended:'), finding));
  const untilEnded = (finding: RegExp) =>
    eventually(`the end of ${finding}`, () => {
      assert.match(statusBarTooltip('Ended:'), /Ended:/);
      assert.doesNotMatch(statusBarTooltip('Ended:'), finding);
    });

  /** Runs a health check, and then hides all views, so that only the status bar is left. */
  async function checkAndHide(finding: RegExp): Promise<void> {
    await run(commands.runHealthCheck, target);
    await closeEditors();
    await run('workbench.action.closeSidebar');
    await untilReported(finding);
  }

  async function fillWithoutAlarm(): Promise<void> {
    await connect({ quota: 4 * 1024 * 1024 });
    await fillQuota(store);
    await etcd.etcdctl(['alarm', 'disarm']);
  }

  async function freeSpaceFromOutside(): Promise<void> {
    await etcd.etcdctl(['compact', '--physical', String((await store.status()).header.revision)]);
    await etcd.etcdctl(['defrag']);
  }

  async function writeManyRevisions(): Promise<void> {
    await connect();
    await setThresholds({ ...patience, keptRevisions: { warning: 10 } });
    for (let count = 0; count < 20; count++) {
      await store.put(bytesFromText('/key'), bytesFromText('value'));
    }
  }

  before(async function () {
    skipIfPackaged(this);
    await vscode.extensions.getExtension(extensionId)?.activate();
  });
  beforeEach(async () => {
    await setThresholds(patience);
    scriptDialogs({
      warning: async (_text: string, options: unknown, button?: string) =>
        typeof options === 'object' ? button : undefined,
      pick: async ([first]: readonly vscode.QuickPickItem[]) => first,
      input: 'Ended',
    });
  });
  afterEach(async () => {
    await closeEditors();
    await setThresholds(undefined);
    await setConnections(undefined);
    store?.close();
    await etcd?.stop();
  });

  const littleSpace = /little space left|of its quota/;

  it('ends after Free Space, while the Overview is closed', async () => {
    await fillWithoutAlarm();
    await checkAndHide(littleSpace);
    await run(commands.freeSpace, target);
    await pressButton('Keep History…');
    await waitForReportText(/No earlier revision can be read/);
    await pressButton('Free Space…');
    await waitForReportText(/Freed/);
    await closeEditors();
    await untilEnded(littleSpace);
  });

  it('ends after a different client has freed the space', async () => {
    await fillWithoutAlarm();
    await checkAndHide(littleSpace);
    await freeSpaceFromOutside();
    await untilEnded(littleSpace);
  });

  it('ends if the alarm is disarmed first, and the space is freed later', async () => {
    await connect({ quota: 4 * 1024 * 1024 });
    await fillQuota(store);
    await checkAndHide(/NOSPACE|out of space/i);
    await etcd.etcdctl(['alarm', 'disarm']);
    await untilEnded(/NOSPACE|out of space/i);
    assert.doesNotMatch(await describeRow(views.keyspace, 'Ended'), /space/);
    await freeSpaceFromOutside();
    await untilEnded(littleSpace);
  });

  it('ends after the history was compacted', async () => {
    await writeManyRevisions();
    await checkAndHide(/compact/i);
    await run(commands.compact, target);
    await untilEnded(/compact/i);
  });

  it('ends on the Overview after a different client has compacted the history', async () => {
    await writeManyRevisions();
    await run(commands.showOverview, target);
    await untilReported(/compact/i);
    await freeSpaceFromOutside();
    await untilEnded(/compact/i);
  });

  it('ends after a different client has removed the member that was down', async () => {
    await connect({ members: 3 });
    const { header } = await store.status({ endpoint: etcd.endpoints[2] });
    await etcd.members[2]?.kill();
    await checkAndHide(/member3/);
    await eventually('the removal', () =>
      etcd.etcdctl(['member', 'remove', header.memberId.toString(16)]).then(Boolean, () => false),
    );
    await untilEnded(/member3/);
    assert.doesNotMatch(await describeRow(views.keyspace, 'Ended'), /member3/);
  });

  it('ends after a different client has added a member', async () => {
    await connect();
    await run(commands.showOverview, target);
    await waitForReportText(/Single member|1 member/i);
    await etcd.addLearner();
    await waitForReportText(/learner/i);
  });

  it('names the new leader after it was moved', async () => {
    await connect({ members: 3 });
    const nameLeader = async () => {
      const { leader } = await store.status();
      const members = await etcd.etcdctl(['member', 'list']);
      return new RegExp(`${leader.toString(16)}, started, (\\w+)`).exec(members)?.[1] ?? assert.fail(members);
    };
    const before = await nameLeader();
    await run(commands.runHealthCheck, target);
    await run(commands.moveLeader, target);
    const after = await nameLeader();
    assert.notEqual(after, before);
    await eventually('the new leader', () => {
      const tables = shownReport()?.sections.flatMap(({ table }) => table ?? []) ?? [];
      const names = tables.flatMap(({ head = [], rows }) => {
        const roles = rows.find(([title]) => String(title) === 'Role') ?? [];
        return head.filter((_, index) => JSON.stringify(roles[index] ?? '').includes('leader'));
      });
      assert.match(JSON.stringify(names), new RegExp(after));
    });
  });

  const openToAll = /Anyone who can reach the client port/;

  it('ends after authentication was enabled on the page Access', async () => {
    await connect();
    await checkAndHide(openToAll);
    await run(commands.showAccess, target);
    await pressButton('Enable Authentication…');
    await waitForReportText(/sign in/i);
    await run(commands.showOverview, { ...target, isUnasked: true });
    await eventually('the Overview', () => shownReport()?.title === 'Ended');
    assert.doesNotMatch(JSON.stringify(shownReport()), openToAll);
  });

  it('ends after a different client has enabled authentication, and the user has signed in', async () => {
    await connect();
    await checkAndHide(openToAll);
    await etcd.etcdctl(['user', 'add', 'root:Ended']);
    await etcd.etcdctl(['auth', 'enable']);
    await setConnections([{ id: target.connectionId, name: 'Ended', endpoints: etcd.endpoints, username: 'root' }]);
    await untilConnected(target.connectionId);
    await untilEnded(openToAll);
  });

  it('ends on the Overview after a different client has enabled authentication', async () => {
    await connect();
    await run(commands.showOverview, target);
    await untilReported(openToAll);
    await etcd.etcdctl(['user', 'add', 'root:Ended']);
    await etcd.etcdctl(['auth', 'enable']);
    await untilEnded(openToAll);
  });
});
