import assert from 'node:assert/strict';
import { open, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { runCommandLine } from '../../support/commandLine';
import { withEtcd } from '../../support/etcd';
import type { EtcdMember } from '../../support/etcd/member';
import { eventually } from '../../support/eventually';

const value = 'the value as it was written';

/** A member maps its database into memory, so it serves the changed value at once. */
async function changeValue({ dataDirectory }: EtcdMember): Promise<void> {
  const path = join(dataDirectory, 'member/snap/db');
  await eventually('the value in the database', async () => (await readFile(path)).includes(value));
  const content = await readFile(path);
  const file = await open(path, 'r+');
  for (let offset = content.indexOf(value); offset >= 0; offset = content.indexOf(value, offset + 1)) {
    await file.write('T', offset);
  }
  await file.close();
}

describe('the diagnosis of members with different data @newEtcd', function () {
  this.timeout(120_000);

  it('names the one that Health names, and without a majority saves each side from its own member', () =>
    withEtcd({ members: 3 }, async ({ etcd }) => {
      const [first, second, third] = etcd.members as readonly [EtcdMember, EtcdMember, EtcdMember];
      const endpoints = `--endpoints=${etcd.endpoints}`;
      const diagnose = async () => JSON.parse((await runCommandLine(['diagnose', endpoints, '-o', 'json'])).stdout);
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
});
