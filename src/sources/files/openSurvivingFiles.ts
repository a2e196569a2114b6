/** Finds the databases and logs in what a user names for a rebuild. Unlike a source, they need not be readable. */

import { dirname } from 'node:path';
import type { SurvivingFiles } from '#capabilities/source';
import { presentItems } from '#core/base/collections';
import { EtcdscopeError } from '#core/base/errors';
import { listLeftOutParts } from '#core/rebuild/rebuildAccount';
import type { RebuildSource } from '#core/rebuild/rebuildSnapshot';
import {
  type BackupMoment,
  chooseParts,
  endStoreAt,
  findBackupStore,
  listBackupParts,
  parseBackupPart,
} from '#core/snapshot/backupParts';
import { findMemberFiles } from '#core/snapshot/findDatabase';
import { readPackedFormat } from '#core/snapshot/unpacking';
import { openFileSource } from '../openFileSource';
import type { FileOpening } from './fileOpening';
import { unpackDatabase, withPath } from './openFile';
import { snapshotsIn } from './openLogFolder';
import { temporaryParent } from './temporaryFolder';
import { unpackLog } from './unpackLog';
import type { UnpackedSnapshot } from './unpackSnapshot';

/**
 * Runs a function with data directories, their folders, snapshots, or archives of these. What was unpacked for it is
 * deleted afterwards.
 * @throws EtcdscopeError `file.unreadable`, `snapshot.unreadable`, `snapshot.notDatabase`; the errors of unpacking.
 */
export async function withSurvivingFiles<T>(
  paths: readonly string[],
  signal: AbortSignal,
  use: (survivingFiles: SurvivingFiles) => Promise<T>,
): Promise<T> {
  const opening = { signal, unpackingDirectory: await temporaryParent() };
  const unpacked: UnpackedSnapshot[] = [];
  const open = async (moment?: BackupMoment): Promise<SurvivingFiles> => {
    const sources: (RebuildSource & { readonly backup: string | undefined })[] = [];
    for (const name of omitEarlierParts([...new Set(paths)])) {
      const store = moment && (await findBackupStore(name));
      const path = store ? endStoreAt(store, moment).end.path : name;
      const found = await sourcesIn(path, opening, unpacked).catch((error: unknown) => {
        throw withPath(error, name);
      });
      sources.push(...found.map(source => ({ ...source, name, backup: source.chain && path })));
    }
    const [first = '', ...logs] = sources.flatMap(({ log }) => log ?? []);
    const databases = sources.flatMap(({ log, database }) => (log === undefined && database) || []);
    // Only the parts of a store have the times of their changes.
    const alone = sources.find(({ backup }) => backup)?.backup ?? databases[0] ?? '';
    const files: SurvivingFiles = {
      sources,
      openHistory: () =>
        first ? openFileSource(first, { signal, logs, databases }) : openFileSource(alone, { signal }),
      upTo: async later => {
        const areCovered = await Promise.all(sources.map(source => covers(source, later)));
        return areCovered.every(Boolean) ? files : open(later);
      },
    };
    return files;
  };
  try {
    return await use(await open());
  } finally {
    await Promise.all(unpacked.map(each => each.remove()));
  }
}

/** Returns false if a moment requires different parts of a store. Otherwise, the later parts show what is discarded. */
async function covers({ name, chain }: RebuildSource, moment: BackupMoment): Promise<boolean> {
  const store = chain && (await findBackupStore(name));
  if (!store) {
    return true;
  }
  return listLeftOutParts(chain).length === 0 && chooseParts(store).includes(endStoreAt(store, moment).end);
}

/** An incremental backup stands for all parts before it, so those of one folder are one source. */
function omitEarlierParts(paths: readonly string[]): readonly string[] {
  const parts = listBackupParts(paths);
  const isBeforeOther = (path: string) => {
    const own = parts.filter(part => dirname(part.path) === dirname(path));
    return parseBackupPart(path) !== undefined && own.some(({ isFull }) => !isFull) && own.at(-1)?.path !== path;
  };
  return paths.filter(path => !isBeforeOther(path));
}

/** Returns several for an archive that has snapshots beside a member. */
async function sourcesIn(
  path: string,
  opening: FileOpening,
  unpacked: UnpackedSnapshot[],
): Promise<readonly Omit<RebuildSource, 'name'>[]> {
  const keep = <Copy extends UnpackedSnapshot | undefined>(copy: Copy) => {
    if (copy) {
      unpacked.push(copy);
    }
    return copy;
  };
  if (await findBackupStore(path)) {
    const merged = keep(await unpackDatabase(path, opening));
    return [{ database: merged?.path, chain: merged?.chain }];
  }
  if ((await snapshotsIn(path)) !== undefined) {
    const { log, database } = await findMemberFiles(path);
    if (log === undefined && database === undefined) {
      throw new EtcdscopeError('file.unreadable', { path, reason: 'noLog' });
    }
    const copy = database === undefined ? undefined : keep(await unpackDatabase(database, opening));
    return [{ log, database: copy?.path ?? database, kine: copy?.kine }];
  }
  const { content } = await readPackedFormat(path);
  if (content === 'tar' || content === 'zip') {
    const folder = keep(await unpackLog(path, opening.unpackingDirectory, { signal: opening.signal })).path;
    const snapshots = (await snapshotsIn(folder)) ?? [];
    const member = await findMemberFiles(folder).catch(() => undefined);
    const isMember =
      member && (member.log !== undefined || (member.database !== undefined && !snapshots.includes(member.database)));
    if (!isMember && snapshots.length === 0) {
      throw new EtcdscopeError('snapshot.notUnpacked', { path, reason: 'noSnapshot' });
    }
    return presentItems([isMember && member, ...snapshots.map(database => ({ database }))]);
  }
  const copy = keep(await unpackDatabase(path, opening));
  // A database that has lost its first page looks like nothing, or like zeros.
  if (!copy && content !== undefined && content !== 'database' && content !== 'zeros') {
    throw new EtcdscopeError('snapshot.notDatabase', { path, format: content });
  }
  return [{ database: copy?.path ?? path, kine: copy?.kine }];
}
