import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { cp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { bytesFromText as bytes } from '#core/base/bytes';
import { openEtcd } from '#core/etcd/openEtcd';
import { describeSnapshot, openSnapshot } from '#core/snapshot/openSnapshot';
import { runCommandLine } from '#test/support/commandLine';
import { withoutPagesOf } from '#test/support/etcd/damagedFiles';
import {
  assertWorks,
  type DeadMember,
  type Keyspace,
  keysOf,
  recordDeadMember,
  withRestored,
} from '#test/support/etcd/deadMember';
import {
  etcdVersionUnderTest,
  fillQuota,
  findEtcd,
  isEtcdUnderTest,
  rejectsWith,
  restoreSnapshot,
  startEtcd,
  withEtcd,
} from '#test/support/etcd/index';
import { postJson } from '#test/support/etcd/randomRequests';
import { RegistryRequests } from '#test/support/etcd/registryRequests';
import { seededRandom } from '#test/support/seededRandom';
import { temporaryFolder } from '#test/support/temporaryFolder';

describe('a rebuilt snapshot @newEtcd', function () {
  this.timeout(180_000);
  let folder: string;
  let member: DeadMember;
  let files = 0;
  const newPath = (ending = '') => join(folder, `${files++}${ending}`);

  before(async () => {
    folder = temporaryFolder();
    member = await recordDeadMember(newPath(), { requests: 'random', count: 80 });
  });

  const rebuild = async (sources: readonly string[], ...options: readonly string[]) => {
    const path = newPath('.db');
    const { code, stdout, stderr } = await runCommandLine([
      'snapshot',
      'rebuild',
      path,
      ...sources.map(source => `--from=${source}`),
      ...options,
    ]);
    return { path, code, text: stdout + stderr };
  };
  const certain = async (sources: readonly string[], ...options: readonly string[]) => {
    const { path, code, text } = await rebuild(sources, ...options);
    assert.equal(code, 0, text);
    return path;
  };
  const refused = async (expected: RegExp, sources: readonly string[], ...options: readonly string[]) => {
    const { path, code, text } = await rebuild(sources, ...options);
    assert.match(text, expected);
    assert.deepEqual(
      [code, existsSync(path), (await readdir(folder)).filter(name => name.endsWith('.part'))],
      [2, false, []],
    );
  };
  const keysIn = async (path: string, revision?: number): Promise<Keyspace> => {
    const store = await openSnapshot(path);
    return keysOf(store, revision).finally(() => store.close());
  };
  const copyOf = async (directory: string, ...removed: readonly string[]) => {
    const copy = newPath();
    await cp(directory, copy, { recursive: true, filter: name => !name.endsWith('.tmp') });
    await Promise.all(removed.map(name => rm(join(copy, 'member', name), { recursive: true })));
    return copy;
  };
  const changeDatabase = async (directory: string, change: (database: Buffer) => Buffer) => {
    const path = join(directory, 'member/snap/db');
    await writeFile(path, change(await readFile(path)));
  };
  /** Returns the data directory of a member that has done some work, and was then stopped. */
  const directoryAfter = async (work: Parameters<typeof withEtcd>[1], options: Parameters<typeof withEtcd>[0] = {}) => {
    const dataDirectory = newPath();
    await withEtcd({ ...options, dataDirectory }, work);
    return dataDirectory;
  };

  it('has every key of an intact member, is private, and leaves its sources as they are', async () => {
    const digestOf = async () => {
      const hash = createHash('sha256');
      for (const name of (await readdir(member.directory, { recursive: true })).sort()) {
        hash.update(name).update(await readFile(join(member.directory, name)).catch(() => ''));
      }
      return hash.digest('hex');
    };
    const before = await digestOf();
    const path = await certain([member.directory]);
    assert.equal(await digestOf(), before);
    assert.equal((await stat(path)).mode & 0o777, 0o600);
    await assertWorks(path, member.revision, member.keysAt(member.revision));
    // This runs bbolt's check of all pages.
    const { etcdutl, etcdctl } = await findEtcd(etcdVersionUnderTest());
    await promisify(execFile)(etcdutl ?? etcdctl, ['snapshot', 'status', path], { env: { ETCDCTL_API: '3' } });
    const compacted = Number((await describeSnapshot(path)).finishedCompactRevision);
    assert.ok(compacted > member.backupRevisions[1] && compacted < member.revision);
    await withRestored(path, async ({ endpoints }) => {
      const store = await openEtcd({ endpoints });
      try {
        assert.deepEqual(await keysOf(store, compacted), member.keysAt(compacted));
        await rejectsWith(keysOf(store, compacted - 1), 'revision.compacted');
      } finally {
        store.close();
      }
    });
  });

  it('needs no database if the log begins with its first entry @slow', async () => {
    const path = await certain([await copyOf(member.directory, 'snap')]);
    await assertWorks(path, member.revision, member.keysAt(member.revision));
    assert.deepEqual(
      (await describeSnapshot(path)).members.map(({ name }) => name),
      ['member1'],
    );
  });

  it('has the keys of 20 random revisions @slow', async () => {
    const random = seededRandom(55);
    for (let round = 0; round < 20; round++) {
      const revision = 2 + random.below(member.revision - 1);
      await assertWorks(await certain([member.directory], `--at=${revision}`), revision, member.keysAt(revision));
    }
  });

  it('continues a backup with a log that lacks its beginning, and names a gap between them @slow', async () => {
    const purged = await recordDeadMember(newPath(), { requests: 'registry', isPurged: true, count: 80 });
    const log = await copyOf(purged.directory, 'snap');
    const [old, next] = purged.backupRevisions;
    const { path, code, text } = await rebuild([log, purged.newBackup], `--at=${next + 20}`);
    assert.equal(code, 0, text);
    assert.match(
      text,
      new RegExp(`Later writes in the revisions ${next + 21} to ${purged.revision}[\\s\\S]*etcdscope restore`),
    );
    await assertWorks(path, next + 20, purged.keysAt(next + 20));

    const short = await rebuild([log, purged.oldBackup]);
    assert.match(short.text, new RegExp(`✕ The writes after revision ${old} are missing: the log does not continue`));
    assert.deepEqual([short.code, await keysIn(short.path)], [1, purged.keysAt(old)]);
    await refused(
      /The sources end at revision \d+\. The log does not continue/,
      [log, purged.oldBackup],
      `--at=${next}`,
    );
    await refused(/The log lacks its beginning, and no database is readable/, [log]);
    const database = await copyOf(purged.directory, 'wal');
    await refused(/No source has the changes from revision/, [database, purged.oldBackup], `--at=${old + 5}`);
  });

  it('is smaller on request, and keeps its revision @slow', async () => {
    const all = member.keysAt(member.revision);
    const withoutHistory = await certain([member.directory], '--without-history');
    await assertWorks(withoutHistory, member.revision, all);
    await rejectsWith(keysIn(withoutHistory, member.revision - 1), 'revision.compacted');
    const smallest = await certain([member.directory], '--without=/registry/', '--without=/last');
    await assertWorks(smallest, member.revision, new Map([...all].filter(([key]) => key.startsWith('/random/'))));
    assert.ok((await stat(smallest)).size < (await stat(withoutHistory)).size / 2);
    assert.match((await rebuild([member.directory], '--without=/typo')).text, /Nothing was left out for '\/typo'/);
    await refused(/at least one byte/, [member.directory], '--without=');
  });

  it('returns a key of an older backup only on request if it may have been deleted @slow', async () => {
    const backup = newPath('.db');
    const directory = await directoryAfter(async ({ etcd, open }) => {
      const store = await open();
      for (let index = 0; index < 40; index++) {
        await store.put(bytes(`/binding/${index}`), bytes(`[${index}]`.repeat(100)));
      }
      await etcd.etcdctl(['snapshot', 'save', backup]);
      await etcd.etcdctl(['del', '/binding/20']);
      await etcd.etcdctl(['del', '/binding/2']);
      const { revision } = await store.put(bytes('/new'), bytes('value'));
      await etcd.etcdctl(['compact', '--physical', String(revision)]);
      await etcd.etcdctl(['defrag']);
    });
    const damaged = await copyOf(directory, 'wal');
    await changeDatabase(damaged, database => withoutPagesOf('[21][21]', database));
    const { path, code, text } = await rebuild([damaged, backup]);
    assert.match(text, /✕ Left out because they may have been deleted[\s\S]*\/binding\/21/);
    const keys = await keysIn(path);
    assert.deepEqual(
      [code, ...['/binding/2', '/binding/20', '/binding/21', '/binding/39', '/new'].map(key => keys.has(key))],
      [1, false, false, false, true, true],
    );
    const asked = await keysIn((await rebuild([damaged, backup], '--include=/binding/')).path);
    assert.deepEqual(
      [asked.has('/binding/2'), asked.has('/binding/21')],
      [false, true],
      'The database shows that the first one is gone.',
    );
    // The log shows which of them was deleted.
    await cp(join(directory, 'member/wal'), join(damaged, 'member/wal'), { recursive: true });
    assert.deepEqual(await keysIn(await certain([damaged, backup])), await keysIn(await certain([directory])));
  });

  it('takes a changed value from the log, and says so @slow', async () => {
    const directory = await directoryAfter(
      async ({ open }) => void (await (await open()).put(bytes('/a'), bytes('the right value'))),
    );
    await changeDatabase(directory, database =>
      Buffer.from(database.toString('latin1').replaceAll('the right', 'the wrong'), 'latin1'),
    );
    const { path, code, text } = await rebuild([directory]);
    assert.match(text, /Different in two files: 1 key[\s\S]*\/a/);
    assert.deepEqual([code, (await keysIn(path)).get('/a')], [1, `2 2 1 0 ${btoa('the right value')}`]);
    assert.match(
      (await rebuild([await copyOf(directory, 'wal')])).text,
      /a changed byte would not show in the values of 1 key/,
    );
  });

  it('refuses a different cluster, a different history, and to replace a file @slow', async () => {
    const write =
      (value: string): Parameters<typeof withEtcd>[1] =>
      async ({ open }) => {
        const store = await open();
        for (let index = 0; index < 30; index++) {
          await store.put(bytes(`/${value}/${index}`), bytes(value));
        }
      };
    const other = await directoryAfter(write('other'));
    await refused(/different clusters/, [member.directory, other]);
    await refused(/different clusters/, [await copyOf(other, 'snap'), member.newBackup]);
    // Both have the same members.
    const twins = [];
    for (const name of ['left', 'right']) {
      const dataDirectory = await restoreSnapshot(member.oldBackup, { into: newPath() });
      await withEtcd({ dataDirectory }, write(name));
      twins.push(dataDirectory);
    }
    await refused(/different writes at the same revisions/, twins);
    await refused(/different writes at the same revisions/, await Promise.all(twins.map(twin => copyOf(twin, 'wal'))));
    for (const [path, expected, ...options] of [
      [member.oldBackup, /already exists/],
      [join(member.directory, 'member/snap/db'), /Nothing was written/, '--overwrite'],
      [join(member.directory, 'member/wal/new.db'), /must stay unchanged/],
    ] as const) {
      const { code, stderr } = await runCommandLine([
        'snapshot',
        'rebuild',
        path,
        '--from',
        member.directory,
        ...options,
      ]);
      assert.match(stderr, expected);
      assert.equal(code, 2);
    }
  });

  it('continues the snapshot that a cluster was restored from, and refuses the history that it left @slow', async () => {
    const dataDirectory = await restoreSnapshot(member.oldBackup, { into: newPath() });
    await withEtcd({ dataDirectory }, async ({ etcd }) => {
      await etcd.etcdctl(['del', '--prefix', '/random/']);
      await etcd.etcdctl(['put', '/after', 'the restore']);
    });
    const keys = await keysIn(await certain([dataDirectory, member.oldBackup]));
    const assumed = await rebuild([await copyOf(dataDirectory, 'snap'), member.oldBackup]);
    assert.match(assumed.text, /▲ The cluster is assumed to have been restored from[\s\S]*Certain: 0\./);
    assert.deepEqual([assumed.code, await keysIn(assumed.path), keys.has('/after')], [1, keys, true]);
    await refused(/different writes/, [dataDirectory, member.newBackup]);
    await refused(/Give only the snapshot that was restored/, [
      await copyOf(dataDirectory, 'snap'),
      member.newBackup,
      member.oldBackup,
    ]);
    if (isEtcdUnderTest({ since: '3.5' })) {
      const flags = ['--bump-revision=1000000000', '--mark-compacted'];
      const raised = await restoreSnapshot(member.oldBackup, { into: newPath(), flags });
      await withEtcd({ dataDirectory: raised }, async ({ etcd }) => {
        // The leases of the snapshot can expire before an API server is back, and those with keys take a revision.
        const { leases = [] } = (await postJson(etcd.endpoints[0] ?? '', 'lease/leases', {})) as {
          leases?: { ID: string }[];
        };
        for (const { ID } of leases) {
          await postJson(etcd.endpoints[0] ?? '', 'lease/revoke', { ID });
        }
        const requests = new RegistryRequests(seededRandom(3));
        for (let sent = 0; sent < 40; sent++) {
          await requests.send(etcd.endpoints[0] ?? '');
        }
      });
      // The requests of Kubernetes show by how much the revisions were raised.
      const fromLog = await rebuild([await copyOf(raised, 'snap'), member.oldBackup]);
      assert.equal(fromLog.code, 1, fromLog.text);
      assert.deepEqual(await keysIn(fromLog.path), await keysIn(await certain([raised, member.oldBackup])));
      await refused(/different writes/, [raised, member.newBackup]);
    }
  });

  it('reads on after a lost page of the log, and names the keys that it cannot place @slow', async () => {
    const backup = newPath('.db');
    const directory = await directoryAfter(async ({ etcd, open }) => {
      const store = await open();
      await postJson(etcd.endpoints[0] ?? '', 'lease/grant', { ID: 7, TTL: 600 });
      for (let index = 0; index < 90; index++) {
        if (index === 30) {
          await postJson(etcd.endpoints[0] ?? '', 'lease/revoke', { ID: 7 });
        }
        await store.put(bytes(`/key/${index}`), bytes(`[${index}]`.repeat(100)));
        if (index === 60) {
          await etcd.etcdctl(['snapshot', 'save', backup]);
        }
      }
    });
    const log = await copyOf(directory, 'snap');
    const file = join(log, 'member/wal/0000000000000000-0000000000000000.wal');
    await writeFile(file, withoutPagesOf('[30][30]', withoutPagesOf('[29][29]', await readFile(file))));
    const { code, text } = await rebuild([log]);
    assert.match(text, /✕ The writes after revision \d+ are missing[\s\S]*\/key\/4\d/);
    assert.equal(code, 1);
    const second = await copyOf(directory, 'snap');
    const secondFile = file.replace(log, second);
    await writeFile(secondFile, withoutPagesOf('[70][70]', await readFile(secondFile)));
    for (const sources of [
      [log, second],
      [second, log],
    ]) {
      await certain(sources, '--at=90');
    }
    const before = await keysIn(await certain([directory]));
    const path = await certain([log, backup]);
    assert.deepEqual([await keysIn(path), (await describeSnapshot(path)).leases], [before, []]);
  });

  it('is as etcd for a read before a compaction, and for a lease that is too long @slow', async () => {
    const directory = await directoryAfter(async ({ etcd }) => {
      const send = (path: string, body: object) => postJson(etcd.endpoints[0] ?? '', path, body);
      for (const key of ['/a', '/b', '/c']) {
        await send('kv/txn', {
          success: [{ request_put: { key: btoa(key) } }, { request_range: { key: btoa(key), revision: 1 } }],
        });
      }
      await send('kv/compaction', { revision: 2, physical: true });
      await send('lease/grant', { ID: 10, TTL: '9000000001' });
      await send('kv/put', { key: btoa('/refused'), lease: 10 });
    });
    assert.deepEqual(
      await keysIn(await certain([await copyOf(directory, 'snap')])),
      await keysIn(await certain([directory])),
    );
  });

  it('keeps leases, and clears an alarm @slow', async () => {
    let lease = '';
    const directory = await directoryAfter(
      async ({ etcd, open }) => {
        lease = String((await postJson(etcd.endpoints[0] ?? '', 'lease/grant', { TTL: 777 })).ID);
        await postJson(etcd.endpoints[0] ?? '', 'kv/put', { key: btoa('/leased'), lease });
        await fillQuota(await open());
      },
      { quota: 1024 * 1024 },
    );
    for (const source of [directory, await copyOf(directory, 'snap')]) {
      await withRestored(await certain([source]), async etcd => {
        const { grantedTTL, keys } = await postJson(etcd.endpoints[0] ?? '', 'lease/timetolive', {
          ID: lease,
          keys: true,
        });
        assert.deepEqual([grantedTTL, keys, await etcd.etcdctl(['alarm', 'list'])], ['777', [btoa('/leased')], '']);
      });
    }
  });

  it('replays users and roles, and omits a write that was denied @slow', async () => {
    const backup = newPath('.db');
    const auth = {
      rootPassword: 'secret',
      users: [{ name: 'app', password: 'app', permissions: [{ prefix: '/app/', type: 'readwrite' }] }],
    } as const;
    const directory = await directoryAfter(
      async ({ etcd, open }) => {
        await etcd.etcdctl(['snapshot', 'save', backup]);
        for (const command of [
          'role add late',
          'role grant-permission late read /late',
          'role grant-permission late readwrite /b /c',
          'role revoke-permission late /late',
          'user grant-role app late',
          'role grant-permission late readwrite /b /d',
          'role grant-permission late read /b /d',
          'role add gone',
          'user grant-role app gone',
          'role delete gone',
        ]) {
          await etcd.etcdctl(command.split(' '));
        }
        const store = await open({ auth: { username: 'app', password: 'app' } });
        await store.put(bytes('/app/a'), bytes('permitted'));
        await rejectsWith(store.put(bytes('/denied'), bytes('denied')), 'auth.permissionDenied');
        await store.put(bytes('/b1'), bytes('permitted'));
      },
      { auth },
    );
    const whole = await certain([directory]);
    const replayed = await rebuild([await copyOf(directory, 'snap'), backup]);
    assert.deepEqual([replayed.code, await keysIn(replayed.path)], [0, await keysIn(whole)]);
    const accessIn = (path: string) =>
      withRestored(path, async etcd => {
        const answers = [];
        for (const command of ['user get app', 'role get late', 'role list', 'get /b1']) {
          answers.push(await etcd.etcdctl(['--user=root:secret', ...command.split(' ')]));
        }
        await assert.rejects(etcd.etcdctl(['get', '/b1']));
        return [...answers, (await describeSnapshot(path)).authRevision];
      });
    assert.deepEqual(await accessIn(replayed.path), await accessIn(whole));
    await changeDatabase(directory, database =>
      Buffer.from(database.toString('latin1').replaceAll('/app0', '/zpp0'), 'latin1'),
    );
    assert.match((await rebuild([directory])).text, /▲ The sources have different users or roles/);
    const plan = await runCommandLine(['snapshot', 'restore-plan', whole, '--system=systemd']);
    assert.match(plan.stdout, /Authentication Is On[\s\S]*ETCDCTL_USER/);
  });

  it('leaves out a write that no majority had, and combines what two members have left @slow', async () => {
    const etcd = await startEtcd({ members: 3 });
    try {
      const statuses = await Promise.all(etcd.endpoints.map(endpoint => postJson(endpoint, 'maintenance/status', {})));
      const at = statuses.findIndex(({ header, leader }) => (header as { member_id: string }).member_id === leader);
      const leader = etcd.members[at];
      const follower = etcd.members[(at + 1) % 3];
      assert.ok(leader && follower);
      const put = (key: string, value: string) =>
        postJson(leader.endpoint, 'kv/put', { key: btoa(key), value: btoa(value) });
      for (let index = 0; index < 40; index++) {
        await put(`/key/${index}`, `[${index}]`.repeat(100));
      }
      await etcd.etcdctl(['defrag']);
      await Promise.all(etcd.members.filter(each => each !== leader).map(each => each.kill()));
      await put('/uncommitted', 'value');
      await leader.kill();
      const { path, code, text } = await rebuild([leader.dataDirectory]);
      assert.match(text, /may not have been committed[\s\S]*\/uncommitted/);
      const keys = await keysIn(path);
      assert.deepEqual([code, keys.size], [1, 40]);
      const logs = await Promise.all(
        etcd.members.filter(each => each !== leader).map(each => copyOf(each.dataDirectory, 'snap')),
      );
      assert.deepEqual(await keysIn(await certain(logs)), keys);
      assert.deepEqual(await keysIn(await certain([leader.dataDirectory, ...logs])), keys);
      const one = await copyOf(leader.dataDirectory, 'wal');
      const two = await copyOf(follower.dataDirectory, 'wal');
      await changeDatabase(one, database => withoutPagesOf('[1][1]', database));
      await changeDatabase(two, database => withoutPagesOf('[25][25]', database));
      assert.match((await rebuild([one])).text, /✕ Keys can be lost: no source has the revisions 2–/);
      const both = await rebuild([one, two]);
      assert.match(both.text, /Certain: 40\./);
      assert.deepEqual(await keysIn(both.path), keys);
    } finally {
      await etcd.stop();
    }
  });

  it('is what the plan for a data directory begins with, at a raised revision', async () => {
    for (const given of [member.directory, join(member.directory, 'member/snap/db')]) {
      const { stdout } = await runCommandLine(['snapshot', 'restore-plan', given, '--system=k3s', '-o', 'json']);
      const [rebuilding, ...later] = JSON.parse(stdout).sections.flatMap(({ commands = [] }) => commands);
      const words = rebuilding.split('\netcdscope ')[1].split(' ');
      assert.equal((await runCommandLine(words)).code, 0);
      assert.deepEqual(await keysIn(words[2]), member.keysAt(member.revision));
      assert.ok((await describeSnapshot(words[2])).status.revision > 1_000_000_000n);
      assert.ok(later.some((command: string) => command.includes(words[2])));
      await rm(words[2]);
    }
  });

  it('takes the backup that was given beside a log into its plan', async () => {
    const backup = member.newBackup;
    const given = ['--wal', member.directory, '--snapshot', backup];
    const { stdout, stderr } = await runCommandLine(['snapshot', 'restore-plan', ...given, '--system=k3s']);
    assert.ok(/snapshot rebuild .*/.exec(stdout)?.[0].includes(` --from ${backup} `), stdout + stderr);
  });
});
