import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { detailsOfValue } from '#capabilities/keys/shared/objectDetails';
import { bytesFromText } from '#core/base/bytes';
import { openEtcd } from '#core/etcd/openEtcd';
import { createCellMaker } from '#core/inspection/objectCells';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { describeChange } from '#core/values/describeChange';
import { runCommandLine } from '#test/support/commandLine';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { hostileMessages, leak, ordinaryMessages } from '#test/support/hostileMessages';
import { type AskAgent, withMcpServer } from '#test/support/mcpClient';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { entryWords } from '#vscode/watch/entryWords';
import type { EventEntry } from '#vscode/watch/listEntry';

const json = (object: object) => bytesFromText(JSON.stringify(object));
const creationTimestamp = '2026-03-02T09:00:00Z';

function eventValue(name: string, fields: object): Uint8Array {
  const metadata = { name, namespace: 'shop', creationTimestamp };
  const involvedObject = { kind: 'Pod', namespace: 'shop', name };
  return json({
    apiVersion: 'v1',
    kind: 'Event',
    metadata,
    involvedObject,
    type: 'Warning',
    reason: 'Failed',
    ...fields,
  });
}

function crashedPod(name: string, message: string): Uint8Array {
  const state = { terminated: { reason: 'Error', exitCode: 1, message } };
  return json({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, namespace: 'shop', uid: name, creationTimestamp },
    spec: { containers: [{ name: 'web', image: 'web:1' }] },
    status: { phase: 'Running', containerStatuses: [{ name: 'web', state }] },
  });
}

/** The names of its fields do not say which of them are secret. */
const columns = {
  Password: 'leak',
  'Client Secret': 'leak',
  'Secret Key': 'leak',
  'Secret Token': 'leak',
  AWS_SECRET: 'leak',
  Secret: 'db-login',
  'TLS Secret Name': 'db-tls',
};
const additionalPrinterColumns = Object.keys(columns).map((name, index) => ({
  name,
  type: 'string',
  jsonPath: `.spec.f${index}`,
}));
const definition = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: 'dbs.example.com' },
  spec: {
    group: 'example.com',
    scope: 'Namespaced',
    names: { plural: 'dbs', singular: 'db', kind: 'Db' },
    versions: [{ name: 'v1', served: true, storage: true, additionalPrinterColumns }],
  },
};
const database = {
  apiVersion: 'example.com/v1',
  kind: 'Db',
  metadata: { name: 'main', namespace: 'shop', creationTimestamp },
  spec: Object.fromEntries(Object.values(columns).map((value, index) => [`f${index}`, value])),
};

/** The mark of a hidden value has random digits, which can be those of a planted secret by chance. */
const leakingLines = (text: string) =>
  text.split('\n').filter(line => leak.test(line.replaceAll(/\(hidden [\da-f]{12}\)/g, '')));

describe('credentials in the rows of VS Code', () => {
  const key = bytesFromText('/registry/events/shop/a');
  const { makeCells } = createCellMaker({
    directory: bytesFromText('/registry/events/'),
    etcdPrefixes: registryPrefixes,
    definition: undefined,
    width: 'wide',
    withLabels: false,
    namesKind: false,
    hidesSecrets: true,
    isConcealed: false,
  });
  const inTable = (message: string) => JSON.stringify(makeCells(key, eventValue('a', { message, reason: message })));
  const inTree = (reason: string) => detailsOfValue(key, eventValue('a', { reason }), registryPrefixes)?.status ?? '';
  const inWatch = (message: string) => {
    const before = eventValue('a', { message: 'first' });
    const after = eventValue('a', { message });
    const entry = { key, change: 'updated', before, after } as EventEntry;
    return entryWords(entry, describeChange({ key, before, after }, registryPrefixes), registryPrefixes);
  };

  for (const [place, show] of Object.entries({ 'live table': inTable, tree: inTree, watch: inWatch })) {
    it(`are hidden in the ${place}, and ordinary messages are not`, () => {
      assert.deepEqual(hostileMessages.map(show).flatMap(leakingLines), []);
      for (const message of ordinaryMessages) {
        assert.ok(show(message).includes(message.slice(0, 10).split('"')[0] ?? ''), message);
        assert.doesNotMatch(show(message), /\(hidden\)/);
      }
    });
  }
});

