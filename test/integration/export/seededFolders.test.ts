/** Takes generated keys through a folder and git into a second cluster, and plants secrets. etcdctl judges. */

import assert from 'node:assert/strict';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { openEtcd } from '#core/etcd/openEtcd';
import { runCommandLine } from '#test/support/commandLine';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/startEtcd';
import { commitAll, git } from '#test/support/gitRepository';
import { plantedValues, plantedWord } from '#test/support/plantedSecrets';
import { type SeededRandom, seededRandom } from '#test/support/seededRandom';
import { temporaryFolder } from '#test/support/temporaryFolder';

const segments = [
  ...['a', 'A', 'b', 'B.json', 'b.json', 'c.yaml', 'd.toml', '', '.', '..', '.git', '.GIT', 'git~1', '.gitattributes'],
  ...['.gitignore', '.etcdscope-folder.json', 'README', 'readme.md', 'con', 'NUL.txt', 'com¹', 'aux .x', 'HEAD'],
  ...[
    'a%1%',
    '%',
    '%41',
    '%relative',
    'x:y',
    'a\\b',
    'end.',
    'end ',
    ' ',
    '*?',
    '"',
    '<|>',
    '\n',
    '\0',
    'Thumbs.db',
    'a~',
    'a.orig',
  ],
  ...[
    '\u00e9',
    'e\u0301',
    '\u00c9',
    'ß',
    'ss',
    '日本',
    '😀',
    '\u200c.git',
    'n'.repeat(99),
    'n'.repeat(300),
    '__proto__',
  ],
];

const texts = [
  ...[
    '',
    'on',
    'on\n',
    '\n',
    'a\r\nb\r\n',
    'a\nb\r\nc\r',
    '\ufeffa',
    '{"a":1}',
    '{"a":',
    '{"a":1}\r\n',
    'a: 1\nb: [\n',
  ],
  ...['$Id$\n', '<<<<<<< ours\na\n=======\nb\n>>>>>>> theirs\n', '{"password":"hunter2"}', 'a=1\nb=2\n', '\0\r\n'],
];

function generateKeys({ below, pick, bytes }: SeededRandom, prefix: string) {
  const segment = () => (below(12) === 0 ? Buffer.from(bytes(3)) : Buffer.from(pick(segments)));
  const value = () =>
    pick([
      () => Buffer.from(pick(texts)),
      () => Buffer.from(pick(texts)),
      () => Buffer.from(`\ufeff${pick(texts)}`, 'utf16le'),
      () => Buffer.from('caf\xe9\r\n', 'latin1'),
      () => gzipSync(pick(texts)),
      () => bytes(below(40)),
    ])();
  return Array.from({ length: 250 }, () => {
    const parts = Array.from({ length: 1 + below(3) }, segment).flatMap(each => [Buffer.from('/'), each]);
    return { key: Buffer.concat([Buffer.from(prefix), ...parts.slice(1)]), value: value() };
  }).filter(({ key }) => key.length > 0);
}

function listFiles(folder: string): readonly string[] {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter(entry => entry.isFile())
    .map(entry => join(entry.parentPath, entry.name));
}

