import assert from 'node:assert/strict';
import { readFile, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import * as vscode from 'vscode';
import { bytesFromText } from '#core/base/bytes';
import { commands } from '#manifest/commands';
import { temporaryFolder } from '#test/support/temporaryFolder';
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
    const kept = await cluster.get('/session');
    assert.deepEqual([valueText(kept), kept?.lease], ['open', 0n]);
    assert.equal(messages.at(-1), "'/session' no longer expires.");
  });

  it('are part of the preview of an import, also if the values stay the same', async function () {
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
      scriptDialogs({ open: file });
      const { dialogs } = await answering(this, ['Include Leased Keys…', 'Show Changes'], () =>
        run(commands.importKeys, { connectionId: 'writable' }),
      );
      assert.match(dialogs[0]?.detail ?? '', /^NOT WRITTEN, because they now have a different lease.*'\/session'/m);
      assert.equal(dialogs[0]?.choices[0], 'Import');
      const detail = dialogs[1]?.detail ?? '';
      assert.match(detail, /^⚠ OVERWRITTEN, although they belong to running processes: '\/session'/m);
      assert.match(detail, /^DELETED when their leases expire: 1 key\. The first lease expires in \d+ min/m);
      assert.match(detail, /^Not written, because their leases do not exist: 1 key\.$/m);
      assert.doesNotMatch(detail, /^New: /m);
      assert.match(detail, /^No longer expire: 1 key\.$/m);
      const preview = vscode.window.activeTextEditor?.document.getText() ?? '';
      assert.match(preview, /^\+ \/gone {2}not written, because its lease does not exist$/m);
      assert.match(preview, /^~ \/kept {2}will be deleted in \d+ min.*, when its lease expires$/m);
      assert.match(preview, /^~ \/session {2}no longer expires$/m);
    } finally {
      await store.leases.revoke(lease);
    }
  });

  it('says how many leases have no keys, as when a client takes a new one for each write', async () => {
    const leases = await Promise.all([1, 2, 3].map(() => cluster.store.leases.grant(3600)));
    let placeHolder = '';
    scriptDialogs({
      pick: async (_items: unknown, options: vscode.QuickPickOptions) => {
        placeHolder = options.placeHolder ?? '';
      },
    });
    try {
      // Other tests leave leases behind.
      const count = (await cluster.store.leases.list()).length;
      await cluster.store.put(bytesFromText('/node'), bytesFromText('1'), { lease: leases[0] ?? 0n });
      await run(commands.showLeases, { connectionId: 'writable' });
      assert.equal(placeHolder, `${count - 1} of ${count} leases have no keys. Choose a lease to see its keys`);
    } finally {
      await Promise.all(leases.map(lease => cluster.store.leases.revoke(lease)));
    }
  });

  it('revokes a lease only with the keys that the question named', async function () {
    const lease = await cluster.store.leases.grant(3600);
    const attach = (name: string) => cluster.store.put(bytesFromText(name), bytesFromText('1'), { lease });
    await attach('/worker/1');
    const revoke = async () => {
      choosing(/^\/worker\/1/, /^Revoke/);
      await run(commands.showLeases, { connectionId: 'writable' });
    };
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
    assert.match(dialogs[0]?.detail ?? '', /'\/worker\/1'\n'\/worker\/2'$/);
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
