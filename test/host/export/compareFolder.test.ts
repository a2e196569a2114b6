import assert from 'node:assert/strict';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as vscode from 'vscode';
import { bytesFromText } from '#core/base/bytes';
import { commands } from '#manifest/commands';
import { eventually } from '#test/support/eventually';
import { commitAll, git } from '#test/support/gitRepository';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { openReview } from '../reviewPages';
import { collectIn, scriptDialogs, skipIfPackaged } from '../scriptedDialogs';
import { closeEditors, startTestCluster, type TestCluster, valueText } from '../testCluster';

describe('Compare with etcd', function () {
  this.timeout(60_000);
  let cluster: TestCluster;
  let root: string;
  let folder: string;

  const choose = (...labels: readonly string[]) =>
    scriptDialogs({
      pick: async (items: readonly vscode.QuickPickItem[]) => items.find(({ label }) => labels.includes(label)),
    });
  const read = async (name: string) => valueText(await cluster.get(`/app/${name}`));
  const compare = () => openReview(commands.compareFolder, vscode.Uri.file(folder));

  before(async function () {
    skipIfPackaged(this);
    cluster = await startTestCluster();
  });
  after(() => cluster?.stop());
  beforeEach(async () => {
    root = temporaryFolder();
    folder = join(root, 'keys');
    await cluster.store.deletePrefix(bytesFromText('/'));
    await cluster.put('/app/db', '{"max":1,"time":1,"password":"hunter2"}');
    await cluster.put('/app/level', 'info');
    git(root, 'init', '--quiet');
    writeFileSync(
      join(root, '.etcdscope.json'),
      '{\n  // Ours\n  "environments": { "test": { "connection": "writable", "prefix": "/app/" } }\n}\n',
    );
    choose('Folder', 'test');
    const messages: string[] = [];
    scriptDialogs({ save: folder, information: collectIn(messages) });
    await vscode.commands.executeCommand(commands.exportKeys, {
      connectionId: 'writable',
      prefix: bytesFromText('/app/'),
    });
    assert.match(messages.join(), /placeholders instead of secrets: '\/app\/db'/);
    commitAll(root);
  });
  afterEach(closeEditors);

  it('writes one field of a file, keeps the password, deletes only what is ticked by itself, and undoes that', async () => {
    writeFileSync(join(folder, 'db'), '{"max":2,"time":2,"password":"(hidden by etcdscope)"}\n');
    rmSync(join(folder, 'level'));
    const page = await compare();
    page.tickAll();
    await page.tick('/app/db', false, 'time');
    await page.waitForTexts([
      '[-] different /app/db',
      '[x] max 1 → 2',
      '[ ] time 1 → 2',
      '[ ] only in etcd /app/level',
    ]);
    await page.tick('/app/level', true);
    await page.apply();
    assert.deepEqual([await read('db'), await read('level')], ['{"max":2,"time":1,"password":"hunter2"}', undefined]);
    scriptDialogs({ warning: async () => 'Undo' });
    await page.press('Undo');
    assert.deepEqual([await read('db'), await read('level')], ['{"max":1,"time":1,"password":"hunter2"}', 'info']);
  });

  it('updates the files of the ticked rows, and no others', async () => {
    await cluster.put('/app/db', '{"max":5,"time":1,"password":"rotated-2"}');
    await cluster.put('/app/new', 'on');
    await cluster.store.delete(bytesFromText('/app/level'));
    const page = await compare();
    await page.press('Update Files');
    await page.tick('/app/db', true);
    await page.tick('/app/level', true);
    await eventually('the ticks', () => assert.match(page.view.count, /^2 of/));
    await page.press('Update Files');
    await page.waitForTexts(['[ ] only in etcd /app/new']);
    assert.equal(readFileSync(join(folder, 'db'), 'utf8'), '{"max":5,"time":1,"password":"(hidden by etcdscope)"}');
    assert.deepEqual([existsSync(join(folder, 'level')), existsSync(join(folder, 'new'))], [false, false]);
    assert.doesNotMatch(readFileSync(join(folder, '.etcdscope-folder.json'), 'utf8'), /partial/);
  });

  it('writes the rule for a field and for a key, and keeps the comments of the file', async () => {
    await cluster.put('/app/db', '{"max":5,"time":9,"password":"hunter2"}');
    await cluster.put('/app/level', 'debug');
    const page = await compare();
    for (const [key, field, label] of [
      ['/app/db', 'time', 'These Fields in These Keys'],
      ['/app/level', undefined, 'The Whole Keys'],
    ] as const) {
      await page.tick(key, true, field);
      await eventually('the tick', () => assert.match(page.view.count, /^1 of/));
      choose(label);
      await page.press('Ignore from Now On…');
      await eventually('the new rows', () => assert.match(page.view.count, /^0 of/));
    }
    await page.waitForTexts(['[ ] different /app/db']);
    assert.match(page.lines, /Ignored by rules: 1 key, and fields of 1 key/);
    const text = readFileSync(join(root, '.etcdscope.json'), 'utf8').replaceAll(/\s+/g, '');
    assert.match(text, /\/\/Ours.*"ignoreFields":\[\{"key":"db","field":"time"\}\],"ignoreKeys":\["level"\]/);
  });
});
