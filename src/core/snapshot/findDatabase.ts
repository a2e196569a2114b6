/** Finds the files of a member in a folder. */
import { readdir, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { EtcdscopeError, hasCode } from '../base/errors';
import { fullPath } from '../base/regularFile';
import { findLogFolder } from './logFiles';
import type { PackedFormat } from './unpacking';
import { readPackedFormat } from './unpacking';

/** Names in a folder that are examined. */
const maxNames = 200;

/** Where the database is in a data directory and in its folders. */
const usualPlaces = ['member/snap/db', 'snap/db', 'db'];

/**
 * Finds the database in a folder without a write-ahead log: a data directory, a folder that contains one, or a folder
 * with a single backup. Returns undefined if there is none.
 * @throws EtcdscopeError `snapshot.notUnpacked` with the reason `severalSnapshots`.
 */
export async function findDatabase(folder: string): Promise<string | undefined> {
  const names = (await readdir(fullPath(folder)).catch((): string[] => [])).sort().slice(0, maxNames);
  for (const folders of [[folder], names.map(name => join(folder, name))]) {
    const places = folders.flatMap(each => usualPlaces.map(place => join(each, place)));
    const found = await only(folder, places, ({ format }) => format === 'database');
    if (found !== undefined) {
      return found;
    }
  }
  const files = names.map(name => join(folder, name));
  return only(folder, files, ({ content }) => content === 'database' || content === 'zip' || content === 'sqlite');
}

async function only(
  path: string,
  files: readonly string[],
  isWanted: (format: PackedFormat) => boolean,
): Promise<string | undefined> {
  const found: string[] = [];
  for (const file of files) {
    if ((await isFile(file)) && isWanted(await readPackedFormat(file))) {
      found.push(file);
    }
  }
  if (found.length > 1) {
    throw new EtcdscopeError('snapshot.notUnpacked', { path, reason: 'severalSnapshots' });
  }
  return found[0];
}

/**
 * Returns the log and the database of a member, as far as a folder has them. Unlike {@link findDatabase}, it takes a
 * `db` whatever its first pages look like.
 * @throws EtcdscopeError `file.unreadable`, also with the reason `severalLogs`; the errors of {@link findDatabase}.
 */
export async function findMemberFiles(
  folder: string,
): Promise<{ readonly log: string | undefined; readonly database: string | undefined }> {
  const log = await findLogFolder(folder).catch((error: unknown) => {
    if (hasCode(error, 'file.unreadable') && error.facts.reason === 'noLog') {
      return undefined;
    }
    throw error;
  });
  for (const database of log === undefined
    ? usualPlaces.map(place => join(folder, place))
    : [join(dirname(log), 'snap', 'db')]) {
    if (await isFile(database)) {
      return { log, database };
    }
  }
  return { log, database: log === undefined ? await findDatabase(folder) : undefined };
}

function isFile(path: string): Promise<boolean> {
  return stat(fullPath(path)).then(
    each => each.isFile(),
    () => false,
  );
}
