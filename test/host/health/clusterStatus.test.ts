import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { openEtcd } from '#core/etcd/openEtcd';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { memoryStorage } from '#test/support/memoryStorage';
import { ClusterStatus, type ClusterVerdict } from '#vscode/shared/connections/clusterStatus';
import { Log } from '#vscode/shared/log';
import { replaceInWindow } from '../scriptedDialogs';
import { servicesOver } from '../testServices';

const healthy: ClusterVerdict = {
  subject: 'Health',
  summary: 'Healthy',
  problems: [],
  isOutage: false,
  icon: 'pass',
  get checkedAt() {
    return Date.now();
  },
  command: { command: 'etcdscope.showOverview', title: 'Open Overview', arguments: [{ connectionId: 'a)b' }] },
};
const plaintext: ClusterVerdict = {
  ...healthy,
  subject: 'Encryption at rest',
  summary: '9 Secrets in plaintext',
  problems: ['Not encrypted: 9 of 25 [Secrets](command:workbench.action.quit).'],
};

describe('the status of a cluster', () => {
  const log = new Log();
  let etcd: RunningEtcd;
  const items: vscode.StatusBarItem[] = [];
  const { createStatusBarItem } = vscode.window;

  before(async function () {
    this.timeout(120_000);
    etcd = await startEtcd();
    replaceInWindow({
      createStatusBarItem: (...args: Parameters<typeof createStatusBarItem>) => {
        const item = createStatusBarItem(...args);
        items.push(item);
        return item;
      },
    });
  });
  after(async () => {
    await etcd?.stop();
  });

  it('is one entry for all checks, red during an outage and for a critical finding', async () => {
    const store = await openEtcd({ endpoints: etcd.endpoints });
    const { connections } = servicesOver(store, log, { id: 'a)b', name: 'production', endpoints: etcd.endpoints });
    const status = new ClusterStatus(connections, memoryStorage());
    const shown = () => [items[0]?.text, (items[0]?.backgroundColor as vscode.ThemeColor | undefined)?.id];
    try {
      status.set('a)b', healthy);
      assert.deepEqual(shown(), ['$(pass) production: Healthy', undefined]);
      status.set('a)b', { ...plaintext, checkedAt: Date.now() - 600_000 });
      assert.match(shown()[0] ?? '', /plaintext \(10.min.+ago\)$/);
      status.set('a)b', { ...plaintext, checkedAt: Date.now() });
      assert.deepEqual(shown(), ['$(pass) production: 9 Secrets in plaintext', 'statusBarItem.warningBackground']);
      status.set('a)b', { ...healthy, problems: ['2 of 3 voting members are reachable.'], icon: 'warning' });
      assert.deepEqual(shown(), ['$(warning) production: 2 problems', 'statusBarItem.warningBackground']);
      status.set('a)b', { ...healthy, problems: ['…'], icon: 'error', isCritical: true });
      assert.deepEqual(shown(), ['$(error) production: 2 problems', 'statusBarItem.errorBackground']);
      status.set('a)b', { ...healthy, threat: 'member not reachable', problems: ['…', '…'], icon: 'warning' });
      assert.equal(shown()[0], '$(warning) production: member not reachable, 2 more');
      status.set('a)b', { ...healthy, summary: 'quorum lost', problems: ['…'], icon: 'error', isOutage: true });
      assert.deepEqual(shown(), ['$(error) production: quorum lost', 'statusBarItem.errorBackground']);

      const tooltip = String((items[0]?.tooltip as vscode.MarkdownString | undefined)?.value);
      assert.deepEqual(
        [...tooltip.matchAll(/(?<!\\)\]\((?<address>[^)]*)\)/g)].map(({ groups }) => groups?.address),
        Array(2).fill('command:etcdscope.showOverview?%5B%7B%22connectionId%22%3A%22a%29b%22%7D%5D'),
      );
      assert.equal(items.length, 1);

      const subjectsAfter = (at: number) => {
        for (const { configuration } of connections.all) {
          status.keep(configuration, 'encryption', { level: 'bad', sentence: '…' }, at);
        }
        return status.clusters[0]?.verdicts.map(({ subject }) => subject);
      };
      status.set('a)b', { ...plaintext, isPartial: true, checkedAt: 1000 });
      assert.deepEqual(subjectsAfter(1000), [healthy.subject, plaintext.subject]);
      assert.deepEqual(subjectsAfter(2000), [healthy.subject], 'a later count replaces the audit');
    } finally {
      status.dispose();
      store.close();
    }
  });
});
