import assert from 'node:assert/strict';
import { mock } from 'node:test';
import * as vscode from 'vscode';
import { bytesFromText } from '#core/base/bytes';
import { DisposableStore } from '#core/base/disposable';
import { openEtcd } from '#core/etcd/openEtcd';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { eventually } from '#test/support/eventually';
import { KeyspaceModel } from '#vscode/browse/keyspaceModel';
import { keepTreesCurrent } from '#vscode/browse/live/keepTreesCurrent';
import { findStateDecoration } from '#vscode/browse/rowDecorations';
import { exists } from '#vscode/browse/treeNode';
import { Log } from '#vscode/shared/log';
import { servicesOver } from '../testServices';

const minute = 60_000;

describe('the age of a tree', function () {
  this.timeout(2 * minute);
  const disposables = new DisposableStore();
  let etcd: RunningEtcd;

  before(async () => {
    etcd = await startEtcd();
    // The extension's own tree shares the clock, and reads it only while it is visible.
    await vscode.commands.executeCommand('workbench.view.explorer');
  });
  after(async () => {
    mock.restoreAll();
    disposables.dispose();
    await etcd?.stop();
  });

  it('is shown by a badge without an answer, and ends the row of a deleted key after a minute', async () => {
    const { endpoints } = etcd;
    const store = await openEtcd({ endpoints });
    disposables.add({ dispose: () => store.close() });
    for (const key of ['app/kept', 'app/deleted']) {
      await store.put(bytesFromText(key), bytesFromText('value'));
    }
    // The log is not disposed, because that would also close the extension's channel of the same name.
    const services = servicesOver(store, new Log(), { id: 'lab', name: 'lab', endpoints });
    const model = new KeyspaceModel(services.connections, {
      isVisible: () => true,
      delimiterOf: () => '/',
      pageSize: () => 100,
      logProblem: () => undefined,
    });
    disposables.add(model);
    const [directory] = await model.children(model.roots()[0] ?? assert.fail());
    assert.ok(directory?.kind === 'prefix');
    const [deleted, kept] = await model.children(directory);
    const badge = () => findStateDecoration(directory)?.tooltip;
    const shown = disposables.add(new vscode.EventEmitter<void>());
    const view = { model, onDidChangeShown: shown.event, showsChildren: () => true, showsRowDetails: () => false };
    disposables.add(keepTreesCurrent(view, services));
    const realNow = Date.now;
    let skipped = 0;
    mock.method(Date, 'now', () => realNow() + skipped);
    const showAfterMinute = () => {
      skipped += minute + 1;
      shown.fire();
    };

    await etcd.kill();
    showAfterMinute();
    await eventually('the age', () => assert.match(badge() ?? '', /^Not current: read 6\d seconds ago/));
    await etcd.restart();
    showAfterMinute();
    await eventually('a current tree', () => assert.equal(badge(), undefined));

    await store.delete(bytesFromText('app/deleted'));
    await eventually('the mark', () => deleted?.kind === 'key' && !exists(deleted));
    assert.deepEqual(await model.children(directory), [deleted, kept]);
    showAfterMinute();
    await eventually('the row to leave', async () => assert.deepEqual(await model.children(directory), [kept]));
  });
});
