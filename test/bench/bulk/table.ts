/** How long the table of an application's JSON values takes to show its first rows and all of them, in a real VS Code. */

import { setTimeout as sleep } from 'node:timers/promises';
import { panelPage } from '#test/e2e/support/panel';
import { enterText, quickInput, runCommand } from '#test/e2e/support/quickInput';
import { openViewContainer, treeRows } from '#test/e2e/support/tree';
import { openWorkbench } from '#test/e2e/support/workbench';
import { compare, type Figures } from '#test/support/sideBySide';
import { entriesOf, putEntries } from './dataSets';
import type { Setting } from './setting';

const prefix = '/table/';

/** It has half as many keys again as the other parts. */
export async function measureTable(setting: Setting, bench: string, rounds: number): Promise<void> {
  const count = 1.5 * setting.count;
  await putEntries(setting.directEndpoint, entriesOf(setting.set, prefix, count));
  // The tree would otherwise expand the only directory, and read its first page beside the table.
  await putEntries(setting.directEndpoint, [{ key: '/other/key', value: 'value' }]);
  const work = {
    name: `all rows of a table of ${count} values`,
    aim: { toBeside: 0.3 },
    run: (extension: string) => openTable(extension, setting.endpoint, count),
  };
  await compare({ bench, rounds, works: [work] });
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
    await enterText(page, prefix);
    // The first row is the head.
    await panelPage(page).getByRole('row').nth(1).waitFor();
    const firstRowsMilliseconds = performance.now() - start;
    await panelPage(page)
      .getByText(`${count.toLocaleString('en')} keys`, { exact: true })
      .waitFor();
    return { milliseconds: performance.now() - start, firstRowsMilliseconds };
  } finally {
    await close();
  }
}
