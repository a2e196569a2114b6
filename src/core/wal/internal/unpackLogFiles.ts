import { mkdir, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { createPrivateFile, statRegularFile } from '../../base/regularFile';
import { archiveEntries } from '../../snapshot/archiveEntries';
import { fileFormatOf, peekStreamStart } from '../../snapshot/fileFormat';
import type { ArchiveEntry } from '../../snapshot/internal/archive/archiveEntry';
import { notUnpacked } from '../../snapshot/internal/archive/notUnpacked';
import { maxSegmentBytes } from '../../snapshot/logFiles';
import { requireSpaceToUnpack, unpackError } from '../../snapshot/unpacking';

/** The files of a member that matter to its log, by the end of their path (etcd-io/etcd, server/storage). */
const memberFiles = {
  wal: /(?:^|\/)(?:wal\/)?([0-9a-f]{16}-[0-9a-f]{16}\.wal)$/,
  snap: /(?:^|\/)snap\/(db|[0-9a-f]{16}-[0-9a-f]{16}\.snap)$/,
} as const;

/** Snapshots that were packed together with the log. */
const maxSnapshots = 10;

export interface LogArchive {
  /** A tar archive, compressed or not. */
  readonly path: string;
  /** An empty folder for the files of `member`, and for the snapshots in the archive. */
  readonly folder: string;
}

/**
 * Unpacks the log of a member, and snapshots whatever their names are. All other files in the archive are ignored, and
 * so are the folders in which it wants them to be. Yields the progress from 0 to 1.
 * @throws EtcdscopeError `file.unreadable`, `snapshot.notUnpacked`.
 */
export async function* unpackLogFiles({ path, folder }: LogArchive): AsyncGenerator<number, undefined> {
  const { size } = await statRegularFile(path);
  const names = new ArchiveNames();
  const progress = { read: 0 };
  try {
    for await (const entry of archiveEntries(path, progress)) {
      const { name, content } = await chosenFrom(entry, names);
      if (name !== undefined) {
        await requireSpaceToUnpack(folder, entry.size);
        await write({ ...entry, content }, join(folder, name));
      }
      yield progress.read / Math.max(1, size);
    }
    await Promise.all(names.listRefusedSnapshots().map(name => rm(join(folder, name))));
  } catch (error) {
    throw unpackError(error, path);
  }
}

/**
 * Returns under which name to write a file, if it is needed, and its content. Of a file without a known name, reads the
 * beginning.
 */
async function chosenFrom(
  entry: ArchiveEntry,
  names: ArchiveNames,
): Promise<{ readonly name: string | undefined; readonly content: AsyncIterable<Uint8Array> }> {
  const name = names.targetOf(entry);
  if (name !== undefined || !entry.isFile || names.isIgnored(entry)) {
    return { name, content: entry.content };
  }
  const { start, content } = await peekStreamStart(entry.content);
  return { name: fileFormatOf(start) === 'database' ? names.nextSnapshot() : undefined, content };
}

async function write({ content, modifiedAt }: ArchiveEntry, path: string): Promise<void> {
  await mkdir(dirname(path), { recursive: true, mode: 0o700 });
  const file = await createPrivateFile(path);
  try {
    for await (const chunk of content) {
      await file.appendFile(chunk);
    }
    // It dates the entries of the log.
    await file.utimes(modifiedAt, modifiedAt);
  } finally {
    await file.close();
  }
}

/** Decides under which names the files of an archive are written. */
class ArchiveNames {
  private readonly taken = new Set<string>();
  /** Where the archive has the first file of each folder. The log can be apart from the rest (`--wal-dir`). */
  private readonly places = new Map<string, string>();
  private snapshots = 0;
  /** The names of the databases that a leader has sent, with their Raft indexes in hexadecimal digits. */
  private readonly received = new Map<string, string>();

  /**
   * Returns a path in the folder of the unpacked files, or undefined if the file is not needed.
   * @throws EtcdscopeError `snapshot.notUnpacked` for a file without its empty parts (`tar --sparse`), whose content
   * would be wrong, for the logs of several members, and for a file that is larger than any of a log.
   */
  targetOf({ name, isFile, isSparse, size }: ArchiveEntry): string | undefined {
    if (isSparse) {
      throw notUnpacked('sparse');
    }
    if (!isFile) {
      return undefined;
    }
    for (const [folder, pattern] of Object.entries(memberFiles)) {
      const found = pattern.exec(name);
      if (found) {
        const place = name.slice(0, name.length - found[0].replace(/^\//, '').length);
        const file = `${folder}/${found[1]}`;
        const first = this.places.get(folder) ?? place;
        this.places.set(folder, first);
        if (folder === 'wal' && place !== first) {
          throw notUnpacked('severalLogs');
        }
        if (folder === 'wal' && size > maxSegmentBytes) {
          throw notUnpacked('damaged');
        }
        const isNew = place === first && !this.taken.has(file);
        this.taken.add(file);
        return isNew ? file : undefined;
      }
    }
    const target = name.endsWith('.db') ? this.nextSnapshot() : undefined;
    const index = /(?:^|\/)snap\/([0-9a-f]{16})\.snap\.db$/.exec(name)?.[1];
    if (target && index) {
      this.received.set(target, index);
    }
    return target;
  }

  /**
   * Returns the databases that a leader has sent, and that the member has not accepted with a snap file. They are not
   * its data: a member that is ahead of its leader gets one every few seconds, and keeps its own (etcd 3.6.17).
   */
  listRefusedSnapshots(): readonly string[] {
    const isAccepted = (index: string) => [...this.taken].some(file => file.endsWith(`-${index}.snap`));
    const refused = [...this.received].filter(([, index]) => !isAccepted(index));
    return this.taken.has('snap/db') ? refused.map(([name]) => name) : [];
  }

  /** Returns true for a file of a member that was left out on purpose. */
  isIgnored({ name }: ArchiveEntry): boolean {
    return Object.values(memberFiles).some(pattern => pattern.test(name));
  }

  nextSnapshot(): string | undefined {
    return this.snapshots < maxSnapshots ? `${++this.snapshots}.db` : undefined;
  }
}
