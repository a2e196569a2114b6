import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { bytesFromText } from '#core/base/bytes';
import { commands } from '#manifest/commands';
import type { FillView, PutDraft, PutResult, RowsView, WatchView } from '#protocol/watch';
import { startEtcd } from '#test/support/etcd/index';
import { startProxy } from '#test/support/etcd/startProxy';
import { assertSome, eventually } from '#test/support/eventually';
import { acceptUntilEnd, closeUntilEnd } from '../connections/quickInput';
import { answering, scriptDialogs } from '../scriptedDialogs';
import { visiblePage } from '../shownParts';
import { closeEditors, startTestCluster, type TestCluster, valueText } from '../testCluster';
import { setConnections, untilConnected } from '../testConnections';

/** Opens a watch of all keys, and sends the messages of its put bar. */
async function openBar(connectionId = 'writable') {
  await acceptUntilEnd(vscode.commands.executeCommand(commands.watch, { connectionId, prefix: bytesFromText('/') }));
  const page = await eventually('the tab', visiblePage);
  const rows = () => (page.lastEvent('rows') as RowsView | undefined)?.rows ?? [];
  await eventually('the watch', () =>
    assert.match((page.lastEvent('view') as WatchView | undefined)?.state.label ?? '', /^live/),
  );
  const findRow = (name: string) =>
    eventually(`the row ${name}`, () => assertSome(rows(), row => row.event?.name === name));
  return {
    page,
    findRow,
    /** Selects the first event of a key. */
    fill: async (name: string) => {
      const { fill } = (await page.request('fill', { id: (await findRow(name)).id })) as { fill: FillView };
      page.post('draft', { ...fill, ttl: '', isEdited: false });
      return fill;
    },
    put: async (draft: Partial<PutDraft>) =>
      (await page.request('put', { value: '', ttl: '', isEdited: true, ...draft })) as PutResult,
  };
}

