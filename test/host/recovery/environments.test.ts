import assert from 'node:assert/strict';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import * as vscode from 'vscode';
import { bytesFromText } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { commands } from '#manifest/commands';
import { settings } from '#manifest/ids';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { assertIncludes, assertSome, eventually } from '#test/support/eventually';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { skip } from '#test/support/skip';
import { startTcpProxy, type TcpProxy } from '#test/support/tcpProxy';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { snapshotEntry } from '#vscode/backups/snapshotEntry';
import { setMessageType } from '#vscode/shared/values/messageTypeSettings';
import { showComparison } from '../reviewPages';
import { answering, scriptDialogs } from '../scriptedDialogs';
import { closeEditors, startTestCluster, type TestCluster } from '../testCluster';
import { setConnections, untilConnected } from '../testConnections';

const bytes = bytesFromText;

describe('environments that are prefixes', function () {
  this.timeout(60_000);
  let cluster: TestCluster;
  let otherEtcd: RunningEtcd;
  let proxy: TcpProxy;
  let other: EtcdStore;
  /** What was shown, each with the labels of its buttons. */
  const messages: string[] = [];
  /** The buttons to press in the next messages that have them. */
  const presses: string[] = [];
  let beforePress: (() => void) | undefined;

  before(async function () {
    if (process.env.ETCDSCOPE_HOST_EXTENSION === 'packaged') {
      skip(this, 'questions can only be answered for an extension under development');
    }
    cluster = await startTestCluster();
    otherEtcd = await startEtcd();
    proxy = await startTcpProxy(otherEtcd.members[0]?.port ?? 0);
    other = await openEtcd({ endpoints: otherEtcd.endpoints });
    await setConnections([
      { id: 'staging', name: 'staging', endpoints: cluster.etcd.endpoints },
      { id: 'production', name: 'production', endpoints: [`http://127.0.0.1:${proxy.port}`] },
    ]);
    await untilConnected('staging');
    await untilConnected('production');
  });
  after(async () => {
    other?.close();
    await cluster?.stop();
    await proxy?.close();
    await otherEtcd?.stop();
  });
  beforeEach(async () => {
    messages.length = 0;
    presses.length = 0;
    beforePress = undefined;
    const answer = async (message: string, ...buttons: readonly unknown[]) => {
      messages.push([message, ...buttons].join(' | '));
      if (!buttons.includes(presses[0])) {
        return undefined;
      }
      beforePress?.();
      return presses.shift();
    };
    scriptDialogs({ error: answer, information: answer });
    await cluster.store.deletePrefix(bytes(''));
    await other.deletePrefix(bytes(''));
    await cluster.put('/shop/staging/db', '{"url":"postgres://u:p@db.staging.internal/shop"}');
    await cluster.put('/shop/staging/web/theme', 'blue');
    await cluster.put('/shop/staging/web/same', 'same');
    await other.put(bytes('/shop/db'), bytes('{"url":"postgres://u:p@db.production.internal/shop"}'));
    await other.put(bytes('/shop/web/same'), bytes('same'));
    await other.put(bytes('/shop/legacy'), bytes('old'));
  });
  afterEach(async () => {
    await vscode.workspace
      .getConfiguration(settings.section)
      .update(settings.protobufTypes, undefined, vscode.ConfigurationTarget.Global);
    await closeEditors();
  });

  const contents = async (store: EtcdStore, prefix: string) => {
    const { keyValues } = await store.range(prefixRange(bytes(prefix)));
    return keyValues.map(({ key, value }) => [key, value].map(part => Buffer.from(part).toString()).join(' '));
  };
  const choosing = (label: RegExp, ...typed: readonly string[]) => {
    const rest = [...typed];
    scriptDialogs({
      pick: async (items: readonly vscode.QuickPickItem[]) => items.find(item => label.test(item.label)),
      input: async ({ validateInput }: vscode.InputBoxOptions) => {
        const text = rest.shift() ?? '';
        assert.equal(await validateInput?.(text), undefined);
        return text;
      },
    });
  };
  const staging = { connectionId: 'staging', prefix: bytes('/shop/staging/') };
  const compare = async (label: RegExp, prefix: string) => {
    choosing(label, prefix);
    const page = await showComparison(staging);
    page.tickAll();
    await eventually('the plan', () => assert.match(page.lines, /You can undo this/));
    return page;
  };
  const run =
    (command: string, ...args: readonly unknown[]) =>
    async () =>
      vscode.commands.executeCommand(command, ...args);

  it('are compared, and all differences are copied after one question, with one Undo', async function () {
    const before = await contents(other, '/');
    // The delimiter at the end is completed.
    const page = await compare(/^production$/, '/shop');
    assert.equal(page.view.apply?.label, 'Copy 2 Keys to production');
    assert.match(page.lines, /From: staging, with '\/shop\/' in place of '\/shop\/staging\/'\n/);
    assert.match(page.lines, /HOST NAMES CHANGE: db\.production\.internal → db\.staging\.internal\./);
    assert.equal(await page.apply(), 'Copied 2 of 2 keys to production.');
    assert.deepEqual(await contents(other, '/'), [
      '/shop/db {"url":"postgres://u:p@db.staging.internal/shop"}',
      '/shop/legacy old',
      '/shop/web/same same',
      '/shop/web/theme blue',
    ]);
    await answering(this, ['Undo'], run(commands.undoLastChange));
    assert.deepEqual(await contents(other, '/'), before);
  });

  /** A `shop.v1.Order` with a `callback_url`. */
  const order = (url: string) => Buffer.concat([Uint8Array.of(0x08, 0x07, 0x12, url.length), bytes(url)]);
  const setOrderType = (prefix: string) =>
    setMessageType({
      prefix,
      file: join(repositoryRoot, 'test/fixtures/protobuf/order.binpb'),
      message: 'shop.v1.Order',
    });

  it('are copied with a warning about the host names in packed values and protobuf messages', async () => {
    for (const [store, prefix, name] of [
      [cluster.store, '/shop/staging/', 'staging'],
      [other, '/shop/', 'production'],
    ] as const) {
      await store.put(bytes(`${prefix}packed`), gzipSync(`{"host":"cdn.${name}.internal"}`));
      await store.put(bytes(`${prefix}orders/1`), order(`https://pay.${name}.internal`));
      await store.put(bytes(`${prefix}untyped`), order(`https://tax.${name}.internal`));
    }
    await setOrderType('/shop/orders/');
    const { lines: detail } = await compare(/^production$/, '/shop/');
    assert.match(detail, /cdn\.production\.internal → cdn\.staging\.internal/);
    assert.match(detail, /pay\.production\.internal → pay\.staging\.internal/);
    assert.match(detail, /Not checked for host names, .*: '\/shop\/untyped'\./);
  });

  it('are compared as protobuf messages if only one of them has the type', async () => {
    const left = { connectionId: 'staging', key: bytes('/shop/staging/orders/1') };
    const right = { connectionId: 'production', key: bytes('/shop/orders/1') };
    await cluster.store.put(left.key, order('blue'));
    await other.put(right.key, order('green'));
    await setOrderType('/shop/staging/orders/');
    presses.push('Use for Both Sides');
    await vscode.commands.executeCommand(commands.compareSelected, left, [left, right]);
    await eventually('the copied message in a document', () =>
      assertSome(vscode.workspace.textDocuments, each => each.getText().includes('callback_url: green')),
    );
    assert.match(messages.join(), /type shop\.v1\.Order\. Use it also for the keys that begin with '\/shop\/orders\/'/);
  });

  it('are copied with new leases only if the user asks for them, as in an import', async function () {
    const lease = await cluster.store.leases.grant(3600);
    for (const name of ['a', 'b']) {
      await cluster.store.put(bytes(`/shop/staging/workers/${name}`), bytes('up'), { lease });
    }
    const copy = async (...answers: readonly string[]) => {
      choosing(/^production$/, '/shop/');
      return (await answering(this, [...answers], run(commands.copyToConnection, staging))).dialogs[0]?.detail ?? '';
    };
    assert.match(await copy('Copy'), /^⚠ NOT WRITTEN, because their leases do not exist .*workers\/a/m);
    assert.deepEqual(await contents(other, '/shop/workers/'), []);
    await copy('Grant New Leases…', 'Copy');
    const copied = await other.get(bytes('/shop/workers/a'));
    const { granted = 0, keys } = (await other.leases.read(copied?.lease ?? 0n, { withKeys: true })) ?? {};
    assert.deepEqual([granted > 3000, keys?.length], [true, 2]);
    await copy();
    await eventually('the message', () => assertSome(messages, each => each.includes('are already the same')));
  });

  it('are copied in the other direction', async () => {
    const page = await compare(/^production$/, '/shop/');
    await page.press('Swap Sides');
    page.tickAll();
    await page.apply();
    assert.deepEqual(await contents(cluster.store, '/'), [
      '/shop/staging/db {"url":"postgres://u:p@db.production.internal/shop"}',
      '/shop/staging/legacy old',
      '/shop/staging/web/same same',
      '/shop/staging/web/theme blue',
    ]);
  });

  it('can be in one cluster, also one below the other', async () => {
    await cluster.put('/shop/db', '{"url":"above"}');
    const page = await compare(/^staging$/, '/shop/');
    await page.press('Swap Sides');
    await page.tick('/shop/staging/db', true);
    await page.apply();
    assert.deepEqual(await contents(cluster.store, '/'), [
      '/shop/db {"url":"above"}',
      '/shop/staging/db {"url":"above"}',
      '/shop/staging/web/same same',
      '/shop/staging/web/theme blue',
    ]);
  });

  it('are copied from the tree, to a new place in the same cluster', async function () {
    choosing(/^staging$/, '/shop/qa');
    await answering(this, ['Copy'], run(commands.copyToConnection, staging));
    assert.deepEqual(await contents(cluster.store, '/shop/qa/'), [
      '/shop/qa/db {"url":"postgres://u:p@db.staging.internal/shop"}',
      '/shop/qa/web/same same',
      '/shop/qa/web/theme blue',
    ]);
  });

  it('can be compared with a snapshot, and taken from it', async () => {
    const folder = temporaryFolder();
    const path = join(folder, 'before.db');
    const { id: connectionId } = snapshotEntry(path, []);
    try {
      await cluster.etcd.etcdctl(['snapshot', 'save', path]);
      await vscode.commands.executeCommand(commands.openSnapshot, vscode.Uri.file(path));
      choosing(/^production$/, '/shop/');
      const page = await showComparison({ ...staging, connectionId });
      page.tickAll();
      await page.apply();
      assert.ok((await contents(other, '/')).includes('/shop/web/theme blue'));
    } finally {
      await vscode.commands.executeCommand(commands.closeSnapshot, { connectionId });
    }
  });

  it('continues after the cluster was lost in the middle of a copy, and undoes all of it at once', async function () {
    const names = Array.from({ length: 300 }, (_, index) => `/many/${String(index).padStart(3, '0')}`);
    for (const name of names) {
      await cluster.put(name, 'copied');
    }
    choosing(/^production$/, '/many/');
    // Reading has each key once, and a guarded write twice.
    const isWriteOf = (text: string) => (request: Buffer) => request.toString('latin1').split(text).length > 2;
    const port = otherEtcd.members[0]?.port ?? 0;
    const isDown = (request: Buffer) => {
      const isWrite = isWriteOf('/many/200')(request);
      if (isWrite) {
        proxy.redirect(1);
      }
      return isWrite;
    };
    proxy.loseResponseTo(isDown, { isLost: true });
    beforePress = () => proxy.redirect(port);
    presses.push('Retry');
    await answering(this, ['Copy'], run(commands.copyToConnection, { ...staging, prefix: bytes('/many/') }));
    await eventually('the message about the copy', () =>
      assertIncludes(messages, 'Copied 300 of 300 keys to production. | Undo'),
    );
    // The transactions travel side by side, so the loss can hit any number of them.
    assert.match(messages[0] ?? '', /It is unknown whether \d+ keys were written.* \| Retry \| Undo$/);
    assert.equal((await contents(other, '/many/')).length, 300);
    scriptDialogs({ input: 'production' });
    await answering(this, ['Undo'], run(commands.undoLastChange));
    assert.equal((await contents(other, '/many/')).length, 0);
  });
});
