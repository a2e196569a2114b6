import assert from 'node:assert/strict';
import { cp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { textFromBytes } from '#core/base/bytes';
import { openWriteAheadLog } from '#core/wal/openWriteAheadLog';
import { runCommandLine } from '#test/support/commandLine';
import { trimLog } from '#test/support/etcd/deadMember';
import { fillLogFile } from '#test/support/etcd/fillLogFile';
import { type RunningEtcd, withEtcd } from '#test/support/etcd/index';
import { EverydayRefusals, smallQuota } from '#test/support/rebuilds/everydayRefusals';
import { GatewayClient, password } from '#test/support/rebuilds/gatewayClient';
import { randomFor } from '#test/support/rebuilds/recordCluster';
import { RefusedWorkload } from '#test/support/rebuilds/refusedWorkload';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { compareWithTruth, linesOf, RecordedEvents } from './recordedEvents';

const options = { arguments: ['--bcrypt-cost=4', `--quota-backend-bytes=${smallQuota}`] };
const asRoot = `--user=root:${password}`;

/** What is left of a member. */
const forms = [
  { name: 'whole log', isPurged: false, hasDatabase: false },
  { name: 'whole log and database', isPurged: false, hasDatabase: true },
  { name: 'end of the log', isPurged: true, hasDatabase: false },
  { name: 'end of the log and database', isPurged: true, hasDatabase: true },
  { name: 'end of the log and backup', isPurged: true, hasDatabase: false, hasBackup: true },
];
type Form = (typeof forms)[number];

async function copyMember(etcd: RunningEtcd, { isPurged, hasDatabase }: Form): Promise<string> {
  const copy = join(temporaryFolder(), 'member');
  const filter = (name: string) => !name.endsWith('.tmp');
  await cp(join(etcd.members[0]?.dataDirectory ?? '', 'member'), copy, { recursive: true, filter });
  await trimLog(join(copy, 'wal'), isPurged);
  if (!hasDatabase) {
    await rm(join(copy, 'snap'), { recursive: true });
  }
  return copy;
}

describe('a write-ahead log with requests that etcd has refused @oldEtcd', function () {
  this.timeout(180_000);

  for (const seed of [1, 2, 3, 4]) {
    // The outcome of an unusual request can depend on the release, so it can remain unproven.
    const hasUnusualRequests = seed % 2 === 0;
    it(`shows what etcd has stored, and marks what it cannot prove: seed ${seed} @slow`, () =>
      withEtcd(options, async ({ etcd, open }) => {
        const events = new RecordedEvents(await open());
        const random = randomFor(seed);
        const client = new GatewayClient(etcd.endpoints[0] ?? '');
        const everyday = new EverydayRefusals(random, client);
        const unusual = new RefusedWorkload(random, client, true);
        const backup = join(temporaryFolder(), 'backup.db');
        await everyday.run(40);
        await fillLogFile(client.endpoint);
        await unusual.setUpUsers();
        await everyday.run(60);
        await etcd.etcdctl(['snapshot', 'save', backup, asRoot]);
        await everyday.run(60);
        await everyday.exceedQuota();
        await everyday.run(60);
        await unusual.run(hasUnusualRequests ? 150 : 0);
        await unusual.disarm();
        await everyday.compact();
        await everyday.run(20);
        const expected = await events.finish(await open({ auth: { username: 'root', password } }));
        await etcd.kill();

        const faults: string[] = [];
        for (const form of forms) {
          const log = await openWriteAheadLog(await copyMember(etcd, form), {
            databases: form.hasBackup ? [backup] : [],
          });
          const { wrong } = await compareWithTruth(log, expected);
          const refused: string[] = [];
          for await (const { keyValue, isLikely } of log.events()) {
            const value = (keyValue && textFromBytes(keyValue.value)) ?? '';
            if (everyday.refusedValues.has(value) && !(isLikely && (form.isPurged || hasUnusualRequests))) {
              refused.push(value);
            }
          }
          if (wrong.length + refused.length > 0) {
            faults.push(`${form.name}: ${wrong.length} wrong, ${refused.length} refused: ${wrong[0] ?? refused[0]}`);
          } else if (!form.isPurged && !hasUnusualRequests) {
            assert.deepEqual([await linesOf(log), log.report.likely], [expected, 0], form.name);
          }
          await log.close();
        }
        assert.deepEqual(faults, []);
      }));
  }

  it('has the same value for restore, get, history, deleted and diff @slow', () =>
    withEtcd(options, async ({ etcd }) => {
      const client = new GatewayClient(etcd.endpoints[0] ?? '');
      await new RefusedWorkload(randomFor(1), client, true).setUpUsers();
      const key = btoa('/c/limit');
      await client.send('kv/put', { key, value: btoa('100') });
      assert.ok((await client.send('kv/put', { key, value: btoa('999999') }, 'ann')).code);
      await client.send('kv/deleterange', { key });
      await client.send('kv/put', { key: btoa('/other'), value: btoa('1') });
      await new EverydayRefusals(randomFor(1), client).compact();
      await client.send('auth/disable', {});
      const copy = await copyMember(etcd, forms[1] as Form);
      const run = async (...words: string[]) => {
        const { code, stdout, stderr } = await runCommandLine(words);
        assert.doesNotMatch(stdout + stderr, /999999|≈|lacks its beginning|can be wrong/, words[0]);
        return `${code} ${stdout}`;
      };
      assert.match(await run('get', '/c/limit', '--wal', copy, '--at=2'), /^0 100/);
      assert.match(await run('history', '/c/limit', '--wal', copy), /^0 /);
      assert.match(await run('deleted', '--wal', copy), /\/c\/limit/);
      assert.match(await run('diff', '--wal', copy, '--since=2'), /\/c\/limit/);
      await run('restore', '/c/limit', '--from', copy, '--yes', `--endpoints=${client.endpoint}`);
      assert.equal(String(await etcd.etcdctl(['get', '/c/limit', '--print-value-only'])).trim(), '100');
    }));
});
