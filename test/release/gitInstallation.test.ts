/** Installs the command line from a git URL. npm clones and builds it each time. */

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdir, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/startEtcd';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { skip } from '#test/support/skip';
import { temporaryFolder } from '#test/support/temporaryFolder';

const execute = promisify(execFile);
const npmOptions = ['--prefer-offline', '--no-audit'];

describe('an installation from a git URL', () => {
  let etcd: RunningEtcd;
  let url: string;
  let project: string;

  before(async function () {
    if (process.platform === 'win32') {
      skip(this, 'npm is a batch file on Windows');
    }
    // A new repository, so that changes which are not yet committed are tested too.
    const repository = temporaryFolder();
    await execute('git', ['init', '--bare', repository]);
    const git = ['--git-dir', repository, '--work-tree', repositoryRoot];
    const author = ['-c', 'user.name=test', '-c', 'user.email=test@example.com', '-c', 'commit.gpgSign=false'];
    await execute('git', [...git, 'add', '--all'], { cwd: repositoryRoot });
    await execute('git', [...git, ...author, 'commit', '--quiet', '--message=test'], { cwd: repositoryRoot });
    url = `git+${pathToFileURL(repository)}`;
    etcd = await startEtcd();
  });
  beforeEach(async () => {
    project = temporaryFolder();
    await writeFile(join(project, 'package.json'), '{}');
  });
  after(() => etcd?.stop());

  async function assertChecksHealth(program: string, ...first: readonly string[]): Promise<void> {
    const { stdout } = await execute(program, [...first, 'health', `--endpoints=${etcd.endpoints}`], { cwd: project });
    assert.match(stdout, /passed/);
  }

  it('works in a project', async () => {
    await execute('npm', ['install', ...npmOptions, url], { cwd: project });
    await assertChecksHealth(join(project, 'node_modules/.bin/etcdscope'));
  });

  it('works with npx', async () => {
    // npx would leave the installation in the user's cache. Only the downloads are shared with that.
    const cache = join(project, 'cache');
    const usual = (await execute('npm', ['config', 'get', 'cache'])).stdout.trim();
    await mkdir(cache);
    await symlink(join(usual, '_cacache'), join(cache, '_cacache'));
    await assertChecksHealth('npx', '--yes', `--cache=${cache}`, ...npmOptions, url);
  });

  it('works globally in the form that the README gives', async () => {
    await execute('npm', ['install', '--global', '--install-links', '--prefix', project, ...npmOptions, url]);
    await assertChecksHealth(join(project, 'bin/etcdscope'));
  });
});
