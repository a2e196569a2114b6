import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '../support/repositoryRoot';
import { waitForActiveTab } from './support/editor';
import { panelPage } from './support/panel';
import { runCommand } from './support/quickInput';
import { openViewContainer, treeRow } from './support/tree';
import { useWorkbench } from './support/workbench';

const read = (path: string) => JSON.parse(readFileSync(join(repositoryRoot, path), 'utf8'));

describe('a window in a different language', () => {
  const language = process.env.ETCDSCOPE_LANGUAGE ?? 'de';
  const workbench = useWorkbench({ language });
  const [manifest, texts] = [read(`package.nls.${language}.json`), read(`l10n/bundle.l10n.${language}.json`)];

  it('has the translations of the manifest, of the extension and of its pages', async () => {
    const { page, screenshot } = workbench();
    await openViewContainer(page, 'etcd');
    await page.getByRole('button', { name: manifest['command.openSample'] }).click();
    await waitForActiveTab(page, 'web');
    await treeRow(page, texts['Sample cluster']).waitFor();
    await runCommand(page, manifest['command.showOverview']);
    await panelPage(page).getByText(texts['The snapshot is intact']).first().waitFor();
    await screenshot(`language ${language}`);
  });
});
