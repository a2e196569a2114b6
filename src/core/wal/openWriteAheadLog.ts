/** Opens a write-ahead log as a keyspace. */

import { readdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { hasCode, throwUnless } from '../base/errors';
import type { OpenFile } from '../base/regularFile';
import { fullPath, openRegularFile, statRegularFile } from '../base/regularFile';
import { namingPath } from '../snapshot/internal/indexedStore';
import type { SegmentNames } from '../snapshot/logFiles';
import { findLogFolder, listLogSegments } from '../snapshot/logFiles';
import { openForReading } from '../snapshot/openSnapshot';
import type { JobOptions } from '../snapshot/runJob';
import { runInThread, runJobOf } from '../snapshot/runJob';
import { maxCompared } from './internal/replay';
import type { ReplayedLog } from './internal/replayLog';
import { logJobs } from './logJobs';
import type { DatedRevision } from './writeAheadLog';
import { WriteAheadLog } from './writeAheadLog';

/** Additional files that complete a write-ahead log. */
export interface WriteAheadLogOptions extends Omit<JobOptions, 'isSequential'> {
  /**
   * Snapshots, or `db` files of members, for what was written before the log begins. The `db` file beside the log is
   * always used.
   */
  readonly databases?: readonly string[];
  /** Logs of other members of the cluster, for what the log itself has lost. Their `db` files are used as well. */
  readonly logs?: readonly string[];
}

/**
 * The name of a file that dates an entry: its term and its index (etcd-io/etcd,
 * server/etcdserver/api/snap/snapshotter.go).
 */
const stateName = /^[0-9a-f]{16}-([0-9a-f]{16})\.snap$/;

/**
 * Opens a copy of a member's write-ahead log and replays it.
 * @param path The data directory, its folder `member`, or the folder of the log itself.
 * @throws EtcdscopeError `file.unreadable`, also with the reason `noLog` if there is no log; `snapshot.unreadable`,
 * `snapshot.tooLarge`, `cancelled`.
 */
export async function openWriteAheadLog(
  path: string,
  { databases = [], logs = [], ...options }: WriteAheadLogOptions = {},
): Promise<WriteAheadLog> {
  const folder = await findLogFolder(path);
  const states = join(dirname(folder), 'snap');
  const folders = [folder, ...(await Promise.all(logs.map(findLogFolder)))];
  const found = await Promise.all(folders.map(listLogSegments));
  const [own] = found as [SegmentNames];
  const opened: OpenFile[] = [];
  const release = async () => {
    await Promise.all(opened.map(({ handle }) => handle.close()));
  };
  return await namingPath(path, async () => {
    try {
      for (const database of databases) {
        opened.push(await openForReading(database));
      }
      const beside: (readonly OpenFile[])[] = [];
      for (const each of folders) {
        beside.push(await openIfThere(join(dirname(each), 'snap', 'db')));
        opened.push(...(beside.at(-1) ?? []));
      }
      const databaseFiles = opened.slice();
      for (const [at, { consecutive }] of found.entries()) {
        for (const name of consecutive) {
          opened.push(await openRegularFile(join(folders[at] as string, name)));
        }
      }
      const segments = opened.slice(databaseFiles.length);
      const dated = await datedIndexes(states);
      const input = {
        databases: databaseFiles.map(jobFile),
        ownDatabase: beside[0]?.length ? databases.length : -1,
        segments: segments.map(jobFile),
        logs: found.map(({ consecutive }) => consecutive.length),
        fileSize: opened.reduce((sum, { size }) => sum + size, 0),
        indexes: dated.map(({ index }) => index),
      };
      const log = await runJobOf(logJobs, 'log', input, options).catch((error: unknown) => {
        // A small log that is too much work for this thread. A separate one has a different limit.
        if (hasCode(error, 'snapshot.tooLarge') && error.facts.limit === maxCompared) {
          return runInThread('log', input, options);
        }
        throw error;
      });
      const files = {
        databases: databaseFiles.map(({ handle }) => handle),
        segments: segments.map(({ handle }) => handle),
      };
      const times = await datedRevisions(log, segments.slice(0, own.consecutive.length), dated);
      const omittedFiles = log.isCompleted ? 0 : own.names.length - own.consecutive.length;
      return new WriteAheadLog(path, log, files, { times, omittedFiles }, release);
    } catch (error) {
      await release();
      throw error;
    }
  });
}

function jobFile({ handle, size }: OpenFile): { readonly file: number; readonly fileSize: number } {
  return { file: handle.fd, fileSize: size };
}

async function openIfThere(path: string): Promise<readonly OpenFile[]> {
  try {
    return [await openRegularFile(path)];
  } catch (error) {
    throwUnless(error, 'file.unreadable');
    return [];
  }
}

interface DatedIndex {
  readonly index: number;
  readonly time: Date;
}

/** Returns the Raft indexes at which the member saved its state. The folder can be missing in a copy. */
async function datedIndexes(folder: string): Promise<readonly DatedIndex[]> {
  const names = await readdir(fullPath(folder)).catch((): string[] => []);
  const dated: DatedIndex[] = [];
  for (const name of names) {
    const index = stateName.exec(name)?.[1];
    if (index !== undefined) {
      dated.push({ index: Number.parseInt(index, 16), time: (await statRegularFile(join(folder, name))).mtime });
    }
  }
  return dated;
}

/** etcd writes to a file of the log for the last time with its last entry. */
async function datedRevisions(
  { segmentRevisions, indexRevisions }: ReplayedLog,
  segments: readonly OpenFile[],
  dated: readonly DatedIndex[],
): Promise<readonly DatedRevision[]> {
  const times = dated.map(({ time }, at) => ({ revision: indexRevisions[at] ?? 0n, time }));
  for (const [at, { handle }] of segments.entries()) {
    times.push({ revision: segmentRevisions[at] ?? 0n, time: (await handle.stat()).mtime });
  }
  return times.filter(({ revision }) => revision > 0n).sort((a, b) => Number(a.revision - b.revision));
}
