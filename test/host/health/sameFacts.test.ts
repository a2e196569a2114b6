/** Changes Secrets, members and alarms from outside. The judge is a fresh read, and no check or audit is repeated. */

import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { bytesFromText as bytes } from '#core/base/bytes';
import { isOutage } from '#core/base/errors';
import { prefixRange } from '#core/base/keyRange';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { commands } from '#manifest/commands';
import { extensionId, views } from '#manifest/ids';
import type { DashboardView } from '#report/membersView';
import type { AnyReport } from '#report/reportView';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { eventually, retryWhile } from '#test/support/eventually';
import { seededRandom } from '#test/support/seededRandom';
import { skipIfPackaged } from '../scriptedDialogs';
import {
  describeRow,
  pressButton,
  shownReport,
  statusBarTexts,
  statusBarTooltip,
  visiblePage,
  waitForReportText,
} from '../shownParts';
import { closeEditors } from '../testCluster';
import { setConnections, untilConnected } from '../testConnections';

const connectionId = 'facts';
const namespaces = ['billing', 'monitoring', 'shop'];
const secrets = '/registry/secrets/';

interface Truth {
  readonly plaintext: number;
  readonly down: string | undefined;
  readonly hasAlarm: boolean;
}

describe('the summaries of a cluster @slow', function () {
  this.timeout(600_000);
  let etcd: RunningEtcd;
  let store: EtcdStore;

  const write = (name: string, isPlaintext: boolean) => {
    const plain = bytes(JSON.stringify({ apiVersion: 'v1', kind: 'Secret', metadata: { name } }));
    const encrypted = Buffer.concat([bytes('k8s:enc:aescbc:v1:key-a:'), crypto.getRandomValues(new Uint8Array(160))]);
    return retryWhile('a write', isOutage, () => store.put(bytes(secrets + name), isPlaintext ? plain : encrypted));
  };

  before(async function () {
    skipIfPackaged(this);
    etcd = await startEtcd({ members: 3 });
    store = await openEtcd({ endpoints: etcd.endpoints });
    for (const namespace of namespaces) {
      await store.put(bytes(`/registry/namespaces/${namespace}`), bytes('{"apiVersion":"v1","kind":"Namespace"}'));
      await write(`${namespace}/fixed`, false);
      await write(`${namespace}/0`, true);
    }
    await vscode.extensions.getExtension(extensionId)?.activate();
    // The other members are found through the member list.
    await setConnections([{ id: connectionId, name: 'Facts', endpoints: etcd.endpoints.slice(0, 1) }]);
    await untilConnected(connectionId);
  });
  after(async () => {
    await closeEditors();
    await setConnections(undefined);
    store?.close();
    await etcd?.stop();
  });

  async function readTruth(): Promise<Truth> {
    const { keyValues } = await retryWhile('a read', isOutage, () => store.range(prefixRange(bytes(secrets))));
    const plain = keyValues.filter(({ value }) => value[0] === 0x7b);
    const isUp = (endpoint: string) => fetch(`${endpoint}/version`).then(Boolean, () => false);
    const down = (await Promise.all(etcd.endpoints.map(isUp))).indexOf(false);
    return {
      plaintext: plain.length,
      down: down < 0 ? undefined : `member${down + 1}`,
      hasAlarm: (await store.status()).errors.some(text => text.includes('NOSPACE')),
    };
  }

  /** Follows a link at the top of the tab, which shows a page as it was left. */
  async function openPage(page: string, title: string): Promise<void> {
    await eventually(`the page ${title}`, () => {
      visiblePage().navigate(page);
      assert.equal(vscode.window.tabGroups.activeTabGroup.activeTab?.label, `${title}: Facts`);
    });
  }

  const findNumber = (text: string, pattern: RegExp) => Number(pattern.exec(text)?.[1] ?? 0);

  function assertProblems(text: string, { plaintext, down, hasAlarm }: Truth): void {
    assert.equal(findNumber(text, /(\d+) of \d+ Secrets are stored in plaintext/), plaintext, text);
    assert.equal(/(member\d) is (?:down|not)/.exec(text)?.[1], down, text);
    assert.equal(/NOSPACE|out of space/i.test(text), hasAlarm, text);
  }

  const listStated = ({ verdict, sections }: AnyReport) => [
    verdict.sentence,
    ...sections.flatMap(({ findings = [], isFolded }) => (isFolded ? [] : findings.map(({ title }) => title))),
    ...sections.flatMap(({ tiles = [] }) => tiles.map(({ detail }) => detail)),
  ];

  const places: Readonly<Record<string, (truth: Truth) => Promise<void>>> = {
    tree: async ({ plaintext, down, hasAlarm }) => {
      const row = await describeRow(views.keyspace, 'Facts');
      assert.equal(/space/.test(row), hasAlarm, row);
      assert.equal(/member\d/.exec(row)?.[0], hasAlarm ? undefined : down, row);
      const directory = await describeRow(views.keyspace, 'Facts', '/registry', 'secrets');
      assert.equal(findNumber(directory, /(\d+) in plaintext/), plaintext, directory);
    },
    'status bar': async ({ plaintext, down, hasAlarm }) => {
      const text = statusBarTexts().find(each => each.includes('Facts:')) ?? '';
      assert.equal(/space/.test(text), hasAlarm, text);
      assert.equal(/member\d/.exec(text)?.[0], hasAlarm ? undefined : down, text);
      assert.equal(text.startsWith('$(error)'), hasAlarm || plaintext > 0, text);
      assertProblems(statusBarTooltip('Facts:'), { plaintext, down, hasAlarm });
    },
    Overview: async truth => {
      await openPage('health', 'Overview');
      assert.equal(shownReport()?.title, 'Facts');
      assertProblems(listStated(shownReport() ?? assert.fail()).join('\n'), truth);
    },
    Health: async truth => {
      await openPage('healthCheck', 'Health');
      assert.equal(shownReport()?.title, 'Health');
      assertProblems(listStated(shownReport() ?? assert.fail()).join('\n'), truth);
    },
    Encryption: async ({ plaintext }) => {
      await openPage('encryptionAudit', 'Encryption');
      const { title, verdict } = shownReport() ?? assert.fail();
      assert.equal(title, 'Encryption at Rest');
      assert.equal(findNumber(verdict.sentence, /Not encrypted: (\d+)/), plaintext, verdict.sentence);
    },
    Members: async ({ down, hasAlarm }) => {
      await openPage('dashboard', 'Members');
      const { members, tiles } = visiblePage().lastEvent('view') as DashboardView;
      assert.equal(members?.length, 3);
      assert.equal(members.find(({ reach }) => reach === 'unreachable')?.name, down);
      assert.equal(/NOSPACE/.test(JSON.stringify(tiles)), hasAlarm);
    },
  };

  async function setAlarm(isRaised: boolean): Promise<void> {
    const { header } = await store.status();
    const body = { action: isRaised ? 'ACTIVATE' : 'DEACTIVATE', memberID: String(header.memberId), alarm: 'NOSPACE' };
    await eventually('the alarm', async () => {
      const answer = await fetch(`${etcd.endpoints[0]}/v3/maintenance/alarm`, {
        method: 'POST',
        body: JSON.stringify(body),
      });
      assert.ok(answer.ok);
    });
  }

  it('agree with a fresh read after each change from outside', async () => {
    const target = { connectionId };
    await vscode.commands.executeCommand(commands.revealInTree, { connectionId, prefix: bytes('/registry/') });
    await vscode.commands.executeCommand(commands.auditEncryption, target);
    await waitForReportText(/Not encrypted: 3 of 6/);
    const auditedAt = shownReport()?.takenAt;
    const { takenAt: checkedAt } = await vscode.commands.executeCommand<AnyReport>(commands.runHealthCheck, target);
    await vscode.commands.executeCommand(commands.showDashboard, target);
    await vscode.commands.executeCommand(commands.showOverview, target);

    const random = seededRandom(141);
    const pickSecret = () => `${namespaces[random.below(3)]}/${random.below(2)}`;
    const encryptAll = () =>
      Promise.all(namespaces.flatMap(name => [0, 1].map(each => write(`${name}/${each}`, false))));
    const toggleMember = async ({ down }: Truth) => {
      if (down === undefined) {
        await etcd.members[1 + random.below(2)]?.kill();
      } else {
        await etcd.members[Number(down.slice(-1)) - 1]?.restart();
      }
    };
    const changes: readonly ((truth: Truth) => Promise<unknown>)[] = [
      encryptAll,
      () => write(pickSecret(), true),
      toggleMember,
      ({ hasAlarm }) => setAlarm(!hasAlarm),
      () => retryWhile('a deletion', isOutage, () => store.delete(bytes(secrets + pickSecret()))),
    ];
    let truth = await readTruth();
    for (let round = 0; round < 16; round++) {
      // Each kind of change occurs once. During the alarm, nothing can be put.
      const choice = round < changes.length ? round : random.below(changes.length);
      await changes[truth.hasAlarm && choice < 2 ? 3 : choice]?.(truth);
      truth = await readTruth();
      for (const [place, assertAgrees] of Object.entries(places)) {
        await eventually(`${place} in round ${round}`, () => assertAgrees(truth), 40_000);
      }
    }

    await eventually('the same audit', () => places.Encryption?.(truth));
    assert.equal(shownReport()?.takenAt, auditedAt);
    await eventually('the same check', () => places.Health?.(truth));
    assert.equal(shownReport()?.takenAt, checkedAt);
  });

  it('stay on the Overview when it is refreshed', async () => {
    await openPage('health', 'Overview');
    await eventually('the Overview', () => shownReport()?.title === 'Facts');
    await setAlarm(false);
    // Only a check finds this.
    await store.put(bytes('/registry/pods/default/broken'), bytes('no object'));
    const finding = /decode/;
    assert.doesNotMatch(JSON.stringify(shownReport()), finding);
    await pressButton('Check Again');
    await waitForReportText(finding);
    assert.equal(vscode.window.tabGroups.activeTabGroup.activeTab?.label, 'Overview: Facts');
  });
});
