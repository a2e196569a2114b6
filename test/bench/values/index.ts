/**
 * How long the table of an application's JSON values takes to show its first rows and all of them, in a real VS Code.
 *
 *   npm run bench -- values [keys] [milliseconds of a round trip] [--beside FOLDER]
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { bytesFromText } from '#core/base/bytes';
import { openEtcd } from '#core/etcd/openEtcd';
import { panelPage } from '#test/e2e/support/panel';
import { enterText, quickInput, runCommand } from '#test/e2e/support/quickInput';
import { openViewContainer, treeRows } from '#test/e2e/support/tree';
import { openWorkbench } from '#test/e2e/support/workbench';
import { createRoute } from '#test/support/demo/applicationKeys';
import { startEtcd } from '#test/support/etcd/startEtcd';
import { compare, type Figures } from '#test/support/sideBySide';
import { startTcpProxy } from '#test/support/tcpProxy';

const writesAtOnce = 200;

export async function run([keys = '30000', roundTrip = '0']: readonly string[]): Promise<void> {
  const count = Number(keys);
  const etcd = await startEtcd();
  const link = await startTcpProxy(etcd.members[0]?.port ?? 0);
  const store = await openEtcd({ endpoints: etcd.endpoints });
  try {
    for (let first = 0; first < count; first += writesAtOnce) {
      const routes = Array.from({ length: Math.min(writesAtOnce, count - first) }, (_, at) => createRoute(first + at));
      await Promise.all(routes.map(({ key, value }) => store.put(bytesFromText(key), bytesFromText(value))));
    }
    // The tree would otherwise expand the only directory, and read its first page beside the table.
    await store.put(bytesFromText('/other/key'), bytesFromText('value'));
    link.delay(Number(roundTrip) / 2);
    const work = {
      name: `first rows of ${count} JSON values`,
      aim: { toBeside: 1.5 },
      run: (extension: string) => openTable(extension, `http://127.0.0.1:${link.port}`, count),
    };
    await compare({ bench: 'values', works: [work] });
  } finally {
    store.close();
    await link.close();
    await etcd.stop();
  }
}

async function openTable(extension: string, endpoint: string, count: number): Promise<Figures> {
  const connection = { id: 'app', name: 'app', endpoints: [endpoint], connectOnStart: true };
  const { page, close } = await openWorkbench({ extension, settings: { 'etcdscope.connections': [connection] } });
  try {
    await openViewContainer(page, 'etcd');
    await treeRows(page).nth(1).waitFor();
    // The checks that follow connecting are not the work of the table.
    await sleep(5000);
    await runCommand(page, 'etcd: Open as Table');
    await quickInput(page).getByText('Keys with a Prefix…').waitFor();
    const start = performance.now();
    await enterText(page, '/gateway/routes/');
    await panelPage(page).getByRole('row').filter({ hasText: '512873645159596000' }).waitFor();
    const milliseconds = performance.now() - start;
    await panelPage(page)
      .getByText(`${count.toLocaleString('en')} keys`, { exact: true })
      .waitFor();
    return { milliseconds, allRowsMilliseconds: performance.now() - start };
  } finally {
    await close();
  }
}
