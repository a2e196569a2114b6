import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { waitForActiveTab } from '../support/editor';
import { historyRow, pressLineButton } from '../support/history';
import { useWorkbench } from '../support/journey';
import { pressDialogButton } from '../support/messages';
import { panelPage } from '../support/panel';
import { clickRow } from '../support/pointer';
import { enterText, pick, runCommand } from '../support/quickInput';
import { reviewBox, reviewHeading, toggleBox, waitForReviewText } from '../support/reviewPage';
import { chooseFromContextMenu, expandRow, openViewContainer, treeRow } from '../support/tree';

const values = (environment: string) => ({
  'db/url': `postgres://shop:secret@db.${environment}.shop.internal:5432/shop`,
  'mail/smtp': `smtp://mail.${environment}.shop.internal:587`,
  'web/theme': environment === 'staging' ? '{"color":"blue"}' : '{"color":"red"}',
  'web/same': 'same',
});

/**
 * Staging is a prefix of one cluster, and production has a cluster of its own, in which the same keys have a shorter
 * prefix.
 */
describe('environments of an application', () => {
  const etcds: RunningEtcd[] = [];
  const stores: EtcdStore[] = [];

  before(async function () {
    this.timeout(60_000);
    for (const [environment, prefix] of [
      ['staging', '/shop/staging/'],
      ['production', '/shop/'],
    ] as const) {
      const etcd = await startEtcd();
      const store = await openEtcd({ endpoints: etcd.endpoints });
      for (const [name, value] of Object.entries(values(environment))) {
        await store.put(bytesFromText(`${prefix}${name}`), bytesFromText(value));
      }
      await store.put(bytesFromText(`${prefix}only-${environment}`), bytesFromText('on'));
      await store.put(bytesFromText('/features/wishlist'), bytesFromText(environment));
      etcds.push(etcd);
      stores.push(store);
    }
  });
  after(async () => {
    for (const store of stores) {
      store.close();
    }
    await Promise.all(etcds.map(etcd => etcd.stop()));
  });

  const workbench = useWorkbench(() => ({
    settings: {
      'etcdscope.connections': [
        { id: 'staging', name: 'staging', endpoints: etcds[0]?.endpoints, connectOnStart: true },
        // Connected by the comparison.
        { id: 'production', name: 'production', endpoints: etcds[1]?.endpoints, production: true },
      ],
      'workbench.tree.enableStickyScroll': false,
    },
  }));
  const row = (label: string) => treeRow(workbench().page, label);
  const button = (name: string) => panelPage(workbench().page).getByRole('button', { name, exact: true });

  it('are compared although their prefixes differ', async () => {
    const { page, screenshot } = workbench();
    await openViewContainer(page, 'etcd');
    await expandRow(row('shop'));
    await chooseFromContextMenu(treeRow(page, 'staging', { level: 4 }), 'Compare With…');
    await screenshot('environments sides');
    await pick(page, /^production(?! at)/);
    await screenshot('environments prefix');
    await enterText(page, '/shop/');
    await panelPage(page).getByText('1 only in production, 3 different, 1 only in staging').first().waitFor();
    await screenshot('environments differences');
  });

  it('are equalized in the direction that the user chooses, several keys at once', async () => {
    const { page, screenshot } = workbench();
    for (const name of ['only-staging', 'db/url', 'mail/smtp']) {
      await toggleBox(reviewBox(page, `/shop/${name}`));
    }
    await waitForReviewText(page, /mail\.production\.shop\.internal → mail\.staging/);
    const text = await reviewHeading(page);
    await screenshot('environments copy');
    assert.match(text, /db\.production\.shop\.internal → db\.staging\.shop\.internal/);
    assert.doesNotMatch(text, /secret/);
    await button('Copy 3 Keys to production').click();
    await enterText(page, 'production');
    await waitForReviewText(page, 'Copied 3 of 3 keys to production.');
    await screenshot('environments copied');
    const copied = await stores[1]?.get(bytesFromText('/shop/mail/smtp'));
    assert.equal(Buffer.from(copied?.value ?? []).toString(), values('staging')['mail/smtp']);
  });

  it('leave the restored key open', async () => {
    const { page, screenshot } = workbench();
    await runCommand(page, 'View: Close Editor');
    await stores[0]?.put(bytesFromText('/features/wishlist'), bytesFromText('changed'));
    await expandRow(row('features'));
    await clickRow(row('wishlist').first());
    await waitForActiveTab(page, /^wishlist/);
    await chooseFromContextMenu(row('wishlist').first(), 'History…');
    await pressLineButton(historyRow(page, 'created: staging'), 'Restore This Version…');
    await pressDialogButton(page, 'Restore Key');
    await historyRow(page, /this window.*changed → staging/).waitFor();
    await screenshot('environments restored');
  });

  it('have a history that follows what other clients write', async () => {
    await chooseFromContextMenu(row('wishlist').first(), 'History…');
    await historyRow(workbench().page, 'changed → staging').waitFor();
    await stores[0]?.put(bytesFromText('/features/wishlist'), bytesFromText('again'));
    await historyRow(workbench().page, 'staging → again').waitFor();
  });
});
