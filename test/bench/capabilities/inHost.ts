/** Runs in the extension host, which loads it like a file of tests. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import Mocha from 'mocha';
import { type CapabilityName, capabilities, capabilityNames } from '#capabilities/index';
import { bytesFromText } from '#core/base/bytes';
import { sumOf } from '#core/base/collections';
import { prefixRange } from '#core/base/keyRange';
import { openEtcd } from '#core/etcd/openEtcd';
import { keyText } from '#core/keyspace/keyText';
import { askAgent, askWindow, listWords, type Question } from '#test/host/askFrontEnds';
import { scriptDialogs } from '#test/host/scriptedDialogs';
import { closeEditors } from '#test/host/testCluster';
import { setAgentAccess, setConnections, untilConnected } from '#test/host/testConnections';
import { runCommandLine } from '#test/support/commandLine';
import { startEtcd } from '#test/support/etcd/index';
import { fillLargeCluster } from '#test/support/largeCluster';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { timed } from '#test/support/sideBySide';
import { startTcpProxy, type TcpProxy } from '#test/support/tcpProxy';
import { type DataSet, dataSets, entriesOf, putEntries } from '../bulk/dataSets';
import { measureNode } from '../large/measureProgram';
import { changes, confirmChanges, onlyForApplications, resetScene, type Scene } from './changes';
import { views } from './views';

const deployment = '/registry/deployments/s002/web';
const prefixes = ['/registry/', '/json/', '/yaml/'];
const changedPrefixes = ['/registry/deployments/', '/json/', '/yaml/'];
/** They take the time that they are told to, or write a file that a different benchmark measures. */
const notTimed: readonly CapabilityName[] = ['load', 'watch', 'snapshot save', 'snapshot schedule'];

/** A capability that is not listed is asked without input. */
function listQuestions(since: string): { readonly [Name in CapabilityName]?: readonly Question[] } {
  const forEach = (inputOf: (prefix: string) => NonNullable<Question['input']>) =>
    prefixes.map(prefix => ({ input: inputOf(prefix) }));
  return {
    get: [{ input: { key: 'pods -A' } }, { input: { key: deployment } }],
    list: forEach(prefix => ({ prefix })),
    search: [{ input: { text: 'web' } }, ...forEach(prefix => ({ text: 'nowhere', in: 'values', prefix }))],
    changes: [{ input: { since }, command: 'whatChanged' }],
    why: [{ input: { key: deployment }, target: { key: bytesFromText(deployment) } }],
    history: forEach(key => ({ key })),
    blame: [{ input: { key: deployment } }],
    diff: forEach(prefix => ({ prefix, since })),
    export: forEach(prefix => ({ prefix })),
    manifests: [{ input: { namespace: 's002' } }],
    'upgrade-check kubernetes': [{ input: { release: '1.38' }, picks: ['1.38'] }],
    'upgrade-check etcd': [{ input: { release: '3.6' }, picks: ['3.6'] }],
  };
}

/** A tenth of the application's values is changed, and another tenth deleted. Returns the revision before that. */
async function fill(endpoint: string, objects: number): Promise<string> {
  await fillLargeCluster(endpoint, objects, false);
  const put = async (color: string, count: number) => {
    for (const prefix of prefixes.slice(1)) {
      const isYaml = prefix === '/yaml/';
      await putEntries(endpoint, entriesOf(dataSets[1] as DataSet, prefix, count, { color, isYaml }));
    }
  };
  const post = async (method: string, request: object) => {
    const response = await fetch(`${endpoint}/v3/kv/${method}`, { method: 'POST', body: JSON.stringify(request) });
    return ((await response.json()) as { header: { revision: string } }).header.revision;
  };
  await put('blue', objects);
  const since = await post('range', { key: 'AA==' });
  await post('compaction', { revision: since });
  await put('green', objects / 10);
  await post('deleterange', { key: btoa('/json/team-5/'), rangeEnd: btoa('/json/team-9/') });
  return since;
}

/** Returns the milliseconds; undefined if the front end cannot answer. */
async function time(ask: () => Promise<unknown>): Promise<number | undefined> {
  let isAnswered = false;
  const { milliseconds } = await timed(async () => {
    isAnswered = (await ask()) !== undefined;
  });
  return isAnswered ? Math.round(milliseconds) : undefined;
}

const program = join(repositoryRoot, 'dist/etcdscope.mjs');

async function timeInTerminal(link: TcpProxy, words: readonly string[]) {
  const bytesBefore = link.answeredBytes;
  const { milliseconds } = await measureNode(program, ...words, `--endpoints=http://127.0.0.1:${link.port}`);
  return { kilobytesRead: Math.round((link.answeredBytes - bytesBefore) / 1000), terminal: Math.round(milliseconds) };
}

const cachedCommands = new Set<CapabilityName>();

