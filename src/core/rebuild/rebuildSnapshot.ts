import { type FileHandle, lstat, realpath, rename, rm, stat, statfs } from 'node:fs/promises';
import { dirname, join, sep } from 'node:path';
import { EtcdscopeError, isEtcdscopeError, throwIfAborted, throwUnless } from '../base/errors';
import { checkReplaceable, partialPath, removePartialFilesAtExit } from '../base/partialFiles';
import { createPrivateFile, fullPath, type OpenFile, openRegularFile, syncFolder } from '../base/regularFile';
import type { BackupChain } from '../snapshot/backupParts';
import { namingPath } from '../snapshot/internal/indexedStore';
import { listLogSegments } from '../snapshot/logFiles';
import { openForReading, readStatus } from '../snapshot/openSnapshot';
import { type JobOptions, runInThread, runJob } from '../snapshot/runJob';
import type { KineOrigin } from '../snapshot/snapshotDescription';
import type { LogOfSource } from '../wal/internal/history/joinedLog';
import type { DatabaseFile } from '../wal/internal/history/storedTree';
import type { KeyChoices } from './internal/chooseKeys';
import { maxSources, type RebuildFiles } from './internal/rebuildFile';
import type { RebuildAccount } from './rebuildAccount';

declare module '../snapshot/internal/jobs/jobs' {
  interface JobInputs {
    readonly rebuild: RebuildFiles;
  }
  interface JobResults {
    readonly rebuild: RebuildAccount;
  }
}

/** A snapshot, or what a member has left. */
export interface RebuildSource {
  /** The path that the user knows. */
  readonly name: string;
  readonly database?: string | undefined;
  /** The folder of a write-ahead log. */
  readonly log?: string | undefined;
  /** For a database that was made from that of kine, whose digest says nothing about the original. */
  readonly kine?: KineOrigin | undefined;
  /** For a database that was made from a store of incremental backups. The same applies to its digest. */
  readonly chain?: BackupChain | undefined;
}

export interface RebuildOptions
  extends KeyChoices,
    Pick<RebuildFiles, 'includesUncommitted'>,
    Pick<JobOptions, 'signal' | 'onProgress'> {
  /** The newest one by default. */
  readonly revision?: bigint | undefined;
  /** Raises the revision of the file by this much, and drops its history. */
  readonly bump?: bigint | undefined;
  /** The file to write. Without it, there is only the account of what it would have. */
  readonly path?: string | undefined;
  readonly replacesFile?: boolean | undefined;
}

/**
 * Writes a snapshot with everything that the sources still have, which are only read. The file gets its name when it is
 * complete and was read again, and only its owner can read it. The account names the sources by their positions.
 *
 * @throws EtcdscopeError the errors of `rebuildFile`, with the names of sources as `path` and `otherPath`;
 * `snapshot.notRebuilt` with the reason `tooMany`, `isSource` or `checkFailed`; `snapshot.notSaved` with `exists` or an
 * errno code; `cancelled`.
 */
export async function rebuildSnapshot(
  sources: readonly RebuildSource[],
  options: RebuildOptions,
): Promise<RebuildAccount> {
  const { path, revision, without, include, isWithoutHistory, bump, signal } = options;
  if (sources.length > maxSources) {
    throw new EtcdscopeError('snapshot.notRebuilt', { reason: 'tooMany', limit: maxSources });
  }
  const opened: OpenFile[] = [];
  try {
    if (path !== undefined) {
      await checkName(fullPath(path), sources, options);
    }
    const files: RebuildFiles = {
      ...(await openSources(sources, opened, signal)),
      revision: revision === undefined ? undefined : Number(revision),
      // Copied, because the memory is transferred to a thread.
      without: without?.map(prefix => Uint8Array.from(prefix)),
      include: include?.map(prefix => Uint8Array.from(prefix)),
      isWithoutHistory: bump ? true : isWithoutHistory,
      bump,
      includesUncommitted: options.includesUncommitted,
    };
    return path === undefined
      ? await runInThread('rebuild', files, options)
      : await writeFile(fullPath(path), files, sources, options);
  } catch (error) {
    throw withNames(error, sources, path);
  } finally {
    await Promise.all(opened.map(({ handle }) => handle.close()));
  }
}

