import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { openDesktop } from '#test/support/demo/demoWindow';
import { skip } from '#test/support/skip';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { undoAtEnd } from '#test/support/undoAtEnd';
import { findCodeCommand } from '#test/support/vscode/installedVscode';

function createFile(path: string, content = ''): string {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content, { mode: 0o755 });
  return path;
}

describe('the VS Code of npm start', () => {
  it('is found where the installers put it, even if it is not on the PATH', () => {
    const home = join(temporaryFolder(), 'Ada Smith');
    const environment = { PATH: '', LOCALAPPDATA: join(home, 'AppData/Local'), ProgramFiles: join(home, 'system') };
    const find = (platform: NodeJS.Platform) => findCodeCommand({ platform, environment, home });
    assert.equal(find('win32'), undefined);
    for (const parent of ['system', 'AppData/Local/Programs']) {
      const command = createFile(join(home, parent, 'Microsoft VS Code/bin/code.cmd'));
      assert.equal(find('win32'), command);
    }
    createFile(join(home, 'Applications/Visual Studio Code.app/Contents/Resources/app/bin/code'));
    assert.match(find('darwin') ?? '', /Visual Studio Code\.app/);
  });

  it('is not the VS Code of Windows in WSL', () => {
    const home = temporaryFolder();
    const command = createFile(join(home, 'bin/code'));
    const find = () => findCodeCommand({ platform: 'linux', environment: { PATH: dirname(command) }, home });
    assert.equal(find(), command);
    createFile(`${command}.cmd`);
    assert.notEqual(find(), command);
  });

  describe('as a command on the PATH', () => {
    before(function () {
      if (process.platform === 'win32') {
        skip(this, 'the command is a shell script');
      }
    });

    /** Opens a desktop whose `code` has this version, and runs this script for anything else. */
    function open(version: string, script: string) {
      const directory = join(temporaryFolder(), 'with space');
      const content = `#!/bin/sh\n[ "$1" != --version ] || { echo ${version}; exit; }\n${script}\n`;
      const command = createFile(join(directory, 'bin/code'), content);
      const before = { ...process.env };
      undoAtEnd(() => {
        for (const name of ['PATH', 'DISPLAY', 'VSCODE_IPC_HOOK_CLI']) {
          delete process.env[name];
        }
        Object.assign(process.env, before);
      });
      Object.assign(process.env, { PATH: dirname(command), DISPLAY: ':0', VSCODE_IPC_HOOK_CLI: '' });
      const place = { directory, folder: directory, extensionsDirectory: directory, settings: {} };
      return { directory, window: openDesktop(place) };
    }

    it('gets a separate profile', async () => {
      const { directory, window } = open('1.100.0', 'echo "$3" > "$(echo "$3" | /usr/bin/cut -d= -f2-)/code.lock"');
      await window;
      const profile = join(directory, 'desktop');
      assert.equal(readFileSync(join(profile, 'code.lock'), 'utf8'), `--user-data-dir=${profile}\n`);
    });

    it('is passed over with the reason, if it is too old', () =>
      assert.rejects(open('1.99.3', '').window, /is version 1\.99\.3, and etcdscope requires VS Code 1\.100\.0/));

    it('is passed over with its own error, if it fails', () =>
      assert.rejects(open('1.139.1', 'echo No sandbox >&2; exit 1').window, /code has failed: No sandbox$/));
  });
});
