/** Asks every reading capability the same question in each front end that offers it, and compares the answers. */

import assert from 'node:assert/strict';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import * as vscode from 'vscode';
import type { AnyCapability, Sources } from '#capabilities/capability';
import { type CapabilityName, capabilities, capabilityNames } from '#capabilities/index';
import { defaultLimit } from '#capabilities/listed';
import { bytesFromText } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import { openSnapshot } from '#core/snapshot/openSnapshot';
import { commands } from '#manifest/commands';
import { assertIncludes } from '#test/support/eventually';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { snapshotEntry } from '#vscode/backups/snapshotEntry';
import { askAgent, askTerminal, askWindow, type Question, type Subject } from './askFrontEnds';
import { patience, setThresholds } from './health/thresholds';
import { scriptDialogs } from './scriptedDialogs';
import { closeEditors, startTestCluster, type TestCluster } from './testCluster';
import { setAgentAccess, setConnections, untilConnected } from './testConnections';

const deployment = '/registry/deployments/analytics/collector';
const deployments = '/registry/deployments/';
/** More than two pages of any list. */
const copies = 2 * defaultLimit + 30;
const configMaps = '/registry/configmaps/analytics/';
const host = 'db.example.com';

/** A capability that is not listed is asked without input. */
const listQuestions = ({
  earlierRevision = '',
  isLive,
}: Subject): { readonly [Name in CapabilityName]?: Question } => ({
  health: { input: { thresholds: patience }, varies: 'numbers', hasTwoHeadlines: true },
  members: { input: { thresholds: patience }, varies: 'numbers' },
  load: { varies: 'rows' },
  // Without a limit, only a terminal lists all rows.
  get: { input: { key: 'deployments -A', limit: defaultLimit } },
  list: { input: { prefix: deployments } },
  search: { input: { text: 'collector' } },
  changes: { input: isLive ? { since: '30m' } : {}, command: 'whatChanged', varies: 'rows' },
  why: { input: { key: deployment }, target: { key: bytesFromText(deployment) }, varies: 'rows' },
  history: { input: { key: deployment }, varies: 'rows' },
  blame: { input: { key: deployment }, varies: 'rows' },
  diff: { input: { since: earlierRevision } },
  // A window remembers its last analysis.
  space: { extraSection: 'What Has Changed' },
  audit: { extraSection: 'Objects' },
  watch: { input: { seconds: 1 } },
  'upgrade-check kubernetes': { input: { release: '1.37' }, picks: ['1.37'] },
  'upgrade-check etcd': { input: { release: '3.6' }, picks: ['3.6'] },
  'snapshot status': { command: 'showSnapshotStatus' },
  'snapshot restore-plan': {
    input: { system: 'kubeadm' },
    command: 'planRestore',
    picks: ['kubeadm', 'No Member Is Reachable'],
  },
  'snapshot schedule': { input: { system: 'cron' } },
});

const subjectsByNeed = {
  keyspace: ['a cluster', 'a snapshot with a truncated audit log', 'a corrupted snapshot'],
  cluster: ['a cluster'],
  file: ['a snapshot with a truncated audit log', 'a corrupted snapshot'],
  snapshot: ['a snapshot with a truncated audit log', 'a corrupted snapshot'],
  backups: ['the backups of a cluster'],
  diagnostics: ['a log'],
  survivingFiles: [],
  nodes: [],
} as const satisfies Record<keyof Sources, readonly string[]>;

type SubjectName = (typeof subjectsByNeed)[keyof Sources][number];

const fixture = (path: string) => join(repositoryRoot, 'test/fixtures', path);

