import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import { etcdctlForKey, type KeyCommand, type Shell, shellOf } from '#vscode/agents/etcdctlForKey';

const endpoints = ['http://a:1'];
const write = (
  verb: KeyCommand['verb'],
  key: string,
  {
    shell = 'powershell' as Shell,
    value = undefined as string | undefined,
    username = undefined as string | undefined,
    isWindows = false,
  },
) =>
  etcdctlForKey(
    { verb, key: bytesFromText(key), ...(value !== undefined && { value: bytesFromText(value) }) },
    { endpoints, ...(username !== undefined && { username }) },
    shell,
    isWindows,
  );

describe('etcdctl commands for a key, as text', () => {
  it('are simple for simple keys', () => {
    for (const shell of ['bash', 'posix', 'powershell', 'other'] as const) {
      assert.equal(write('del', '/app/db', { shell }), 'etcdctl --endpoints=http://a:1 del /app/db');
      assert.equal(write('put', '/a b', { shell, value: '1' }), 'etcdctl --endpoints=http://a:1 put "/a b" "1"');
    }
    assert.equal(
      write('put', '/a', { shell: 'bash', value: '{"b":1}' }),
      `etcdctl --endpoints=http://a:1 put /a '{"b":1}'`,
    );
  });

  it('do not exist if a shell might change the key', () => {
    assert.equal(write('del', 'a&b', { shell: 'other' }), undefined);
    assert.equal(write('watch', 'a"b', {}), undefined);
    assert.equal(write('watch', '-x', { shell: 'bash' }), undefined);
  });

  it('give no value to etcdctl where it reads a password', () => {
    assert.match(write('put', '/a', { shell: 'bash' }) ?? '', / < FILE$/);
    assert.equal(write('put', '/a', { shell: 'bash', username: 'root' }), undefined);
    assert.match(write('put', 'a"b', { value: '1' }) ?? '', / txn$/);
    assert.equal(write('put', 'a"b', { value: '1', username: 'root' }), undefined);
  });

  it('keep keys from becoming paths in a POSIX shell on Windows', () => {
    assert.match(write('get', '/a', { shell: 'bash', isWindows: true }) ?? '', /^MSYS2_ARG_CONV_EXCL='\*' etcdctl /);
    assert.match(write('get', '/a', { isWindows: true }) ?? '', /^etcdctl /);
  });

  it('are for the shell that VS Code names', () => {
    const paths = {
      '/bin/bash': 'bash',
      '/usr/bin/zsh': 'bash',
      'C:\\Program Files\\Git\\bin\\bash.exe': 'bash',
      '/usr/bin/fish': 'posix',
      '/bin/sh': 'posix',
      'C:\\Windows\\System32\\WindowsPowerShell\\v1.0\\powershell.exe': 'powershell',
      '/usr/local/bin/pwsh-preview': 'powershell',
      'C:\\Windows\\System32\\cmd.exe': 'other',
      '': 'other',
    };
    assert.deepEqual(Object.fromEntries(Object.keys(paths).map(path => [path, shellOf(path)])), paths);
  });
});
