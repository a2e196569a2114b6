import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { withoutPagesOf } from '#test/support/etcd/damagedFiles';
import { type DeadMember, recordDeadMember } from '#test/support/etcd/deadMember';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { useWorkbench } from '../support/journey';
import { panelPage } from '../support/panel';
import { enterPath, enterText, pick, runCommand } from '../support/quickInput';
import { chooseFromContextMenu, treeRow } from '../support/tree';

describe('a member whose database is corrupted', () => {
  let folder: string;
  let member: DeadMember;

  before(async () => {
    folder = temporaryFolder();
    member = await recordDeadMember(folder, { requests: 'registry', isPurged: true, count: 60 });
    const database = join(member.directory, 'member/snap/db');
    await writeFile(database, withoutPagesOf('/registry/configmaps/large/2\x10', await readFile(database)));
  });

  const workbench = useWorkbench();
  const panel = () => panelPage(workbench().page);
  const press = (name: string) => panel().getByRole('button', { name }).click();

  it('leads from its diagnosis to what a snapshot would have', async () => {
    const { page, checkPage } = workbench();
    await runCommand(page, 'etcd: Diagnose…');
    await pick(page, 'Folder…');
    await enterPath(page, member.directory, '', 'member');
    await press('Rebuild Snapshot…');
    await panel().getByText('Keys can be lost: no source has the revisions').first().waitFor();
    await checkPage('rebuild');
  });

  it('is certain with a backup, also at an earlier revision', async () => {
    const { page, screenshot } = workbench();
    await press('Add Source…');
    await pick(page, 'Snapshot or Archive…');
    await enterPath(page, folder, 'new.db');
    await panel().getByText(`at revision ${member.revision}, all certain`).first().waitFor();
    await press('Choose Moment…');
    await enterText(page, String(member.revision - 30));
    await panel().getByText('What Is Discarded').waitFor();
    await screenshot('rebuild at an earlier revision');
  });

  it('is made smaller, and forgets a source', async () => {
    const { page } = workbench();
    await press('Make Smaller…');
    await pick(page, 'Without History and a Prefix…');
    await enterText(page, '/registry/configmaps/large/');
    await panel().getByText('Left out on request').waitFor();
    await press('Make Smaller…');
    await pick(page, 'Keep Everything');
    await panel().getByText('The history of the revisions').waitFor();
    await press('Add Source…');
    await pick(page, 'Snapshot or Archive…');
    await enterPath(page, folder, 'old.db');
    await panel().getByText('old.db').waitFor();
    await press('Remove Source…');
    await pick(page, 'old.db');
    await panel().getByText('old.db').waitFor({ state: 'detached' });
  });

  it('writes the snapshot, and plans its restore', async () => {
    const { page, screenshot } = workbench();
    await press('Write Snapshot…');
    await enterPath(page, folder, 'rebuilt.db', 'new.db');
    await press('Plan a Restore…');
    await pick(page, 'kubeadm');
    await pick(page, /^No Member/);
    await panel()
      .getByText(/^etcdscope repair .* --from .*rebuilt\.db/)
      .waitFor();
    await panel().getByText(' snapshot restore ').waitFor();
    await screenshot('plan for a rebuilt snapshot');
  });

  it('opens the database of k3s like a snapshot, and rebuilds it from its row', async () => {
    const { page } = workbench();
    const packed = await readFile(join(repositoryRoot, 'test/fixtures/programs/kine-0.17.sqlite.gz'));
    await writeFile(join(folder, 'state.db'), gunzipSync(packed));
    await runCommand(page, 'etcd: Open Snapshot File…');
    await pick(page, 'Choose a File…');
    await enterPath(page, folder, 'state.db');
    await treeRow(page, 'configmaps').waitFor();
    await chooseFromContextMenu(treeRow(page, 'state.db'), 'Rebuild Snapshot…');
    await page.getByRole('tab', { name: 'Rebuild: state.db' }).waitFor();
  });
});
