import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import * as fs from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { loadBundle } from '#cli/codeCache';
import { ended, startCommandLine } from '#test/support/commandLine';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { skip } from '#test/support/skip';
import { temporaryFolder } from '#test/support/temporaryFolder';

const nobody = 65_534;

function requireRoot(context: Mocha.Context): void {
  if (process.geteuid?.() !== 0) {
    skip(context, 'only root can give a file to a different user');
  }
}

describe('the code cache', () => {
  before(function () {
    if (process.platform === 'win32') {
      skip(this, 'Windows has no code cache');
    }
  });

  describe('of a bundle', () => {
    let folder: string;
    let cache: string;

    function run(word: string, firstLine = '// one') {
      const path = join(folder, 'bundle.js');
      fs.writeFileSync(path, `${firstLine}\n(function (module) { module.exports = '${word}'; })`);
      return loadBundle<string>(path, { folder, name: 'get' });
    }

    // V8 compares only the length of the source, so the word shows whether it has got the cache. Each test has new
    // words, because V8 also remembers the scripts of this process.
    let tests = 100;
    const isCacheUsed = (firstLine?: string) => run(`new-${tests}`, firstLine).exports === `old-${tests}`;

    beforeEach(() => {
      folder = temporaryFolder();
      run(`old-${++tests}`).saveCache();
      cache = join(folder, fs.readdirSync(folder).find(name => name.startsWith('get-')) ?? '');
    });

    it('is used', () => {
      assert.ok(isCacheUsed());
    });

    it('is not used for a different build', () => {
      assert.ok(!isCacheUsed('// two'));
    });

    const damages: Readonly<Record<string, () => void>> = {
      'one bit has changed': () => {
        const bytes = fs.readFileSync(cache);
        bytes.writeUInt8(bytes.readUInt8(0) ^ 1, 0);
        fs.writeFileSync(cache, bytes);
      },
      'its content has changed': () => fs.appendFileSync(cache, Buffer.alloc(8)),
      'it is empty': () => fs.truncateSync(cache),
      'others can write it': () => fs.chmodSync(cache, 0o620),
      'it is a named pipe': () => {
        fs.rmSync(cache);
        execFileSync('mkfifo', ['-m', '600', cache]);
      },
      'it is a link': () => {
        fs.renameSync(cache, join(folder, 'target'));
        fs.symlinkSync('target', cache);
      },
    };
    for (const [name, damage] of Object.entries(damages)) {
      it(`is not used if ${name}`, () => {
        damage();
        assert.ok(!isCacheUsed());
      });
    }

    it('is not used if it belongs to a different user', function () {
      requireRoot(this);
      fs.chownSync(cache, nobody, nobody);
      assert.ok(!isCacheUsed());
    });

    it('leaves nothing behind if it cannot be saved', () => {
      fs.rmSync(cache);
      fs.mkdirSync(cache);
      run('old-000').saveCache();
      assert.equal(fs.readdirSync(folder).length, 2);
    });

    it('displaces the oldest caches, and no other file', () => {
      for (let build = 0; build < 40; build++) {
        run('word', `// ${build}`).saveCache();
      }
      assert.equal(fs.readdirSync(folder).filter(name => name.startsWith('get-')).length, 24);
      assert.ok(fs.existsSync(join(folder, 'bundle.js')));
    });
  });

  describe('of the command line', function () {
    this.timeout(60_000);
    const snapshot = join(repositoryRoot, 'test/fixtures/kubernetes-a/snapshot.db.gz');

    /** Returns the output of a command, and the caches that exist afterwards. */
    async function get(base: string, ...options: readonly string[]) {
      const args = ['get', 'deploy/web', '-n', 'shop', '--snapshot', snapshot, ...options];
      const { code, stdout } = await ended(startCommandLine(args, { XDG_CACHE_HOME: base }));
      assert.equal(code, 0);
      const caches = fs.readdirSync(base, { recursive: true }).filter(name => String(name).includes('get-file-'));
      return { stdout, caches: caches.map(name => fs.statSync(join(base, String(name)))) };
    }

    it('is private, is written once, and does not change the answer', async () => {
      const base = temporaryFolder();
      const first = await get(base);
      const second = await get(base);
      assert.match(first.stdout, /\bweb\b/);
      assert.equal(second.stdout, first.stdout);
      assert.deepEqual(
        second.caches.map(({ mode, ino }) => [mode & 0o777, ino]),
        [[0o600, first.caches[0]?.ino]],
      );
    });

    it('is not written by a dry run', async () => {
      assert.deepEqual((await get(temporaryFolder(), '--dry-run')).caches, []);
    });

    it('is not written below a folder that others can write', async () => {
      const base = temporaryFolder();
      fs.chmodSync(base, 0o777);
      assert.deepEqual((await get(base)).caches, []);
    });

    it('is written behind a link of the user, but not behind one of a different user', async function () {
      requireRoot(this);
      const link = join(temporaryFolder(), 'link');
      for (const owner of [0, nobody]) {
        const target = temporaryFolder();
        fs.rmSync(link, { force: true });
        fs.symlinkSync(relative(dirname(link), target), link);
        fs.lchownSync(link, owner, owner);
        assert.equal((await get(link)).caches.length, owner === 0 ? 1 : 0);
      }
    });

    it('is not written into the home of a different user, as under sudo', async function () {
      requireRoot(this);
      const base = temporaryFolder();
      fs.chownSync(base, nobody, nobody);
      assert.deepEqual((await get(base)).caches, []);
    });
  });
});
