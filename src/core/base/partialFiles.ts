/**
 * Writes files and folders under temporary names first, so that nobody ever sees half of one. Until they are complete
 * they can contain Secrets, so they must not stay behind, however the process ends.
 */
import { randomUUID } from 'node:crypto';
import { lstat, readdir, rename, rm, stat } from 'node:fs/promises';
import { basename, dirname, isAbsolute, resolve } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { isOpenedOutput } from './protectedOutputs';
import { createPrivateFile, removeAtExit } from './regularFile';
import { anyText, count, list as listOf, record } from './shape';
import type { Note } from './workNotes';
import { leftNotes, sharedFolder, writeNote } from './workNotes';

/** What {@link partialPath} adds to a name, and what is deleted later has. No other program uses such names. */
const ending = /\.[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\.part(\.gz)?$/;

const partialNote = record({ at: count, paths: listOf(anyText, Number.POSITIVE_INFINITY) });

/** Milliseconds after which a file that cannot be deleted is given up. */
const maxNoteAge = 90 * 24 * 60 * 60 * 1000;

/** Milliseconds that the time of a file can be behind the clock of this process. */
const clockTolerance = 1000;

/** Returns a new name for a file while it is incomplete, in the same folder, so that it can be renamed. */
export function partialPath(path: string): string {
  return `${path}.${randomUUID()}.part`;
}

/**
 * Deletes incomplete files when this process ends, unless the result is removed before. If the process is killed,
 * {@link removeLeftPartialFiles} deletes them.
 * @param paths from {@link partialPath}. Call this before they are created.
 * @param list The folder that notes them. Defaults to one that all processes of the user share.
 */
export async function removePartialFilesAtExit(
  paths: readonly string[],
  list = sharedFolder('partial'),
): Promise<Note> {
  const atExit = removeAtExit(paths);
  // A full disk in the home folder must not prevent anyone from saving a snapshot elsewhere.
  const note = await writeNote(list, { at: Date.now(), paths: paths.map(path => resolve(path)) }).catch(
    () => undefined,
  );
  return {
    remove: async () => {
      atExit.dispose();
      await note?.remove();
    },
  };
}

/**
 * Deletes the incomplete files of processes that were killed. Never touches those of a running process.
 * @returns the paths that ended processes did not write, whether they deleted their incomplete files themselves or not.
 */
export async function removeLeftPartialFiles(list = sharedFolder('partial')): Promise<readonly string[]> {
  const unwritten = new Set<string>();
  for await (const { content, take } of leftNotes('partial', partialNote, list)) {
    // Several windows can start at once, and only one is to report it.
    const note = await take();
    if (!note) {
      continue;
    }
    let isDone = true;
    for (const path of content.paths) {
      if (!isAbsolute(path) || !ending.test(path)) {
        continue;
      }
      try {
        const target = path.replace(ending, '');
        if ((await readdir(dirname(path))).includes(basename(path))) {
          await rm(path, { recursive: true });
          unwritten.add(target);
        } else if (!(await isWrittenSince(target, content.at))) {
          unwritten.add(target);
        }
      } catch {
        // Its disk is not connected, or a different program is reading it. The next window tries again.
        isDone = false;
      }
    }
    if (isDone || Date.now() - content.at > maxNoteAge) {
      await note.remove();
    }
  }
  return [...unwritten];
}

/** A process can end between giving a file its name and removing the note. */
async function isWrittenSince(path: string, time: number): Promise<boolean> {
  const found = await stat(path).catch(() => undefined);
  return found !== undefined && found.mtimeMs > time - clockTolerance;
}

/**
 * Fails if renaming a file to this path would replace something other than a regular file: a link, a device such as
 * /dev/null, or a pipe.
 * @throws An error like those of Node.js, with the code `EFTYPE`; `ETXTBSY` for a file that the running command has
 * opened.
 */
export async function checkReplaceable(path: string): Promise<void> {
  const found = await lstat(path).catch(() => undefined);
  if (found && !found.isFile()) {
    throw Object.assign(new Error('EFTYPE: not a regular file'), { code: 'EFTYPE', syscall: 'rename', path });
  }
  if (found && isOpenedOutput(found)) {
    throw Object.assign(new Error('ETXTBSY: the command reads this file'), {
      code: 'ETXTBSY',
      syscall: 'rename',
      path,
    });
  }
}

/**
 * Writes a whole file that only its owner can read, and replaces a file with this name. If that fails, the old file is
 * as it was.
 * @param checkWritten Gets the temporary path of the complete file, and can throw to keep the old one.
 * @throws The error of Node.js, or that of {@link checkReplaceable}.
 */
export async function replacePrivateFile(
  path: string,
  bytes: Uint8Array | AsyncIterable<Uint8Array>,
  checkWritten?: (partial: string) => Promise<void>,
): Promise<void> {
  await checkReplaceable(path);
  const partial = partialPath(path);
  const cleanup = await removePartialFilesAtExit([partial]);
  try {
    const file = await createPrivateFile(partial);
    // A network file system can report a full disk only when the data is flushed.
    await pipeline(bytes instanceof Uint8Array ? [bytes] : bytes, file.createWriteStream({ flush: true }));
    await checkWritten?.(partial);
    await checkReplaceable(path);
    await rename(partial, path);
  } catch (error) {
    await rm(partial, { force: true });
    throw error;
  } finally {
    await cleanup.remove();
  }
}
