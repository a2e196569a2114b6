import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { bytesFromText } from '#core/base/bytes';
import { commands } from '#manifest/commands';
import { runCommandLine } from '#test/support/commandLine';
import { eventually } from '#test/support/eventually';
import { putTogether } from '#test/support/putTogether';
import { answering } from '../scriptedDialogs';
import {
  filterHistory,
  pressHistoryButton,
  showDeleted,
  untilHistory,
  untilHistoryRead,
  writeFromLine,
} from '../shownHistory';
import { visiblePage } from '../shownParts';
import { closeEditors, startTestCluster, type TestCluster, valueText } from '../testCluster';

const connectionId = 'writable';
const ofKey = (name: string) => ({ connectionId, key: bytesFromText(name) });
const ofPrefix = (name: string) => ({ connectionId, prefix: bytesFromText(name) });
const showHistory = (target: object) => vscode.commands.executeCommand(commands.showHistory, target);

describe('the page History', function () {
  this.timeout(60_000);
  let cluster: TestCluster;
  const stored = async (key: string) => valueText(await cluster.get(key));
  const compact = async () =>
    cluster.etcd.etcdctl(['compact', '--physical', String((await cluster.put('/other', '')).revision)]);
  const putAll = async (key: string, ...values: readonly (string | object)[]) => {
    for (const value of values) {
      await cluster.put(key, typeof value === 'string' ? value : JSON.stringify(value));
    }
  };

  const putInOneRevision = (prefix: string, names: readonly string[]) =>
    putTogether(
      cluster.etcd.endpoints[0] ?? '',
      names.map(name => ({ key: prefix + name, value: bytesFromText(name) })),
    );

  before(async () => {
    cluster = await startTestCluster();
  });
  afterEach(closeEditors);
  after(() => cluster?.stop());

  it('folds the writes of a script to one field, and reverts them with a second line', async function () {
    for (const timeout of [1, 2]) {
      for (const name of 'abcdef') {
        await putAll(`/script/${name}`, { timeout, update_time: timeout });
      }
    }
    await putAll('/script/a', { timeout: 2, update_time: 2, owner: 'later' });
    await putAll('/script/new', 'x');
    await showHistory(ofPrefix('/script/'));
    const { rows } = await untilHistory(
      /6 keys with the prefix \/script\/ \| timeout changed in 6 writes, revisions \d+-\d+/,
    );
    visiblePage().post('mark', { id: rows[2]?.id, from: rows[0]?.id, mode: 'toggle' });
    await answering(this, ['Revert 7 Keys'], async () => {
      visiblePage().post('press', { id: 'revertMarked' });
      await eventually('the revert', async () => (await stored('/script/new')) === undefined);
    });
    assert.deepEqual(
      [await stored('/script/a'), await stored('/script/f')],
      ['{"timeout":1,"update_time":1,"owner":"later"}', '{"timeout":1,"update_time":1}'],
    );
  });

  it('lists the lines of the terminal, newest first, and adds new writes at the top', async () => {
    await putAll('/same/a', '1', '2');
    await putInOneRevision('/same/', ['b', 'c', 'd', 'e']);
    await cluster.store.delete(bytesFromText('/same/a'));
    await showHistory(ofPrefix('/same/'));
    await untilHistory(/history begins here/);
    await putAll('/same/b', 'new');
    const { rows } = await untilHistory(/^\/same\/b \| b → new/);
    const inTerminal = async (command: string) =>
      (await runCommandLine([command, '--prefix=/same/', `--endpoints=${cluster.etcd.endpoints}`])).stdout;
    const printed = [...(await inTerminal('history')).matchAll(/^ +(\d+) {2}(.+?) {2,}(.+)$/gm)];
    assert.deepEqual(
      rows.flatMap(({ event }) => (event ? [[event.revision, event.name, event.words]] : [])),
      printed.map(([, ...cells]) => cells),
    );
    assert.equal(printed.length, 5);
    const { headline = '' } = await showDeleted(ofPrefix('/same/'), /^\/same\/a \|/);
    assert.ok((await inTerminal('deleted')).includes(headline));
  });

  it('reads older writes only when the user scrolls or filters', async () => {
    await putAll('/long/first', 'needle');
    for (let index = 0; index < 900; index += 30) {
      await Promise.all(Array.from({ length: 30 }, (_, offset) => cluster.put(`/long/${index + offset}`, 'hay')));
    }
    await showHistory(ofPrefix('/long/'));
    await untilHistory(/hay/);
    await untilHistoryRead();
    const countRows = () => {
      const { first, end } = visiblePage().lastEvent('rows') as { first: number; end: number };
      return { first, count: end - first };
    };
    const { first, count } = countRows();
    assert.ok(count < 500, String(count));
    visiblePage().post('viewport', { from: first + count - 10, limit: 30, isAtTop: false });
    await eventually('older rows', () => countRows().count > count);
    await filterHistory({ text: 'needle' });
    await untilHistory(/^\/long\/first \| created: needle/);
  });

  it('reverts one change after a compaction, keeps a later one, and asks before it overwrites one', async function () {
    await putAll(
      '/revert',
      { image: 'a', size: 1 },
      { image: 'b', size: 1 },
      { image: 'b', size: 2 },
      { image: 'b', size: 3 },
    );
    await showHistory(ofKey('/revert'));
    await untilHistory(/history begins here/);
    await compact();
    const { dialogs } = await answering(this, ['Revert Change', undefined], async () => {
      await writeFromLine(/image a → b/, 'revert');
      await writeFromLine(/size 1 → 2/, 'revert');
    });
    assert.deepEqual(JSON.parse((await stored('/revert')) ?? ''), { image: 'a', size: 3 });
    assert.match(
      dialogs[0]?.detail ?? '',
      /^Reverting the write of revision \d+ changes:\n• image b → a\nAll later changes stay/,
    );
    assert.match(dialogs[1]?.detail ?? '', /^⚠ The revert overwrites later changes to: size\./);
    const { rows } = await untilHistory(/^\/revert \| image b → a/);
    assert.equal(rows[0]?.event?.by, 'etcdscope (this window)');
    await answering(this, ['Restore Key'], () => writeFromLine(/size 1 → 2/, 'restoreVersion'));
    assert.deepEqual(JSON.parse((await stored('/revert')) ?? ''), { image: 'b', size: 2 });
    const refresh = await answering(this, ['Replace Page'], async () => {
      await pressHistoryButton(/^Refresh/);
      await untilHistory(/earlier revisions were compacted/);
    });
    assert.match(refresh.dialogs[0]?.message ?? '', /lose its earlier lines/);
  });

  it('reverts a creation as a deletion, and names what was written since', async function () {
    await putAll('/created', 'one', 'two');
    await showHistory(ofKey('/created'));
    const { dialogs } = await answering(this, ['Delete Key'], () => writeFromLine(/created: one/, 'revert'));
    assert.match(
      `${dialogs[0]?.message}\n${dialogs[0]?.detail}`,
      /^Delete the key '\/created'\?\n⚠ The key has been changed since/,
    );
    assert.equal(await cluster.get('/created'), undefined);
    await answering(this, ['Restore Key'], () => writeFromLine(/\| deleted/, 'restore'));
    assert.equal(await stored('/created'), 'two');
  });

  it('names the later changes that a restore discards first, and the status last', async function () {
    const key = '/registry/deployments/shop/checkout';
    const state = (image: string, labels: object, replicas: number) => ({
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata: { name: 'checkout', namespace: 'shop', labels },
      spec: { template: { spec: { containers: [{ name: 'web', image }] } } },
      status: { replicas, readyReplicas: replicas },
    });
    await putAll(
      key,
      state('web:1', { a: 'b' }, 1),
      state('web:2', { a: 'b' }, 2),
      state('web:2', { a: 'b', team: 'pay' }, 3),
    );
    await showHistory(ofKey(key));
    const { dialogs } = await answering(this, [undefined], () => writeFromLine(/new Deployment/, 'restoreVersion'));
    assert.match(
      dialogs[0]?.detail ?? '',
      /This discards all changes after that version:\n• .*image web:2 → web:1\n• metadata\.labels\.team removed\n• fields that .* the status: 2\n/,
    );
  });

  it('opens no editor with a secret that the question of a restore hides', async function () {
    await putAll('/db/password', 'correct-horse', 'battery-staple');
    await showHistory(ofKey('/db/password'));
    const { dialogs } = await answering(this, ['Restore Key'], () => writeFromLine(/created/, 'restoreVersion'));
    assert.equal(await stored('/db/password'), 'correct-horse');
    const texts = [dialogs[0]?.detail, ...vscode.workspace.textDocuments.map(document => document.getText())];
    assert.doesNotMatch([...texts, (await untilHistoryRead()).text].join(), /correct-horse|battery-staple/);
  });

  it('restores the keys of one deletion together, also after a compaction and a look at a different key', async function () {
    await putInOneRevision('/together/', ['a', 'b', 'c', 'd']);
    await cluster.store.deletePrefix(bytesFromText('/together/'));
    await showHistory(ofPrefix('/together/'));
    await untilHistory(/deleted together/);
    await putAll('/together/a', 'new');
    await untilHistory(/created: new/);
    await compact();
    await showHistory(ofKey('/together/a'));
    await showHistory(ofPrefix('/together/'));
    await answering(this, ['Restore 3 Keys'], () => writeFromLine(/^4 keys .* deleted together/, 'restore'));
    assert.equal(await stored('/together/d'), 'd');
    await untilHistory(/^\/together\/. \| created: .\n(.*\n){3}4 keys .* deleted together/);
  });

  it('follows the cluster in the filter Deleted, and restores the last value that it holds', async function () {
    const putAndDelete = async (key: string, value: string) => {
      await cluster.put(key, value);
      await cluster.store.delete(bytesFromText(key));
    };
    await putAndDelete('/twice/a', 'first');
    await showDeleted(ofPrefix('/twice/'), /^1 deleted key was found/m);
    await putAndDelete('/twice/a', 'second');
    await putAndDelete('/twice/b', 'first');
    await untilHistory(/^2 deleted keys were found/m);
    await compact();
    await answering(this, ['Restore Key'], () => writeFromLine(/^\/twice\/a/, 'restore'));
    assert.equal(await stored('/twice/a'), 'second');
    assert.equal((await untilHistory(/^1 deleted key was found/m)).text, '/twice/b | deleted');
  });
});
