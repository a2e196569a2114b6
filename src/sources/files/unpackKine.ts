import { realpath, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { EtcdscopeError, throwIfAborted } from '#core/base/errors';
import { makeOwnFolder } from '#core/base/ownFolders';
import { createPrivateFile, fileVersion, fullPath, openRegularFile, statRegularFile } from '#core/base/regularFile';
import { type JobOptions, runInThread } from '#core/snapshot/runJob';
import type { KineOrigin } from '#core/snapshot/snapshotDescription';
import { requireSpaceToUnpack, unpackError } from '#core/snapshot/unpacking';
import { type UnpackedSnapshot, unpackedAt } from './unpackSnapshot';

/**
 * A running k3s moves its `-wal` file into the database now and then. Copies from before and after that do not fit
 * together.
 */
const maxAttempts = 3;

const chunkBytes = 1024 * 1024;

/** The database, its newest transactions, and what shows an interrupted one if it has no `-wal` file. */
const endings = ['', '-wal', '-journal'];

/**
 * Makes a snapshot from the SQLite database of kine, in a separate folder below `parent`. SQLite gets a copy, because
 * it would write to the file and beside it. Removes everything if that fails.
 * @throws EtcdscopeError the errors of `convertKine`; `snapshot.notUnpacked`, `snapshot.changed`, `cancelled`.
 */
export async function unpackKine(path: string, parent: string, options: JobOptions = {}): Promise<UnpackedSnapshot> {
  const folder = await makeOwnFolder(parent);
  const copy = join(folder, 'kine.sqlite');
  const target = join(folder, 'snapshot.db');
  try {
    const fileSize = await copyDatabase(await realpath(fullPath(path)), copy, folder, options.signal);
    const kine = await convertCopy(copy, fileSize, target, options);
    await Promise.all(endings.map(ending => rm(`${copy}${ending}`, { force: true })));
    return { ...unpackedAt(target, folder), kine };
  } catch (error) {
    await rm(folder, { recursive: true, force: true });
    throwIfAborted(options.signal);
    throw unpackError(error, path);
  }
}

async function convertCopy(path: string, fileSize: number, target: string, options: JobOptions): Promise<KineOrigin> {
  const output = await createPrivateFile(target);
  const beside = await Promise.all(
    endings.slice(1).map(ending => openRegularFile(`${path}${ending}`).catch(() => undefined)),
  );
  try {
    const [log, journal] = beside.map(each => each && { file: each.handle.fd, fileSize: each.size });
    return await runInThread('kine', { path, log, journal, fileSize, output: output.fd }, options);
  } finally {
    await Promise.all([output.close(), ...beside.map(each => each?.handle.close())]);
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
    await requireSpaceToUnpack(folder, 2 * bytes);
    for (const ending of endings.filter((_, at) => found[at])) {
      await rm(`${copy}${ending}`, { force: true });
      const target = await createPrivateFile(`${copy}${ending}`);
      const { handle } = await openRegularFile(`${path}${ending}`).catch(async (error: unknown) => {
        await target.close();
        throw error;
      });
      await pipeline(handle.createReadStream({ highWaterMark: chunkBytes }), target.createWriteStream(), { signal });
    }
    if ((await fileVersion(path)) === before) {
      return bytes;
    }
  }
  throw new EtcdscopeError('snapshot.changed', { change: 'inUse' });
}