describe('the put bar of a watch', function () {
  this.timeout(60_000);
  let cluster: TestCluster;

  before(async () => {
    cluster = await startTestCluster();
  });
  after(() => cluster?.stop());
  afterEach(closeEditors);

  const read = async (key: string) => valueText(await cluster.get(key));

  it('creates a key and changes it again without a question, and undoes that', async function () {
    const bar = await openBar();
    const { dialogs } = await answering(this, [], async () => {
      const { base } = await bar.put({ key: '/new', value: 'one' });
      const { note } = await bar.put({ key: '/new', value: 'two', base });
      assert.match(note.text, /^Wrote '\/new', at revision/);
    });
    assert.deepEqual(dialogs, []);
    assert.equal(await read('/new'), 'two');
    bar.page.post('undoPut');
    await eventually('the undo', async () => assert.equal(await read('/new'), 'one'));
  });

  it('is filled with the current value, and keeps the lease unless it gets a time to live', async () => {
    const bar = await openBar();
    const lease = await cluster.store.leases.grant(600);
    const long = 'a line\n'.repeat(1000);
    await cluster.put('/leased', 'first');
    await cluster.store.put(bytesFromText('/leased'), bytesFromText(long), { lease });
    const fill = await bar.fill('/leased');
    assert.equal(fill.value, long);
    const { base } = await bar.put({ ...fill, value: `${long}more\n` });
    assert.equal(await read('/leased'), `${long}more\n`);
    assert.equal((await cluster.get('/leased'))?.lease, lease);
    await bar.put({ key: '/leased', value: 'short', ttl: '1h', base });
    assert.ok(![lease, 0n].includes((await cluster.get('/leased'))?.lease ?? 0n));
  });

  it('asks before it overwrites anything that it has not shown', async function () {
    const bar = await openBar();
    await cluster.store.put(bytesFromText('/password'), bytesFromText('hunter2'));
    await cluster.put('/other', 'theirs');
    await cluster.put('/shown', 'first');
    const secret = await bar.fill('/password');
    assert.equal(secret.value, '');
    const shown = await bar.fill('/shown');
    await cluster.put('/shown', 'theirs');
    for (const draft of [secret, shown, { ...shown, key: '/other' }, { key: '/other', base: 12345 }]) {
      const before = await cluster.get(draft.key);
      const { dialogs } = await answering(this, [undefined], () => bar.put({ ...draft, value: 'mine' }));
      assert.equal(dialogs[0]?.message, `Replace the value of '${draft.key}'?`);
      assert.equal(dialogs[0].detail.includes('was changed or deleted since'), draft === shown);
      assert.deepEqual(await cluster.get(draft.key), before);
    }
    await answering(this, ['Replace'], () => bar.put({ ...shown, value: 'mine' }));
    assert.equal(await read('/shown'), 'mine');
    const deleted = await bar.fill('/shown');
    await cluster.store.delete(bytesFromText('/shown'));
    await answering(this, [undefined], () => bar.put(deleted));
    assert.equal(await read('/shown'), undefined);
  });

  it('asks before it writes the prefix that its field begins with', async function () {
    const bar = await openBar();
    const { dialogs } = await answering(this, [undefined], () => bar.put({ key: '/' }));
    assert.equal(dialogs.length, 1);
    assert.equal(await cluster.get('/'), undefined);
  });

  it('checks a value as the editor does', async function () {
    const bar = await openBar();
    await cluster.put('/json', '{"a":1}');
    const fill = await bar.fill('/json');
    const { note } = await bar.put({ ...fill, value: '{"a":' });
    assert.match(note.text, /^Nothing was written\. The value was JSON[^-]+$/);
    await answering(this, ['Keep Editing'], () => bar.put({ ...fill, value: '{"a":"1"}' }));
    assert.match((await bar.put({ ...fill, ttl: 'soon' })).note.text, /enter a time to live/);
    await assert.rejects(bar.put({ key: '/large', value: 'x'.repeat(3_000_000) }), /large/);
    await assert.rejects(bar.put({ key: '/a\\q' }));
    await assert.rejects(bar.page.request('put', { key: 1 }), /agreed shape/);
    assert.equal(await read('/json'), '{"a":1}');
  });

  it('opens a Kubernetes object beside the watch, and asks before it writes one', async function () {
    const bar = await openBar();
    const key = '/registry/configmaps/shop/flags';
    const value = 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: flags, namespace: shop}\n';
    const { dialogs } = await answering(this, ['Create'], () => bar.put({ key, value }));
    assert.match(dialogs[0]?.detail ?? '', /without its API server/);
    const fill = await bar.fill('flags');
    assert.deepEqual([fill.value, fill.note.offer], ['', 'open']);
    bar.page.post('key', { id: (await bar.findRow('flags')).id, action: 'open' });
    await eventually('the editor', () => assert.equal(vscode.window.activeTextEditor?.viewColumn, 2));
  });

  it('writes nothing to a read-only connection, and to production only with its name', async () => {
    await assert.rejects((await openBar('frozen')).put({ key: '/refused' }), /read-only/);
    await closeEditors();
    const put = (await openBar('production')).put({ key: '/refused' });
    await closeUntilEnd(put);
    assert.equal((await put).note.text, 'Nothing was written.');
    assert.equal(await read('/refused'), undefined);
  });

  it('asks for the name of a marked connection that has the same cluster ID', async () => {
    const gateway = await startProxy(cluster.etcd, 'gateway');
    try {
      await setConnections([...cluster.connections, { name: 'Live', endpoints: [gateway.endpoint], readOnly: true }]);
      const bar = await openBar();
      const answers = [undefined, 'Live'];
      scriptDialogs({ input: async () => answers.shift() });
      await bar.put({ key: '/sameId', value: 'one' });
      assert.equal(await read('/sameId'), undefined);
      await bar.put({ key: '/sameId', value: 'two' });
      assert.equal(await read('/sameId'), 'two');
    } finally {
      await setConnections(cluster.connections);
      await gateway.stop();
    }
  });

  it('does not write what it has shown of one cluster to a different one', async () => {
    const bar = await openBar();
    await cluster.put('/moved', 'first');
    const fill = await bar.fill('/moved');
    const other = await startEtcd();
    try {
      await setConnections([{ id: 'writable', name: 'Writable', endpoints: other.endpoints }]);
      await untilConnected('writable');
      await assert.rejects(bar.put({ ...fill, value: 'mine' }), /edited|replaced|changed/);
    } finally {
      await setConnections(cluster.connections);
      await other.stop();
    }
  });
});
