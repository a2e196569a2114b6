import assert from 'node:assert/strict';
import type { SecretsReading } from '#capabilities/encryption/shared/secretsReading';
import { SecretsWatch } from '#capabilities/encryption/shared/secretsWatch';
import type { Source } from '#capabilities/source';
import { bytesFromText } from '#core/base/bytes';
import { DisposableStore } from '#core/base/disposable';
import { openEtcd } from '#core/etcd/openEtcd';
import { startCommandLine } from '#test/support/commandLine';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { eventually } from '#test/support/eventually';
import { sourceOver } from '#test/support/sources';
import { ShownTree } from '#test/unit/browse/shownTree';
import { NamespaceLayout } from '#vscode/browse/byNamespace/namespaceLayout';
import { LiveTable } from '#vscode/browse/table/liveTable';
import { openTableContent } from '#vscode/browse/table/tableContent';
import { summarizeRows } from '#vscode/browse/table/tableHeadingView';
import type { TreeNode } from '#vscode/browse/treeNode';

const keys = ['/app/a', '/app/db/host', '/app/web/port', '/jobs/1'];

describe('the views of a user whose permissions change @slow', function () {
  this.timeout(120_000);
  let etcd: RunningEtcd;
  let source: Source;
  let disposables: DisposableStore;

  const grant = (prefix: string) => etcd.etcdctl(['role', 'grant-permission', 'dev', 'read', prefix, '--prefix']);
  const revoke = (prefix: string) => etcd.etcdctl(['role', 'revoke-permission', 'dev', prefix, '--prefix']);
  const putObject = (key: string, kind: string) =>
    etcd.etcdctl(['put', `/registry/${key}`, JSON.stringify({ apiVersion: 'v1', kind, metadata: {} })]);

  beforeEach(async () => {
    disposables = new DisposableStore();
    const permissions = ['/jobs/'].map(prefix => ({ prefix, type: 'read' }) as const);
    const users = [{ name: 'dev', password: 'password', permissions }];
    etcd = await startEtcd({ auth: { rootPassword: 'root-password', users } });
    for (const key of keys) {
      await etcd.etcdctl(['put', key, 'old']);
    }
    const store = await openEtcd({ endpoints: etcd.endpoints, auth: { username: 'dev', password: 'password' } });
    disposables.add({ dispose: () => store.close() });
    source = sourceOver(store, { id: 'a', name: 'a', endpoints: [] });
  });
  afterEach(async () => {
    disposables.dispose();
    await etcd.stop();
  });

  /** Waits for the visible rows, and fails at once if one of them is called deleted or empty in the meantime. */
  async function untilTree(shown: ShownTree, expected: readonly string[]): Promise<void> {
    const listTexts = (parent: TreeNode): readonly string[] =>
      shown.rowsBelow(parent).flatMap((row, index) => [shown.textsBelow(parent)[index] ?? '', ...listTexts(row)]);
    await eventually('the rows', () => {
      const texts = listTexts(shown.model.connectionNode('a'));
      if (texts.some(text => /deleted|▸ 0/.test(text))) {
        throw new Error(`No key was deleted, but the tree has ${texts.join(', ')}`);
      }
      assert.deepEqual(texts, expected);
    });
  }

  async function openTable(prefix: string): Promise<LiveTable> {
    const table = new LiveTable(await openTableContent(source, bytesFromText(prefix), {}), () => undefined);
    table.setView({ isFlat: true });
    table.follow();
    return disposables.add(table);
  }

  const untilTable = (table: LiveTable, names: readonly string[], notice: RegExp) =>
    eventually('the table', () => {
      assert.deepEqual(
        table.draw('').rows.map(({ cells }) => cells[0]),
        names,
      );
      assert.match(summarizeRows(table).notice, notice);
    });

  const wholeApp = ['/app ▸ 3', 'a · old', 'db ▸ 1', 'web ▸ 1'];

  it('the tree drops a directory that can no longer be read, and shows it when it is granted again', async () => {
    await grant('/app/');
    const shown = disposables.add(new ShownTree(source));
    await shown.expand('/app');
    await untilTree(shown, [...wholeApp, '/jobs ▸ 1']);
    await revoke('/app/');
    await etcd.etcdctl(['put', '/app/a', 'new']);
    await untilTree(shown, ['/jobs ▸ 1']);
    await grant('/app/');
    await untilTree(shown, ['/app ▸ 3', '/jobs ▸ 1']);
  });

  it('the tree keeps the part of a directory that can still be read', async () => {
    await grant('/app/');
    await grant('/app/db/');
    const shown = disposables.add(new ShownTree(source));
    await shown.expand('/app');
    await untilTree(shown, [...wholeApp, '/jobs ▸ 1']);
    await revoke('/app/');
    await untilTree(shown, ['/app/db ▸ 1', '/jobs ▸ 1']);
  });

  it('the tree says why it has no rows while nothing can be read', async () => {
    const shown = disposables.add(new ShownTree(source));
    await shown.expand('/jobs');
    await untilTree(shown, ['/jobs ▸ 1', '1 · old']);
    await revoke('/jobs/');
    await untilTree(shown, ['problem auth.permissionDenied']);
    await grant('/jobs/');
    await untilTree(shown, ['/jobs ▸ 1', '1 · old']);
  });

  it('the tree follows a user who loses the role root, and gets it back', async () => {
    await etcd.etcdctl(['user', 'grant-role', 'dev', 'root']);
    const shown = disposables.add(new ShownTree(source));
    await shown.expand('/', 'app');
    const all = ['/ ▸ 4', 'app ▸ 3', ...wholeApp.slice(1), 'jobs ▸ 1'];
    await untilTree(shown, all);
    await etcd.etcdctl(['user', 'revoke-role', 'dev', 'root']);
    await untilTree(shown, ['/jobs ▸ 1']);
    await etcd.etcdctl(['user', 'grant-role', 'dev', 'root']);
    await untilTree(shown, ['/ ▸ 4']);
  });

  it('the tree by namespace does not call a namespace deleted whose object cannot be read', async () => {
    await putObject('namespaces/shop', 'Namespace');
    await putObject('namespaces/web', 'Namespace');
    await putObject('pods/web/a', 'Pod');
    await putObject('pods/shop-old/a', 'Pod');
    await grant('/registry/pods/');
    await grant('/registry/namespaces/shop');
    const shown = disposables.add(new ShownTree(source));
    shown.model.setLayout(NamespaceLayout);
    const scopes = shown.rowsBelow(await shown.expand()).flatMap(row => (row.kind === 'group' && row.scope) || []);
    assert.deepEqual(
      scopes.filter(({ kind }) => kind === 'namespace').map(({ name, isGone }) => [name, isGone()]),
      [
        ['shop', false],
        ['shop-old', true],
        ['web', false],
      ],
    );
  });

  it('a table keeps its rows, says that they are not current, and continues when it may', async () => {
    await grant('/app/');
    const table = await openTable('/app/');
    await untilTable(table, ['a', 'db/host', 'web/port'], /^$/);
    await revoke('/app/');
    await etcd.etcdctl(['del', '/app/a']);
    await etcd.etcdctl(['put', '/app/a', 'new']);
    await untilTable(table, ['a', 'db/host', 'web/port'], /^Not current: permission denied\. Read .* ago/);
    await etcd.etcdctl(['put', '/app/b', 'new']);
    await grant('/app/');
    await untilTable(table, ['a', 'b', 'db/host', 'web/port'], /^$/);
  });

  it('a table follows the part of its prefix that can be read', async () => {
    await grant('/app/db/');
    await grant('/app/web/');
    const table = await openTable('/app/');
    const incomplete = /^Keys can be missing/;
    await untilTable(table, ['db/host', 'web/port'], incomplete);
    await revoke('/app/db/');
    await untilTable(table, ['web/port'], incomplete);
    await grant('/app/');
    await untilTable(table, ['a', 'db/host', 'web/port'], /^$/);
  });

  it('the watch of the Secrets does not take a Secret that cannot be read for gone, and continues when it may', async () => {
    await putObject('secrets/shop/token', 'Secret');
    await grant('/registry/secrets/');
    let reading: SecretsReading | undefined;
    const watch = new SecretsWatch({
      reader: source.reader,
      store: source.store,
      lastCheck: () => undefined,
      onReading: next => {
        reading = next;
      },
    });
    disposables.add(watch).follow(['/registry']);
    await eventually('the Secret', () => assert.deepEqual([reading?.plaintext, reading?.isLive], [1, true]));
    await revoke('/registry/secrets/');
    await eventually('an old reading', () => assert.deepEqual([reading?.plaintext, reading?.isLive], [1, false]));
    await putObject('secrets/shop/late', 'Secret');
    await grant('/registry/secrets/');
    await eventually('the new Secret', () => assert.deepEqual([reading?.plaintext, reading?.isLive], [2, true]));
  });

  it('get --watch says that it may no longer read, and not that the objects were deleted', async () => {
    await putObject('pods/shop/web', 'Pod');
    await grant('/registry/');
    const child = startCommandLine(['get', '-w', 'pods', '-A', `--endpoints=${etcd.endpoints}`, '--user=dev:password']);
    disposables.add({ dispose: () => child.kill() });
    let printed = '';
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', chunk => (printed += chunk));
    }
    await eventually('the Pod', () => assert.match(printed, /shop +web/));
    await revoke('/registry/');
    await eventually('the denial', () => assert.match(printed, /Not current: permission denied|deleted/));
    assert.doesNotMatch(printed, /deleted/);
    await putObject('pods/shop/late', 'Pod');
    await grant('/registry/');
    await eventually('the new Pod', () => assert.match(printed, /shop +late/));
  });
});
