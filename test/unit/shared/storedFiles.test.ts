import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readdirSync, readFileSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { Readable } from 'node:stream';
import { isAllowedByUser } from '#agents/agentPermissions';
import { describeRefusal } from '#capabilities/diagnosis/repair/describeRefusal';
import type { RepairRequest } from '#capabilities/diagnosis/repair/repairCommand';
import { PlanFile } from '#capabilities/keys/plans/planFile';
import { bytesFromText, textFromBytes } from '#core/base/bytes';
import { removeLeftFolders } from '#core/base/ownFolders';
import { removeLeftPartialFiles } from '#core/base/partialFiles';
import { readRecord, stateFolder, updateRecord } from '#core/base/stateRecords';
import type { FormatName } from '#core/base/storedFormats';
import { diagnose } from '#core/diagnosis/diagnose';
import type { EtcdReader } from '#core/etcd/etcdReader';
import { openKeyFolder } from '#core/folders/keyFolder';
import { markerName, projectFileName } from '#core/folders/ownFiles';
import { readProject } from '#core/folders/projectFile';
import { parseDump } from '#core/inspection/parseDump';
import { RunJournal } from '#core/operations/internal/runJournal';
import { interruptedRun } from '#core/operations/planJournal';
import { formatJournal, parseJournal } from '#core/repair/internal/repairJournal';
import { listMachines } from '#core/repair/machines';
import { observeCluster } from '#core/repair/observeCluster';
import { type InterruptedChange, interruptedChanges } from '#core/writes/changeJournal';
import { version } from '#package.json';
import { errorSentence } from '#report/errors/errorSentences';
import { findClusterIds } from '#sources/protection/clusterIds';
import { connectionProblemSentence } from '#sources/settings/connectionProblemSentence';
import { planImport } from '#sources/settings/connectionsFile';
import { parseConnections } from '#sources/settings/parseConnections';
import { ModelCluster } from '#test/support/modelCluster';
import { gather } from '#test/support/modelDiagnosis';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { fixtureJson, fixtureText, listFixtures, prod } from '#test/support/storedFixtures';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { undoAtEnd } from '#test/support/undoAtEnd';
import { writeLauncher } from '#vscode/shared/launcher';

/** The name of what an ended process has left. It is from a different machine, so that only its age counts. */
const leftName = (name: FormatName) =>
  fixtureText(name)
    .trim()
    .replace(/^[^-]+/, '00000000.00000000');

/** Returns a new folder with a file that was written long ago. */
function folderWith(content: unknown, name = leftName('unpacked')): string {
  const path = join(temporaryFolder(), name);
  writeFileSync(path, typeof content === 'string' ? content : JSON.stringify(content));
  utimesSync(path, 0, 0);
  return dirname(path);
}

const textsIn = (folder: string) => readdirSync(folder).map(name => readFileSync(join(folder, name), 'utf8'));

/** What a release could write instead of a fixture: the same fields with a later version, other fields, and no JSON. */
const laterForms = (name: FormatName) => [
  JSON.stringify({ ...fixtureJson(name), version: 99 }),
  '{"invented":true}',
  'invented: true',
];

const isFromLaterVersion = (error: unknown) =>
  /from a later version of etcdscope/.test(errorSentence(error, { all: [] }));

