import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { healthReport } from '#capabilities/health/checks/healthReportView';
import { bytesFromText } from '#core/base/bytes';
import { EtcdscopeError } from '#core/base/errors';
import { openEtcd } from '#core/etcd/openEtcd';
import { knownFact } from '#core/health/fact';
import { commands } from '#manifest/commands';
import { extensionId, panels } from '#manifest/ids';
import type { ReportView } from '#report/reportView';
import { markdownOfReport } from '#report/writers/reportMarkdown';
import { freePorts } from '#test/support/etcd/freePorts';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { assertSome, eventually } from '#test/support/eventually';
import { editorStorage } from '#test/support/memoryStorage';
import { reportText } from '#test/unit/health/reportText';
import { sampleCheck, sampleMember, sampleResult, sampleStatus } from '#test/unit/health/samples';
import { Health } from '#vscode/health/health';
import { WindowFacts } from '#vscode/shared/facts/windowFacts';
import { Log } from '#vscode/shared/log';
import type { Services } from '#vscode/shared/services';
import { replaceInWindow, scriptDialogs, skipIfPackaged } from '../scriptedDialogs';
import { exportedReport } from '../shared/exportedReport';
import { closeEditors } from '../testCluster';
import { setConnections, untilConnected } from '../testConnections';
import { servicesOver } from '../testServices';
import { patience, setThresholds } from './thresholds';

const connectionId = 'examined';

/** Health checks with a status bar entry of their own, which goes with them. */
function healthOf(services: Services) {
  const facts = new WindowFacts(services, editorStorage());
  const health = new Health(services, facts);
  const dispose = health.dispose.bind(health);
  return Object.assign(health, {
    latest: (id: string) => facts.lastCheck(id),
    dispose: () => {
      dispose();
      facts.dispose();
    },
  });
}

/** The report of the last check; empty if there was none. */
function textOf(health: ReturnType<typeof healthOf>): string {
  const { health: outcome } = health.latest(connectionId);
  const options = { wording: { connections: { all: [] } } };
  return outcome ? markdownOfReport(healthReport(outcome, options)).replaceAll('\\', '') : '';
}

