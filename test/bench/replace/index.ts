/**
 * Replaces a text in 100,000 values of 200 bytes on a real etcd, with the plan that the user sees before, beside
 * reading the same values and writing them back with plain guarded transactions.
 *
 *   npm run bench -- replace [keys]
 */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { bytesFromText } from '#core/base/bytes';
import { openEtcd } from '#core/etcd/openEtcd';
import { startEtcd } from '#test/support/etcd/index';

const rounds = 3;
const together = 128;
const execute = promisify(execFile);

interface Measurement {
  readonly milliseconds: number;
  readonly megabytes: number;
}

export async function run([keys = '100000']: readonly string[] = []): Promise<void> {
  const etcd = await startEtcd({ version: '3.5', quota: 4 * 1024 ** 3 });
  try {
    const [endpoint = ''] = etcd.endpoints;
    await load(endpoint, Number(keys));
    const measure = async (...args: readonly string[]) => {
      const { stdout } = await execute(process.execPath, [join(__dirname, 'replaceOnce.js'), endpoint, keys, ...args]);
      return JSON.parse(stdout) as Measurement;
    };
    const reference: Measurement[] = [];
    const measured: Measurement[] = [];
    for (let round = 0; round < rounds; round++) {
      reference.push(await measure());
      measured.push(await measure(`host-${round}.example`, `host-${round + 1}.example`));
    }
    const fastest = (all: readonly Measurement[]) => Math.min(...all.map(({ milliseconds }) => milliseconds));
    const rounded = (value: number) => Number(value.toPrecision(3));
    console.log(
      JSON.stringify({
        bench: 'replace',
        keys: Number(keys),
        milliseconds: rounded(fastest(measured)),
        ratioToPlainTransactions: rounded(fastest(measured) / fastest(reference)),
        megabytes: rounded(Math.max(...measured.map(({ megabytes }) => megabytes))),
        aim: { ratio: 1.5, megabytes: 150 },
      }),
    );
  } finally {
    await etcd.stop();
  }
}

async function load(endpoint: string, keys: number): Promise<void> {
  const store = await openEtcd({ endpoints: [endpoint] });
  const value = bytesFromText(`${JSON.stringify({ host: 'host-0.example', port: 5432, text: 'a'.repeat(150) })}\n`);
  for (let from = 0; from < keys; from += together) {
    const names = Array.from({ length: Math.min(together, keys - from) }, (_, index) => from + index);
    await store.writeTogether(
      names.map(name => ({
        key: bytesFromText(`/app/service-${name % 100}/setting-${String(name).padStart(7, '0')}`),
        value,
        expectedModRevision: 0n,
      })),
    );
  }
  store.close();
}
