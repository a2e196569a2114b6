import { readFileSync } from 'node:fs';
import { cp, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { installedPackage } from './support/installedPackage';
import { useWorkbench } from './support/journey';
import { panelPage } from './support/panel';
import { quickInput, runCommand } from './support/quickInput';
import { openViewContainer, treeRow } from './support/tree';

const read = (path: string) => JSON.parse(readFileSync(join(repositoryRoot, path), 'utf8'));

describe('a window in a different language', () => {
  const language = 'zh-cn';
  const manifestFile = `package.nls.${language}.json`;
  const textsFile = `l10n/bundle.l10n.${language}.json`;
  const manifest = read(manifestFile);
  const texts = read(textsFile);
  let extension: string;

  before(async () => {
    extension = temporaryFolder();
    await cp(await installedPackage(), extension, { recursive: true });
    const without = (all: object, ...keys: readonly string[]) =>
      JSON.stringify(Object.fromEntries(Object.entries(all).filter(([key]) => !keys.includes(key))));
    await writeFile(join(extension, manifestFile), without(manifest, 'command.searchKeys'));
    await writeFile(join(extension, textsFile), without(texts, 'Search Keys', 'Pages'));
  });
  const workbench = useWorkbench(() => ({ language, extension }));

  it('has the translations of the manifest, of the extension and of its pages', async () => {
    const { page, screenshot } = workbench();
    await openViewContainer(page, 'etcd');
    await page.getByRole('button', { name: manifest['command.openSample'] }).click();
    await treeRow(page, texts['Sample cluster']).waitFor();
    await panelPage(page).getByText(texts['The snapshot is intact']).first().waitFor();
    await screenshot(`language ${language}`);
  });

  it('shows in English what has no translation yet', async () => {
    const { page } = workbench();
    await panelPage(page).getByRole('navigation', { name: 'Pages' }).waitFor();
    await runCommand(page, 'etcd: Search Keys…');
    await quickInput(page).getByText(`Search Keys · ${texts['Sample cluster']}`).waitFor();
  });
});