describe('the notes that a release has left', () => {
  async function findChanges(folder: string): Promise<readonly InterruptedChange[]> {
    const known = { clusterId: BigInt(fixtureJson('changes').history.clusterId.integer) };
    const cluster = { history: { known }, continues: async () => true } as unknown as EtcdReader;
    const found: InterruptedChange[] = [];
    for await (const change of interruptedChanges(cluster, () => true, folder)) {
      found.push(change);
    }
    return found;
  }

  it('changes: opens whole', async () => {
    const [change] = await findChanges(folderWith(fixtureText('changes')));
    const [from, to, mode, name] = ['/app/', '/new/', '/app/mode', '/app/name'].map(bytesFromText);
    assert.deepEqual([change?.connectionId, change?.task, change?.count], ['prod', 'Moving keys', 2]);
    assert.deepEqual(change?.move, { from, to, isPrefix: true, isCopy: false });
    assert.deepEqual(change?.keys, [
      { key: mode, modRevision: 4n },
      { key: name, modRevision: 3n },
    ]);
  });

  it('changes: an unknown note stays, and an empty one does not', async () => {
    for (const text of [...laterForms('changes'), '']) {
      const folder = folderWith(text);
      assert.deepEqual([await findChanges(folder), textsIn(folder)], [[], text ? [text] : []]);
    }
  });

  it('partial: opens whole', async () => {
    const note = fixtureJson('partial');
    const target = join(temporaryFolder(), 'monday.db');
    const path = note.paths[0].replace('/backups/monday.db', target);
    writeFileSync(path, 'a Secret');
    assert.deepEqual(await removeLeftPartialFiles(folderWith({ ...note, paths: [path] })), [target]);
    assert.equal(existsSync(path), false);
  });

  it('partial: an unknown note stays', async () => {
    for (const text of laterForms('partial')) {
      const folder = folderWith(text);
      assert.deepEqual([await removeLeftPartialFiles(folder), textsIn(folder)], [[], [text]]);
    }
  });

  it('operations: opens whole, and is replaced by the next run', async () => {
    // A run that has begun in the future does not count, and the clock of this machine can be behind.
    const entry = { ...fixtureJson('operations'), startedAt: 1 };
    const folder = folderWith(entry, 'abc.json');
    assert.deepEqual(await interruptedRun(0xabcn, folder), { ...entry, steps: 3, done: 1 });
    await (await RunJournal.begin(0xabcn, 1, folder)).end();
    assert.deepEqual(textsIn(folder), []);
  });

  it('operations: an unknown note stays, and holds up no run', async () => {
    for (const text of laterForms('operations')) {
      const folder = folderWith(text, 'abc.json');
      assert.equal(await interruptedRun(0xabcn, folder), undefined);
      await (await RunJournal.begin(0xabcn, 1, folder)).end();
      assert.deepEqual(textsIn(folder), [text]);
    }
  });

  for (const name of ['unpacked', 'temporary'] as const) {
    it(`${name}: is recognized and deleted`, async () => {
      const folder = temporaryFolder();
      mkdirSync(join(folder, leftName(name)));
      utimesSync(join(folder, leftName(name)), 0, 0);
      await removeLeftFolders(folder);
      assert.deepEqual(readdirSync(folder), []);
    });
  }

  it('etcdscope.mjs: starts the new release after an update', async () => {
    const folder = folderWith(fixtureText('etcdscope.mjs'), 'etcdscope.mjs');
    await writeLauncher(join(folder, 'updated'), folder, true);
    assert.match(textsIn(folder).join(), /^import "file:.*\/updated\/dist\/etcdscope.mjs";\n$/);
  });
});

describe('the records that a release has written', () => {
  beforeEach(() => {
    const before = process.env.XDG_STATE_HOME ?? '';
    process.env.XDG_STATE_HOME = temporaryFolder();
    undoAtEnd(() => {
      process.env.XDG_STATE_HOME = before;
    });
  });

  /** The ending of the fixture is the name of its file. */
  function plant(name: FormatName<'state'>, fields?: object): string {
    const [{ ending, text } = assert.fail(name)] = listFixtures(name);
    const path = join(stateFolder(), name, ending);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, fields ? JSON.stringify({ ...JSON.parse(text), ...fields }) : text);
    return path;
  }

  it('cluster-ids: opens whole', async () => {
    plant('cluster-ids');
    assert.deepEqual(await findClusterIds(prod), [BigInt(`0x${fixtureJson('cluster-ids').clusterId}`)]);
  });

  it('agent-permissions: opens whole', async () => {
    const unmarked = { ...prod, production: false };
    assert.equal(await isAllowedByUser(unmarked, {}), false);
    plant('agent-permissions');
    assert.equal(await isAllowedByUser(unmarked, {}), true);
  });

  it('agent-addresses: opens whole', async () => {
    plant('agent-addresses');
    const setting = { agentAccess: { prod: true } };
    assert.equal(await isAllowedByUser({ ...prod, endpoints: ['https://10.0.0.9:2379'] }, setting), false);
    assert.equal(await isAllowedByUser(prod, setting), true);
  });

  for (const name of ['cluster-ids', 'agent-permissions', 'agent-addresses'] as const) {
    it(`${name}: keeps an unknown field, and a record of a later version`, async () => {
      const path = plant(name, { invented: true });
      assert.equal(await updateRecord(path, { changed: true }), true);
      assert.deepEqual((await readRecord(path)).fields, { ...fixtureJson(name), invented: true, changed: true });
      const later = readFileSync(plant(name, { version: 99 }), 'utf8');
      assert.equal(await updateRecord(path, { changed: true }), false);
      assert.equal(readFileSync(path, 'utf8'), later);
    });
  }
});

