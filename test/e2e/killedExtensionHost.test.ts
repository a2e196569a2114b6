import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { symlink } from 'node:fs/promises';
import { delimiter, join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { findEtcd } from '#test/support/etcd/index';
import { eventually } from '#test/support/eventually';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { skip } from '#test/support/skip';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { useWorkbench } from './support/journey';
import { pressDialogButton } from './support/messages';
import { chooseFromContextMenu, openViewContainer, treeRow } from './support/tree';

const packed = join(repositoryRoot, 'test/fixtures/kubernetes-a/snapshot.db.gz');

describe('an extension host that is killed', function () {
  this.timeout(180_000);
  const path = process.env.PATH;
  let programs: string;

  before(async function () {
    if (process.platform !== 'linux') {
      skip(this, 'the processes of VS Code are found in /proc');
    }
    programs = temporaryFolder();
    const { etcd, etcdutl = '' } = await findEtcd('3.5');
    await symlink(etcd, join(programs, 'etcd'));
    await symlink(etcdutl, join(programs, 'etcdutl'));
    process.env.PATH = `${programs}${delimiter}${path}`;
    // Otherwise, VS Code takes the PATH of a login shell.
    process.env.VSCODE_CLI = '1';
  });
  after(() => {
    process.env.PATH = path;
    delete process.env.VSCODE_CLI;
  });
  const workbench = useWorkbench();

  it('takes the local member with it, which serves every Secret', async () => {
    const { page, folder } = workbench();
    writeFileSync(join(folder, 'snapshot.db'), gunzipSync(readFileSync(packed)));
    await openViewContainer(page, 'Explorer');
    await chooseFromContextMenu(treeRow(page, 'snapshot.db'), 'Open Snapshot File…');
    await chooseFromContextMenu(treeRow(page, 'snapshot.db').filter({ hasText: 'revision' }), 'Start Local Member…');
    await pressDialogButton(page, 'Start Member');
    const findMember = () => startedProcess('--listen-client-urls=unix:');
    await eventually('the local member to listen', async () => existsSync(`/proc/${findMember()?.pid}/cwd/etcd.sock`));
    const member = findMember();
    const host = startedProcess('--type=extensionHost');
    assert.ok(member && host);
    process.kill(host.pid, 'SIGKILL');
    await eventually('the local member to end', async () => !existsSync(`/proc/${member.pid}/exe`));
  });
});

/** Returns the process with this argument among those that this one has started, directly or not. */
function startedProcess(argument: string): { readonly pid: number; readonly command: string } | undefined {
  const parents = new Map<number, number>();
  const commands = new Map<number, string>();
  for (const pid of readdirSync('/proc').map(Number).filter(Boolean)) {
    try {
      const stat = readFileSync(`/proc/${pid}/stat`, 'latin1');
      parents.set(pid, Number(stat.slice(stat.lastIndexOf(')') + 2).split(' ')[1]));
      commands.set(pid, readFileSync(`/proc/${pid}/cmdline`, 'latin1'));
    } catch {
      // It has just ended.
    }
  }
  const isOurs = (pid = 0): boolean => pid === process.pid || (pid > 1 && isOurs(parents.get(pid)));
  const [pid, command] = [...commands].find(([each, text]) => text.includes(argument) && isOurs(each)) ?? [];
  return pid === undefined || command === undefined ? undefined : { pid, command };
}
