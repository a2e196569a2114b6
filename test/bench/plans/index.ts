/**
 * Changes one field of 20,000 JSON values with the command line on a real etcd: the table of the plan, saving it,
 * applying it, and reverting it. The reference reads the same values, and writes them back in guarded transactions.
 *
 *   npm run bench -- plans [keys]
 */
import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { bytesFromText } from '#core/base/bytes';
import { batchesOf } from '#core/base/collections';
import { prefixRange } from '#core/base/keyRange';
import { openEtcd } from '#core/etcd/openEtcd';
import { runCommandLine } from '#test/support/commandLine';
import { startEtcd } from '#test/support/etcd/index';

const together = { maxItems: 128, maxSize: 0, sizeOf: () => 0 };

export async function run([keys = '20000']: readonly string[] = []): Promise<void> {
  const etcd = await startEtcd({ version: '3.5', quota: 4 * 1024 ** 3 });
  const folder = await mkdtemp(join(tmpdir(), 'etcdscope-bench-'));
  const [endpoint = ''] = etcd.endpoints;
  const store = await openEtcd({ endpoints: [endpoint] });
  const seconds: Record<string, number> = {};
  const time = async <Result>(name: string, work: () => Promise<Result>) => {
    const start = performance.now();
    const result = await work();
    seconds[name] = Math.round(performance.now() - start) / 1000;
    return result;
  };
  const command = async (...words: readonly string[]) => {
    const { code, stdout, stderr } = await runCommandLine([
      ...words,
      `--endpoints=${endpoint}`,
      `--confirm=${endpoint}`,
    ]);
    assert.equal(code, 0, stderr);
    return stderr + stdout;
  };
  try {
    const names = Array.from({ length: Number(keys) }, (_, index) => `/routes/${String(index).padStart(7, '0')}`);
    const route = (uri: string, timeout: number) => JSON.stringify({ uri, timeout, text: 'some words '.repeat(14) });
    for (const batch of batchesOf(names, together)) {
      await store.writeTogether(
        batch.map(name => ({
          key: bytesFromText(name),
          value: bytesFromText(route(name, 3)),
          expectedModRevision: 0n,
        })),
      );
    }
    await time('plainTransactions', async () => {
      const { keyValues } = await store.range(prefixRange(bytesFromText('/routes/')));
      for (const batch of batchesOf(keyValues, together)) {
        await store.writeTogether(
          batch.map(({ key, value, modRevision }) => ({ key, value, expectedModRevision: modRevision })),
        );
      }
    });
    const file = join(folder, 'routes.json');
    const plan = join(folder, 'plan.jsonl');
    await writeFile(file, JSON.stringify(Object.fromEntries(names.map(name => [name, route(name, 5)]))));
    await time('table', () => command('import', file, '--format=map', '--dry-run'));
    await time('save', () => command('import', file, '--format=map', '--save-plan', plan));
    const applied = await time('apply', () => command('apply', plan, '--yes'));
    const [, revisions = ''] = /etcdscope revert (\S+)/.exec(applied) ?? [];
    await time('revert', () => command('revert', revisions, '--yes'));
    await time('import', () => command('import', file, '--format=map', '--yes'));
    console.log(JSON.stringify({ bench: 'plans', keys: names.length, seconds }));
  } finally {
    store.close();
    await etcd.stop();
    await rm(folder, { recursive: true });
  }
}
