import assert from 'node:assert/strict';
import { execFile, execFileSync } from 'node:child_process';
import { chmod, mkdtemp, readdir, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { revisionBump } from '../../../src/capabilities/backups/restoreGuide/restoreGuideView';
import { type RestoreStep, restoreSteps } from '../../../src/capabilities/backups/restoreGuide/restoreSteps';
import { bytesFromText } from '../../../src/core/base/bytes';
import { openEtcd } from '../../../src/core/etcd';
import { collectMembers } from '../../../src/core/health/members/collectMembers';
import { describeSnapshot } from '../../../src/core/snapshot';
import { type EtcdMember, type RunningEtcd, rejectsWith, startEtcd } from '../../support/etcd';

const run = promisify(execFile);
const written = bytesFromText('/written');

/** Runs the commands of a plan as they are, except for the paths: all members of the test share one machine. */
class Machines {
  private constructor(
    private readonly etcd: RunningEtcd,
    readonly folder: string,
  ) {}

  /** @param user The one of the unit of etcd; empty for root. */
  static async prepare(etcd: RunningEtcd, user: string): Promise<Machines> {
    const folder = await mkdtemp(join(tmpdir(), 'etcdscope-restore-'));
    await symlink(etcd.binaries.etcdctl, join(folder, 'etcdctl'));
    await symlink(etcd.binaries.etcdutl ?? '', join(folder, 'etcdutl'));
    for (const name of ['systemctl', 'scp']) {
      // The test starts and stops the processes, and the file is already there.
      await writeFile(join(folder, name), `#!/bin/sh\n[ "$1" != show ] || echo '${user}'\n`);
      await chmod(join(folder, name), 0o755);
    }
    return new Machines(etcd, folder);
  }

  async run({ commands }: RestoreStep, { dataDirectory }: EtcdMember): Promise<void> {
    const script = commands.join('\n').replaceAll('/var/lib/etcd', dataDirectory);
    await run('/bin/sh', ['-e', '-c', script], {
      cwd: this.folder,
      env: {
        PATH: `${this.folder}:${process.env.PATH}`,
        ETCDCTL_API: '3',
        ETCDCTL_ENDPOINTS: this.etcd.endpoints.join(),
      },
    });
  }

  remove(): Promise<void> {
    return rm(this.folder, { recursive: true, force: true });
  }
}

describe('a restore plan that is carried out as printed', function () {
  this.timeout(120_000);

  const other = process.getuid?.() === 0 ? 'nobody' : userInfo().username;
  for (const { members, areDisksLost, user } of [
    { members: 1, areDisksLost: false, user: '' },
    { members: 3, areDisksLost: false, user: other },
    { members: 1, areDisksLost: true, user: '' },
    { members: 3, areDisksLost: true, user: other },
  ] as const) {
    const state = `${areDisksLost ? 'new' : 'old'} disks, user '${user}'`;
    it(`brings ${members} members back, with revisions that no client has seen: ${state} @slow`, async () => {
      const etcd = await startEtcd({ members });
      const machines = await Machines.prepare(etcd, user);
      const store = await openEtcd({ endpoints: etcd.endpoints });
      try {
        await store.put(written, bytesFromText('before'));
        const file = join(machines.folder, 'backup.db');
        await run(etcd.binaries.etcdctl, [`--endpoints=${etcd.endpoints[0]}`, 'snapshot', 'save', file], {
          env: { ...process.env, ETCDCTL_API: '3' },
        });
        const { revision: seen } = await store.put(written, bytesFromText('after'));
        const facts = await collectMembers(store, { isBrief: true });
        store.close();
        const description = await describeSnapshot(file);
        const cluster = { name: 'test', revision: seen, hasQuorum: true, isOther: false, members: facts.members };
        const minRevision = description.status.revision + revisionBump({ description, cluster });
        const steps = restoreSteps({
          system: 'systemd',
          dataDirectory: '/var/lib/etcd',
          folder: machines.folder,
          minRevision,
          fileName: 'backup.db',
          members: facts.members,
          token: 'restored',
          bump: revisionBump({ description, cluster }),
          hasKubernetes: false,
          hasNoDigest: description.digest === 'absent',
        });
        for (const step of steps) {
          const isStop = step.title.startsWith('Stop every member');
          const [, only] = /^Restore the member (member\d)$/.exec(step.title) ?? [];
          for (const [index, member] of etcd.members.entries()) {
            await (isStop ? member.terminate() : undefined);
            if (isStop && areDisksLost) {
              await rm(member.dataDirectory, { recursive: true });
            } else if (isStop && user !== '') {
              execFileSync('chown', ['-R', user, member.dataDirectory]);
            }
            await (only === undefined || only === `member${index + 1}` ? machines.run(step, member) : undefined);
          }
          await (step.title === 'Start all members' ? etcd.restart() : undefined);
        }
        for (const { dataDirectory } of etcd.members) {
          const owner = execFileSync('stat', ['-c', '%U', join(dataDirectory, 'member/snap/db')], { encoding: 'utf8' });
          assert.equal(owner.trim(), user || userInfo().username);
          const kept = (await readdir(dataDirectory)).filter(name => name.startsWith('member.before-restore.'));
          assert.equal(kept.length, areDisksLost ? 0 : 1, 'the old data is kept');
        }
        const restored = await openEtcd({ endpoints: etcd.endpoints });
        assert.ok((await restored.status()).header.revision >= minRevision, 'what the plan tells to check');
        const found = await restored.get(written);
        assert.equal(Buffer.from(found?.value ?? []).toString(), 'before');
        assert.ok((await restored.put(written, bytesFromText('again'))).revision > seen);
        // A client that continues from what it has seen is told to read everything again.
        const watching = async () => {
          for await (const _ of restored.watch({ key: written, startRevision: seen + 1n })) {
            // Only the error ends it.
          }
        };
        await rejectsWith(watching(), 'revision.compacted');
        restored.close();
      } finally {
        store.close();
        await etcd.stop();
        await machines.remove();
      }
    });
  }
});
