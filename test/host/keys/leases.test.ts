import assert from 'node:assert/strict';
import { readFile, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import * as vscode from 'vscode';
import { bytesFromText } from '#core/base/bytes';
import { commands } from '#manifest/commands';
import { eventually } from '#test/support/eventually';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { openReview } from '../reviewPages';
import { answering, collectIn, scriptDialogs } from '../scriptedDialogs';
import { closeEditors, startTestCluster, type TestCluster, valueText } from '../testCluster';

describe('leases, and commands for values', function () {
  this.timeout(60_000);
  let cluster: TestCluster;

  const target = (name: string) => ({ connectionId: 'writable', key: bytesFromText(name) });
  const run = async (command: string, row: unknown) => vscode.commands.executeCommand(command, row);
  /** Chooses the first item of each list whose label matches the next expression. */
  const choosing = (...labels: readonly RegExp[]) => {
    const rest = [...labels];
    scriptDialogs({
      pick: async (items: readonly vscode.QuickPickItem[]) => {
        const label = rest.shift();
        const item = items.find(each => label?.test(each.label));
        assert.ok(item, `${label} is not among ${items.map(each => each.label).join(', ')}`);
        return item;
      },
    });
  };
  const messages: string[] = [];

  before(async () => {
    cluster = await startTestCluster();
  });
  after(() => cluster?.stop());
  beforeEach(() => {
    messages.length = 0;
    scriptDialogs({ information: collectIn(messages) });
  });
  afterEach(async () => {
    await closeEditors();
    await cluster.store.deletePrefix(bytesFromText(''));
  });

  it('lets a key expire, or keeps it', async () => {
    await cluster.put('/session', 'open');
    scriptDialogs({ input: '2h' });
    await run(commands.setTimeToLive, target('/session'));
    const { lease = 0n } = (await cluster.get('/session')) ?? {};
    const { remaining = 0 } = (await cluster.store.leases.read(lease)) ?? {};
    assert.ok(remaining > 7000 && remaining <= 7200, String(remaining));
    scriptDialogs({ input: '' });
    await run(commands.setTimeToLive, target('/session'));
    assert.equal((await cluster.get('/session'))?.lease, lease);
    scriptDialogs({ input: 'never' });
    await run(commands.setTimeToLive, target('/session'));
    const kept = await cluster.get('/session');
    assert.deepEqual([valueText(kept), kept?.lease], ['open', 0n]);
    assert.equal(messages.at(-1), "'/session' no longer expires.");
  });

  it('are part of the preview of an import, also if the values stay the same', async () => {
    const { store } = cluster;
    const lease = await store.leases.grant(3600);
    const put = async (name: string, id = 0n) =>
      store.put(bytesFromText(name), bytesFromText('same'), { expectedModRevision: 0n, lease: id });
    await put('/kept');
    await put('/session', lease);
    const folder = temporaryFolder();
    try {
      const file = join(folder, 'keys.jsonl');
      const records = [
        { key: '/gone', value: 'new', lease: 'abcdef' },
        { key: '/kept', value: 'same', lease: lease.toString(16) },
        { key: '/session', value: 'same' },
      ];
      await writeFile(file, records.map(record => JSON.stringify(record)).join('\n'));
      scriptDialogs({ open: file, input: '2h' });
      const page = await openReview(commands.importKeys, { connectionId: 'writable' });
      assert.match(page.lines, /^⚠ NOT WRITTEN, because they now have a different lease.*'\/session'/m);
      assert.match(page.lines, /^⚠ NOT WRITTEN, because their leases do not exist in this cluster: '\/gone'\.$/m);
      await page.press('Grant New Leases…');
      await page.press('Include Leased Keys…');
      await eventually('all rows', () => assert.equal(page.texts.length, 3));
      assert.match(page.lines, /^⚠ OVERWRITTEN, although they belong to running processes: '\/session'/m);
      assert.match(page.lines, /^DELETED when their leases expire: 1 key\. The first lease expires in \d+ min/m);
      assert.match(page.lines, /^New leases: 1, .* DELETED when they expire: 1 key\./m);
      assert.match(page.lines, /^No longer expire: 1 key\.$/m);
      const [gone = '', kept = '', session = ''] = page.texts;
      assert.match(gone, /create \/gone ⚠ will be deleted in 2 h.*, when its lease expires$/);
      assert.match(kept, /overwrite \/kept ⚠ will be deleted in \d+ min.*, when its lease expires$/);
      assert.match(session, /overwrite \/session ⚠ no longer expires$/);
    } finally {
      await store.leases.revoke(lease);
    }
  });

  it('attaches a key to the lease of a different key, and renews that lease', async function () {
    const lease = await cluster.store.leases.grant(3600);
    await cluster.store.put(bytesFromText('/node'), bytesFromText('1'), { lease });
    await cluster.put('/address', '10.0.0.1');
    scriptDialogs({ input: '/node' });
    await answering(this, ['Attach'], () => run(commands.attachToLease, target('/address')));
    const attached = await cluster.get('/address');
    assert.deepEqual([valueText(attached), attached?.lease], ['10.0.0.1', lease]);
    await run(commands.renewLease, target('/address'));
    assert.match(messages.at(-1) ?? '', /^Renewed lease [\da-f]{16}\. It expires in /);
  });

  it('imports the lines of etcdctl with new leases, after asking for their format and their time', async function () {
    const file = join(temporaryFolder(), 'keys.json');
    const line = (key: string) => JSON.stringify({ key: btoa(key), value: btoa('up'), lease: 77 });
    await writeFile(file, `${line('/svc/1')}\n${line('/svc/2')}\n`);
    scriptDialogs({ open: file, input: '2h' });
    await answering(this, ['Read as Base64', 'Grant New Leases…', 'Import'], () =>
      run(commands.importKeys, { connectionId: 'writable' }),
    );
    const { lease = 0n } = (await cluster.get('/svc/1')) ?? {};
    const { granted, keys } = (await cluster.store.leases.read(lease, { withKeys: true })) ?? {};
    assert.deepEqual([granted, keys?.length], [7200, 2]);
  });

  it('revokes a lease only with the keys that the question named', async function () {
    const lease = await cluster.store.leases.grant(3600);
    const attach = (name: string) => cluster.store.put(bytesFromText(name), bytesFromText('1'), { lease });
    await attach('/worker/1');
    const revoke = () => run(commands.revokeLease, target('/worker/1'));
    const endScript = scriptDialogs({
      warning: async () => {
        await attach('/worker/2');
        return 'Revoke';
      },
    });
    await revoke().finally(endScript);
    assert.deepEqual(messages, ['Nothing was deleted: keys were written in the meantime.']);
    assert.ok(await cluster.get('/worker/2'));

    const { dialogs } = await answering(this, ['Revoke'], revoke);
    assert.match(dialogs[0]?.detail ?? '', /'\/worker\/1', '\/worker\/2'$/);
    assert.deepEqual([await cluster.get('/worker/1'), await cluster.get('/worker/2')], [undefined, undefined]);
  });

  it('saves a value to a file that only its owner can read', async () => {
    await cluster.put('/password', 'S3cr3t');
    const directory = temporaryFolder();
    const file = join(directory, 'password');
    scriptDialogs({ save: file });
    await run(commands.saveValue, target('/password'));
    assert.equal(await readFile(file, 'utf8'), 'S3cr3t');
    assert.equal((await stat(file)).mode & 0o777, 0o600);
  });

  it('copies a command that etcdctl runs', async () => {
    await cluster.put("/it's", 'a b');
    choosing(/^etcdctl put$/);
    await run(commands.copyAsCommand, target("/it's"));
    const command = await vscode.env.clipboard.readText();
    assert.match(command, /^etcdctl --endpoints=\S+ put \$'\/it\\047s' "a b"$/);
  });
});
