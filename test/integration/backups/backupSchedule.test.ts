import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, readdir, readFile, rename, rm, stat, writeFile } from 'node:fs/promises';
import { delimiter, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { parse } from 'yaml';
import { systemdFiles } from '#capabilities/backups/schedule/backupFiles';
import { type BackupPlan, schedules } from '#capabilities/backups/schedule/backupScript';
import { cronJobFiles } from '#capabilities/backups/schedule/cronJob';
import { presentItems } from '#core/base/collections';
import { shellWord } from '#core/base/shellQuoting';
import { openSnapshot } from '#core/snapshot/openSnapshot';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { skip } from '#test/support/skip';
import { temporaryFolder } from '#test/support/temporaryFolder';

const run = promisify(execFile);

/** Older backups, and a snapshot that somebody saved and named. */
const earlier = ['etcd-20200101T023000Z.db', 'etcd-20210101T023000Z.db', 'etcd-before-upgrade.db'];

describe('scheduled backups of a real etcd @oldEtcd', function () {
  this.timeout(120_000);
  let etcd: RunningEtcd;
  let folder: string;
  let backups: string;

  before(async function () {
    if (process.platform !== 'linux') {
      skip(this, 'the scripts are for Linux, like the clusters that they run on');
    }
    folder = temporaryFolder();
    etcd = await startEtcd({ tls: 'mutual' });
    await etcd.etcdctl(['put', 'key', 'value '.repeat(100)]);
  });
  after(async () => {
    await etcd?.stop();
  });
  beforeEach(async () => {
    backups = await mkdtemp(join(folder, "backups 'of' $HOME-"));
    await Promise.all(earlier.map(name => writeFile(join(backups, name), 'a snapshot')));
  });

  const listed = async () => (await readdir(backups)).filter(name => !name.startsWith('.')).sort();

  async function writeCertificates(certificates = etcd.certificates) {
    const directory = join(folder, "it's $(reboot)");
    assert.ok(certificates);
    await mkdir(directory, { recursive: true });
    const write = async (name: string, text: string) => {
      await writeFile(join(directory, name), text);
      return join(directory, name);
    };
    return {
      caFile: await write('ca.crt', certificates.ca),
      certificateFile: await write('client.crt', certificates.client.certificate),
      keyFile: await write('client.key', certificates.client.key),
    };
  }

  /** Runs the script with an environment as small as that of cron. */
  async function runScript(given?: BackupPlan['connection'], tools?: string): Promise<string> {
    const connection = given ?? { name: 'test', endpoints: etcd.endpoints, tls: await writeCertificates() };
    const [script] = systemdFiles({ connection, schedule: { ...schedules.daily, keep: 2 } });
    assert.ok(script);
    const file = join(folder, 'etcd-backup');
    const text = script.text
      .replace(/^folder=.*$/m, () => `folder=${shellWord(backups)}`)
      .replace(/^tokens=.*$/m, () => `tokens=${shellWord(`${backups}-tokens`)}`)
      .replace(/^(copy_\w+)\(\) \{$/gm, (line, name) => `${line}\n  echo ${name} "$1"`)
      .replace('/var/lib/rancher/k3s/server', join(folder, 'server'))
      .replace(/^\. .*$/m, `. ${folder}/etcd-backup.env`);
    await writeFile(file, text);
    const { etcdctl, etcdutl } = etcd.binaries;
    const path =
      tools ??
      presentItems([etcdctl, etcdutl || undefined])
        .map(dirname)
        .join(delimiter);
    return (await run('sh', [file], { env: { PATH: `${path}:/usr/bin:/bin` } })).stdout;
  }

  /** Returns the containers of the CronJob, and a function that runs the command of one on this machine. */
  async function cronJobOf({ binaries, certificates, endpoints }: RunningEtcd) {
    const { caFile, certificateFile, keyFile } = await writeCertificates(certificates);
    const kubeadm = '/etc/kubernetes/pki/etcd';
    const { etcdctl, etcdutl, version } = binaries;
    const places: Readonly<Record<string, string | undefined>> = {
      '/usr/local/bin/etcdctl': etcdctl,
      '/usr/local/bin/etcdutl': etcdutl,
      'https://127.0.0.1:2379': endpoints.at(-1),
      [`${kubeadm}/ca.crt`]: caFile,
      [`${kubeadm}/healthcheck-client.crt`]: certificateFile,
      [`${kubeadm}/healthcheck-client.key`]: keyFile,
      'cd /backups': `cd ${shellWord(backups)}`,
      '/backups': backups,
    };
    const place = new RegExp(Object.keys(places).join('|'), 'g');
    const here = (word: string) => word.replace(place, found => places[found] ?? found);
    const connection = { name: 'test', endpoints };
    const [file] = cronJobFiles({ connection, schedule: { ...schedules.daily, keep: 2 } }, { version });
    const { initContainers, containers } = parse(file?.text ?? '').spec.jobTemplate.spec.template.spec;
    const start = async ({ command }: { command: readonly string[] }) => {
      const [program = '', ...args] = command.map(here);
      await run(program, args, { env: { PATH: '/usr/bin:/bin' } });
    };
    return { initContainers, containers, start };
  }

  async function assertValid(name: string): Promise<void> {
    const path = join(backups, name);
    assert.equal((await stat(path)).mode & 0o777, 0o600);
    const snapshot = await openSnapshot(path);
    try {
      assert.equal((await snapshot.range({ key: Buffer.from('key') })).count, 1);
    } finally {
      await snapshot.close();
    }
  }

  it('are valid, and replace the oldest ones', async () => {
    assert.match(await runScript(), /^Saved .*Z\.db \(\d+ bytes\)$/m);
    const [, , ...others] = earlier;
    const [previous, saved = '', ...rest] = await listed();
    assert.deepEqual([previous, rest], [earlier[1], others]);
    await assertValid(saved);

    // Both could be saved in the same second.
    await rename(join(backups, saved), join(backups, 'etcd-20220101T023000Z.db'));
    await runScript();
    const [first, second = '', ...last] = await listed();
    assert.deepEqual([first, last], ['etcd-20220101T023000Z.db', others]);
    await assertValid(second);
  });

  it('keep the token of k3s apart from the snapshots, for as long as its snapshot', async () => {
    const server = join(folder, 'server');
    await mkdir(server, { recursive: true });
    await writeFile(join(server, 'token'), 'K10::server:a', { mode: 0o644 });
    // As a script of an earlier version has left them. The first snapshot is deleted, and the second is kept.
    const [deleted, kept] = earlier.map(name => `${name}.token`) as [string, string];
    await writeFile(join(backups, deleted), 'first');
    await writeFile(join(backups, kept), 'second');
    const output = await runScript().finally(() => rm(server, { recursive: true }));

    assert.deepEqual(
      (await listed()).filter(name => name.includes('token')),
      [],
    );
    const tokens = `${backups}-tokens`;
    const [, snapshot] = await listed();
    assert.deepEqual((await readdir(tokens)).sort(), [kept, `${snapshot}.token`]);
    assert.equal(await readFile(join(tokens, kept), 'utf8'), 'second');
    assert.equal(await readFile(join(tokens, `${snapshot}.token`), 'utf8'), 'K10::server:a');
    assert.equal((await stat(tokens)).mode & 0o777, 0o700);
    assert.equal((await stat(join(tokens, kept))).mode & 0o777, 0o600);
    assert.deepEqual(
      output.split('\n').filter(line => line.startsWith('copy_')),
      [`copy_off_machine ${backups}/${snapshot}`, `copy_token_off_machine ${tokens}/${snapshot}.token`],
    );
  });

  it('are refused if nothing can check them: etcdctl 3.6 no longer does', async () => {
    const tools = await mkdtemp(join(folder, 'tools-'));
    const { etcdctl, version } = etcd.binaries;
    const start = (reported: string) =>
      `#!/bin/sh\n[ "$1" != version ] || exec echo "etcdctl version: ${reported}"\nexec ${shellWord(etcdctl)} "$@"\n`;
    await writeFile(join(tools, 'etcdctl'), start('3.7.1'), { mode: 0o700 });
    await assert.rejects(runScript(undefined, tools), /etcdutl is missing/);
    assert.deepEqual(await listed(), earlier);
    await writeFile(join(tools, 'etcdctl'), start(version));
    assert.match(await runScript(undefined, tools), /^Saved /m);
  });

  it('never delete the new one, even if the clock was set back', async () => {
    const future = ['etcd-20980101T023000Z.db', 'etcd-20990101T023000Z.db'];
    await Promise.all(future.map(name => writeFile(join(backups, name), 'a snapshot')));
    await runScript();
    const [saved = '', ...others] = await listed();
    assert.deepEqual(others, [...future, earlier[2]]);
    await assertValid(saved);
  });

  it('never delete the largest one, because etcd can have been replaced by an empty one', async () => {
    // Of two with the same size, the newer one is kept.
    const large = earlier.slice(0, 2);
    const small = ['etcd-20220101T023000Z.db', 'etcd-20230101T023000Z.db'];
    await Promise.all(large.map(name => writeFile(join(backups, name), Buffer.alloc(1024 * 1024))));
    await Promise.all(small.map(name => writeFile(join(backups, name), 'a snapshot')));
    await runScript();
    const [largest, previous, saved = '', ...others] = await listed();
    assert.deepEqual([largest, previous, others], [large[1], small[1], earlier.slice(2)]);
    await assertValid(saved);
  });

  it('can be saved by the containers of the CronJob, which refuse a changed one', async () => {
    const { initContainers, containers, start } = await cronJobOf(etcd);
    for (const container of initContainers) {
      await start(container);
    }
    const incomplete = join(backups, 'incomplete.db');
    const content = await readFile(incomplete);
    const changed = Buffer.from(content);
    changed.write('VALUE', changed.indexOf('value '));
    await writeFile(incomplete, changed);
    // etcd's own check accepts it.
    await start(initContainers.at(-1));
    await assert.rejects(start(containers[0]), /does not match its digest/);
    assert.deepEqual(await listed(), [...earlier, 'incomplete.db']);

    await writeFile(incomplete, content);
    await start(containers[0]);
    const [previous, saved = '', named] = await listed();
    assert.deepEqual([previous, named], earlier.slice(1));
    await assertValid(saved);
  });

  it('are saved by a user whose password is in a file', async () => {
    const rootPassword = "it's: $secret";
    const protectedEtcd = await startEtcd({ auth: { rootPassword } });
    try {
      const connection = { name: 'test', endpoints: protectedEtcd.endpoints, username: 'root' };
      await assert.rejects(runScript(connection), /etcd-backup\.env/);
      assert.deepEqual(await listed(), earlier);
      await writeFile(join(folder, 'etcd-backup.env'), `ETCDCTL_PASSWORD=${shellWord(rootPassword)}\n`);
      assert.match(await runScript(connection), /^Saved /m);
    } finally {
      await protectedEtcd.stop();
    }
  });

  it('are saved from the first healthy endpoint, and never from a member without a quorum @slow', async () => {
    const cluster = await startEtcd({ members: 3, tls: 'mutual' });
    try {
      const [first, second] = cluster.members;
      assert.ok(first && second);
      // Nothing listens on the first endpoint.
      const endpoints = ['https://127.0.0.1:1', ...cluster.endpoints.slice(2)];
      const connection = { name: 'test', endpoints, tls: await writeCertificates(cluster.certificates) };
      assert.match(await runScript(connection), /^Saved /m);
      const saved = await listed();

      await Promise.all([first.kill(), second.kill()]);
      const { initContainers, start } = await cronJobOf(cluster);
      await Promise.all([
        assert.rejects(
          runScript(connection),
          /etcd backup failed: no endpoint answers with a quorum:\s+https:\/\/127\.0\.0\.1:1: [\s\S]+\s+https:\/\/127\.0\.0\.1:\d+: /,
        ),
        assert.rejects(start(initContainers[0]), /context deadline exceeded|no leader|timed out/),
      ]);
      assert.deepEqual(await listed(), saved);
    } finally {
      await cluster.stop();
    }
  });

  it('fail and delete nothing while etcd is stopped @slow', async () => {
    await etcd.kill();
    try {
      await assert.rejects(runScript(), /etcd backup failed: no endpoint answers with a quorum/);
      assert.deepEqual(await listed(), earlier);
    } finally {
      await etcd.restart();
    }
  });
});
