/** The commands that change keys, as a team uses them to deploy its configuration. etcdctl writes and judges. */

import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { readFile, rm, stat, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { type Environment, runCommandLine } from '#test/support/commandLine';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/startEtcd';
import { withEtcd } from '#test/support/etcd/withEtcd';
import { putTogether } from '#test/support/putTogether';
import { temporaryFolder } from '#test/support/temporaryFolder';

describe('the plan of a change', () => {
  let etcd: RunningEtcd;
  let folder: string;

  before(async () => {
    etcd = await startEtcd();
  });
  after(() => etcd?.stop());
  beforeEach(async () => {
    folder = temporaryFolder();
    await etcd.etcdctl(['del', '', '--prefix']);
  });

  const runOn = ({ endpoints }: RunningEtcd, line: string, environment?: Environment) =>
    runCommandLine([...line.split(' '), `--endpoints=${endpoints}`, `--confirm=${endpoints}`], environment, folder);
  const run = (line: string, environment?: Environment) => runOn(etcd, line, environment);
  const put = (key: string, value: string | object) =>
    etcd.etcdctl(['put', '--', key, typeof value === 'string' ? value : JSON.stringify(value)]);
  const get = async (key: string) => (await etcd.etcdctl(['get', key, '--print-value-only'])).replace(/\n$/, '');
  const revision = async () => JSON.parse(await etcd.etcdctl(['get', '/', '-w', 'json'])).header.revision as number;
  const writeMap = (keys: object) => writeFile(join(folder, 'keys.json'), JSON.stringify(keys));
  const many = (count: number, value: string) =>
    Object.fromEntries(
      Array.from({ length: count }, (_, index) => [`/routes/${String(index).padStart(3, '0')}`, value]),
    );
  const putMany = async (keys: Record<string, string>) => {
    const puts = Object.entries(keys).map(([key, value]) => ({ key, value: Buffer.from(value) }));
    for (let from = 0; from < puts.length; from += 100) {
      await putTogether(etcd.endpoints[0] ?? '', puts.slice(from, from + 100));
    }
  };
  const object = (name: string, fields: object, metadata = {}) => ({
    apiVersion: 'v1',
    kind: 'ResourceQuota',
    metadata: { name, namespace: 'shop', uid: `00000000-0000-4000-8000-00000000000${name}`, ...metadata },
    ...fields,
  });
  const putNamespace = () =>
    put('/registry/namespaces/shop', { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } });

  it('counts rows with the same change, and never hides a different one among them', async () => {
    await putMany({ ...many(150, '{"timeout":3}'), '/routes/140': '{"timeout":9,"password":"hunter2"}' });
    await writeMap(many(150, '{"timeout":5}'));
    const { stdout } = await run('import keys.json --dry-run');
    assert.match(stdout, /overwrite +149 keys: \/routes\/000 … \/routes\/149 +timeout 3 → 5\n/);
    assert.match(stdout, /overwrite +\/routes\/140 +timeout 9 → 5\n +password removed\n/);
    assert.match(stdout, /Not atomic/);
    assert.doesNotMatch(stdout, /hunter2|\d+ more/);
    assert.equal((await run('import keys.json --dry-run --all')).stdout.match(/timeout 3 → 5/g)?.length, 149);
    const { plan } = JSON.parse((await run('import keys.json --dry-run -o json')).stdout);
    assert.deepEqual(plan.rows[0], {
      action: 'overwrite',
      key: '/routes/000',
      changes: ['timeout 3 → 5'],
      hazards: [],
    });
  });

  it('writes only if a key is absent, or has a revision', async () => {
    assert.equal((await run('put /lock a --if-absent --yes')).code, 0);
    const first = await revision();
    for (const line of [
      'put /lock a --if-absent',
      `put /lock b --if-revision ${first - 1}`,
      'delete /lock --if-revision 2',
      'delete /none --if-revision 2',
    ]) {
      assert.equal((await run(`${line} --yes`)).code, 1, line);
    }
    assert.equal(await revision(), first);
    assert.equal((await run(`put /lock b --if-revision ${first} --yes`)).code, 0);
    assert.equal((await run(`delete /lock --if-revision ${first + 1} --yes`)).code, 0);
    const racing = await Promise.all([1, 2, 3].map(number => run(`put /lock ${number} --if-absent --yes`)));
    assert.deepEqual(racing.map(({ code }) => code).sort(), [0, 1, 1]);
  });

  it('is atomic up to the limits of the server, and refused beyond them @slow', async () => {
    await putMany(many(129, 'a'));
    const start = await revision();
    await writeMap(many(129, 'b'));
    const refused = await run('import keys.json --atomic --yes');
    assert.deepEqual([refused.code, /at most 128 operations/.test(refused.stdout)], [2, true]);
    await writeMap({ '/x': 'x '.repeat(450_000), '/y': 'y '.repeat(450_000) });
    assert.match((await run('import keys.json --atomic --dry-run')).stdout, /1\.5 MiB/);
    await writeMap(many(128, 'b'));
    assert.equal((await run('import keys.json --atomic --yes')).code, 0);
    assert.deepEqual([await revision(), await get('/routes/127')], [start + 1, 'b']);

    await withEtcd({ arguments: ['--max-txn-ops=300', '--max-request-bytes=4000000'] }, async ({ etcd: large }) => {
      await writeMap(many(301, 'a'));
      assert.match((await runOn(large, 'import keys.json --atomic --yes')).stdout, /at most 300 operations/);
      await writeMap(many(300, 'a '.repeat(4000)));
      assert.match((await runOn(large, 'import keys.json --atomic --yes')).stdout, /Changed 300 keys in revision 2\./);
    });
  });

  it('is not atomic for objects that need a revision each', async () => {
    await putNamespace();
    await put('/registry/resourcequotas/shop/a', object('a', {}));
    await put('/registry/resourcequotas/shop/b', object('b', {}));
    const { code, stdout } = await run('delete /registry/resourcequotas/ --prefix --atomic --yes');
    assert.deepEqual([code, /need a revision each/.test(stdout)], [2, true]);
  });

  it('does not overwrite a hotfix that came after the review', async () => {
    await put('/limit', '2000');
    await writeMap({ '/limit': '2500', '/new': '1' });
    assert.equal((await run('import keys.json --save-plan plan.jsonl')).code, 0);
    assert.equal((await stat(join(folder, 'plan.jsonl'))).mode & 0o077, process.platform === 'win32' ? 0o066 : 0);
    assert.doesNotMatch(await readFile(join(folder, 'plan.jsonl'), 'utf8'), /"2000"/);
    await put('/limit', '9000');
    const { code, stdout } = await run('apply plan.jsonl --yes');
    assert.deepEqual([code, stdout.includes('/limit'), await get('/limit'), await get('/new')], [1, true, '9000', '']);
  });

  it('is refused by a different cluster, also by one with the same ID @slow', async () => {
    await withEtcd({}, async ({ etcd: other }) => {
      await other.etcdctl(['put', '/a', 'staging']);
      await runOn(other, 'put /b 1 --save-plan plan.jsonl');
      assert.equal((await run('apply plan.jsonl --yes')).code, 1);
      await other.members[0]?.kill();
      await rm(other.members[0]?.dataDirectory ?? '', { recursive: true });
      await other.members[0]?.restart();
      await other.etcdctl(['put', '/a', 'production']);
      const { code, stdout } = await runOn(other, 'apply plan.jsonl --yes');
      assert.deepEqual([code, /different cluster/.test(stdout)], [1, true]);
    });
  });

  it('stays valid after a change of status, also if that is compacted', async () => {
    const key = '/registry/resourcequotas/shop/a';
    await putNamespace();
    await put(key, object('a', { spec: { hard: { pods: '10' } }, status: { used: { pods: '1' } } }));
    assert.equal((await run(`delete ${key} --save-plan plan.jsonl`)).code, 0);
    await put(key, object('a', { spec: { hard: { pods: '10' } }, status: { used: { pods: '2' } } }));
    await etcd.etcdctl(['compact', String(await revision())]);
    assert.equal((await run('apply plan.jsonl --dry-run')).code, 0);
    await put(key, object('a', { spec: { hard: { pods: '11' } }, status: { used: { pods: '2' } } }));
    assert.equal((await run('apply plan.jsonl --dry-run')).code, 1);
  });

  it('refers to the secrets that stay, and saves new ones only on request @slow', async () => {
    const values = {
      '/app/json': '{"password":"s3\\u0026cret-one","host":"db.old"}',
      '/app/yaml': 'host: db.old\nauth:\n  token: cret-two\n',
      '/app/properties': 'db.password=cret-three\ndb.host=db.old\n',
    };
    await putMany(values);
    const saved = async (line: string) => {
      assert.equal((await run(`${line} --save-plan plan.jsonl`)).code, 0, line);
      return readFile(join(folder, 'plan.jsonl'), 'utf8');
    };
    for (const line of ['move /app/ /b/ --prefix', 'delete /app/ --prefix', 'replace db.old db.new --prefix /app/']) {
      assert.doesNotMatch(await saved(line), /cret/);
    }
    assert.equal((await run('apply plan.jsonl --yes')).code, 0);
    for (const [key, value] of Object.entries(values)) {
      assert.equal(await get(key), value.replace('db.old', 'db.new'));
    }
    assert.match((await run('apply plan.jsonl --yes')).stdout, /Already as planned: 3 keys/);

    await putTogether(etcd.endpoints[0] ?? '', [{ key: '/packed', value: gzipSync(values['/app/json']) }]);
    for (const line of [
      'put /app/password cret-four',
      'replace cret-three cret-five --prefix /app/',
      'replace db.old db.new --prefix /packed',
    ]) {
      const { code, stderr } = await run(`${line} --save-plan new.jsonl`);
      assert.deepEqual(
        [code, /--include-secrets/.test(stderr), existsSync(join(folder, 'new.jsonl'))],
        [2, true, false],
        line,
      );
    }
    assert.match(await saved('put /app/password cret-four --include-secrets'), /cret-four/);
  });

  it('writes nothing from a file that is damaged or cut off anywhere @slow', async () => {
    await writeMap(many(5, 'a'));
    await run('import keys.json --save-plan plan.jsonl');
    const whole = await readFile(join(folder, 'plan.jsonl'), 'utf8');
    const start = await revision();
    const broken = [whole.replace('"value":"a"', '"value":"b"'), whole.replace(/\n.*\n/, '\n'), whole + whole];
    for (let length = 0; length < whole.length - 1; length += 37) {
      broken.push(whole.slice(0, length), `${whole.slice(0, length)}\0${whole.slice(length + 1)}`);
    }
    for (const text of [...broken, whole.replace('"etcdscopePlan":1', '"etcdscopePlan":2')]) {
      await writeFile(join(folder, 'broken.jsonl'), text);
      const { code, stderr } = await run('apply broken.jsonl --yes');
      assert.deepEqual([code, /cut off|damaged|is not a plan|later version/.test(stderr)], [2, true], stderr);
    }
    assert.equal(await revision(), start);
    await writeFile(join(folder, 'windows.jsonl'), `\ufeff${whole.replaceAll('\n', '\r\n')}\r\n`);
    assert.equal((await run('apply windows.jsonl --yes')).code, 0);
    assert.equal(await revision(), start + 1);
  });

  it('copies a prefix without overwriting secrets, and moves one', async () => {
    await putMany({
      '/staging/db': '{"host":"s","password":"of-staging"}',
      '/staging/mode': 'on',
      '/production/db': '{"host":"p","password":"of-production"}',
    });
    const copied = await run('cp /staging/ /production/ --prefix --yes');
    assert.match(copied.stdout, /would overwrite a secret: '\/production\/db'/);
    assert.deepEqual([copied.code, await get('/production/mode')], [1, 'on']);
    await put('/production/db', '{"host":"s","password":"of-production"}');
    const again = await run('cp /staging/ /production/ --prefix --yes');
    assert.match(`${again.code} ${again.stdout}`, /^0 .*only their secrets differ: '\/production\/db'/);
    assert.match(await get('/production/db'), /of-production/);
    await run('copy /staging/ /production/ --prefix --overwrite-secrets --yes');
    assert.match(await get('/production/db'), /of-staging/);
    assert.equal((await run('mv /staging/mode /production/mode --yes')).code, 2);
    assert.equal((await run('mv /staging/ /old/ --prefix --yes')).code, 0);
    assert.deepEqual([await get('/staging/mode'), await get('/old/mode')], ['', 'on']);
  });

  it('warns if only one of two prefixes ends with a slash', async () => {
    await put('/staging/mode', 'on');
    for (const command of ['copy', 'move']) {
      const plan = async (names: string) => (await run(`${command} ${names} --prefix --dry-run`)).stdout;
      assert.match(await plan('/staging/ /prod'), /⚠ Only one .* '\/staging\/name' would become '\/prodname'/);
      assert.match(await plan('/staging /prod/'), /would become '\/prod\/\/name'/);
      assert.doesNotMatch((await plan('/staging/ /prod/')) + (await plan('/staging /prod')), /Only one/);
    }
  });

  it('reverts a script, and keeps what a colleague has done since @slow', async () => {
    await putMany({ ...many(20, '{"timeout":3,"uri":"/a"}'), '/gone': 'here', '/text': 'a: 1\nb: 2\nc: 3\nd: 4\n' });
    await run('snapshot save before.db');
    const first = (await revision()) + 1;
    await putMany({
      ...many(20, '{"timeout":5,"uri":"/a"}'),
      '/new': '1',
      '/adopted': '1',
      '/text': 'a: 9\nb: 2\nc: 3\nd: 4\n',
    });
    await etcd.etcdctl(['del', '/gone']);
    await run('put /session 1 --ttl 10m --yes');
    const last = await revision();
    await putMany({
      '/routes/001': '{"timeout":5,"uri":"/b"}',
      '/routes/002': '{"timeout":7,"uri":"/a"}',
      '/adopted': '2',
      '/text': 'a: 9\nb: 2\nc: 3\nd: 5\n',
    });
    await run('snapshot save after.db');
    await etcd.etcdctl(['compact', String(await revision())]);

    assert.match((await run(`revert ${first}-${last} --yes`)).stdout, /are missing.*--from/);
    const { code, stdout, stderr } = await run(`revert ${first}-${last} --from after.db --yes`);
    assert.equal(code, 1);
    assert.match(stdout, /\/routes\/002: timeout has changed again/);
    assert.match(stdout, /have a lease: 1 key/);
    const keys = ['/routes/000', '/routes/001', '/routes/002', '/gone', '/new', '/adopted', '/session', '/text'];
    assert.deepEqual(await Promise.all(keys.map(get)), [
      '{"timeout":3,"uri":"/a"}',
      '{"timeout":3,"uri":"/b"}',
      '{"timeout":7,"uri":"/a"}',
      'here',
      '',
      '2',
      '1',
      'a: 1\nb: 2\nc: 3\nd: 5\n',
    ]);
    const [, printed = ''] = /To take this back: etcdscope (revert \S+) --endpoints=/.exec(stderr) ?? [];
    assert.equal((await run(`${printed} --yes`)).code, 0);
    assert.deepEqual([await get('/routes/001'), await get('/gone')], ['{"timeout":5,"uri":"/b"}', '']);
  });

  it('copies no swapped passwords, and does not pass over the rest of a URL', async () => {
    const stored = {
      '/p/pair': '{"a":{"password":"one-1111"},"b":{"password":"two-2222"}}',
      '/p/url': 'postgres://u:prod-pw11@h/db?pool=5',
    };
    await putMany(stored);
    await put('/s/pair', '{"a":{"password":"two-2222"},"b":{"password":"one-1111"}}');
    await put('/s/url', 'postgres://u:stage-pw1@h/db?pool=20');
    await put('/s/new', 'on');
    const { code, stdout } = await run('copy /s/ /p/ --prefix --yes');
    assert.match(`${code} ${stdout}`, /^1 .*would overwrite a secret: '\/p\/url'/s);
    assert.deepEqual(await Promise.all(Object.keys(stored).map(get)), Object.values(stored));
  });

  it('reverts nothing with the snapshot of a different cluster', async () => {
    await put('/a', '1');
    await put('/gone', 'here');
    await put('/a', '2');
    await etcd.etcdctl(['del', '/gone']);
    const last = await revision();
    await run('snapshot save other.db');
    await withEtcd({}, async ({ etcd: other }) => {
      const { code, stdout } = await runOn(other, `revert ${last - 1}-${last} --from other.db --yes`);
      assert.match(`${code} ${stdout}`, /^2 .*has not had these writes/);
      assert.equal(await other.etcdctl(['get', '/gone']), '');
    });
  });

  it('replaces a whole password, but never a part of one', async () => {
    const stored = {
      '/s/db': '{"user":"shop","password":"shop-Xy77"}',
      '/s/url': 'postgres://app:the-shop-key@db/shop',
      '/s/env': 'NAME=shop\nDB_PASSWORD=my-shop-1\n',
      '/s/other': '{"user":"shop","password":"Zz88-Zz88"}',
    };
    await putMany(stored);
    await run('replace shop store --prefix /s/ --yes');
    await run('replace Zz88-Zz88 Aa11-Aa11 --prefix /s/ --yes');
    await run('replace @db/ @db2/ --prefix /s/ --yes');
    const wanted = {
      ...stored,
      '/s/url': 'postgres://app:the-shop-key@db2/shop',
      '/s/other': '{"user":"store","password":"Aa11-Aa11"}',
    };
    assert.deepEqual(await Promise.all(Object.keys(stored).map(get)), Object.values(wanted));
  });

  it('reverts the fields of an object, but not its status', async () => {
    const key = '/registry/resourcequotas/shop/a';
    await putNamespace();
    await put(key, object('a', { spec: { hard: { pods: '10', services: '1' } }, status: { used: { pods: '1' } } }));
    await put(key, object('a', { spec: { hard: { pods: '20', services: '2' } }, status: { used: { pods: '2' } } }));
    const bad = await revision();
    await put(key, object('a', { spec: { hard: { pods: '20', services: '3' } }, status: { used: { pods: '2' } } }));
    assert.equal((await run(`revert ${bad} --yes`)).code, 1);
    const { spec, status } = JSON.parse(await get(key));
    assert.deepEqual([spec.hard, status.used], [{ pods: '10', services: '3' }, { pods: '2' }]);
  });

  describe('of an edit', () => {
    /** Returns an editor that replaces a text, lets another client write, and keeps a copy of what it has seen. */
    async function editor(from: string, to: string, write: readonly string[] = []): Promise<Environment> {
      const script = join(folder, 'editor.cjs');
      const etcdctl = [etcd.binaries.etcdctl, [`--endpoints=${etcd.endpoints}`, ...write]];
      await writeFile(
        script,
        `const fs = require('fs'); const text = fs.readFileSync(process.argv[2], 'utf8');
        fs.writeFileSync(${JSON.stringify(join(folder, 'seen'))}, text);
        fs.writeFileSync(process.argv[2], text.replace(...${JSON.stringify([from, to])}).trimEnd() + '\\n');
        if (${write.length}) require('child_process').execFileSync(...${JSON.stringify(etcdctl)});`,
      );
      return { EDITOR: `"${process.execPath}" "${script}"`, TMPDIR: folder };
    }

    it('is merged with other changes, or says where the text is kept', async () => {
      await put('/config', '{"a":1,"b":1}');
      assert.equal(
        (await run('edit /config --yes', await editor('"a": 1', '"a": 2', ['put', '/config', '{"a":1,"b":2}']))).code,
        0,
      );
      assert.equal(await get('/config'), '{"a":2,"b":2}');
      const { code, stderr } = await run(
        'edit /config --yes',
        await editor('"a": 2', '"a": 3', ['put', '/config', '{"a":4,"b":2}']),
      );
      const [, kept = ''] = /is kept in (.*)/.exec(stderr) ?? [];
      assert.deepEqual([code, await get('/config')], [1, '{"a":4,"b":2}']);
      assert.match(await readFile(kept, 'utf8'), /"a": 3/);
      await rm(dirname(kept), { recursive: true });
      await put('/mode', 'on');
      assert.match((await run('edit /mode --yes', await editor('', ''))).stdout, /unchanged/);
    });

    it('hides the values of a Secret, and keeps them', async () => {
      const key = '/registry/secrets/shop/a';
      await putNamespace();
      await put(
        key,
        object(
          'a',
          { kind: 'Secret', data: { password: 'aHVudGVyMg==' }, type: 'Opaque' },
          { labels: { tier: 'one' } },
        ),
      );
      const { code, stdout, stderr } = await run('edit secret/a -n shop --yes', await editor('tier: one', 'tier: two'));
      assert.equal(code, 0, stdout + stderr);
      assert.doesNotMatch(await readFile(join(folder, 'seen'), 'utf8'), /aHVudGVyMg/);
      assert.match(await get(key), /"tier":"two".*aHVudGVyMg==|aHVudGVyMg==.*"tier":"two"/);
    });
  });

  it('measures the space of one prefix', async () => {
    await putMany({ '/a/1': 'xx', '/a/2': 'yy', '/b/1': 'zz' });
    assert.match((await run('space /a/')).stdout, /\/a\/ has 2 keys with 12 B/);
  });
});
