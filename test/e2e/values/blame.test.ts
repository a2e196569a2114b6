import { bytesFromText } from '#core/base/bytes';
import { openEtcd } from '#core/etcd/openEtcd';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { storedEvents } from '#test/support/kubernetesA';
import { activeEditor } from '../support/editor';
import { useWorkbench } from '../support/journey';
import { enterText, runCommand } from '../support/quickInput';
import { expandRow, openViewContainer, treeRow } from '../support/tree';

const key = '/registry/deployments/shop/web';

describe('who changed a field', () => {
  let etcd: RunningEtcd;

  before(async () => {
    etcd = await startEtcd();
    const store = await openEtcd({ endpoints: etcd.endpoints });
    for (const { value } of storedEvents().filter(event => Buffer.from(event.key).toString() === key)) {
      await store.put(bytesFromText(key), value ?? new Uint8Array());
    }
    store.close();
  });
  after(() => etcd?.stop());
  const workbench = useWorkbench(() => ({
    settings: {
      'etcdscope.blame': true,
      'etcdscope.connections': [{ id: 'lab', name: 'Lab', endpoints: etcd.endpoints }],
    },
  }));

  /** Waits for a text beside a line, which is the content of a pseudo-element. */
  const waitForMark = (text: RegExp, side: 'before' | 'after' = 'after') =>
    workbench().page.waitForFunction(
      `[...document.querySelectorAll('.view-line span')].some(span => ${text}.test(getComputedStyle(span, '::${side}').content))`,
    );

  it('is above the document, at the end of the current line, and before all lines on request', async () => {
    const { page, screenshot } = workbench();
    await openViewContainer(page, 'etcd');
    await expandRow(treeRow(page, 'Lab'));
    await runCommand(page, 'etcd: Search Keys…');
    await enterText(page, key);
    await page
      .locator('.codelens-decoration')
      .getByText(/[Cc]hange.*History/)
      .waitFor();
    await activeEditor(page)
      .locator('.view-lines')
      .click({ position: { x: 2, y: 100 } });
    // To the annotation with the revision of the Deployment.
    for (const name of ['ControlOrMeta+Home', 'ArrowDown', 'ArrowDown', 'ArrowDown', 'ArrowDown']) {
      await page.keyboard.press(name);
    }
    await waitForMark(/kube-controller-manager,.*was.*2/);
    await screenshot('blame of a line');
    await runCommand(page, 'etcd: Show Blame');
    await waitForMark(/kubectl-annotate/, 'before');
    await screenshot('blame of all lines');
  });
});