describe('credentials in reports and in answers for agents', function () {
  this.timeout(300_000);
  let etcd: RunningEtcd;
  let settings: string;
  const names = hostileMessages.map((_, index) => `hostile-${index}`);
  const run = async (...args: readonly string[]) =>
    (await runCommandLine([...args, `--endpoints=${etcd.endpoints[0]}`])).stdout;
  const asAgent = (work: (ask: AskAgent) => Promise<void>) =>
    withMcpServer([`--settings=${settings}`, '--connection=lab'], work);

  before(async () => {
    etcd = await startEtcd();
    const store = await openEtcd({ endpoints: etcd.endpoints });
    const put = (key: string, value: Uint8Array) => store.put(bytesFromText(key), value);
    try {
      for (const [index, message] of hostileMessages.entries()) {
        const name = `hostile-${index}`;
        await put(`/registry/pods/shop/${name}`, crashedPod(name, message));
        await put(`/registry/events/shop/${name}`, eventValue(name, { message: 'first' }));
        await put(`/registry/events/shop/${name}`, eventValue(name, { message }));
      }
      for (const [index, message] of ordinaryMessages.entries()) {
        await put(`/registry/events/ordinary/a${index}`, eventValue(`a${index}`, { message }));
      }
      await put('/registry/apiextensions.k8s.io/customresourcedefinitions/dbs.example.com', json(definition));
      await put('/registry/example.com/dbs/shop/main', json(database));
    } finally {
      await store.close();
    }
    settings = join(temporaryFolder(), 'settings.json');
    await writeFile(
      settings,
      JSON.stringify({ 'etcdscope.connections': [{ id: 'lab', name: 'lab', endpoints: etcd.endpoints }] }),
    );
  });
  after(() => etcd?.stop());

  it('are hidden in tables of Events', async () => {
    for (const format of ['markdown', 'html']) {
      const table = await run('get', 'events', '-n', 'shop', '-o', format);
      assert.ok(table.includes(`pod/${names.at(-1)}`));
      assert.deepEqual(leakingLines(table), []);
    }
    const ordinary = await run('get', 'events', '-n', 'ordinary', '-o', 'markdown');
    assert.match(ordinary, /no basic auth credentials/);
    assert.doesNotMatch(ordinary, /hidden/);
  });

  it('are hidden in why, changes and history @slow', async () => {
    const changes = await run('changes', '--since', '2', '--all');
    assert.match(changes, /hostile-\d/);
    assert.deepEqual(leakingLines(changes), []);
    // Each command takes about a second. hostileObjects.test.ts gives every message to the analysis behind them.
    for (const name of names.filter((_, index) => index % 20 === 0)) {
      const why = await run('why', `pod/${name}`, '-n', 'shop', '--all');
      const history = await run('history', `/registry/events/shop/${name}`, '--all');
      assert.match(why, /\(hidden\)/);
      assert.match(history, /Failed: .*\(hidden\)/);
      assert.deepEqual(leakingLines(why + history), []);
    }
  });

  it('are hidden from agents @slow', () =>
    asAgent(async ask => {
      const read = (key: string, namespace?: string) => ask('read', { connection: 'lab', what: 'get', key, namespace });
      const table = await read('events', 'shop');
      assert.match(table, /pod\/hostile-1/);
      assert.deepEqual(leakingLines(table), []);
      for (const key of names.flatMap(name => [`/registry/events/shop/${name}`, `/registry/pods/shop/${name}`])) {
        const answer = await read(key);
        assert.match(answer, /\(hidden/);
        assert.deepEqual(leakingLines(answer), []);
      }
      const ordinary = await read('events', 'ordinary');
      assert.match(ordinary, /no basic auth credentials/);
      assert.doesNotMatch(ordinary, /\(hidden/);
    }));

  it('are hidden in the columns whose titles name a secret', () =>
    asAgent(async ask => {
      const forAgent = await ask('read', { connection: 'lab', what: 'get', key: 'dbs', namespace: 'shop' });
      for (const table of [await run('get', 'dbs', '-n', 'shop', '-o', 'markdown'), forAgent]) {
        assert.match(table, /CLIENT SECRET.+SECRET KEY.+SECRET TOKEN.+db-login.+db-tls/s);
        assert.deepEqual(leakingLines(table), []);
      }
    }));
});
