import assert from 'node:assert/strict';
import { readdir, readFile, stat } from 'node:fs/promises';
import { join, sep } from 'node:path';
import type { RunContext } from '#capabilities/capability';
import { exportFolder as exportAny } from '#capabilities/export/folderExport';
import { emptyBytes } from '#core/base/bytes';
import { markerName } from '#core/folders/ownFiles';
import { storedKeys } from '#test/support/kubernetesA';
import { MemoryReader } from '#test/support/memoryReader';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { privateFileMode } from '#test/support/windows';

describe('exporting keys as files', () => {
  let parent: string;
  beforeEach(() => {
    parent = temporaryFolder();
  });

  const exportFolder = async (reader: MemoryReader, path: string, context: RunContext = {}) =>
    (await exportAny({ reader, path, prefix: emptyBytes, prefixes: [emptyBytes] }, context)).count;

  const filesOf = async (folder: string) => {
    const entries = await readdir(folder, { recursive: true, withFileTypes: true });
    return entries
      .filter(entry => entry.isFile() && ![markerName, '.gitattributes'].includes(entry.name))
      .map(entry => join(entry.parentPath, entry.name).slice(folder.length + 1))
      .sort();
  };

  it('writes hostile keys only below the folder, each to a file of its own', async () => {
    const keys = [
      '/a',
      '/a/b',
      '/a/b/c',
      '/..',
      '/../x',
      '/.',
      '/con',
      '/x:y',
      '/\xff',
      'relative',
      '/a//',
      `/${'n'.repeat(3000)}`,
    ];
    const folder = join(parent, 'keys');
    const reader = new MemoryReader(keys);
    assert.equal(await exportFolder(reader, folder), keys.length);
    const files = await filesOf(folder);
    assert.equal(files.length, keys.length);
    assert.deepEqual(await readdir(parent), ['keys']);
    assert.ok(files.includes('a') && files.includes(join('a%1%', 'b')), files.join('\n'));
    assert.equal((await stat(join(folder, 'a'))).mode & 0o777, privateFileMode);
    await assert.rejects(exportFolder(reader, parent), { code: 'folder.invalid' });
  });

  it('shortens paths that are too long for a file system', async () => {
    const folder = join(parent, 'keys');
    const long = `/f/${`${'n'.repeat(199)}/`.repeat(25)}`;
    await exportFolder(new MemoryReader(['/a', `${long}1`, `${long}2`, `${long}2/3`]), folder);
    const files = await filesOf(folder);
    assert.equal(files.length, 4);
    assert.ok(files.includes('a'));
    for (const file of files) {
      assert.ok(file.length <= 180, file);
    }
  });

  it('writes no file that a program obeys when its folder is opened or looked at', async () => {
    const folder = join(parent, 'keys');
    const acting = [
      ['.git', 'config'],
      ['.vscode', 'tasks.json'],
      ['.github', 'copilot-instructions.md'],
      ['.cursorrules'],
      ['.envrc'],
      ['HEAD'],
      ['AGENTS.md'],
      ['CLAUDE.md'],
      ['Makefile'],
      ['CMakeLists.txt'],
      ['package.json'],
      ['Cargo.toml'],
      ['desktop.ini'],
      ['Desktop.INI '],
      ['notes.lnk'],
      ['notes.url'],
      ['notes.scf'],
      ['notes.library-ms'],
      ['notes.{ED7BA470-8E54-465E-825C-99712043E01C}', 'a'],
    ];
    const keys = acting.map(names => ['', 'a', ...names].join('/'));
    await exportFolder(new MemoryReader(keys), folder);
    const files = await filesOf(folder);
    const written = new Set(files.flatMap(file => file.split(sep)).map(name => name.trim().toLowerCase()));
    for (const [name = ''] of acting) {
      assert.ok(!written.has(name.trim().toLowerCase()), name);
    }
    const decoded = files.map(file => `/${decodeURIComponent(file.replaceAll(sep, '/'))}`);
    assert.deepEqual(decoded.sort(), keys.sort());
  });

  it('keeps the names of ordinary text', async () => {
    const folder = join(parent, 'keys');
    const ordinary = ['config.yaml', 'feature-flags.json', 'nginx.conf', 'profile', 'v1.25', 'coreos.com/network'];
    await exportFolder(new MemoryReader(ordinary.map(name => `/${name}`)), folder);
    assert.deepEqual(await filesOf(folder), ordinary.map(name => join(...name.split('/'))).sort());
  });

  it('writes the objects of a real cluster as YAML', async () => {
    const stored = storedKeys().filter(({ key }) => Buffer.from(key).includes('/deployments/'));
    const reader = new MemoryReader();
    reader.put(...stored.map(({ key, value }) => [key, value] as const));
    const folder = join(parent, 'cluster');
    await exportFolder(reader, folder);
    const files = await filesOf(folder);
    assert.equal(files.length, stored.length);
    for (const file of files) {
      assert.match(await readFile(join(folder, file), 'utf8'), /^apiVersion: apps\/v1\nkind: Deployment\n/);
    }
  });

  it('leaves nothing behind if it fails', async () => {
    const reader = new MemoryReader(['/a', '/b/c']);
    const progress = () => {
      throw new Error('stopped');
    };
    await assert.rejects(exportFolder(reader, join(parent, 'keys'), { progress }), /stopped/);
    assert.deepEqual(await readdir(parent), []);
  });
});
