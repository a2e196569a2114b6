/** Runs in the extension host, which loads it like a file of tests. */
import { join } from 'node:path';
import Mocha from 'mocha';
import { type CapabilityName, capabilities, capabilityNames } from '#capabilities/index';
import { bytesFromText } from '#core/base/bytes';
import { askAgent, askWindow, listWords, type Question } from '#test/host/askFrontEnds';
import { scriptDialogs } from '#test/host/scriptedDialogs';
import { closeEditors } from '#test/host/testCluster';
import { setAgentAccess, setConnections, untilConnected } from '#test/host/testConnections';
import { startEtcd } from '#test/support/etcd/index';
import { fillLargeCluster } from '#test/support/largeCluster';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { timed } from '#test/support/sideBySide';
import { startTcpProxy, type TcpProxy } from '#test/support/tcpProxy';
import { type DataSet, dataSets, entriesOf, putEntries } from '../bulk/dataSets';
import { measureNode } from '../large/measureProgram';

const deployment = '/registry/deployments/s002/web';
const prefixes = ['/registry/', '/json/', '/yaml/'];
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

/** The first run of a command writes its code cache. */
const cachedCommands = new Set<CapabilityName>();

async function measure(name: CapabilityName, question: Question, link: TcpProxy, connectionId: string) {
  const capability = await capabilities[name]();
  const words = listWords(name, capability, question.input ?? {});
  const subject = { connectionId, options: [] };
  const time = async (ask: () => Promise<string | undefined>) => {
    let answer: string | undefined;
    const { milliseconds } = await timed(async () => {
      answer = await ask();
    });
    return answer === undefined ? undefined : Math.round(milliseconds);
  };
  const program = join(repositoryRoot, 'dist/etcdscope.mjs');
  const runInTerminal = () => measureNode(program, ...words, `--endpoints=http://127.0.0.1:${link.port}`);
  if (!cachedCommands.has(name)) {
    cachedCommands.add(name);
    await runInTerminal();
  }
  const bytesBefore = link.answeredBytes;
  const { milliseconds } = await runInTerminal();
  const kilobytesRead = Math.round((link.answeredBytes - bytesBefore) / 1000);
  const agent = await time(() => askAgent(name, question, subject));
  const tab = await time(() => askWindow(name, capability, question, subject));
  await closeEditors();
  return { kilobytesRead, terminal: Math.round(milliseconds), agent, tab };
}

const usual = Number(process.env.ETCDSCOPE_OBJECTS);
const wanted = new RegExp(process.env.ETCDSCOPE_QUESTIONS ?? '');

for (const objects of [usual, 10 * usual]) {
  it(`${objects} objects, and as many values of JSON and of YAML`, async function () {
    this.timeout(0);
    const link = await startTcpProxy(0);
    const endpoint = `http://127.0.0.1:${link.port}`;
    const etcd = await startEtcd({ advertise: () => endpoint });
    try {
      link.redirect(etcd.members[0]?.port ?? 0);
      const questions = listQuestions(await fill(endpoint, objects));
      const id = `size-${objects}`;
      scriptDialogs({ information: async () => undefined, warning: async () => undefined });
      await setAgentAccess({ '*': true });
      await setConnections([{ id, name: id, endpoints: [endpoint] }]);
      await untilConnected(id);
      for (const name of capabilityNames.filter(each => wanted.test(each) && !notTimed.includes(each))) {
        const { effect, needs } = await capabilities[name]();
        const isAboutCluster = effect !== 'changes' && (needs === 'keyspace' || needs === 'cluster');
        for (const question of isAboutCluster ? (questions[name] ?? [{}]) : []) {
          const figures = await measure(name, question, link, id).catch(error => ({ error: String(error) }));
          const line = { bench: 'capabilities', objects, name, input: question.input, ...figures };
          Mocha.reporters.Base.consoleLog(JSON.stringify(line));
        }
      }
    } finally {
      await setConnections([]);
      await Promise.all([link.close(), etcd.stop()]);
    }
  });
}
