/**
 * Lets a real etcd judge ten rebuilds for each of some random workloads. A folder keeps the recordings, so that a
 * different build gets the same.
 *
 *   npm run bench -- rebuilds [workloads] [first seed] [folder]
 */
import { existsSync } from 'node:fs';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type JudgedRebuild, judgeRebuilds } from '#test/support/rebuilds/judgeRebuilds';
import { type RecordedCluster, recordCluster } from '#test/support/rebuilds/recordCluster';

export async function run([workloads = '50', firstSeed = '1', kept]: readonly string[]): Promise<void> {
  const folder = kept ?? (await mkdtemp(join(tmpdir(), 'etcdscope-bench-')));
  const results: JudgedRebuild[] = [];
  try {
    for (let seed = Number(firstSeed); seed < Number(firstSeed) + Number(workloads); seed++) {
      for (const result of await judgeRebuilds(await readOrRecord(join(folder, String(seed)), seed))) {
        results.push(result);
        if (result.wrongParts.length > 0 || result.isWorse || (result.damage === 'intact' && result.exitCode > 0)) {
          console.log(JSON.stringify(result));
        }
      }
    }
  } finally {
    if (kept === undefined) {
      await rm(folder, { recursive: true });
    }
  }
  for (const damage of new Set(results.map(result => result.damage))) {
    const own = results.filter(result => result.damage === damage);
    const certain = own.filter(({ exitCode }) => exitCode === 0).length;
    const wronglyCertain = own.filter(({ wrongParts }) => wrongParts.length > 0).length;
    const worseWithBackup = own.filter(({ isWorse }) => isWorse).length;
    console.log(JSON.stringify({ damage, rebuilds: own.length, certain, wronglyCertain, worseWithBackup }));
  }
}

async function readOrRecord(folder: string, seed: number): Promise<RecordedCluster> {
  const path = join(folder, 'cluster.json');
  if (!existsSync(path)) {
    await writeFile(path, JSON.stringify(await recordCluster(folder, seed, seed % 2 === 0 ? '3.5' : '3.7')));
  }
  return JSON.parse(await readFile(path, 'utf8'));
}