describe('a folder of generated keys', () => {
  let first: RunningEtcd;
  let second: RunningEtcd;

  before(async () => {
    [first, second] = await Promise.all([startEtcd(), startEtcd()]);
  });
  after(() => Promise.all([first?.stop(), second?.stop()]));
  beforeEach(() => Promise.all([first, second].map(etcd => etcd.etcdctl(['del', '', '--prefix']))));

  const run = async ({ endpoints }: RunningEtcd, folder: string, ...args: readonly string[]) => {
    const ended = await runCommandLine([...args, `--endpoints=${endpoints}`, `--confirm=${endpoints}`], {}, folder);
    assert.equal(ended.code, 0, `${args.join(' ')}: ${ended.stdout.slice(-2000)}${ended.stderr}`);
    return ended.stdout + ended.stderr;
  };
  const write = async ({ endpoints }: RunningEtcd, keys: readonly { key: Uint8Array; value: Uint8Array }[]) => {
    const store = await openEtcd({ endpoints });
    await Promise.all(keys.map(({ key, value }) => store.put(key, value))).finally(() => store.close());
  };
  const read = async (etcd: RunningEtcd) => {
    const { kvs = [] } = JSON.parse(await etcd.etcdctl(['get', '', '--prefix', '-w', 'json']));
    return kvs.map(({ key, value = '' }: Record<string, string>) => `${key} ${value}`);
  };

  for (const [seed, prefix, autocrlf] of [
    [1, '/app/', true],
    [2, '/app/', false],
    [3, '', true],
    [4, 'app:', false],
  ] as const) {
    it(`reaches a second cluster through git: seed ${seed}, core.autocrlf ${autocrlf} @slow`, async () => {
      const random = seededRandom(seed);
      const origin = temporaryFolder();
      const clones = temporaryFolder();
      git(origin, 'init', '--quiet');
      git(origin, 'config', 'core.autocrlf', String(autocrlf));
      const exportKeys = () => run(first, origin, 'export', prefix, '--to-folder=keys', '--include-secrets');
      await write(first, generateKeys(random, prefix));
      for (const round of ['new', 'again']) {
        await exportKeys();
        commitAll(origin);
        assert.match(await exportKeys(), /Files written: 0, removed: 0/);
        assert.equal(git(origin, 'status', '--porcelain'), '');
        git(
          clones,
          'clone',
          '--quiet',
          `--config=core.autocrlf=${autocrlf}`,
          '--config=core.protectHFS=true',
          origin,
          round,
        );
        await run(second, join(clones, round), 'apply', 'keys', '--prune', '--yes');
        assert.deepEqual(await read(second), await read(first));
        await run(second, join(clones, round), 'diff', 'keys');
        // New names must find a place beside those that the folder has.
        const existing = new Set((await read(first)).map((line: string) => line.split(' ')[0]));
        await first.etcdctl(['del', `${prefix}a`, `${prefix}c`]);
        await write(
          first,
          generateKeys(random, prefix).filter(({ key }) => !existing.has(key.toString('base64'))),
        );
      }
      const paths = readdirSync(join(origin, 'keys'), { recursive: true, encoding: 'utf8' });
      assert.equal(new Set(paths.map(path => path.normalize('NFD').toUpperCase())).size, paths.length);
      // What Windows refuses, according to "Naming Files, Paths, and Namespaces", and what macOS would change.
      const refused = /[<>:"\\|?*\p{Cc}]|[. ](\/|$)|(^|\/)(con|prn|aux|nul|(com|lpt)[\d¹²³]) *(\.|\/|$)/iu;
      assert.deepEqual(
        paths.filter(path => refused.test(path) || path !== path.normalize('NFC') || path.length > 200),
        [],
      );
    });
  }

  it('has no planted secret, nor has its plan, and applying it keeps those of the cluster @slow', async () => {
    const folder = temporaryFolder();
    const plant = (secret: string, replicas: number) =>
      plantedValues.map(each => ({ key: Buffer.from(`/app/${each.name}`), value: each.write(secret, replicas) }));
    // With ten letters, a word completes the base64 that one of the values wraps.
    const ownWord = `${plantedWord}x`;
    const otherWord = 'gooseberry';
    await write(first, plant(ownWord, 3));
    await write(second, plant(otherWord, 5));
    const printed = [
      await run(first, folder, 'export', '/app/', '--to-folder=keys'),
      await run(first, folder, 'diff', 'keys'),
      await run(second, folder, 'apply', 'keys', '--save-plan=plan.jsonl', '--all'),
      await run(second, folder, 'apply', 'plan.jsonl', '--yes'),
    ];
    writeFileSync(join(folder, 'printed'), printed.join('\n'));
    const leaking = listFiles(folder).filter(path => {
      const bytes = readFileSync(path);
      const text = String(bytes[0] === 0x1f ? gunzipSync(bytes) : bytes);
      const decoded = text.match(/[\w+/]{12,}/g)?.map(word => Buffer.from(word, 'base64').toString()) ?? [];
      return [text, ...decoded].some(each => each.includes(plantedWord) || each.includes(otherWord));
    });
    assert.deepEqual(
      leaking.map(path => relative(folder, path)),
      [],
    );
    const stored = new Set(await read(second));
    const wrong = plantedValues.filter(({ name, write: writeValue }) => {
      const isWhole = readFileSync(join(folder, 'keys', name), 'utf8') === '(hidden by etcdscope)\n';
      const expected = [Buffer.from(`/app/${name}`), Buffer.from(writeValue(otherWord, isWhole ? 5 : 3))];
      return !stored.has(expected.map(each => each.toString('base64')).join(' '));
    });
    assert.deepEqual(
      wrong.map(({ name }) => name),
      [],
    );
  });
});