describe('health checks', function () {
  this.timeout(60_000);
  let etcd: RunningEtcd;
  let log: Log;

  before(async function () {
    this.timeout(120_000);
    const [unused] = await freePorts(1);
    etcd = await startEtcd();
    // Not disposed of: its channel is that of the extension under development, which goes on writing to it.
    log = new Log();
    await vscode.extensions.getExtension(extensionId)?.activate();
    await setThresholds(patience);
    await setConnections([
      { id: connectionId, name: 'Examined', endpoints: etcd.endpoints },
      { id: 'silent', name: 'Silent', endpoints: [`http://127.0.0.1:${unused}`] },
    ]);
    await untilConnected(connectionId);
  });
  after(async () => {
    await setThresholds(undefined);
    await setConnections(undefined);
    await etcd?.stop();
  });
  afterEach(closeEditors);

  /** Runs a check, and returns its page once it is open. */
  const run = async (id: string) => {
    const view = await vscode.commands.executeCommand<ReportView>(commands.runHealthCheck, { connectionId: id });
    await eventually('the report', () => reports().length > 0);
    return view;
  };
  const findingsOf = ({ sections }: ReportView) =>
    sections.find(({ title }) => title === 'What Needs Attention')?.findings?.map(({ title }) => title) ?? [];

  it('go from the command to their own page, in the tab of the Overview @packaged', async () => {
    assert.equal((await run(connectionId)).verdict.level, 'warning');
    await vscode.commands.executeCommand(commands.showOverview, { connectionId });
    await run(connectionId);
    // The tab is already open, and VS Code reports its new label a moment later.
    await eventually('the new label', () =>
      assert.deepEqual(
        reports().map(({ label }) => label),
        ['Health: Examined'],
      ),
    );
  });

  it('judge by the thresholds of the settings', async () => {
    const isFine = (view: ReportView) => !findingsOf(view).some(title => /voting member/.test(title));
    assert.equal(isFine(await run(connectionId)), false);
    await setThresholds({ ...patience, memberCount: { warning: 1 }, nonsense: 1 });
    await eventually('a good verdict', async () => isFine(await run(connectionId)));
    await setThresholds(patience);
    await eventually('a verdict that is not good', async () => !isFine(await run(connectionId)));
  });

  it('copy their summary for a channel', async () => {
    const store = await openEtcd({ endpoints: etcd.endpoints });
    const health = healthOf(
      servicesOver(store, log, { id: connectionId, name: 'Examined', endpoints: etcd.endpoints }),
    );
    try {
      await vscode.env.clipboard.writeText('nothing was copied');
      await health.copySummary(connectionId);
      assert.match(await vscode.env.clipboard.readText(), /^▲ Needs attention: Examined \(1 member, etcd /);
    } finally {
      health.dispose();
      store.close();
    }
  });

  it('leave as JSON, facts and judgement', async function () {
    skipIfPackaged(this);
    const exported = JSON.parse(await exportedReport(connectionId, 'JSON'));
    assert.equal(exported.connection.name, 'Examined');
    assert.equal(exported.report.verdict, 'warning');
    assert.equal(exported.facts.members[0].role, 'leader');
  });

  it('report on a cluster that nobody reaches', async () => {
    const { level, sentence, detail } = (await run('silent')).verdict;
    assert.equal(level, 'bad');
    assert.match(`${sentence} ${detail}`, /refused the connection/);
  });

  it('report on a cluster that was stopped under a connection', async () => {
    await etcd.kill();
    try {
      const view = await run(connectionId);
      assert.equal(view.verdict.level, 'bad');
      assert.match(markdownOfReport(view), /is not reachable/);
    } finally {
      await etcd.restart();
    }
    await untilConnected(connectionId);
    await eventually('a warning', async () => assert.equal((await run(connectionId)).verdict.level, 'warning'));
  });

  it('repeat by themselves, and leave nothing running when they are turned off', async () => {
    const store = await openEtcd({ endpoints: etcd.endpoints });
    const health = healthOf(
      servicesOver(store, log, { id: connectionId, name: 'Examined', endpoints: etcd.endpoints }),
    );
    const outcomes = new Set<unknown>();
    try {
      health.repeatEvery(0.0001);
      await eventually('four automatic checks', () => outcomes.add(health.latest(connectionId).health).size > 3);
      health.repeatEvery(0);
    } finally {
      health.dispose();
      store.close();
    }
    const last = health.latest(connectionId).health;
    assert.equal(last?.configuration.name, 'Examined');
    await new Promise(resolve => setTimeout(resolve, 500));
    assert.equal(health.latest(connectionId).health, last);
  });

  it('begin at once with what is connected, and with what is connected later', async () => {
    const store = await openEtcd({ endpoints: etcd.endpoints });
    const services = servicesOver(store, log, { id: connectionId, name: 'Examined', endpoints: etcd.endpoints });
    const [connection] = services.connections.all;
    assert.ok(connection);
    const states = new vscode.EventEmitter<typeof connection>();
    const all: (typeof connection)[] = [];
    const connections = { ...services.connections, all, onDidChangeState: states.event };
    const health = healthOf({ ...services, connections });
    const day = 24 * 60;
    try {
      states.fire(connection);
      health.repeatEvery(day);
      assert.equal(textOf(health), '');
      states.fire(connection);
      await eventually('a warning in the report', () => assert.match(textOf(health), /^\*\*▲ /m));
      const another = healthOf({ ...services, connections: { ...connections, all: [connection] } });
      another.repeatEvery(day);
      await eventually('a warning in the other report', () => assert.match(textOf(another), /^\*\*▲ /m));
      another.dispose();
    } finally {
      health.dispose();
      states.dispose();
      store.close();
    }
  });

  it('are forgotten when the endpoints change', async () => {
    const store = await openEtcd({ endpoints: etcd.endpoints });
    const lists = new vscode.EventEmitter<void>();
    const services = servicesOver(store, log, { id: connectionId, name: 'Examined', endpoints: etcd.endpoints });
    let [connection] = services.connections.all;
    const connections = { ...services.connections, find: () => connection, onDidChangeList: lists.event };
    const health = healthOf({ ...services, connections });
    try {
      await health.glance(connectionId);
      assert.ok(connection);
      assert.match(textOf(health), /Examined/);
      connection = { ...connection, configuration: { ...connection.configuration, endpoints: ['http://127.0.0.1:1'] } };
      lists.fire();
      assert.equal(textOf(health), '');
    } finally {
      health.dispose();
      lists.dispose();
      store.close();
    }
  });

  it('notify once of each new problem, with a way to the report, also if the cluster was critical before', async () => {
    const store = await openEtcd({ endpoints: etcd.endpoints });
    const health = healthOf(
      servicesOver(store, log, { id: connectionId, name: 'Examined', endpoints: etcd.endpoints }),
    );
    const messages: (readonly string[])[] = [];
    const answer =
      (kind: string) =>
      async (...words: readonly string[]) => {
        messages.push([kind, ...words]);
        return words[1];
      };
    const endScript = scriptDialogs({ error: answer('error'), warning: answer('warning') });
    const secret = bytesFromText('/registry/secrets/default/token');
    try {
      health.repeatEvery(0.0001);
      await eventually('a warning in the report', () => assert.match(textOf(health), /^\*\*▲ /m));
      assert.equal(messages.length, 0, 'warnings of the first report interrupt nobody');
      await store.put(secret, bytesFromText('{"apiVersion":"v1","kind":"Secret","metadata":{"name":"token"}}'));
      await eventually('a message', () => messages.length > 0);
      assert.deepEqual(messages[0]?.slice(0, 2), ['warning', 'Examined: 1 of 1 Secrets are stored in plaintext.']);
      assert.match(textOf(health), /^\*\*✕ /m);
      await etcd.kill();
      const outcomes = new Set<unknown>();
      await eventually(
        'a second message',
        () => messages.length > 1 && outcomes.add(health.latest(connectionId).health).size > 2,
      );
      health.repeatEvery(0);
      assert.equal(messages.length, 2);
      const [kind, sentence, button] = messages[1] ?? [];
      assert.deepEqual([kind, button], ['error', 'Open Overview']);
      // A check that was running when the member ended may still have reached it.
      assert.match(sentence ?? '', /^Examined: Critical\. (?:.* not reachable|Linearizable reads fail)/);
      await eventually('one report', () => assert.equal(reports().length, 1));
    } finally {
      endScript();
      health.dispose();
      await etcd.restart();
      await store.delete(secret);
      store.close();
    }
    await untilConnected(connectionId);
  });

  it('name a cluster in the status bar that was never reachable, without a notification', async () => {
    const [unused] = await freePorts(1);
    const endpoints = [`http://127.0.0.1:${unused}`, 'http://127.0.0.1:1'];
    const store = await openEtcd({ endpoints: etcd.endpoints });
    const error = await openEtcd({ endpoints }).then(() => undefined, String);
    assert.match(error ?? '', /refused/);
    const services = servicesOver(store, log, { id: 'dead', name: 'Dead', endpoints });
    const all = services.connections.all.map(({ configuration }) => ({
      configuration,
      state: { kind: 'failed' as const, error: new EtcdscopeError('connection.refused', { endpoint: endpoints[0] }) },
    }));
    const connections = { ...services.connections, all, find: () => all[0] };
    const { createStatusBarItem } = vscode.window;
    const messages: unknown[] = [];
    const items: vscode.StatusBarItem[] = [];
    scriptDialogs({ error: async (...words: unknown[]) => void messages.push(words) });
    replaceInWindow({
      createStatusBarItem: (...args: Parameters<typeof createStatusBarItem>) => {
        const item = createStatusBarItem(...args);
        items.push(item);
        return item;
      },
    });
    const health = healthOf({ ...services, connections });
    try {
      health.repeatEvery(24 * 60);
      await eventually('the entry in the status bar', () =>
        assertSome(items, ({ text }) => text === '$(error) Dead: not reachable'),
      );
      assert.deepEqual(messages, []);
    } finally {
      health.dispose();
      store.close();
    }
  });

  it('show no link, picture or markup of the cluster @packaged', async () => {
    for (const hostile of [
      '[click](https://evil.example) ![x](https://evil.example/x.png)',
      '<img src=x onerror=alert(1)><script>alert(1)</script><a href="command:x">y</a>',
      'https://evil.example www.evil.example ftp://evil.example mailto:a@evil.example a@evil.example //evil.example',
      '``` ` `` | </div> &lt;b&gt; **b** # h',
    ]) {
      const html = await vscode.commands.executeCommand<string>('markdown.api.render', hostileReport(hostile));
      assert.doesNotMatch(html, /<(a|img|script|iframe|b|i|h5)[ >]|evil\.example["']/i, hostile);
      const ours = await vscode.commands.executeCommand<string>('markdown.api.render', hostileReport('harmless'));
      // Addresses are code, and nothing else in the report depends on the text.
      const tags = (text: string) => [...text.matchAll(/<\/?(?!code)(\w+)/g)].map(([tag]) => tag);
      assert.deepEqual(tags(html), tags(ours), hostile);
    }
  });
});

/** A report in which every text that a cluster can choose is this one. */
function hostileReport(text: string): string {
  const members = [
    { memberId: '2', name: text, endpoint: text, status: 'critical', value: 64, details: [text] },
  ] as const;
  const result = sampleResult(
    [
      sampleCheck('walFsync', 'critical', members),
      { id: 'versionsEqual', theme: 'versions', status: 'warning', measured: { versions: [text, '3.5.30'] } },
      {
        id: 'hashKv',
        theme: 'consistency',
        status: 'unknown',
        problem: { code: 'call.failed', facts: { server: text } },
      },
      { id: 'versionSupported', theme: 'versions', status: 'ok', measured: { versions: [text] } },
    ],
    {
      members: [
        sampleMember({
          name: text,
          endpoint: text,
          status: knownFact(sampleStatus({ version: text, errors: [text] })),
        }),
      ],
      unmatchedEndpoints: [{ url: text, isConfigured: true, isAdvertised: false }],
    },
  );
  return reportText(result);
}

function reports(): readonly vscode.Tab[] {
  return vscode.window.tabGroups.all
    .flatMap(({ tabs }) => tabs)
    .filter(({ input }) => input instanceof vscode.TabInputWebview && input.viewType.endsWith(panels.pages));
}
