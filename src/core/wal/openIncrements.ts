/** Opens a chain of incremental backups as a keyspace. */

import { join } from 'node:path';
import { presentItems } from '../base/collections';
import type { OpenFile } from '../base/regularFile';
import type { ChainPart } from '../snapshot/backupParts';
import { namingPath } from '../snapshot/internal/indexedStore';
import { openForReading } from '../snapshot/openSnapshot';
import type { JobOptions } from '../snapshot/runJob';
import { runInThread } from '../snapshot/runJob';
import type { SnapshotDescription } from '../snapshot/snapshotDescription';
import { WriteAheadLog } from './writeAheadLog';

export interface IncrementOptions extends JobOptions {
  /** An empty folder for the values, which only the user can read. It must remain until the log is closed. */
  readonly folder: string;
  /** The path of a new file in that folder, to write the result as a snapshot too. */
  readonly snapshot?: string | undefined;
}

export interface FullBackup {
  readonly path: string;
  /** The path of its database, which is not compressed. */
  readonly database: string;
  readonly description: SnapshotDescription;
}

export interface OpenedParts {
  readonly full: FullBackup | undefined;
  /** The paths of the incremental backups, oldest first. */
  readonly increments: readonly string[];
  /** Later full backups that could not be opened. */
  readonly leftOut: readonly ChainPart[];
}

/**
 * Opens incremental backups like a write-ahead log, whose format differs, but which has the same: every change, in
 * order.
 * @throws EtcdscopeError `snapshot.notUnpacked`, `snapshot.unreadable`, `file.unreadable`, `cancelled`.
 */
export async function openIncrements(
  path: string,
  { increments, full, leftOut }: OpenedParts,
  { folder, snapshot, ...options }: IncrementOptions,
): Promise<WriteAheadLog> {
  const opened: OpenFile[] = [];
  const release = async () => {
    await Promise.all(opened.map(({ handle }) => handle.close()));
  };
  const values = join(folder, 'values');
  return await namingPath(path, async () => {
    try {
      const database = full && (await openForReading(full.database));
      if (database) {
        opened.push(database);
      }
      const file = database && { file: database.handle.fd, fileSize: database.size };
      const input = { increments, database: file, values, folder, snapshot };
      const { log, times, recorded, chain: applied } = await runInThread('increments', input, options);
      const parts = presentItems([full && { path: full.path }, ...applied.parts, ...leftOut]);
      const chain = { ...applied, parts, base: full?.description };
      const written = await openForReading(values);
      opened.push(written);
      const dated = times.map(({ revision, time }) => ({ revision, time: new Date(time) }));
      const files = { databases: database ? [database.handle] : [], segments: [written.handle] };
      return new WriteAheadLog(path, log, files, { times: dated, omittedFiles: 0, chain, recorded }, release);
    } catch (error) {
      await release();
      throw error;
    }
  });
}
