/**
 * Judges the files of a member, each one and against the others, as etcd does when it starts (etcd-io/etcd,
 * server/etcdserver/bootstrap.go).
 */

import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { crc32cOf } from '../../../base/checksums';
import { hasCode, throwUnless } from '../../../base/errors';
import { type OpenFile, openRegularFile, readRegularFile } from '../../../base/regularFile';
import { minorNumberOf } from '../../../base/version';
import { readWireFields, WireReader } from '../../../protobuf/wireReader';
import { listLogSegments } from '../../../snapshot/logFiles';
import { describeSnapshot, readWhileEtcdWrites } from '../../../snapshot/openSnapshot';
import { type JobOptions, runJobOf } from '../../../snapshot/runJob';
import { findDatabaseRelease } from '../../../snapshot/snapshotDescription';
import { logJobs } from '../../../wal/logJobs';
import type { DataDirectory, DirectoryProblem } from '../../memberDirectory';

/** Bytes. A snap file has the members, and the keys of the v2 API. */
const maxSnapBytes = 256 * 1024 * 1024;
const maxSnaps = 10;

/**
 * @param path The folder `member`, with `snap` and `wal` in it.
 * @throws EtcdscopeError `file.unreadable`, `snapshot.unreadable`, `snapshot.changed`, `cancelled`.
 */
export async function readDataDirectory(name: string, path: string, options: JobOptions): Promise<DataDirectory> {
  return await readWhileEtcdWrites(join(path, 'snap', 'db'), () => readFiles(name, path, options), canComeFromWrites);
}

/**
 * A running member changes its database, its snap files and the last file of its log while they are read one after the
 * other. If it has no log here, that is in a separate folder.
 */
function canComeFromWrites({ problem, log }: DataDirectory): boolean {
  return problem === 'logDamaged'
    ? log?.damage?.segment === (log?.files.length ?? 0) - 1
    : problem !== undefined && problem !== 'removed';
}

async function readFiles(name: string, path: string, options: JobOptions): Promise<DataDirectory> {
  const names = await readdir(join(path, 'snap')).catch((): string[] => []);
  const database = names.includes('db') ? await readDatabase(join(path, 'snap', 'db'), options) : 'missing';
  const log = await readLog(join(path, 'wal'), options);
  const snaps: DataDirectory['snaps'][number][] = [];
  for (const file of names
    .filter(each => /^[\da-f]{16}-[\da-f]{16}\.snap$/.test(each))
    .sort()
    .slice(-maxSnaps)) {
    snaps.push({
      index: indexIn(file),
      isIntact: isIntactSnap(await readRegularFile(join(path, 'snap', file), maxSnapBytes)),
    });
  }
  const facts = typeof database === 'object' ? database : undefined;
  const release = facts && findDatabaseRelease(facts);
  const found = { name, database, log, snaps, release };
  return { ...found, problem: problemOf(found, names) };
}

function problemOf(
  { database, log, snaps, release }: Omit<DataDirectory, 'problem'>,
  names: readonly string[],
): DirectoryProblem | undefined {
  const facts = typeof database === 'object' ? database : undefined;
  // A page that is only unused, but not listed as free, does no harm.
  if (database === 'invalid' || facts?.damage.firstPages.some(({ reason }) => reason !== 'lostPage')) {
    return 'databaseDamaged';
  }
  if (!log) {
    return 'logMissing';
  }
  if (log.damage?.kind === 'corrupted') {
    return 'logDamaged';
  }
  // etcd 3.7 no longer reads snap files.
  const needsSnap = minorNumberOf(release) < 7;
  const start =
    log.savedIndexes.findLast(index => !needsSnap || snaps.some(each => each.isIntact && each.index === index)) ?? 0;
  const applied = Number(facts?.consistentIndex ?? 0n);
  if (applied < start && !names.includes(`${start.toString(16).padStart(16, '0')}.snap.db`)) {
    return 'databaseBehind';
  }
  if (start < indexIn(log.files[0] ?? '')) {
    return 'snapMissing';
  }
  if (facts?.removedMembers.includes(log.memberId)) {
    return 'removed';
  }
  return applied > log.lastIndex || log.damage?.kind === 'hole' ? 'logEndsEarly' : undefined;
}

/** Returns the Raft index in the name of a snap file, or of a file of the log. */
function indexIn(name: string): number {
  return Number.parseInt(name.slice(17, 33), 16);
}

async function readDatabase(path: string, options: JobOptions): Promise<DataDirectory['database']> {
  try {
    return await describeSnapshot(path, options);
  } catch (error) {
    throwUnless(error, 'snapshot.notDatabase');
    // etcd initializes an empty file.
    return error.facts.reason === 'empty' ? 'missing' : 'invalid';
  }
}

async function readLog(folder: string, options: JobOptions): Promise<DataDirectory['log']> {
  const found = await listLogSegments(folder).catch((error: unknown) => {
    if (hasCode(error, 'file.unreadable') && ['noLog', 'ENOENT'].includes(String(error.facts.reason))) {
      return undefined;
    }
    throw error;
  });
  const opened: OpenFile[] = [];
  try {
    for (const name of found?.names ?? []) {
      opened.push(await openRegularFile(join(folder, name)));
    }
    const segments = opened.map(({ handle, size }) => ({ file: handle.fd, fileSize: size }));
    const fileSize = opened.reduce((sum, { size }) => sum + size, 0);
    return found && { ...(await runJobOf(logJobs, 'logState', { segments, fileSize }, options)), files: found.names };
  } finally {
    await Promise.all(opened.map(({ handle }) => handle.close()));
  }
}

/** Checks a `snappb.Snapshot`: a CRC-32C, and the data that it covers (server/etcdserver/api/snap/snapshotter.go). */
function isIntactSnap(bytes: Buffer): boolean {
  const reader = new WireReader(bytes);
  let stored = 0;
  let computed = -1;
  const isWhole = readWireFields(reader, 0, bytes.length, tag => {
    if (tag === 1 * 8) {
      stored = reader.uint32();
    } else if (tag === 2 * 8 + 2) {
      const start = reader.lengthDelimited();
      computed = crc32cOf(0, new DataView(bytes.buffer, bytes.byteOffset, bytes.length), start, reader.position);
    }
    return tag === 1 * 8 || tag === 2 * 8 + 2;
  });
  return isWhole && stored === computed;
}
