import { readdir } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { fullPath } from '../../base/regularFile';

/**
 * The files of gardener/etcd-backup-restore: kind, first and last revision, and the time in seconds (pkg/types/snapstore.go,
 * `GenerateSnapshotName`). The ending says how they are compressed.
 */
const backupName = /^(Full|Incr)-(\d{8,18})-(\d{8,18})-\d{1,12}(?:\.\w+)*$/;

/** A full backup a day, and an incremental one every five minutes, for a month. */
const maxIncrements = 10_000;

/** A chain of backup files of gardener/etcd-backup-restore. */
export interface IncrementalBackup {
  /** The paths of the incremental backups, oldest first, without a missing one in between. */
  readonly increments: readonly string[];
  /** The full backup to which they can be applied. Absent if it is not beside them. */
  readonly full?: string;
}

interface Backup {
  readonly path: string;
  readonly isFull: boolean;
  readonly first: bigint;
  readonly last: bigint;
}

/**
 * Finds the backups that lead to an incremental one, or to the last one in a folder. Returns undefined if there is none, but accepts any name
 * for a single file. Throws no file errors: a path that cannot be listed is treated as a single file.
 */
export async function findIncrements(path: string): Promise<IncrementalBackup | undefined> {
  const names = await readdir(fullPath(path)).catch(() => undefined);
  const folder = names ? path : dirname(path);
  const all = backupsIn(folder, names ?? (await readdir(fullPath(folder)).catch((): string[] => [])));
  const increments = all.filter(({ isFull }) => !isFull);
  const end = names ? increments.at(-1) : increments.find(backup => basename(backup.path) === basename(path));
  if (!end) {
    return names ? undefined : { increments: [path] };
  }
  const chain = [end];
  const fulls = all.filter(({ isFull }) => isFull);
  let full = fullBefore(fulls, end);
  for (const each of increments.slice(0, increments.indexOf(end)).reverse()) {
    if (full || chain.length === maxIncrements) {
      break;
    }
    const [next] = chain as [Backup];
    // Backups that were saved twice overlap.
    if (each.last + 1n >= next.first && each.first < next.first) {
      chain.unshift(each);
      full = fullBefore(fulls, each);
    }
  }
  return { increments: chain.map(backup => backup.path), ...(full && { full: full.path }) };
}

function backupsIn(folder: string, names: readonly string[]): readonly Backup[] {
  return names
    .flatMap(name => {
      const [, kind, first, last] = backupName.exec(name) ?? [];
      return first === undefined || last === undefined
        ? []
        : { path: join(folder, name), isFull: kind === 'Full', first: BigInt(first), last: BigInt(last) };
    })
    .sort((a, b) => Number(a.last - b.last));
}

/**
 * Returns the full backup that ends directly before an incremental one, or within it.
 * @param fulls those that end later are removed, because the next call is for an earlier backup.
 */
function fullBefore(fulls: Backup[], { first, last }: Backup): Backup | undefined {
  while ((fulls.at(-1)?.last ?? -1n) >= last) {
    fulls.pop();
  }
  const full = fulls.at(-1);
  return full && full.last + 1n >= first ? full : undefined;
}
