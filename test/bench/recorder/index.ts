/**
 * Opens a full write-ahead log of a real etcd: 320 MB of updates of Pods, whose beginning was deleted, beside the
 * member's database.
 *
 *   npm run bench -- recorder
 */
import { execFile } from 'node:child_process';
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { startEtcd } from '#test/support/etcd/index';
import { postJson } from '#test/support/etcd/randomRequests';

const rounds = 3;
const writers = 16;
const podsAWriter = 500;
/** In bytes, as a real Pod takes them in the log with its key. */
const podBytes = 5500;
const logBytes = 384 * 1024 * 1024;
const execute = promisify(execFile);

interface Measurement {
  readonly firstLevel: number;
  readonly history: number;
  readonly megabytes: number;
}

const base64 = (text: string) => Buffer.from(text).toString('base64');

export async function run(): Promise<void> {
  const etcd = await startEtcd({ version: '3.5', quota: 4 * 1024 ** 3 });
  try {
    const [endpoint = ''] = etcd.endpoints;
    const value = Buffer.alloc(podBytes, 'a Pod ').toString('base64');
    const writer = async (_: unknown, index: number) => {
      const revisions = new Map<string, string>();
      for (let written = 0; written < logBytes / podBytes / writers; written++) {
        const key = base64(`/registry/pods/ns-${index}/pod-${written % podsAWriter}`);
        const compare = [{ key, target: 'MOD', mod_revision: revisions.get(key) ?? '0' }];
        const response = await postJson(endpoint, 'kv/txn', { compare, success: [{ request_put: { key, value } }] });
        revisions.set(key, (response.header as { readonly revision: string }).revision);
      }
    };
    await Promise.all(Array.from({ length: writers }, writer));
    await Promise.all(etcd.members.map(member => member.terminate()));
    const member = join(etcd.members[0]?.dataDirectory ?? '', 'member');
    const [first = ''] = (await readdir(join(member, 'wal'))).sort();
    await rm(join(member, 'wal', first));
    const measured: Measurement[] = [];
    for (let round = 0; round < rounds; round++) {
      const { stdout } = await execute(process.execPath, [join(__dirname, 'openOnce.js'), member]);
      measured.push(JSON.parse(stdout) as Measurement);
    }
    const best = measured.reduce((a, b) => (b.firstLevel < a.firstLevel ? b : a));
    const rounded = (number: number) => Number(number.toPrecision(3));
    console.log(
      JSON.stringify({
        bench: 'recorder',
        firstLevelMilliseconds: rounded(best.firstLevel),
        historyMilliseconds: rounded(best.history),
        megabytes: rounded(best.megabytes),
        aim: { firstLevelMilliseconds: 4000, historyMilliseconds: 50, megabytes: 300 },
      }),
    );
  } finally {
    await etcd.stop();
  }
}
