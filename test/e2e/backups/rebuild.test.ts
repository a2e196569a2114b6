import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { withoutPagesOf } from '../../support/etcd/damagedFiles';
import { type DeadMember, recordDeadMember } from '../../support/etcd/deadMember';
import { assertAccessible } from '../support/accessibility';
import { useWorkbench } from '../support/journey';
import { panelPage } from '../support/panel';
import { enterPath, enterText, pick, runCommand } from '../support/quickInput';

describe('a member whose database is corrupted', () => {
  let folder: string;
  let member: DeadMember;

  before(async () => {
    folder = await mkdtemp(join(tmpdir(), 'etcdscope-rebuild-'));
    member = await recordDeadMember(folder, { requests: 'registry', isPurged: true, count: 60 });
    const database = join(member.directory, 'member/snap/db');
    await writeFile(database, withoutPagesOf('/registry/configmaps/large/2\x10', await readFile(database)));
  });
  after(() => rm(folder, { recursive: true, force: true }));

  const workbench = useWorkbench();
  const panel = () => panelPage(workbench().page);
  const press = (name: string) => panel().getByRole('button', { name }).click();

  it('leads from its diagnosis to what a snapshot would have', async () => {
    const { page, pictures } = workbench();
    await runCommand(page, 'etcd: Diagnose…');
    await pick(page, 'Folder…');
    await enterPath(page, member.directory, '', 'member');
    await press('Rebuild Snapshot…');
    await panel().getByText('Keys can be lost: no source has the revisions').first().waitFor();
    await pictures('rebuild', () => assertAccessible(page));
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

  it('writes the snapshot, and plans its restore', async () => {
    const { page, screenshot } = workbench();
    await press('Write Snapshot…');
    await enterPath(page, folder, 'rebuilt.db', 'new.db');
    await press('Plan a Restore…');
    await pick(page, 'kubeadm');
    await pick(page, /^No Member/);
    await panel().getByText('etcdutl snapshot restore ./rebuilt.db').waitFor();
    await screenshot('plan for a rebuilt snapshot');
  });
});