async function openSources(
  sources: readonly RebuildSource[],
  opened: OpenFile[],
  signal: AbortSignal | undefined,
): Promise<Pick<RebuildFiles, 'databases' | 'logs'>> {
  const keep = (file: OpenFile) => {
    opened.push(file);
    return { file: file.handle.fd, fileSize: file.size };
  };
  const databases: DatabaseFile[] = [];
  const logs: LogOfSource[] = [];
  for (const [source, { name, database, log, kine, chain }] of sources.entries()) {
    if (database !== undefined) {
      const file = keep(await openForReading(database));
      const { digest } = await namingPath(name, () => runJob('digest', file, signal ? { signal } : {})).catch(
        (error: unknown) => {
          // Without its meta pages, the file is searched for what is left.
          throwUnless(error, 'snapshot.notDatabase');
          return { digest: 'absent' as const };
        },
      );
      const kineDigest = kine?.isCorrupted ? 'wrong' : 'absent';
      databases.push({
        ...file,
        source,
        hasLog: log !== undefined,
        walFile: kine?.walFile,
        digest: kine ? kineDigest : (chain?.base?.digest ?? digest),
      });
    }
    if (log !== undefined) {
      const segments = [];
      for (const segment of (await listLogSegments(log)).names) {
        segments.push(keep(await openRegularFile(join(log, segment))));
      }
      logs.push({ source, segments });
    }
  }
  return { databases, logs };
}

async function writeFile(
  path: string,
  files: RebuildFiles,
  sources: readonly RebuildSource[],
  options: RebuildOptions,
): Promise<RebuildAccount> {
  const { signal, onProgress } = options;
  const partial = partialPath(path);
  const cleanup = await removePartialFilesAtExit([partial]);
  let file: FileHandle | undefined;
  try {
    file = await createPrivateFile(partial);
    const { bavail, blocks, bsize } = await statfs(dirname(path));
    // Some network file systems do not report their size.
    const output = { file: file.fd, free: blocks > 0 ? bavail * bsize : Number.POSITIVE_INFINITY };
    const account = await runInThread(
      'rebuild',
      { ...files, output },
      { ...options, onProgress: share => onProgress?.(share * 0.8) },
    );
    // The disk limits one, the processor the other.
    const syncing = file.sync();
    syncing.catch(() => undefined);
    const checking = { ...(signal && { signal }), onProgress: (share: number) => onProgress?.(0.8 + share * 0.2) };
    const { status, damage } = await readStatus(file.fd, (await file.stat()).size, checking);
    await syncing;
    if (damage.unreadablePages > 0 || status.keys !== account.keys.total) {
      throw new EtcdscopeError('snapshot.notRebuilt', { reason: 'checkFailed' });
    }
    await file.close();
    throwIfAborted(signal);
    await checkName(path, sources, options);
    await rename(partial, path);
    await syncFolder(dirname(path));
    return account;
  } finally {
    await file?.close();
    await rm(partial, { force: true });
    await cleanup.remove();
  }
}

async function checkName(
  path: string,
  sources: readonly RebuildSource[],
  { replacesFile }: RebuildOptions,
): Promise<void> {
  const existing = await lstat(path).catch(() => undefined);
  const folder = `${await realpath(dirname(path))}${sep}`;
  for (const { name, database, log, chain } of sources) {
    // Opening a source reports that it is missing.
    const parts = chain?.parts.map(part => part.path) ?? [];
    const inputs = await Promise.all(
      [name, database ?? name, ...parts].map(each => stat(fullPath(each)).catch(() => undefined)),
    );
    // etcd does not expect other files in its folders, and they are the evidence.
    const isInMember =
      log !== undefined &&
      folder.startsWith(`${await realpath(fullPath(/[\\/]wal$/.test(log) && database ? dirname(log) : log))}${sep}`);
    if (isInMember || inputs.some(input => existing && input?.dev === existing.dev && input.ino === existing.ino)) {
      throw new EtcdscopeError('snapshot.notRebuilt', { reason: 'isSource', path, otherPath: name });
    }
  }
  if (existing && !replacesFile) {
    throw new EtcdscopeError('snapshot.notSaved', { reason: 'exists', path });
  }
  await checkReplaceable(path);
}

function withNames(error: unknown, sources: readonly RebuildSource[], output: string | undefined): unknown {
  if (!isEtcdscopeError(error)) {
    const { code } = error as NodeJS.ErrnoException;
    return code === undefined
      ? error
      : new EtcdscopeError(
          'snapshot.notSaved',
          { path: output, reason: code === 'ENOSPC' ? 'noSpace' : code },
          { cause: error },
        );
  }
  const { source, otherSource, ...facts } = error.facts;
  const path = error.code === 'snapshot.notSaved' ? output : sources[Number(source ?? 0)]?.name;
  const otherPath = otherSource === undefined ? undefined : sources[Number(otherSource)]?.name;
  return new EtcdscopeError(error.code, { path, ...(otherPath && { otherPath }), ...facts }, { cause: error.cause });
}
