import { cp, readdir, readFile, rm, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { runCommandLine } from '../commandLine';
import { losePage, withRestored } from '../etcd/deadMember';
import type { SeededRandom } from '../seededRandom';
import { type ClusterState, GatewayClient } from './gatewayClient';
import { type RecordedCluster, randomFor } from './recordCluster';

export interface JudgedRebuild {
  readonly name: string;
  readonly damage: string;
  readonly exitCode: number;
  readonly certainKeys: number;
  /** The parts in which a result that is called certain differs from the original. */
  readonly wrongParts: readonly string[];
  /** True if the backup has made the result worse. */
  readonly isWorse: boolean;
}

const pageSize = 4096;

/** Each changes the folder `member` of a data directory. */
const damages: Readonly<Record<string, (member: string, random: SeededRandom) => Promise<void>>> = {
  intact: async () => {},
  noDatabase: member => rm(join(member, 'snap'), { recursive: true }),
  noLog: member => rm(join(member, 'wal'), { recursive: true }),
  lostPages: loseDatabasePages,
  lostPagesInBoth: async (member, random) => {
    await loseDatabasePages(member, random);
    const path = join(member, 'wal', random.pick(await readdir(join(member, 'wal'))));
    // Zeros in the place of the last page look exactly like a shorter log.
    await losePage(path, random.below(Math.floor((await stat(path)).size / pageSize) - 3));
  },
};

async function loseDatabasePages(member: string, random: SeededRandom): Promise<void> {
  const path = join(member, 'snap/db');
  const usedPages = (await readFile(path)).lastIndexOf('value ') / pageSize + 2;
  for (let count = 1 + random.below(5); count > 0; count--) {
    await losePage(path, random.below(usedPages));
  }
}

/**
 * Rebuilds a cluster ten times: with each kind of damage, without and with its backup. A real etcd starts from each
 * certain result.
 */
export async function judgeRebuilds(cluster: RecordedCluster): Promise<readonly JudgedRebuild[]> {
  const random = randomFor(cluster.seed);
  const results: JudgedRebuild[] = [];
  for (const [damage, apply] of Object.entries(damages)) {
    const copies: string[] = [];
    for (const directory of cluster.directories) {
      const copy = `${directory}-${damage}`;
      await cp(directory, copy, { recursive: true });
      await apply(join(copy, 'member'), random);
      copies.push(copy);
    }
    const alone = await rebuild(cluster, copies);
    const both = await rebuild(cluster, [...copies, cluster.backup]);
    const name = `seed ${cluster.seed}, ${cluster.version}, ${cluster.life}, ${damage}`;
    const isWorse = both.exitCode > Math.min(1, alone.exitCode) || both.certainKeys < alone.certainKeys;
    results.push({ name, damage, ...alone, isWorse: false }, { name: `${name}, backup`, damage, ...both, isWorse });
  }
  return results;
}

async function rebuild({ backup, version, state, alsoValid = [] }: RecordedCluster, sources: readonly string[]) {
  const path = join(dirname(backup), 'rebuilt.db');
  const from = sources.map(source => `--from=${source}`);
  const { code, stdout } = await runCommandLine(['snapshot', 'rebuild', path, '--overwrite', '-o', 'json', ...from]);
  const read = () => withRestored(path, ({ endpoints }) => new GatewayClient(endpoints[0] ?? '').readState(), version);
  const rebuilt = code === 0 ? await read() : state;
  const expected = alsoValid.find(({ revision }) => revision === rebuilt.revision) ?? state;
  const parts = Object.keys(state) as (keyof ClusterState)[];
  return {
    exitCode: code ?? 2,
    certainKeys: code === 0 || code === 1 ? Number(JSON.parse(stdout).keys.certain) : 0,
    wrongParts: parts.filter(part => !isDeepStrictEqual(rebuilt[part], expected[part])),
  };
}