describe('every reading capability', function () {
  this.timeout(120_000);
  let cluster: TestCluster;
  let folder: string;
  let reads: NodeJS.Timeout | undefined;

  async function openFile(name: string, content: Uint8Array): Promise<Subject> {
    const path = join(folder, name);
    await writeFile(path, content);
    await vscode.commands.executeCommand(commands.openSnapshot, vscode.Uri.file(path));
    return { connectionId: snapshotEntry(path, []).id, options: ['--snapshot', path], earlierRevision: '4730' };
  }

  async function startCluster(snapshotPath: string): Promise<void> {
    cluster = await startTestCluster();
    const snapshot = await openSnapshot(snapshotPath);
    const { keyValues } = await snapshot.range(prefixRange(bytesFromText('/registry/')));
    await snapshot.close();
    for (const { key, value } of keyValues) {
      await cluster.put(key, value);
    }
    await cluster.store.deletePrefix(bytesFromText('/registry/configmaps/tools/'));
    for (let index = 0; index < copies; index++) {
      const name = `collector-${index}`;
      const metadata = { name, namespace: 'analytics', creationTimestamp: '2020-01-01T00:00:00Z' };
      // Some are unhealthy, on each page.
      const status = { readyReplicas: index % defaultLimit === 7 ? 0 : 1 };
      const object = { apiVersion: 'apps/v1', kind: 'Deployment', metadata, spec: { replicas: 1 }, status };
      await cluster.put(`${deployments}analytics/${name}`, JSON.stringify(object));
    }
    const entries = { plain: `host=${host}`, partly: `host ${host}\npassword correct-horse\n` };
    for (const [name, text] of Object.entries(entries)) {
      const object = {
        apiVersion: 'v1',
        kind: 'ConfigMap',
        metadata: { name, namespace: 'analytics' },
        data: { text },
      };
      await cluster.put(configMaps + name, JSON.stringify(object));
    }
  }

  async function connect(more: object): Promise<Subject> {
    const connections = [{ id: 'writable', name: 'Writable', endpoints: cluster.etcd.endpoints, ...more }];
    const settings = join(folder, 'settings.json');
    await writeFile(settings, JSON.stringify({ 'etcdscope.connections': connections }));
    await setConnections(connections);
    await untilConnected('writable');
    const options = ['--settings', settings, '--connection', 'writable'];
    return { connectionId: 'writable', options, earlierRevision: '550', isLive: true };
  }

  before(async () => {
    folder = temporaryFolder();
    const ignore = async () => undefined;
    scriptDialogs({ information: ignore, warning: ignore });
    const database = gunzipSync(await readFile(fixture('incidents/quota-late.db.gz')));
    await writeFile(join(folder, 'seed.db'), database);
    await startCluster(join(folder, 'seed.db'));
    await setThresholds(patience);
    await setAgentAccess({ '*': true });
    // Each front end measures the load at a different time, so there must always be some.
    reads = setInterval(() => void cluster.get(deployment).catch(() => undefined), 100);
  });
  afterEach(async () => {
    await closeEditors();
  });
  after(async () => {
    clearInterval(reads);
    await setThresholds(undefined);
    await setAgentAccess(undefined);
    await cluster?.stop();
  });

  /**
   * Each is opened only for its own tests, because a window also searches the open files for what a cluster has lost.
   */
  const openers: Readonly<Record<SubjectName, () => Promise<Subject>>> = {
    'a cluster': () => connect({}),
    'the backups of a cluster': async () => {
      const backups = join(folder, 'backups');
      await mkdir(backups);
      await cluster.etcd.etcdctl(['snapshot', 'save', join(backups, 'last.db')]);
      return connect({ backups });
    },
    'a snapshot with a truncated audit log': async () => {
      const subject = await openFile('audited.db', await readFile(join(folder, 'seed.db')));
      const whole = await readFile(fixture('incidents/quota-late.audit.log.gz'));
      const log = join(folder, 'audit.log.gz');
      await writeFile(log, whole.subarray(0, whole.length >> 1));
      scriptDialogs({ open: log });
      await vscode.commands.executeCommand(commands.openAuditLog, { connectionId: subject.connectionId });
      return { ...subject, auditLog: log };
    },
    'a corrupted snapshot': async () => {
      const database = await readFile(join(folder, 'seed.db'));
      // The last bytes of a snapshot are its digest.
      database.writeUInt8(database.readUInt8(database.length - 1) ^ 1, database.length - 1);
      return { ...(await openFile('corrupted.db', database)), isCorrupted: true };
    },
    'a log': async () => {
      const path = join(folder, 'etcd.log');
      const line = {
        level: 'fatal',
        ts: '2026-12-27T12:00:00.000Z',
        msg: 'discovery failed',
        error: 'no space left on device',
      };
      await writeFile(path, `${JSON.stringify(line)}\n`);
      return { connectionId: '', options: [path], target: vscode.Uri.file(path) };
    },
  };

  for (const [subjectName, open] of Object.entries(openers)) {
    describe(`about ${subjectName}`, () => {
      let subject: Subject;
      before(async () => {
        subject = await open();
      });
      after(async () => {
        await setConnections([]);
        if (subject?.connectionId.startsWith('snapshot-')) {
          await vscode.commands.executeCommand(commands.closeSnapshot, { connectionId: subject.connectionId });
        }
      });

      it('gives the same verdict, rows and gaps in a tab, in a terminal and to an agent', async function () {
        const failures: string[] = [];
        for (const name of capabilityNames) {
          const capability = await capabilities[name]();
          if (capability.effect === 'reads' && subjectsByNeed[capability.needs].some(each => each === subjectName)) {
            // Each capability has the whole time limit, because their number grows.
            this.timeout(this.timeout());
            await compareFrontEnds(name, capability, subject).catch(error =>
              failures.push(`${name}: ${error.message}`),
            );
            await closeEditors();
          }
        }
        assert.ok(failures.length === 0, failures.join('\n'));
      });

      if (subjectName === 'a cluster') {
        it('gives an agent the rows of a terminal page by page, each with the counts of all', async () => {
          const input = { key: 'deployments -A' };
          const { text } = await askTerminal('get', await capabilities.get(), { input }, subject);
          const [, total = '', counts = ''] = /deployments: (\d+)\n +(.*)/.exec(text) ?? assert.fail(text);
          const rowsOf = (answer: string) => listLines(answer, {}).filter(line => /^\S+ \S+ \d+\/\d+ /.test(line));
          const rows: string[] = [];
          for (let skip = 0; skip < Number(total); skip += defaultLimit) {
            const page = (await askAgent('get', { input: { ...input, skip } }, subject)) ?? '';
            assertIncludes(page, `deployments: ${rowsOf(page).length} of ${total}\n  ${counts}`);
            rows.push(...rowsOf(page));
          }
          assert.ok(rows.length > copies);
          assert.deepEqual(rows, rowsOf(text));
        });

        it('names the ConfigMap to an agent in whose hidden part a terminal finds a text', async () => {
          const question = { input: { text: host, in: 'values', prefix: configMaps } };
          const { text } = await askTerminal('search', await capabilities.search(), question, subject);
          assertIncludes(text, 'Found 2 keys\n');
          const answer = (await askAgent('search', question, subject)) ?? '';
          assert.match(answer, /Found 1 key\. \d+ keys? ha(s|ve) hidden parts/);
          assertIncludes(answer.slice(answer.indexOf('Keys with Hidden Parts')), `${configMaps}partly`);
        });
      }
    });
  }
});