describe('the journal of a repair that a release has written', () => {
  it('opens whole', () => {
    const fixtures = listFixtures('repairJournal');
    assert.equal(fixtures.length, 2);
    for (const { text } of fixtures) {
      const [host, json = '', ...marks] = text.trimEnd().split('\n');
      const journal = parseJournal(text) ?? assert.fail();
      const plan = JSON.stringify(journal.plan, (_, value) => (typeof value === 'bigint' ? String(value) : value));
      assert.deepEqual([journal.host, plan, journal.marks], [host, json, marks]);
      assert.ok(marks.includes('reversible'));
    }
  });

  async function adviceFor(content: string): Promise<string> {
    const diagnosis = await diagnose(gather(new ModelCluster(['none', 'none', 'corrupted'], [])), { now: 0 });
    const machines = listMachines(diagnosis).map(machine => ({
      ...machine,
      doubt: undefined,
      profile: { ...machine.profile, journal: { content, writtenAt: 0 } },
    }));
    const cluster = observeCluster(diagnosis, machines);
    return cluster.doubt ? describeRefusal(cluster.doubt, { machines, cluster }, {} as RepairRequest)[1] : 'none';
  }

  it('is refused with the version that wrote it, if its format is a later one', async () => {
    const { host, plan } = parseJournal(fixtureText('repairJournal')) ?? assert.fail();
    const own = formatJournal(host, plan);
    assert.deepEqual(parseJournal(own)?.plan, plan);
    assert.equal(await adviceFor(own), 'none');
    const later = own.replace(`{"version":1,"writtenBy":"${version}",`, '{"version":99,"writtenBy":"7.1.0",');
    assert.match(await adviceFor(later), /^Use the version of etcdscope that wrote it, 7\.1\.0, or give/);
  });

  it('is refused without a version, if it names none or has a different text there', async () => {
    for (const content of [fixtureText('repairJournal').slice(0, 100), 'm1\n{"writtenBy":"1; run this"}']) {
      assert.match(await adviceFor(content), /^Use the version of etcdscope that wrote it, or give/);
    }
  });
});

