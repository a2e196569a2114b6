import { openEtcd } from '#core/etcd/openEtcd';
import { fillQuota, type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { assertAccessible } from '../support/accessibility';
import { useWorkbench } from '../support/journey';
import { pressDialogButton, waitForNotification } from '../support/messages';
import { panelPage } from '../support/panel';
import { pick, runCommand } from '../support/quickInput';
import { openViewContainer, treeRow } from '../support/tree';

const quota = 32 * 1024 * 1024;

describe('freeing space', () => {
  let etcd: RunningEtcd;

  before(async function () {
    this.timeout(120_000);
    etcd = await startEtcd({ members: 3, quota });
    const store = await openEtcd({ endpoints: etcd.endpoints });
    await fillQuota(store);
    store.close();
  });
  after(async () => {
    await etcd?.stop();
  });

  const workbench = useWorkbench(() => ({
    settings: {
      'etcdscope.connections': [{ id: 'cluster', name: 'production', endpoints: etcd.endpoints, connectOnStart: true }],
    },
  }));
  const panel = () => panelPage(workbench().page);
  const verdict = (hasText: string | RegExp) => panel().locator('.verdict-sentence').filter({ hasText });

  it('leads from the alarm in the dashboard to the plan', async () => {
    const { page, screenshot, checkPage } = workbench();
    await openViewContainer(page, 'etcd');
    await treeRow(page, 'production').waitFor();
    await runCommand(page, 'etcd: Show Members');
    await verdict('NOSPACE alarm: keys cannot be created or updated').waitFor();
    await screenshot('dashboard out of space');
    await panel().getByRole('button', { name: 'Free Space…' }).click();
    await verdict('Out of space: etcd refuses to create or update keys').waitFor();
    await checkPage('free space');
  });

  it('carries out the plan, and says that writes work', async () => {
    const { page, screenshot } = workbench();
    await panel().getByRole('button', { name: 'Free Space…' }).click();
    await screenshot('free space question');
    await pressDialogButton(page, 'Free Space');
    await verdict(/^Freed .+ Writes work/).waitFor();
    await screenshot('free space done');
    await assertAccessible(page);
    const store = await openEtcd({ endpoints: etcd.endpoints });
    await store.put(new Uint8Array([1]), new Uint8Array(1000));
    store.close();
  });

  it('moves leadership by a command of its own', async () => {
    const { page, screenshot } = workbench();
    await runCommand(page, 'etcd: Move Leader…');
    await pick(page, 'member');
    await screenshot('move leader question');
    await pressDialogButton(page, 'Move Leader');
    await waitForNotification(page, /^member\d is the leader\.$/);
  });
});