async function compareFrontEnds(name: CapabilityName, capability: AnyCapability, subject: Subject): Promise<void> {
  const question = listQuestions(subject)[name] ?? {};
  const compared = subject.isLive ? question : { ...question, varies: undefined };
  const { text, gaps } = await askTerminal(name, capability, question, subject);
  if (subject.isCorrupted) {
    assert.match(gaps.join(), /The snapshot is corrupted/);
  }
  if (subject.auditLog && capability.usesAuditLog) {
    assert.match(gaps.join(), /Users can be missing/);
  }
  const others = {
    agent: await askAgent(name, question, subject),
    tab: await askWindow(name, capability, question, subject),
  };
  for (const [frontEnd, answer] of Object.entries(others)) {
    if (answer !== undefined) {
      assertSameLines(frontEnd, listLines(answer, compared), listLines(text, compared));
      for (const gap of gaps) {
        assertIncludes(answer, gap);
      }
    }
  }
}

function assertSameLines(frontEnd: string, lines: readonly string[], inTerminal: readonly string[]): void {
  const onlyIn = (place: string, own: readonly string[], others: readonly string[]) =>
    own.filter(line => !others.includes(line)).map(line => `\n  only in the ${place}: ${line}`);
  const differences = [...onlyIn(frontEnd, lines, inTerminal), ...onlyIn('terminal', inTerminal, lines)];
  assert.deepEqual(lines, inTerminal, differences.slice(0, 20).join('') || `The ${frontEnd} has a different order.`);
}

