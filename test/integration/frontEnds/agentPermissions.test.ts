import assert from 'node:assert/strict';
import { readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { allowAgents } from '#agents/agentPermissions';
import { stateFolder } from '#core/base/stateRecords';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { type AskAgent, withMcpServer } from '#test/support/mcpClient';
import { plantRecords } from '#test/support/stateFolder';
import { temporaryFolder } from '#test/support/temporaryFolder';

describe('the permission of an agent in the MCP server', function () {
  this.timeout(120_000);
  let lab: RunningEtcd;
  let shop: RunningEtcd;
  let settings: string;

  before(async () => {
    [lab, shop] = await Promise.all([startEtcd(), startEtcd()]);
    await Promise.all([lab.etcdctl(['put', '/key', 'of-lab']), shop.etcdctl(['put', '/key', 'of-shop'])]);
  });
  beforeEach(() => {
    settings = join(temporaryFolder(), 'settings.json');
  });
  after(() => Promise.all([lab?.stop(), shop?.stop()]));

  const entry = (id: string, { endpoints }: RunningEtcd) => ({ id, name: id, endpoints });
  /** @param ofLab The cluster that the connection `lab` leads to. */
  const save = (access?: object, ofLab = lab) =>
    writeFile(
      settings,
      JSON.stringify({
        'etcdscope.connections': [entry('lab', ofLab), entry('shop', shop)],
        'etcdscope.agents.connections': access,
      }),
    );
  const serve = (args: readonly string[], work: (ask: AskAgent) => Promise<void>) =>
    withMcpServer([`--settings=${settings}`, ...args], work);

  /** Returns the values that an agent gets through both connections. */
  async function readBoth(ask: AskAgent): Promise<readonly string[]> {
    const answers = ['lab', 'shop'].map(connection => ask('read', { connection, what: 'get', key: '/key' }));
    return (await Promise.all(answers)).flatMap(answer => answer.match(/of-\w+/) ?? []);
  }

  it('is missing by default, and the list says how to give it', async () => {
    await save();
    await serve([], async ask => {
      assert.deepEqual(await readBoth(ask), []);
      assert.match(await ask('connections'), /id\tkind\tname\n<\/.*Add to Agents.*--connection/s);
    });
  });

  it('covers the connection that the server was started with, and no second one or edited address', async () => {
    await save();
    await serve(['-c', 'lab'], async ask => {
      assert.deepEqual(await readBoth(ask), ['of-lab']);
      await save(undefined, shop);
      assert.deepEqual(await readBoth(ask), []);
    });
  });

  it('is what VS Code has recorded, for that address, unless the setting excludes it @slow', async () => {
    await allowAgents(entry('lab', lab));
    for (const args of [[], ['-c', 'lab', '--allowed-only']]) {
      await save();
      await serve(args, async ask => {
        assert.deepEqual(await readBoth(ask), ['of-lab']);
        assert.match(
          await ask('changes', { connection: 'lab', what: 'diff', from: 'shop' }),
          /^ERROR There is no such/,
        );
        await save({ lab: false });
        assert.deepEqual(await readBoth(ask), []);
        await save(undefined, shop);
      });
      await serve(args, async ask => assert.deepEqual(await readBoth(ask), []));
    }
  });

  it('follows from an explicit choice in the setting, but a name does not carry it to a new address @slow', async () => {
    await save({ lab: true });
    await serve([], async ask => {
      assert.deepEqual(await readBoth(ask), ['of-lab']);
      await save({ '*': true });
      assert.deepEqual(await readBoth(ask), ['of-lab', 'of-shop']);
      await save({ lab: true }, shop);
    });
    await serve([], async ask => assert.deepEqual(await readBoth(ask), []));
    await serve(['-c', 'lab'], async ask => assert.deepEqual(await readBoth(ask), ['of-shop']));
  });

  it('does not follow from a corrupted record, or from one of a later release', async () => {
    await save();
    await allowAgents(entry('lab', lab));
    const folder = join(stateFolder(), 'agent-permissions');
    const paths = (await readdir(folder)).map(name => join(folder, name));
    await serve([], async ask => {
      for (const content of ['{"version":1,"isAll', { version: 2, isAllowed: true }]) {
        plantRecords(paths, content);
        assert.deepEqual(await readBoth(ask), []);
      }
    });
  });
});
