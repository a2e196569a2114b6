import { constants } from 'node:fs';
import { chmod, copyFile, open, realpath, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { EtcdscopeError, throwIfAborted } from '../../core/base/errors';
import { makeOwnFolder } from '../../core/base/ownNames';
import { fileVersion, fullPath, statRegularFile } from '../../core/base/regularFile';
import { requireSpace, unpackError } from '../../core/snapshot/archive/unpacking';
import { type JobOptions, runInThread } from '../../core/snapshot/jobs/runJob';
import { type UnpackedSnapshot, unpackedAt } from './unpackSnapshot';

/** A running k3s moves its `-wal` file into the database now and then. Copies from before and after that do not fit together. */
const maxAttempts = 3;

/** The database, its newest transactions, and what shows an interrupted one if it has no `-wal` file. */
const endings = ['', '-wal', '-journal'];

/**
 * Makes a snapshot from the SQLite database of kine, in a separate folder below `parent`. SQLite gets a copy, because it would write to the
 * file and beside it. Removes everything if that fails.
 * @throws EtcdscopeError the errors of `convertKine`; `snapshot.notUnpacked`, `snapshot.changed`, `cancelled`.
 */
export async function unpackKine(path: string, parent: string, options: JobOptions = {}): Promise<UnpackedSnapshot> {
  const folder = await makeOwnFolder(parent);
  const [copy, target] = [join(folder, 'kine.sqlite'), join(folder, 'snapshot.db')];
  try {
    const fileSize = await copyDatabase(await realpath(fullPath(path)), copy, folder, options.signal);
    const output = await open(target, 'wx+', 0o600);
    const kine = await runInThread('kine', { path: copy, fileSize, output: output.fd }, options).finally(() =>
      output.close(),
    );
    await Promise.all(endings.map(ending => rm(`${copy}${ending}`, { force: true })));
    return { ...unpackedAt(target, folder), kine };
  } catch (error) {
    await rm(folder, { recursive: true, force: true });
    throw unpackError(error, path);
  }
}

/** Returns the bytes of the database and its `-wal` file. */
async function copyDatabase(
  path: string,
  copy: string,
  folder: string,
  signal: AbortSignal | undefined,
): Promise<number> {
  for (let attempts = 0; attempts < maxAttempts; attempts++) {
    const before = await fileVersion(path);
    const found = await Promise.all(endings.map(ending => statRegularFile(`${path}${ending}`).catch(() => undefined)));
    const bytes = found.reduce((sum, each) => sum + (each?.size ?? 0), 0);
    // The snapshot is at most as large again.
    await requireSpace(folder, 2 * bytes);
    for (const ending of endings.filter((_, at) => found[at])) {
      throwIfAborted(signal);
      await copyFile(`${path}${ending}`, `${copy}${ending}`, constants.COPYFILE_FICLONE);
      await chmod(`${copy}${ending}`, 0o600);
    }
    if ((await fileVersion(path)) === before) {
      return bytes;
    }
  }
  throw new EtcdscopeError('snapshot.changed', { change: 'inUse' });
}
