import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { runCommandLine } from '#test/support/commandLine';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { eventually } from '#test/support/eventually';
import { type AskAgent, withMcpServer } from '#test/support/mcpClient';
import { plantedValues, plantedWord } from '#test/support/plantedSecrets';
import { sourceOver } from '#test/support/sources';
import { LiveTable } from '#vscode/browse/table/liveTable';
import { openTableContent } from '#vscode/browse/table/tableContent';

describe('secrets that are planted in the values of an application', function () {
  this.timeout(120_000);
  let etcd: RunningEtcd;
  let store: EtcdStore;
  /** The revision at which all keys have their first value. */
  let createdAt = 0n;
  const shown = plantedValues.filter(({ showsOthers }) => showsOthers);

  /** Each key is created, gets a different secret, gets a different `app.replicas`, and has a copy that is deleted. */
  before(async () => {
    etcd = await startEtcd();
    store = await openEtcd({ endpoints: etcd.endpoints });
    for (const { name, write } of plantedValues) {
      createdAt = (await store.put(bytesFromText(`/app/${name}`), write(`${plantedWord}x`, 2))).revision;
    }
    for (const { name, write } of plantedValues) {
      const key = bytesFromText(`/app/${name}`);
      const copy = bytesFromText(`/gone/${name}`);
      await store.put(key, write(`${plantedWord}y`, 2));
      await store.put(key, write(`${plantedWord}y`, 3));
      await store.put(copy, write(`${plantedWord}z`, 2));
      await store.delete(copy);
    }
  });
  after(async () => {
    store?.close();
    await etcd?.stop();
  });

  async function run(...args: readonly string[]): Promise<string> {
    const { stdout, stderr } = await runCommandLine([...args, '--endpoints', etcd.endpoints.join()]);
    return stdout + stderr;
  }

  function assertHidden(output: string): void {
    assert.deepEqual(
      output.split('\n').filter(line => line.includes(plantedWord)),
      [],
    );
  }

  function assertShownForEach(output: string, text: string): void {
    const lines = output.split('\n').filter(line => line.includes(text));
    const missing = shown.filter(({ name }) => !lines.some(line => new RegExp(`/${name}\\b(?!-)`).test(line)));
    assert.deepEqual(
      missing.map(({ name }) => name),
      [],
    );
  }

  const replay = (...options: readonly string[]) =>
    run('watch', '/', '--since', '1', '--limit', String(5 * plantedValues.length), ...options);

  it('are in no cell of a table, and its filter does not find them', async () => {
    const table = new LiveTable(await openTableContent(sourceOver(store), bytesFromText('/app/'), {}), () => undefined);
    try {
      table.setViewport({ generation: 0, top: 0, visibleRows: 200 });
      table.follow();
      await eventually('the rows', () => assert.equal(table.keyCount, plantedValues.length));
      assertHidden(
        table.list
          .slice()
          .map(({ row }) => JSON.stringify(row.cells))
          .join('\n'),
      );
      table.setFilter('app.replicas=3');
      assert.equal(table.draw('').rows.length, shown.length);
    } finally {
      table.dispose();
    }
    const listed = await run('list', '/app/', '-o', 'wide');
    assertHidden(listed);
    assertShownForEach(listed, '/app/');
  });

  it('are in no line of the watch, which shows the other fields', async () => {
    const lines = await replay();
    assertHidden(lines);
    assertShownForEach(lines, 'app.replicas 2 → 3');
    const json = await replay('-o', 'jsonl');
    assertHidden(json);
    assertShownForEach(json, '"hasHiddenParts":true');
  });

  it('are in the watch with --include-secrets', async () => {
    for (const format of ['text', 'jsonl']) {
      assertShownForEach(await replay('-o', format, '--include-secrets'), plantedWord);
    }
  });

  it('are in no difference and in no question', async () => {
    const compared = await run('diff', '--since', String(createdAt), '--prefix', '/app/', '--limit', '1000');
    assertHidden(compared);
    assertShownForEach(compared, 'app.replicas');
    for (const { name, write } of plantedValues) {
      assertHidden(await run('history', `/app/${name}`, '-o', 'json'));
      const value = Buffer.from(write(`${plantedWord}z`, 4)).toString();
      if (!value.includes('\0')) {
        assertHidden(await run('put', `/app/${name}`, value, '--dry-run'));
        assertHidden(await run('put', `/new/${name}`, value, '--dry-run'));
      }
    }
  });

  it('are in no answer to an agent, who cannot ask for them either', async () => {
    await withMcpServer(['--endpoints', etcd.endpoints.join()], async askTool => {
      const ask: AskAgent = (tool, input) => askTool(tool, { connection: 'cluster', ...input });
      for (const { name, showsOthers } of plantedValues) {
        const answer = await ask('read', { what: 'get', key: `/app/${name}` });
        assertHidden(answer);
        assert.ok(!showsOthers || /replicas"? ?[:=] ?3/.test(answer), answer);
        assertHidden(await ask('changes', { what: 'history', key: `/app/${name}` }));
      }
      const watch = { what: 'watch', prefix: '/', since: '1', seconds: 3, limit: 1000, maxBytes: 200_000 };
      const watched = await ask('changes', watch);
      assertHidden(watched);
      assertShownForEach(watched, 'app.replicas 2 → 3');
      assert.match(await ask('changes', { ...watch, includeSecrets: true }), /^ERROR "watch" takes only/);
      assert.match(await ask('find', { what: 'search', in: 'values', text: plantedWord }), /Nothing was found/);
    });
  });
});
