import { bytesFromText } from '../../src/core/base/bytes';
import { applyChanges } from '../../src/core/changes';
import { type EtcdStore, openEtcd } from '../../src/core/etcd';
import { type RunningEtcd, startEtcd } from '../support/etcd';
import { dialog } from './support/messages';
import { enterText, quickInput, runCommand } from './support/quickInput';
import { chooseFromContextMenu, openViewContainer, treeRow } from './support/tree';
import { useWorkbench } from './support/workbench';

describe('more keys than a list shows', function () {
  this.timeout(120_000);
  let etcd: RunningEtcd;
  let store: EtcdStore;

  before(async () => {
    etcd = await startEtcd();
    store = await openEtcd({ endpoints: etcd.endpoints });
    const changes = Array.from({ length: 50_001 }, (_, index) => ({
      key: bytesFromText(`/sessions/${index}`),
      value: bytesFromText('active'),
      lease: 0n,
    }));
    await applyChanges(store, { changes, unchanged: 0, isUnordered: true });
  });
  after(async () => {
    store?.close();
    await etcd?.stop();
  });

  const workbench = useWorkbench(() => ({
    settings: {
      'etcdscope.connections': [{ id: 'local', name: 'local', endpoints: etcd.endpoints, connectOnStart: true }],
    },
  }));
  const sidebarText = (text: string) => workbench().page.locator('.part.sidebar').getByText(text);

  it('are searched with an example that is not from Kubernetes, and counted as "at least"', async () => {
    const { page } = workbench();
    await openViewContainer(page, 'etcd');
    await chooseFromContextMenu(treeRow(page, '/sessions'), 'Search Values…');
    await quickInput(page).getByText('50,001 keys').waitFor();
    await quickInput(page).getByPlaceholder('rollout > 50').waitFor();
    await enterText(page, 'active');
    await sidebarText('At least 5,000 keys.').waitFor();
  });

  it('are listed as deleted up to a limit, which is named as the reason', async () => {
    const { page } = workbench();
    await store.deletePrefix(bytesFromText('/sessions/'));
    await chooseFromContextMenu(treeRow(page, 'local'), 'Show Deleted Keys');
    await sidebarText('Only the last 50,000 deleted keys are listed.').waitFor();
    await runCommand(page, 'etcd: Restore All…');
    await dialog(page).getByText('and 49,990 more').waitFor();
    await dialog(page).getByRole('button', { name: 'Restore 50,000 Keys' }).waitFor();
  });
});
