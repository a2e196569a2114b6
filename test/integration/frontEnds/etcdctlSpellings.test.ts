import assert from 'node:assert/strict';
import { once } from 'node:events';
import { ended, runCommandLine, startCommandLine } from '#test/support/commandLine';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/startEtcd';
import { eventually } from '#test/support/eventually';
import { seededRandom } from '#test/support/seededRandom';

/** Some of them look like objects of Kubernetes, which the cluster has too. */
const keys = ['a', 'app', 'app/1', 'app/10', 'app/2', 'b', 'cm web', 'pods', 'pods/web', 'x\\y', 'z', '~'];
const objectKeys = ['/registry/pods/shop/web', '/registry/configmaps/shop/web', '/registry/minions/a'];

describe('the commands of etcdctl, beside etcdctl', function () {
  this.timeout(240_000);
  let etcd: RunningEtcd;
  const variables = () => ({ ETCDCTL_ENDPOINTS: etcd.endpoints.join() });
  const run = (...words: readonly string[]) => runCommandLine(words, variables());
  const readAll = () => etcd.etcdctl(['get', '', '--prefix']);
  const readRecord = async (key: string) => JSON.parse(await etcd.etcdctl(['get', key, '-w', 'json']));

  async function fill(): Promise<void> {
    await etcd.etcdctl(['del', '', '--prefix']);
    const random = seededRandom(7);
    for (const key of [...keys.toReversed(), ...objectKeys, 'app/2', 'b', 'app/2']) {
      await etcd.etcdctl(['put', key, `value-${random.below(1e6)}`]);
    }
  }

  before(async () => {
    etcd = await startEtcd();
    await fill();
  });
  after(() => etcd?.stop());

  it('reads the same ranges, in the same order and format', async () => {
    const random = seededRandom(146);
    const revision = Number((await readRecord('a')).header.revision);
    const ranges = [
      ['app', '--prefix'],
      ['--prefix=true', 'pods'],
      ['a', 'c'],
      ['app/1', 'app/2'],
      ['c', 'a'],
      ['--from-key', 'z'],
      ['missing/', '--prefix'],
    ];
    const options = [
      [[], ['--limit=2'], ['--limit', '0']],
      [[], ['--keys-only'], ['--print-value-only'], ['--hex']],
      [
        [],
        ['--order=DESCEND'],
        ['--sort-by=MODIFY'],
        ['--sort-by', 'create', '--order', 'descend'],
        ['--sort-by=VALUE'],
      ],
      [[], [`--rev=${revision - 2}`], ['--rev', '0'], ['--consistency=s']],
    ];
    for (let round = 0; round < 40; round++) {
      const words = ['get', ...random.pick(ranges), ...options.flatMap(each => random.pick(each))];
      const { code, stdout } = await run(...words);
      // Without an order, etcd applies the limit before it sorts. The help lists this difference.
      const order = words.some(word => word.startsWith('--order')) ? [] : ['--order=ASCEND'];
      assert.deepEqual([code, stdout], [0, await etcd.etcdctl([...words, ...order])], words.join(' '));
    }
  });

  it('prints the JSON of etcdctl', async () => {
    const fieldsOf = (json: string) => {
      const { kvs, count, more, header } = JSON.parse(json);
      return { kvs, count, more, revision: header.revision };
    };
    for (const line of ['get app -w=json', '-w json get app --prefix --limit 2', 'get --from-key  --write-out=json']) {
      const words = line.split(' ');
      assert.deepEqual(fieldsOf((await run(...words)).stdout), fieldsOf(await etcd.etcdctl(words)), line);
    }
  });

  it('prints members, health and alarms as scripts for etcdctl expect them', async () => {
    for (const words of [
      ['member', 'list'],
      ['alarm', 'list'],
    ]) {
      assert.equal((await run(...words)).stdout, await etcd.etcdctl(words));
    }
    const asJson = ['member', 'list', '-w', 'json'];
    assert.deepEqual(JSON.parse((await run(...asJson)).stdout).members, JSON.parse(await etcd.etcdctl(asJson)).members);
    assert.match((await run('endpoint', 'health')).stdout, /^\S+ is healthy: took = [\d.]+ms\n$/);

    const setAlarm = (action: string, memberID: string) =>
      fetch(`${etcd.endpoints[0]}/v3/maintenance/alarm`, {
        method: 'POST',
        body: JSON.stringify({ action, memberID, alarm: 'NOSPACE' }),
      });
    const id = String(BigInt(`0x${(await etcd.etcdctl(['member', 'list'])).split(',')[0]}`));
    await setAlarm('ACTIVATE', id);
    try {
      assert.equal((await run('alarm', 'list')).stdout.trim(), (await etcd.etcdctl(['alarm', 'list'])).trim());
      const { code, stdout } = await run('endpoint', 'health', '--cluster', '-w', 'json');
      assert.deepEqual([code, JSON.parse(stdout).map((row: { health: boolean }) => row.health)], [1, [false]]);
    } finally {
      await setAlarm('DEACTIVATE', id);
    }
    const partly = await run('endpoint', 'health', `--endpoints=${etcd.endpoints[0]},http://127.0.0.1:1`);
    assert.equal(partly.code, 1);
    assert.match(partly.stdout, /is healthy.*\nhttp:\/\/127\.0\.0\.1:1 is unhealthy/);
  });

  it('grants the ranges that etcdctl grants, and fails for a user or a role that does not exist', async () => {
    await etcd.etcdctl(['role', 'add', 'theirs']);
    for (const words of [['a'], ['b', 'd'], ['e\\\\', '--prefix'], ['f', '--from-key']]) {
      await etcd.etcdctl(['role', 'grant-permission', 'theirs', 'read', ...words]);
      assert.equal((await run('role', 'grant-permission', 'ours', 'read', ...words, '-y')).code, 0);
    }
    const readRole = async (name: string) => JSON.parse(await etcd.etcdctl(['role', 'get', name, '-w', 'json'])).perm;
    assert.deepEqual(await readRole('ours'), await readRole('theirs'));
    const { code, stdout } = await run('role', 'get', 'ours');
    assert.deepEqual([code, stdout.includes('ours'), stdout.includes('theirs')], [0, true, false]);
    assert.deepEqual([(await run('role', 'get', 'none')).code, (await run('user', 'get', 'none')).code], [1, 1]);
  });

  it('gives no good news about the members without a quorum @slow', async () => {
    const three = await startEtcd({ members: 3 });
    try {
      await Promise.all(three.members.slice(1).map(member => member.kill()));
      for (const line of ['member list', 'alarm list', 'endpoint health']) {
        const { code, stderr } = await run(...line.split(' '), `--endpoints=${three.endpoints[0]}`);
        assert.ok(code !== 0, `${line}: ${stderr}`);
      }
    } finally {
      await three.stop();
    }
  });

  it('deletes exactly the keys that etcdctl deletes', async () => {
    const cases = [['pods'], ['pods', '--prefix'], ['cm web'], ['x\\y'], ['no/a'], ['app/1', '--prefix', '--prev-kv']];
    for (const words of [...cases, ['\\x61'], ['app', '--prefix=false']]) {
      await fill();
      const theirs = await etcd.etcdctl(['del', ...words]);
      const expected = await readAll();
      await fill();
      const { code, stdout } = await run('del', '-y', ...words);
      assert.deepEqual([code, await readAll()], [0, expected], words.join(' '));
      if (words.includes('--prev-kv')) {
        assert.deepEqual(stdout.split('\n').slice(1), theirs.split('\n').slice(1));
      }
    }
  });

  it('refuses by name what it does not do, and changes nothing', async () => {
    await fill();
    const before = await readAll();
    const refusals = {
      'del a z -y': /^etcdscope does not delete a range of keys\.\nUse: etcdscope get a --range-end z -o name \| /,
      'del --from-key a -y': /^etcdscope does not delete a range/,
      'del pods -n shop --prefix -y': /\nUse: etcdscope delete pods -n shop --prefix -y\n$/,
      'del a --prefix --confirm --dry-run -y': /^--confirm has no value/,
      'del a -y --password --dry-run': /^--password has no value/,
      'dell a -y': /\n {2}etcdscope del a -y\n$/,
      'get a --prefx --endpoints http://root:secret@host:1': /--endpoints http:\/\/root:PASSWORD@host:1\n$/,
      'search ^a --regex': /^--regex cannot be combined with --in keys/,
      'role grant-permission r read a --prefix false -y': /^Nothing was changed: give a role/,
      'role grant-permission r read a --prefix --from-key -y': /^Nothing was changed: give a role/,
      txn: /^etcdscope does not run transactions with txn\. .*--if-revision.*--if-absent.*--atomic\.\n$/,
      'watch -i': /^etcdscope does not have the interactive mode/,
      'watch a -- echo': /^etcdscope does not run a command/,
      'set a secret --user root:secret': /\nUse: etcdscope put a VALUE --user root:PASSWORD\n$/,
      'user add bob:secret -y': /\nUse: etcdscope user add bob -y\n$/,
      'get a --prefx --pasword secret': /^Unknown option '--prefx'(?!.*secret)/s,
      'get a --prefx --limit 2':
        /^Unknown option '--prefx'\. Did you mean this\?\n {2}etcdscope get a --prefix --limit 2\n$/,
      'get a --prefix -o yaml': /^-o yaml cannot be combined with --prefix\.\n$/,
    };
    for (const [line, expected] of Object.entries(refusals)) {
      const { code, stdout, stderr } = await run(...line.split(' '));
      assert.deepEqual([code, stdout], [2, ''], line);
      assert.match(stderr, expected);
    }
    assert.equal(await readAll(), before);
  });

  it('writes with one line, and keeps a lease until it is told otherwise', async () => {
    const id = (await run('lease', 'grant', '600', '-y')).stdout.split(' ')[1] ?? '';
    assert.match(await etcd.etcdctl(['lease', 'timetolive', id]), /granted with TTL\(600s\)/);
    const created = await run('put', '/new', 'one', `--lease=${id}`, '-y');
    const { header } = await readRecord('/new');
    assert.deepEqual([created.stdout, created.stderr], [`Created /new (revision ${header.revision})\n`, '']);

    const updated = await run('put', '/new', 'two', '--ignore-lease', '--prev-kv', '-y');
    assert.equal(updated.stdout, `Updated /new (revision ${header.revision + 1})\n/new\none\n`);
    assert.equal(updated.stderr, 'The key keeps its lease and is deleted when it expires.\n');
    assert.match((await run('lease', 'timetolive', id, '--keys')).stdout, /has 1 key\.\n.*\/new\n/s);
    assert.equal((await run('put', '/none', 'x', '--ignore-lease', '-y')).code, 1);

    await run('lease', 'revoke', id, '-y');
    assert.equal(await etcd.etcdctl(['get', '/new']), '');
  });

  it('keeps a lease alive until it is stopped, and fails when the lease ends', async () => {
    const id = (await etcd.etcdctl(['lease', 'grant', '5'])).split(' ')[1] ?? '';
    const child = startCommandLine(['lease', 'keep-alive', id, '-y'], variables());
    const result = ended(child);
    await once(child.stderr, 'data');
    const readLeft = async () =>
      Number(/remaining\((-?\d+)s\)/.exec(await etcd.etcdctl(['lease', 'timetolive', id]))?.[1]);
    let lowest = await readLeft();
    await eventually('a second renewal', async () => {
      const left = await readLeft();
      lowest = Math.min(lowest, left);
      return left > lowest;
    });
    await etcd.etcdctl(['lease', 'revoke', id]);
    const { code, stdout } = await result;
    assert.deepEqual([code, stdout], [2, `✕ Lease ${id} has expired, or was revoked.\n`]);
  });

  it('watches from the revision and in the range that etcdctl would', async () => {
    const first = (await readRecord('a')).header.revision + 1;
    for (const key of ['w1', 'w5', 'w2', 'w1']) {
      await etcd.etcdctl(['put', key, 'new']);
    }
    const { stdout } = await run('watch', 'w1', 'w5', `--rev=${first}`, '--prev-kv', '-w', 'json', '--limit=3');
    const events = stdout
      .trim()
      .split('\n')
      .map(line => JSON.parse(line));
    assert.deepEqual(
      events.map(({ key, revision }) => [key, revision - first]),
      [
        ['w1', 0],
        ['w2', 2],
        ['w1', 3],
      ],
    );
  });
});