/** The first run of a command writes its code cache. */
async function warmUp(name: CapabilityName, link: TcpProxy, words: readonly string[]): Promise<void> {
  if (!cachedCommands.has(name)) {
    cachedCommands.add(name);
    await timeInTerminal(link, words);
  }
}

async function measureQuestion(name: CapabilityName, question: Question, link: TcpProxy, connectionId: string) {
  const capability = await capabilities[name]();
  const { input = {} } = question;
  const words = listWords(name, capability, input);
  const subject = { connectionId, options: [] };
  await warmUp(name, link, words);
  const inTerminal = await timeInTerminal(link, words);
  const agent = await time(() => askAgent(name, question, subject));
  const openView = views[name];
  const tab = await time(() =>
    openView ? openView(connectionId, input).then(() => true) : askWindow(name, capability, question, subject),
  );
  return { ...inTerminal, agent, tab };
}

/** An agent only gets the plan. A terminal and a window also carry it out. */
async function measureChange(name: CapabilityName, scene: Scene, link: TcpProxy) {
  const { store, endpoint, connectionId, entries } = scene;
  const prepare = async () => {
    await resetScene(scene);
    return (await changes[name]?.(scene)) ?? assert.fail();
  };
  const readRevision = async () => (await store.range({ key: Uint8Array.of(0) })).revision;
  async function expectWrites<Result>(write: () => Promise<Result>): Promise<Result> {
    const before = await readRevision();
    const result = await write();
    assert.notEqual(await readRevision(), before, 'Nothing was written.');
    return result;
  }
  const { input } = await prepare();
  const words = listWords(name, await capabilities[name](), input);
  const agent = await time(() => askAgent(name, { input }, { connectionId, options: [] }));
  const plan = await runCommandLine([...words, '-o', 'json', `--endpoints=${endpoint}`]);
  const { mustType = endpoint } = JSON.parse(plan.stdout);
  await warmUp(name, link, [...words, '--dry-run']);
  const inTerminal = await expectWrites(() => timeInTerminal(link, [...words, '--yes', `--confirm=${mustType}`]));
  const { inWindow } = await prepare();
  confirmChanges();
  const tab = inWindow && (await expectWrites(() => time(() => inWindow().then(() => true))));
  const kilobytesOfKeys = Math.round(sumOf(entries, ({ key, value }) => key.length + value.length) / 1000);
  return { keys: entries.length, kilobytesOfKeys, ...inTerminal, agent, tab };
}

async function print(heading: object, measuring: Promise<object>): Promise<void> {
  const figures = await measuring.catch(error => ({ error: String(error) }));
  Mocha.reporters.Base.consoleLog(JSON.stringify({ bench: 'capabilities', ...heading, ...figures }));
  await closeEditors();
}

const usual = Number(process.env.ETCDSCOPE_OBJECTS);
const wanted = new RegExp(process.env.ETCDSCOPE_QUESTIONS ?? '');
const names = capabilityNames.filter(each => wanted.test(each) && !notTimed.includes(each));

for (const objects of [usual, 10 * usual]) {
  it(`${objects} objects, and as many values of JSON and of YAML`, async function () {
    this.timeout(0);
    const link = await startTcpProxy(0);
    const endpoint = `http://127.0.0.1:${link.port}`;
    const etcd = await startEtcd({ advertise: () => endpoint });
    link.redirect(etcd.members[0]?.port ?? 0);
    const store = await openEtcd({ endpoints: [endpoint] });
    try {
      const questions = listQuestions(await fill(endpoint, objects));
      const connectionId = `size-${objects}`;
      scriptDialogs({ information: async () => undefined, warning: async () => undefined });
      await setAgentAccess({ '*': true });
      await setConnections([{ id: connectionId, name: connectionId, endpoints: [endpoint] }]);
      await untilConnected(connectionId);
      for (const name of names) {
        const { effect, needs } = await capabilities[name]();
        const isAboutCluster = effect !== 'changes' && (needs === 'keyspace' || needs === 'cluster');
        for (const question of isAboutCluster ? (questions[name] ?? [{}]) : []) {
          await print({ objects, name, input: question.input }, measureQuestion(name, question, link, connectionId));
        }
      }
      // Last, because they lengthen the history.
      for (const prefix of changedPrefixes) {
        const { keyValues } = await store.range(prefixRange(bytesFromText(prefix)));
        const entries = keyValues.map(({ key, value }) => ({ key: keyText(key), value }));
        const scene = { store, endpoint, connectionId, prefix, entries };
        const isPossible = (name: CapabilityName) => prefixes.includes(prefix) || !onlyForApplications.includes(name);
        for (const name of names.filter(each => each in changes && isPossible(each))) {
          await print({ objects, name, prefix }, measureChange(name, scene, link));
        }
      }
    } finally {
      await setConnections([]);
      store.close();
      await Promise.all([link.close(), etcd.stop()]);
    }
  });
}