/** The next steps are commands in a terminal, and buttons in a tab. */
const nextStepSections = ['As It Was Before This', 'More', 'Copy the Write-Ahead Log'];
const nextSteps = /\n +Key: .*| To list more, add .*/g;
/** A tab has these below its verdict, and a terminal beside the lines and at the end. */
const counts =
  / \d+ of \d+ lines are shown\.| (Writes (in this span|since the history begins)|Routine, such as [^:]*): [\d,]+\./g;
/** Each front end names its own option, field or button. */
const ownAdvice =
  /(add --)?skip \d+|add --encryption-configuration FILE, [\w ]+|choose the EncryptionConfiguration [\w ]+|(etcdscope changes|the History of the cluster) reads|(?<=that it does not know\. ).*/g;
/** The advice on a file to check a backup with, and on a first EncryptionConfiguration, which only VS Code can create. */
const ownFileAdvice =
  /(Name|Give|Choose) your saved copy .*|Give every API server an EncryptionConfiguration, .*|Run .* to check all of them, and .*/g;
/** Only a terminal can leave a machine out of a restore. */
const onlyInTerminal = / If one is lost for good, leave it out with --gone\./g;
/** Only a tab holds deleted values, and names the version of the extension. */
const onlyInTab = /\n +The values stay available until .*|(?<=etcdscope) \d+\.\d+\.\d+/g;
/** People get the age of a backup and its keys from `snapshot check`, which agents cannot run. */
const onlyForAgent = /(?<=at revision [\d,]+\.) (?:It is .* old, by |Its age is unknown\.).*/g;
/** A tab shows local times. The name and the first revision of a restore are made from the current time. */
const time = /(\d{4}-\d\d-\d\d[ T]|\w{3} \d+, \d{4}, )?\d\d:\d\d:\d\d( UTC|\.\d+Z)?|\b(\d{12,13}|\d{8}-\d{6})\b/g;

/** Returns the verdict, the notice, and the lines below the titles of the sections. */
function listLines(text: string, { varies, extraSection, hasTwoHeadlines }: Question): readonly string[] {
  const [verdict = '', ...sections] = text
    .replaceAll(counts, '')
    .replaceAll(ownAdvice, 'ADVICE')
    .replaceAll(ownFileAdvice, 'ADVICE')
    .replaceAll(nextSteps, '')
    .replaceAll(onlyInTerminal, '')
    .replaceAll(onlyInTab, '')
    .replaceAll(onlyForAgent, '')
    .replaceAll(/\/\S*etcdscope-test-\w+\//g, '')
    .split(/\n\n+(?=\S)/)
    // The last paragraph says what was read.
    .slice(0, -1);
  const rows = sections.flatMap(section => {
    const [title = '', ...lines] = section.split('\n');
    return title === extraSection || nextStepSections.includes(title) ? [] : lines;
  });
  const [headline = '', ...details] = verdict.split('\n');
  return (varies === 'rows' ? [headline] : [headline, ...(hasTwoHeadlines ? [] : details), ...rows])
    .map(line => line.replaceAll(time, 'TIME').replaceAll(/ +/g, ' ').trim())
    .map(line => (varies ? line.replaceAll(/([<≥] )?\d[\d.,]*/g, '#') : line))
    .filter(line => line !== '');
}
