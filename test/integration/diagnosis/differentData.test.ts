import assert from 'node:assert/strict';
import { open, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { runCommandLine } from '#test/support/commandLine';
import { withEtcd } from '#test/support/etcd/index';
import type { EtcdMember } from '#test/support/etcd/member';
import { onceConnected } from '#test/support/etcd/startEtcd';
import { eventually } from '#test/support/eventually';

const value = 'the value as it was written';

/**
 * Writes over each copy of some bytes in the database. A member maps that file into memory, so it serves the change at
 * once.
 */
async function overwrite({ dataDirectory }: EtcdMember, before: Buffer, after: Buffer): Promise<void> {
  const path = join(dataDirectory, 'member/snap/db');
  await eventually('the bytes in the database', async () => (await readFile(path)).includes(before));
  const content = await readFile(path);
  const file = await open(path, 'r+');
  for (let offset = content.indexOf(before); offset >= 0; offset = content.indexOf(before, offset + 1)) {
    await file.write(after, 0, after.length, offset);
  }
  await file.close();
}

const changeValue = (member: EtcdMember) => overwrite(member, Buffer.from(value), Buffer.from(value.toUpperCase()));

/** Lets a member forget the compaction to revision 3. It reads these keys of its bucket `meta` at its start. */
async function forgetCompaction(member: EtcdMember): Promise<void> {
  await member.terminate();
  for (const key of ['finishedCompactRev', 'scheduledCompactRev']) {
    const record = (revision: number) => Buffer.from([...Buffer.from(key), 0, 0, 0, 0, 0, 0, 0, revision]);
    await overwrite(member, record(3), record(2));
  }
  await member.restart();
}

async function diagnoseAt(endpoints: string) {
  return JSON.parse((await runCommandLine(['diagnose', `--endpoints=${endpoints}`, '-o', 'json'])).stdout);
}

describe('the diagnosis of members with different data @newEtcd', function () {
  this.timeout(120_000);

  it('names the one that Health names, and without a majority saves each side from its own member', () =>
    withEtcd({ members: 3 }, async ({ etcd }) => {
      const [first, second, third] = etcd.members as readonly [EtcdMember, EtcdMember, EtcdMember];
      const endpoints = `--endpoints=${etcd.endpoints}`;
      const diagnose = () => diagnoseAt(String(etcd.endpoints));
      await etcd.etcdctl(['put', '/key', value]);
      await changeValue(third);
      const headline = 'member3 has different data than the other members';
      assert.equal((await diagnose()).verdict.sentence, headline);
      assert.match(
        (await runCommandLine(['health', '--only=operation', endpoints])).stdout,
        new RegExp(`✕ ${headline}`),
      );

      await second.kill();
      const commands = await eventually('the others to compete', async () => {
        const cause = (await diagnose()).causes.find(({ id }: { id: string }) => id === 'data-inconsistent');
        assert.equal(cause?.title, 'The members have different data');
        return cause.commands[0].split('\n') as string[];
      });
      const codes: (number | null)[] = [];
      for (const command of commands) {
        const line = command.replace('--ssh NODE', endpoints).replaceAll('side-', join(first.dataDirectory, 'side-'));
        codes.push((await runCommandLine(line.split(' ').slice(1))).code);
      }
      assert.deepEqual([codes.length, codes.at(-1)], [3, 1], 'The comparison finds the difference.');
    }));

  it('puts different data before a learner that has never started', () =>
    withEtcd({ members: 3 }, async ({ etcd }) => {
      await etcd.etcdctl(['put', '/key', value]);
      await changeValue(etcd.members[2] as EtcdMember);
      const add = ['member', 'add', 'member4', '--learner', '--peer-urls=http://127.0.0.1:1'];
      await onceConnected(() => etcd.etcdctl(add));
      const { causes } = await diagnoseAt(String(etcd.endpoints));
      assert.deepEqual(
        causes.map(({ id }: { id: string }) => id),
        ['data-inconsistent', 'learner-not-started'],
      );
    }));

  it('does not take hashes that cannot be compared for equal ones', () =>
    withEtcd({ members: 3 }, async ({ etcd }) => {
      const third = etcd.members[2] as EtcdMember;
      for (const key of ['/a', '/b', '/c']) {
        await etcd.etcdctl(['put', key, value]);
      }
      await etcd.etcdctl(['compact', '--physical', '3']);
      const finished = /finished scheduled compaction/;
      await eventually('the compaction on each member', async () =>
        etcd.members.every(each => finished.test(each.log())),
      );
      // etcd 3.4 saves its place in the log only with a write, and would repeat the compaction at its start.
      await etcd.etcdctl(['put', '/d', value]);
      assert.equal((await diagnoseAt(String(etcd.endpoints))).verdict.level, 'good');

      await forgetCompaction(third);
      const { verdict } = await diagnoseAt(String(etcd.endpoints));
      assert.notEqual(verdict.level, 'good');
      assert.match(verdict.detail, /not compared/);
    }));
});
