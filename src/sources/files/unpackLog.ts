import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { presentItems } from '#core/base/collections';
import { EtcdscopeError } from '#core/base/errors';
import { makeOwnFolder } from '#core/base/ownFolders';
import { type JobOptions, runInThread } from '#core/snapshot/runJob';
import { type UnpackedSnapshot, unpackedAt } from './unpackSnapshot';

/**
 * Unpacks the only snapshot in a zip file or a tar archive, such as the compressed ones of k3s and RKE2.
 * @throws EtcdscopeError the errors of {@link unpackLog}, also with the reasons `noSnapshot` and `severalSnapshots`;
 * `snapshot.notDatabase` with the format `log` for an archive with a write-ahead log.
 */
export async function unpackArchivedSnapshot(
  path: string,
  parent: string,
  options: JobOptions = {},
): Promise<UnpackedSnapshot> {
  const unpacked = await unpackLog(path, parent, options);
  try {
    const names = await readdir(unpacked.path);
    if (names.includes('wal')) {
      throw new EtcdscopeError('snapshot.notDatabase', { path, format: 'log' });
    }
    const ofMember = names.includes('snap') ? await readdir(join(unpacked.path, 'snap')) : [];
    const found = presentItems([...names.filter(name => name.endsWith('.db')), ofMember.includes('db') && 'snap/db']);
    const [only] = found;
    if (only === undefined || found.length > 1) {
      const reason = only === undefined ? 'noSnapshot' : 'severalSnapshots';
      throw new EtcdscopeError('snapshot.notUnpacked', { path, reason });
    }
    return { ...unpacked, path: join(unpacked.path, only) };
  } catch (error) {
    await unpacked.remove();
    throw error;
  }
}

/**
 * Unpacks the log of a member from a tar archive into a separate folder below `parent`. Removes everything if that
 * fails.
 * @throws EtcdscopeError `file.unreadable`, `snapshot.notUnpacked`, `cancelled`.
 */
export async function unpackLog(path: string, parent: string, options: JobOptions = {}): Promise<UnpackedSnapshot> {
  const folder = await makeOwnFolder(parent);
  try {
    await runInThread('unpackedLog', { path, folder }, options);
    return unpackedAt(folder, folder);
  } catch (error) {
    await rm(folder, { recursive: true, force: true });
    throw error;
  }
}