describe('the files and settings that a release has written', () => {
  for (const formatVersion of [1, 2]) {
    it(`export: version ${formatVersion} opens whole`, async () => {
      const { keys } = await parseDump(bytesFromText(fixtureText('export', formatVersion)));
      assert.deepEqual(
        keys.map(({ key, value }) => `${textFromBytes(key)}=${textFromBytes(value)}`),
        ['/app/mode=green', '/app/name=Zoë'],
      );
    });
  }

  it('export: a later version is refused as such', async () => {
    const later = fixtureText('export', 2).replace('"exportVersion":2', '"exportVersion":99');
    await assert.rejects(parseDump(bytesFromText(later)), isFromLaterVersion);
  });

  it('plan: opens whole, also as Windows saves it', async () => {
    const text = fixtureText('plan');
    const [header, ...rows] = text
      .trim()
      .split('\n')
      .slice(0, -1)
      .map(line => JSON.parse(line));
    const path = join(temporaryFolder(), 'plan.jsonl');
    const ofWindows = `\ufeff${text.replaceAll('\n', '\r\n')}`;
    for (const content of [text, ofWindows, Buffer.from(ofWindows, 'utf16le')]) {
      writeFileSync(path, content);
      const file = await PlanFile.open(path);
      const pages = await Readable.from(file.pages()).toArray();
      assert.deepEqual([file.header, pages.flat()], [header, rows]);
    }
  });

  it('plan: a later version is refused as such', async () => {
    const path = join(temporaryFolder(), 'plan.jsonl');
    writeFileSync(path, fixtureText('plan').replace('"etcdscopePlan":1', '"etcdscopePlan":99'));
    await assert.rejects(PlanFile.open(path), isFromLaterVersion);
  });

  it('plan: a version that cannot exist is called damage', async () => {
    const path = join(temporaryFolder(), 'plan.jsonl');
    for (const version of ['null', '"1"', '0']) {
      writeFileSync(path, fixtureText('plan').replace('"etcdscopePlan":1', `"etcdscopePlan":${version}`));
      await assert.rejects(PlanFile.open(path), error => /is damaged/.test(errorSentence(error, { all: [] })));
    }
  });

  it('keyFolder: opens whole, and a later version is refused as such', async () => {
    const folder = temporaryFolder();
    const marker = fixtureJson('keyFolder');
    for (const path of [...Object.keys(marker.names), ...marker.verbatim]) {
      writeFileSync(join(folder, path), '');
    }
    writeFileSync(join(folder, markerName), fixtureText('keyFolder'));
    const { files, prefix } = await openKeyFolder(folder);
    assert.equal(Buffer.from(prefix).toString(), '/app/');
    assert.deepEqual(
      [...files].map(([name, { isVerbatim }]) => [name, isVerbatim]),
      [
        ['dos.txt', true],
        ['n'.repeat(120), false],
      ],
    );
    writeFileSync(join(folder, markerName), JSON.stringify({ version: 99 }));
    await assert.rejects(openKeyFolder(folder), isFromLaterVersion);
  });

  it('project: opens whole, also as Windows saves it, and a later version is refused as such', async () => {
    const path = join(temporaryFolder(), projectFileName);
    const ofWindows = `\ufeff${fixtureText('project').replaceAll('\n', '\r\n')}`;
    for (const content of [fixtureText('project'), ofWindows, Buffer.from(ofWindows, 'utf16le')]) {
      writeFileSync(path, content);
      const { environments, ...rules } = await readProject(path);
      assert.deepEqual(rules, {
        path,
        ignoreKeys: ['log-level'],
        ignoreFields: [{ field: 'update_time' }, { key: 'db.json', field: 'url' }],
        includeSecrets: ['logo'],
      });
      assert.deepEqual(
        [...environments].map(([name, each]) => [
          name,
          each.connection,
          Buffer.from(each.prefix).toString(),
          each.isProduction,
        ]),
        [
          ['staging', 'Staging', '/app/', false],
          ['prod', 'Production', '/shop/', true],
        ],
      );
    }
    writeFileSync(path, '{"version":99,"invented":true}');
    await assert.rejects(readProject(path), isFromLaterVersion);
  });

  it('connectionsFile: opens whole', () => {
    const added = fixtureJson('connectionsFile')['etcdscope.connections'];
    assert.deepEqual(planImport(fixtureText('connectionsFile'), []), { added, taken: [], marked: [], problems: [] });
  });

  it('connectionsFile: a later version is refused as such', () => {
    for (const later of [
      { ...fixtureJson('connectionsFile'), version: 99 },
      { 'etcdscope.connections': { version: 99 } },
    ]) {
      assert.throws(() => planImport(JSON.stringify(later), []), isFromLaterVersion);
    }
  });

  it('connections: opens whole', () => {
    const { connections, problems } = parseConnections(fixtureJson('connections'));
    assert.deepEqual([connections, problems], [fixtureJson('connections'), []]);
  });

  it('connections: a later version is reported as such', () => {
    const { problems } = parseConnections({ version: 99 });
    assert.match(problems.map(connectionProblemSentence).join(), /from a later version of etcdscope/);
  });

  it('settings: each still exists, with the type of its value', () => {
    const { contributes } = JSON.parse(readFileSync(join(repositoryRoot, 'package.json'), 'utf8'));
    const declared = Object.assign({}, ...[contributes.configuration].flat().map(group => group.properties));
    for (const [name, value] of Object.entries(fixtureJson('settings'))) {
      assert.equal(typeof declared[name]?.default, typeof value, name);
    }
  });
});
