import assert from 'node:assert/strict';
import { execFile, spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { orSkip } from '#test/support/reach/debianPrograms';
import { type SshServer, sshPassphrase, startSshServer } from '#test/support/reach/sshServer';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { skip } from '#test/support/skip';
import { temporaryFolder } from '#test/support/temporaryFolder';

const program = join(repositoryRoot, 'dist/tests/test/support/reach/askingSsh.js');
const inOwnMounts = ['--mount', '--propagation=private'];

describe('the questions of ssh, with a temporary folder that is mounted with noexec @slow', function () {
  this.timeout(180_000);
  let sshd: SshServer | undefined;

  beforeEach(async function () {
    if (spawnSync('unshare', [...inOwnMounts, 'true']).status !== 0) {
      skip(this, 'a private mount requires Linux, and root with namespaces');
    }
    sshd = await orSkip(this, startSshServer());
  });
  afterEach(() => sshd?.stop());

  /** Signs in from a process whose folders with these names are mounted with `noexec`. */
  async function signIn(...mounted: readonly string[]): Promise<unknown> {
    const root = temporaryFolder();
    const folders = { TMPDIR: `${root}/tmp`, XDG_RUNTIME_DIR: `${root}/run`, XDG_STATE_HOME: `${root}/state` };
    for (const folder of Object.values(folders)) {
      mkdirSync(folder);
    }
    const file = join(sshd?.home ?? '', 'greeting');
    writeFileSync(file, 'hello', { mode: 0o644 });
    const script = `${mounted.map(name => `mount -t tmpfs -o noexec tmpfs "$${name}"`).join('; ')}; exec "$@"`;
    const { stdout } = await promisify(execFile)(
      'unshare',
      [...inOwnMounts, 'sh', '-ec', script, 'sh', process.execPath, program, file, sshPassphrase],
      { env: { ...sshd?.environment, ...folders } },
    );
    assert.doesNotMatch(readdirSync(root, { recursive: true }).join(), /etcdscope-/);
    return JSON.parse(stdout);
  }

  const asked = { questions: ['confirmation', 'secret'], result: 'hello' };

  it('are asked through the runtime folder of the user', async () => {
    assert.deepEqual(await signIn('TMPDIR', 'XDG_STATE_HOME'), asked);
  });

  it('are asked through the state folder if the runtime folder has noexec too', async () => {
    assert.deepEqual(await signIn('TMPDIR', 'XDG_RUNTIME_DIR'), asked);
  });

  it('fail with the real cause if no folder permits a script', async () => {
    assert.deepEqual(await signIn('TMPDIR', 'XDG_RUNTIME_DIR', 'XDG_STATE_HOME'), { questions: [], result: 'noexec' });
  });
});
