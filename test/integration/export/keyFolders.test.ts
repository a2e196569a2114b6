/** A prefix in git, as a team uses it. etcdctl writes and judges. */

import assert from 'node:assert/strict';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { environmentFields, projectFields } from '#core/folders/projectFile';
import { runCommandLine } from '#test/support/commandLine';
import { grantLease } from '#test/support/etcd/grantLease';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/startEtcd';
import { commitAll, git } from '#test/support/gitRepository';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { temporaryFolder } from '#test/support/temporaryFolder';

const placeholder = '(hidden by etcdscope)';

describe('a folder of keys', () => {
  let etcd: RunningEtcd;
  let root: string;

  before(async () => {
    etcd = await startEtcd();
  });
  after(() => etcd?.stop());
  beforeEach(async () => {
    root = temporaryFolder();
    git(root, 'init', '--quiet');
    await etcd.etcdctl(['del', '', '--prefix']);
  });

  const runAsTyped = async (line: string, code: number) => {
    const ended = await runCommandLine(line.split(' '), {}, root);
    const text = (ended.stdout + ended.stderr).replaceAll(/\s+/g, ' ');
    assert.equal(ended.code, code, `${line}: ${text}`);
    return text;
  };
  const run = (line: string, code = 0) => runAsTyped(`${line} --endpoints=${etcd.endpoints}`, code);
  const textOf = (value: string | object) => (typeof value === 'string' ? value : JSON.stringify(value));
  const put = async (keys: Record<string, string | object>) => {
    for (const [key, value] of Object.entries(keys)) {
      await etcd.etcdctl(['put', '--', key, textOf(value)]);
    }
  };
  const readKeys = async (prefix = '/app/'): Promise<Record<string, string>> => {
    const { kvs = [] } = JSON.parse(await etcd.etcdctl(['get', prefix, '--prefix', '-w', 'json']));
    const decode = (text = '') => Buffer.from(text, 'base64').toString();
    return Object.fromEntries(
      kvs.map(({ key, value }: Record<string, string>) => [decode(key).slice(prefix.length), decode(value)]),
    );
  };
  const write = (path: string, content: string | object) => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), content instanceof Uint8Array ? content : textOf(content));
  };
  const read = (path: string) => readFileSync(join(root, path), 'utf8');
  const exportKeys = async (keys: Record<string, string | object>) => {
    await put(Object.fromEntries(Object.entries(keys).map(([name, value]) => [`/app/${name}`, value])));
    const text = await run('export /app/ --to-folder keys');
    commitAll(root);
    return text;
  };

  it('changes only the files whose keys differ, and none that git has not committed', async () => {
    await exportKeys({ a: '1', b: '1', 'old/c': '1' });
    write('keys/README.md', 'Our keys');
    write('keys/a', '1\n');
    const { mtimeMs } = statSync(join(root, 'keys/a'));
    await put({ '/app/b': '2', '/app/a/new': '1' });
    await etcd.etcdctl(['del', '/app/old/c']);
    write('keys/old/c', 'my work');
    assert.match(await run('export /app/ --to-folder keys', 2), /git has not committed them as they are: old\/c/);
    assert.deepEqual([read('keys/b'), read('keys/old/c')], ['1', 'my work']);
    git(root, 'checkout', 'keys/old/c');
    assert.match(await run('export /app/ --to-folder keys --dry-run'), /would write files: 2, and remove: 1/);
    assert.equal(read('keys/b'), '1');
    assert.match(await run('export /app/ --to-folder keys'), /Files written: 2, removed: 1/);
    assert.deepEqual(readdirSync(join(root, 'keys')).sort(), [
      '.etcdscope-folder.json',
      '.gitattributes',
      'README.md',
      'a',
      'a%1%',
      'b',
    ]);
    assert.equal(statSync(join(root, 'keys/a')).mtimeMs, mtimeMs);
    assert.match(await run('diff keys'), /No differences/);
  });

  it('is not exported over other files, from a different prefix, or from one without keys', async () => {
    await exportKeys({ a: '1' });
    await put({ '/apple/a': '1' });
    write('code/main.go', 'package main');
    assert.match(await run('export /app/ --to-folder code', 2), /files that are not from an export/);
    assert.match(await run('export /apple/ --to-folder keys', 2), /has the keys of '\/app\/'/);
    assert.match(await run('export /app --to-folder other', 2), /end it with its delimiter/);
    await etcd.etcdctl(['del', '/app/a']);
    await run('export /app/ --to-folder keys', 1);
    await run('export /app/ --to-folder other', 1);
    assert.deepEqual([read('keys/a'), readdirSync(root).sort()], ['1', ['.git', 'code', 'keys']]);
  });

  it('says which files git would leave out', async () => {
    write('.gitignore', '*.log\n');
    await put({ '/app/access.log': 'on', '/app/a': '1' });
    assert.match(await run('export /app/ --to-folder keys', 1), /Git ignores these files.*: access\.log/);
  });

  it('deletes only with --prune, and never a leased or an ignored key, and can be taken back', async () => {
    await exportKeys({ a: '1', b: '1', gone: '1' });
    await grantLease(etcd.endpoints, 7n);
    await etcd.etcdctl(['put', '/app/worker', 'up', '--lease=7']);
    await put({ '/app/locks/1': 'x', '/apple': '1' });
    rmSync(join(root, 'keys/gone'));
    write('keys/a', '2\n');
    write('keys/new/key', 'on\n');
    write('keys/a~', '1');
    const before = await readKeys();
    assert.match(await run('diff keys', 1), /1 different.*\/app\/a different: "?2"? → "?1/);
    assert.match(
      await run('apply keys --dry-run'),
      /Kept, although they have no file: '\/app\/gone', '\/app\/locks\/1'/,
    );
    const text = await run('apply keys --prune --ignore-key locks/* --atomic --yes');
    assert.match(text, /Ignored by rules: 1 key\./);
    assert.deepEqual(await readKeys(), { a: '2', b: '1', 'locks/1': 'x', 'new/key': 'on', worker: 'up' });
    assert.deepEqual(await readKeys('/apple'), { '': '1' });
    await run('diff keys --ignore-key locks/');
    await run(`${/revert \d+/.exec(text)?.[0]} --yes`);
    assert.deepEqual(await readKeys(), before);
  });

  it('is refused if it is empty, the wrong one, or has a link', async () => {
    await exportKeys({ a: '1', 'sub/b': '1' });
    await put({ '/other/x': '1' });
    for (const [line, reason] of [
      ['apply keys/sub', /not a folder of keys/],
      ['apply .', /not a folder of keys/],
      ['apply keys --prefix /other/', /seems to be the wrong folder/],
      ['apply keys --prefix /ap', /end it with its delimiter/],
      ['apply keys --save-plan keys/plan.jsonl', /would be a key/],
    ] as const) {
      assert.match(await run(`${line} --prune --yes`, 2), reason);
    }
    write('outside', 'secret');
    symlinkSync(join(root, 'outside'), join(root, 'keys/link'));
    assert.match(await run('apply keys --yes', 2), /link is a link/);
    assert.match(await run('export /app/ --to-folder keys', 2), /link is a link/);
    for (const path of ['link', 'a', 'sub']) {
      rmSync(join(root, 'keys', path), { recursive: true });
    }
    assert.match(await run('apply keys --prune --yes', 2), /has no keys/);
    assert.deepEqual(await readKeys('/'), { 'app/a': '1', 'app/sub/b': '1', 'other/x': '1' });
  });

  it('stops at a file that no longer parses, with its line', async () => {
    await exportKeys({ good: '1', route: '{\n"a": 1\n}', 'c.yaml': 'a: 1\nb: 2\n', text: 'café' });
    write('keys/good', '2');
    for (const [path, content, reason] of [
      ['route', '{\n"a": 1,\n}', /route does not parse in line 3/],
      ['c.yaml', 'a: 1\na: 2\n', /c\.yaml does not parse in line 2/],
      ['text', 'a\n<<<<<<< HEAD\nb\n=======\nc\n>>>>>>> main\n', /text does not parse in line 2/],
      ['text', Buffer.from('cafés', 'latin1'), /text is not in UTF-8/],
      ['new.json', '{"a"}', /new\.json does not parse in line 1/],
    ] as const) {
      write(`keys/${path}`, content);
      assert.match(await run('apply keys --yes', 2), reason);
      assert.match(await run('diff keys', 1), reason);
      git(root, 'checkout', 'keys/route', 'keys/c.yaml', 'keys/text');
    }
    assert.equal((await readKeys()).good, '1');
  });

  it('reads a file of Windows like a clean one', async () => {
    await exportKeys({ 'c.yaml': 'a: 1\npassword: hunter2\n', flag: 'on' });
    const text = `\ufeff${read('keys/c.yaml').replace('1', '2').replaceAll('\n', '\r\n')}`;
    write('keys/c.yaml', Buffer.from(text, 'utf16le'));
    write('keys/flag', '\ufeffoff\r\n');
    await run('apply keys --yes');
    assert.deepEqual(await readKeys(), { 'c.yaml': 'a: 2\npassword: hunter2\n', flag: 'off' });
  });

  it('keeps the secret of the cluster for a placeholder, or refuses that key', async () => {
    const users = [
      { name: 'a', password: 'first-1' },
      { name: 'b', password: 'other-2' },
    ];
    const text = await exportKeys({ db: '{ "max": 1.0, "password": "hunter2" }', 'db/password': 'hunter2', users });
    assert.match(text, /\/app\/db password .*\/app\/db\/password the whole value .*\[0\]\.password/);
    assert.equal(read('keys/db'), `{ "max": 1.0, "password": "${placeholder}" }`);
    await put({ '/app/db': '{ "max": 1.0, "password": "rotated-3" }' });
    await run('diff keys');
    write('keys/db', read('keys/db').replace('1.0', '2.0'));
    write('keys/users', JSON.parse(read('keys/users')).reverse());
    write('keys/new', { password: placeholder });
    const refusal = await run('apply keys --atomic --yes', 2);
    assert.match(refusal, /NOT WRITTEN: '\/app\/new'\. The cluster has no value/);
    assert.match(await run('apply keys --yes', 1), /NOT WRITTEN: '\/app\/users'\. A placeholder is in a list/);
    assert.deepEqual(await readKeys(), {
      db: '{ "max": 2.0, "password": "rotated-3" }',
      'db/password': 'hunter2',
      users: JSON.stringify(users),
    });
    await run('put /app/new --file keys/new --skip-validation --yes', 2);
  });

  it('deletes nothing while a key is refused, which can be the new name of a secret', async () => {
    await exportKeys({ 'auth/password': 'hunter2', uses: 'auth' });
    git(root, 'mv', 'keys/auth', 'keys/login');
    write('keys/uses', 'login');
    assert.match(
      await run('apply keys --prune --yes', 1),
      /Changed 1 of 3 keys.*NOT DELETED.*auth\/password.*etcdscope revert/,
    );
    assert.equal((await readKeys())['auth/password'], 'hunter2');
    await put({ '/app/login/password': 'hunter2' });
    assert.match(await run('apply keys --prune --dry-run'), /SECRETS ARE DELETED with: '\/app\/auth\/password'/);
  });

  it('names an ignored file whose key does not exist', async () => {
    await exportKeys({ 'web/url': 'a' });
    write('keys/api/url', 'b');
    assert.match(await run('diff keys --prefix /app/ --ignore-key */url'), /missing in the cluster: '\/app\/api\/url'/);
  });

  it('exports Kubernetes objects for reading, without their secrets, and does not apply them', async () => {
    const metadata = { name: 'db', namespace: 'shop' };
    await put({
      '/registry/secrets/shop/db': { apiVersion: 'v1', kind: 'Secret', metadata, data: { p: 'aHVudGVyMg==' } },
    });
    await run('export /registry/ --to-folder objects');
    assert.match(read('objects/secrets/shop/db.yaml'), /kind: Secret\n.*p: \(hidden by etcdscope\)/s);
    assert.match(await run('apply objects --yes', 2), /etcdscope manifests/);
    await exportKeys({ a: '1' });
    assert.match(await run('apply keys --prefix / --prune --yes', 2), /etcdscope manifests/);
  });

  describe('with rules', () => {
    const route = (time: number, fields: object = {}) => ({ uri: '/a', update_time: time, ...fields });

    it('compares and copies two prefixes, and keeps the ignored fields of the target', async () => {
      await put({
        '/staging/1': route(1),
        '/staging/2': route(1, { uri: '/b' }),
        '/staging/c.yaml': 'url: staging\nmax: 2 # more\n',
        '/staging/level': 'debug',
        '/prod/1': route(2),
        '/prod/2': route(2),
        '/prod/c.yaml': 'url: prod\nmax: 1\n',
        '/prod/level': 'info',
      });
      const rules = '--ignore-field update_time --ignore-field url --ignore-key level';
      const text = await run(`diff /staging/ /prod/ ${rules}`, 1);
      assert.match(text, /2 different.*Ignored by rules: 1 key, and fields of 3 keys/);
      assert.doesNotMatch(text, /update_time|url/);
      await run(`copy /staging/ /prod/ --prefix ${rules} --yes`);
      assert.deepEqual(await readKeys('/prod/'), {
        1: textOf(route(2)),
        2: textOf(route(2, { uri: '/b' })),
        'c.yaml': 'url: prod\nmax: 2 # more\n',
        level: 'info',
      });
      await run(`diff --from-prefix /staging/ --prefix /prod/ ${rules}`);
    });

    it('refuses a key whose ignored field cannot be kept', async () => {
      const nodes = (...weights: readonly [string, number][]) => ({
        nodes: weights.map(([name, weight]) => ({ name, weight })),
      });
      await put({ '/staging/a': nodes(['new', 1], ['old', 1]), '/prod/a': nodes(['old', 9]) });
      assert.match(await run('copy /staging/ /prod/ --prefix --ignore-field nodes.weight --yes', 2), /cannot be kept/);
      await put({ '/staging/a': nodes(['old', 1], ['new', 1]) });
      await run('copy /staging/ /prod/ --prefix --ignore-field nodes.weight --yes');
      assert.deepEqual(await readKeys('/prod/'), { a: textOf(nodes(['old', 9], ['new', 1])) });
    });

    it('takes them and the environments from the repository, which can add a mark and remove none', async () => {
      const connections = [{ id: 'one', name: 'one', endpoints: etcd.endpoints }];
      write('.settings.json', { 'etcdscope.connections': connections });
      const project = (production: boolean) => ({
        environments: {
          staging: { connection: 'one', prefix: '/app/staging/' },
          prod: { connection: 'one', prefix: '/app/', production },
        },
        ignoreFields: [{ key: 'routes/*', field: 'update_time' }],
        includeSecrets: ['token'],
      });
      write('.etcdscope.json', project(true));
      await put({
        '/app/routes/1': route(1),
        '/app/token': 'public-1',
        '/app/staging/routes/1': route(2, { uri: '/b' }),
      });
      const inRepository = (line: string, code = 0) => runAsTyped(`${line} --settings .settings.json`, code);
      await inRepository('export --environment prod --to-folder keys');
      assert.deepEqual([read('keys/token'), existsSync(join(root, 'keys/staging'))], ['public-1', false]);
      commitAll(root);
      assert.match(await inRepository('diff staging --environment prod', 1), /routes\/1 different: uri \/b → \/a /);
      await inRepository('diff keys --environment prod');
      write('keys/routes/1', route(5, { uri: '/c' }));
      for (const line of [
        'apply keys --environment prod',
        'put /app/a 1 -c one',
        `put /app/a 1 --endpoints ${etcd.endpoints}`,
      ]) {
        assert.match(await inRepository(`${line} --yes`, 2), /--confirm=one/);
      }
      assert.match(await run('apply keys --environment prod --yes', 2), /--confirm=http/);
      await inRepository('apply keys --environment prod --prune --yes --confirm one');
      assert.deepEqual(await readKeys(), {
        'routes/1': textOf(route(1, { uri: '/c' })),
        'staging/routes/1': textOf(route(2, { uri: '/b' })),
        token: 'public-1',
      });
      write('.etcdscope.json', project(false));
      write('.settings.json', { 'etcdscope.connections': [{ ...connections[0], production: true }] });
      assert.match(await inRepository('put /app/a 1 --environment prod --yes', 2), /--confirm=one/);
    });

    it('refuses a file that is broken, or names what it cannot have', async () => {
      const environment = { connection: 'one', prefix: '/app/' };
      for (const [content, reason] of [
        ['{\n"ignoreKeys": [\n}', /not valid JSON in line 3/],
        [{ ignoreKey: ['a'] }, /unknown field 'ignoreKey'/],
        [
          { environments: { prod: { ...environment, endpoints: ['a'] } } },
          /unknown field 'environments\.prod\.endpoints'/,
        ],
        [
          { environments: { prod: { ...environment, production: 'true' } } },
          /'environments\.prod\.production' has a value/,
        ],
        [{ environments: { prod: { connection: 'one' } } }, /requires a connection and a prefix/],
      ] as const) {
        write('.etcdscope.json', content);
        assert.match(await run('put /a 1 --yes', 2), reason);
      }
    });

    it('has a JSON Schema with the same fields', () => {
      const { properties } = JSON.parse(
        readFileSync(join(repositoryRoot, 'media/schemas/project.schema.json'), 'utf8'),
      );
      assert.deepEqual(Object.keys(properties), Object.keys(projectFields));
      assert.deepEqual(
        Object.keys(properties.environments.additionalProperties.properties),
        Object.keys(environmentFields),
      );
    });
  });
});
