import assert from 'node:assert/strict';
import { cp, open, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { bytesFromText } from '#core/base/bytes';
import { hasCode } from '#core/base/errors';
import { readDataDirectory } from '#core/diagnosis/internal/files/dataDirectory';
import { runCommandLine } from '#test/support/commandLine';
import { withoutPagesOf } from '#test/support/etcd/damagedFiles';
import { fillLogFile } from '#test/support/etcd/fillLogFile';
import { type ServiceNodes, startServiceNodes } from '#test/support/etcd/serviceNodes';
import { type StartedEtcd, withEtcd } from '#test/support/etcd/withEtcd';
import { eventually } from '#test/support/eventually';
import { run } from '#test/support/processes';
import { skip } from '#test/support/skip';

describe('the verdict on a data directory @newEtcd @slow', function () {
  this.timeout(180_000);
  let cluster: ServiceNodes;
  const data = (name: string) => join(cluster.folder, name, 'data');

  before(async function () {
    if (process.platform !== 'linux') {
      skip(this, 'the nodes are shell scripts for Linux');
    }
    cluster = await startServiceNodes(3, { 'snapshot-count': '10' });
    const [first, second, third] = cluster.nodes;
    await first.shell('for n in $(seq 25); do printf "%2000s" value | etcdctl put /app/$n; done');
    await third.shell('systemctl stop etcd');
    const remove = `etcdctl member remove "$(etcdctl member list | grep -F ${third.peerUrl} | cut -d, -f1)"`;
    await eventually('the removal', () => first.shell(remove).then(Boolean, () => false));
    await cluster.untilHealthy(2);
    await second.shell('systemctl stop etcd');
    await first.shell('systemctl stop etcd');
  });
  after(() => cluster?.stop());

  async function problemsOf(...paths: readonly string[]) {
    const { code, stdout } = await runCommandLine(['diagnose', ...paths, '-o', 'json']);
    const { causes, dataDirectories } = JSON.parse(stdout);
    assert.equal(code, Math.min(1, causes.length));
    return [
      ...dataDirectories.map((each: { problem: string }) => each.problem),
      ...causes.map((each: { id: string }) => each.id),
    ];
  }

  /** Returns a copy of the first member's directory, after a change. */
  async function changed(name: string, change: (member: string) => Promise<unknown>): Promise<string> {
    const copy = join(cluster.folder, '..', name);
    await cp(data('m1'), copy, { recursive: true, filter: path => !path.endsWith('.tmp') });
    await change(join(copy, 'member'));
    return copy;
  }

  it('says whose it is, which release it needs, and that etcd starts, also as the status of a snapshot', async () => {
    const { code, stdout } = await runCommandLine(['snapshot', 'status', data('m1')]);
    assert.equal(code, 0);
    assert.match(
      stdout,
      /etcd starts with these files.*Database: 26 keys.*Write-ahead log: intact.*Member m1, ID .* It needs etcd 3\.\d/s,
    );
  });

  it('finds the newest copy, and the member that the others have removed, also in an archive', async () => {
    const archive = join(cluster.folder, '..', 'all.tar.gz');
    await run('tar', ['-czf', archive, '--exclude=*.tmp', '-C', cluster.folder, 'm1/data', 'm3/data']);
    assert.deepEqual(await problemsOf(data('m3')), [null]);
    assert.deepEqual(await problemsOf(archive), [null, 'removed', 'member-removed']);
    assert.match(
      (await runCommandLine(['diagnose', data('m1'), data('m3')])).stdout,
      /No other copy is newer.*The copy in \S+m1\/data is newer/s,
    );
  });

  it('compares the database with the log', async () => {
    const without = (path: string) =>
      changed(path.replace('/', '-'), member => rm(join(member, path), { recursive: true }));
    assert.deepEqual(await problemsOf(await without('snap/db')), ['databaseBehind', 'db-not-recoverable']);
    assert.deepEqual(await problemsOf(await without('wal')), ['logMissing', 'raft-log-lost']);
  });

  it('finds a corrupted database and a corrupted log', async () => {
    const edited = async (path: string, edit: (bytes: Buffer) => Buffer) => writeFile(path, edit(await readFile(path)));
    const database = await changed('pages', member =>
      edited(join(member, 'snap/db'), bytes => withoutPagesOf('/app/12', bytes)),
    );
    assert.deepEqual(await problemsOf(database), ['databaseDamaged', 'db-damaged']);
    const log = await changed('record', async member => {
      const [name = ''] = await readdir(join(member, 'wal'));
      await edited(join(member, 'wal', name), bytes =>
        bytes.fill('b', bytes.indexOf('/app/12'), bytes.indexOf('/app/12') + 1),
      );
    });
    assert.deepEqual(await problemsOf(log), ['logDamaged', 'wal-damaged']);
  });

  it('is never "corrupted" for a member that is writing', () =>
    withEtcd({}, async started =>
      assert.deepEqual(await problemsDuringWrites(started, { reads: 5, valueBytes: 50_000 }), [undefined]),
    ));

  it('names a fault in an earlier file of the log although the member is writing', () =>
    withEtcd({}, async started => {
      await fillLogFile(started.etcd.endpoints[0] ?? '');
      const folder = join(started.etcd.members[0]?.dataDirectory ?? '', 'member', 'wal');
      const first = await open(join(folder, '0000000000000000-0000000000000000.wal'), 'r+');
      await first.write('b', 500_000).finally(() => first.close());
      // The read of the database can fail first.
      await eventually('the verdict', async () =>
        assert.deepEqual(await problemsDuringWrites(started, { reads: 1, valueBytes: 100 }), ['logDamaged']),
      );
    }));

  it('rebuilds first if all members have the same damage', () =>
    withEtcd({ members: 3 }, async ({ etcd: cluster }) => {
      await cluster.etcdctl(['put', 'a', 'b']);
      // A defragmentation writes the pending batch to the file.
      await cluster.etcdctl(['defrag', '--cluster']);
      const copies: string[] = [];
      for (const [index, member] of cluster.members.entries()) {
        await member.kill();
        copies.push(join(dirname(member.dataDirectory), 'copies', 'abc'.charAt(index)));
        await cp(join(member.dataDirectory, 'member/snap'), join(copies.at(-1) ?? '', 'member/snap'), {
          recursive: true,
        });
      }
      const { members, causes } = JSON.parse((await runCommandLine(['diagnose', ...copies, '-o', 'json'])).stdout);
      assert.equal(members.length, 3);
      assert.match(causes[0].commands.join('\n'), /snapshot rebuild rebuilt\.db(?: --from \S+){3}/);
      assert.doesNotMatch(JSON.stringify(causes), /newer data|member remove/);
    }));

  it('does not call a log lost that can be in a separate folder', async () => {
    const folder = await changed('separate', member => rm(join(member, 'wal'), { recursive: true }));
    const { causes } = JSON.parse((await runCommandLine(['diagnose', folder, '-o', 'json'])).stdout);
    assert.equal(causes[0].certainty, 'likely');
    assert.match((await runCommandLine(['diagnose', folder])).stdout, /has no write-ahead log.*nothing\s+below/s);
    await writeFile(join(folder, 'etcd.env'), 'ETCD_NAME=m1\nETCD_DATA_DIR=/var/lib/etcd\nETCD_WAL_DIR=/mnt/wal\n');
    assert.deepEqual(await problemsOf(folder), ['logMissing']);
  });
});

/** Returns the different verdicts of reads beside writes. Large values make each read slower than the one before it. */
async function problemsDuringWrites(
  started: StartedEtcd,
  { reads, valueBytes }: Record<'reads' | 'valueBytes', number>,
): Promise<readonly unknown[]> {
  const store = await started.open();
  const member = join(started.etcd.members[0]?.dataDirectory ?? '', 'member');
  let isReading = true;
  const write = async () => {
    for (let count = 0; isReading && count < 2000; count++) {
      await store.put(bytesFromText(`/app/${count % 50}`), Buffer.alloc(valueBytes));
    }
  };
  const writing = write();
  const problems = new Set<unknown>();
  for (let count = 0; count < reads; count++) {
    const found = await readDataDirectory('m1', member, {}).catch(error => {
      assert.ok(hasCode(error, 'snapshot.changed'), error);
    });
    problems.add(found?.problem);
  }
  isReading = false;
  await writing;
  return [...problems];
}
