import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import * as vscode from 'vscode';
import { bytesFromText } from '#core/base/bytes';
import { commands } from '#manifest/commands';
import { eventually } from '#test/support/eventually';
import { putTogether } from '#test/support/putTogether';
import { quickPickOf } from '../connections/quickInput';
import { scriptDialogs } from '../scriptedDialogs';
import { filterHistory, showDeleted, untilHistory } from '../shownHistory';
import { closeEditors, startTestCluster, type TestCluster, uriOf } from '../testCluster';

describe('the keys that a search has kept', function () {
  this.timeout(90_000);
  let cluster: TestCluster;

  before(async () => {
    cluster = await startTestCluster();
  });
  after(() => cluster?.stop());

  const labelsOf = (pick: vscode.QuickPick<vscode.QuickPickItem>) => pick.items.map(({ label }) => label);

  it('are listed by Search Keys… while the cluster does not answer, with their age, and then the current ones', async function () {
    const target = { connectionId: 'writable', query: 'apple' };
    await cluster.put('/fruit/apple-1', '');
    const first = await quickPickOf(this, commands.searchKeys, target);
    await eventually('the first search to end', () => !first.busy);
    assert.deepEqual(labelsOf(first), ['/fruit/apple-1']);
    first.hide();

    await cluster.put('/fruit/apple-2', '');
    // A shorter age is not shown.
    await sleep(2100);
    const [member] = cluster.etcd.members;
    member?.pause();
    let second: vscode.QuickPick<vscode.QuickPickItem>;
    try {
      second = await quickPickOf(this, commands.searchKeys, target);
      await eventually('the age in the title', () => assert.match(second.title ?? '', / · as read \d+ seconds ago$/));
      assert.deepEqual([labelsOf(second), second.busy], [['/fruit/apple-1'], true]);
    } finally {
      member?.resume();
    }
    await eventually('the second search to end', () => !second.busy);
    assert.deepEqual(labelsOf(second), ['/fruit/apple-1', '/fruit/apple-2']);
    assert.doesNotMatch(second.title ?? '', /ago/);
    second.hide();
  });

  it('stay listed after the cluster has failed to answer, which the title says, until it answers again', async function () {
    const [member] = cluster.etcd.members;
    await cluster.put('/fruit/apple-3', '');
    member?.pause();
    let search: vscode.QuickPick<vscode.QuickPickItem>;
    try {
      search = await quickPickOf(this, commands.searchKeys, { connectionId: 'writable', query: 'apple' });
      await eventually('the outage in the title', () => assert.match(search.title ?? '', / ago · no answer in time$/));
      const { title } = search;
      // The age keeps counting.
      await eventually('a new title', () => assert.notEqual(search.title, title));
      assert.deepEqual(labelsOf(search), ['/fruit/apple-1', '/fruit/apple-2', 'no answer in time']);
    } finally {
      member?.resume();
    }
    await eventually('the current rows', () => {
      assert.doesNotMatch(search.title ?? '', /ago|answer/);
      assert.equal(labelsOf(search).at(-1), '/fruit/apple-3');
    });
    search.hide();
  });

  it('are not opened by an Enter that follows a different text at once, whose only match opens instead', async function () {
    const search = await quickPickOf(this, commands.searchKeys, { connectionId: 'writable', query: 'apple-1' });
    await eventually('the match', () => {
      assert.equal(search.busy, false);
      assert.equal(search.activeItems.length, 1);
    });
    search.value = 'apple-2';
    // VS Code sends the text to the window from a timer.
    await sleep(1);
    await vscode.commands.executeCommand('workbench.action.acceptSelectedQuickOpenItem');
    await eventually('an editor', () => assert.notEqual(vscode.window.activeTextEditor, undefined));
    assert.equal(vscode.window.activeTextEditor?.document.uri.toString(), uriOf('/fruit/apple-2').toString());
    await closeEditors();
  });

  it('are replaced by the reason if the text cannot match', async function () {
    await cluster.put('/registry/services/specs/shop/web', '{}');
    for (const [query, reason] of [
      ['deploymnets', 'Did you mean deployments?'],
      ['po -l app=web', "Of kubectl's options, only -n and -A work here."],
      ['deploy/web -n shpo', 'The namespace shpo does not exist. Check its spelling.'],
    ]) {
      const search = await quickPickOf(this, commands.searchKeys, { connectionId: 'writable', query });
      await eventually('the reason', () => assert.deepEqual(labelsOf(search), [reason]));
      search.hide();
    }
  });

  it('include custom resources by their short name, also on the page Deleted', async function () {
    const spec = { scope: 'Namespaced', names: { kind: 'Widget', shortNames: ['wdg'] } };
    const definition = { apiVersion: 'apiextensions.k8s.io/v1', kind: 'CustomResourceDefinition', spec };
    const widgets = '/registry/example.com/widgets/shop';
    await cluster.put(
      '/registry/apiextensions.k8s.io/customresourcedefinitions/widgets.example.com',
      JSON.stringify(definition),
    );
    await Promise.all(
      [`${widgets}/here`, `${widgets}/gone`, '/registry/services/specs/shop/old'].map(key => cluster.put(key, '{}')),
    );
    await cluster.store.deletePrefix(bytesFromText(`${widgets}/gone`));
    await cluster.store.deletePrefix(bytesFromText('/registry/services/specs/shop/old'));
    const search = await quickPickOf(this, commands.searchKeys, { connectionId: 'writable', query: 'wdg -n shop' });
    await eventually('the object', () => assert.match(labelsOf(search).join(), /here/));
    search.hide();

    await showDeleted({ connectionId: 'writable' }, /gone/);
    await filterHistory({ text: 'wdg -n shop' });
    assert.match((await untilHistory(/^1 deleted key was found/m)).text, /^shop\/gone \|[^\n]*$/);
    await filterHistory({ text: '/registry/services/shop/old' });
    await untilHistory(/Did you mean \/registry\/services\/specs\/shop\/old\?/);
    await closeEditors();
  });

  it('never take the place of an object with a similar name', async function () {
    const maps = '/registry/configmaps/shop';
    await Promise.all(['web', 'web-2', 'api-2'].map(name => cluster.put(`${maps}/${name}`, '{}')));
    await cluster.store.delete(bytesFromText(`${maps}/web`));
    await cluster.store.delete(bytesFromText(`${maps}/api-2`));
    const history = await quickPickOf(this, commands.whyUnhealthy, { connectionId: 'writable' });
    history.value = 'cm/web -n shop';
    await eventually('the typed text first', () =>
      assert.match(labelsOf(history).join(), /^Use What Was Typed,.*web-2/),
    );
    history.hide();
    await showDeleted({ connectionId: 'writable' }, /api-2/);
    await filterHistory({ text: 'cm/api -n shop' });
    assert.doesNotMatch((await untilHistory(/Nothing/)).text, /api-2/);
    await cluster.store.delete(bytesFromText(`${maps}/web-2`));
    await filterHistory({ text: 'cm/web-2 -n shop' });
    await untilHistory(/^1 deleted key was found/m);
    await closeEditors();
  });

  it('can be gone when they are opened, which shows their last value until it is compacted', async () => {
    const target = { connectionId: 'writable', key: bytesFromText('/short-lived') };
    await cluster.put(target.key, 'last value');
    await cluster.store.delete(target.key);
    await vscode.commands.executeCommand(commands.openKey, target);
    await eventually('the last value', () =>
      assert.equal(vscode.window.activeTextEditor?.document.getText(), 'last value'),
    );
    await closeEditors();
    const { revision } = await cluster.put('/later', '');
    await cluster.etcd.etcdctl(['compact', String(revision)]);
    const shown = await new Promise<string>(resolve => {
      scriptDialogs({ information: async (message: string) => resolve(message) });
      void vscode.commands.executeCommand(commands.openKey, target);
    });
    assert.match(shown, /history is compacted/);
  });

  it('can be gone when they are opened, which offers their history', async () => {
    try {
      const shown = await new Promise(resolve => {
        scriptDialogs({ information: async (...args: unknown[]) => resolve(args) });
        void vscode.commands.executeCommand(commands.openKey, {
          connectionId: 'writable',
          key: bytesFromText('/gone'),
        });
      });
      assert.match(String(shown), /^'\/gone' does not exist in 'Writable'.*,Show History$/);
    } finally {
      await closeEditors();
    }
  });

  it('complete a key in Search Keys… while the cluster does not answer, with their age', async function () {
    const [endpoint = ''] = cluster.etcd.endpoints;
    // Fewer keys are counted as fast by etcd.
    for (let from = 0; from < 52_000; from += 125) {
      const keys = Array.from({ length: 125 }, (_, index) => `/many/${from < 1000 ? 'a' : 'b'}/${from + index}`);
      await putTogether(
        endpoint,
        keys.map(key => ({ key, value: bytesFromText('1') })),
      );
    }
    const search = await quickPickOf(this, commands.searchKeys, { connectionId: 'writable', query: 'pear' });
    await eventually('the search to end', () => !search.busy);
    search.hide();

    await cluster.put('/many/c/1', '');
    await sleep(2100);
    const [member] = cluster.etcd.members;
    member?.pause();
    let pick: vscode.QuickPick<vscode.QuickPickItem>;
    const rows = () => pick.items.slice(1).map(({ label, description }) => `${label} ${description}`);
    try {
      pick = await quickPickOf(this, commands.searchKeys, { connectionId: 'writable', query: '/many/' });
      await eventually('the age in the title', () => assert.match(pick.title ?? '', / · as read \d+ seconds ago$/));
      assert.deepEqual([rows(), pick.busy], [['a/ 1,000 keys', 'b/ 51,000 keys'], true]);
    } finally {
      member?.resume();
    }
    await eventually('the list to be complete', () => !pick.busy);
    assert.deepEqual(rows(), ['a/ 1,000 keys', 'b/ 51,000 keys', 'c/ 1 key']);
    assert.doesNotMatch(pick.title ?? '', /ago/);
    pick.hide();
  });
});
