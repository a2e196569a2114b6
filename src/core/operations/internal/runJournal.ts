/**
 * One guided operation at a time: a file for each cluster says which process works on it, and where it is. If the
 * process ends in the middle, the file stays, and the next start says what was done.
 */

import { randomUUID } from 'node:crypto';
import { link, rename, rm, utimes } from 'node:fs/promises';
import { EtcdscopeError, hasCode } from '../../base/errors';
import { sharedFolder, writeNoteContent } from '../../base/workNotes';
import { isJournalInUse, journalPath, readJournal, type StoredEntry } from '../planJournal';

/** Milliseconds between the signs of life of a run. */
const pulse = 5000;

/** The files of the runs of this process, for machines on which none can be written. */
const runningHere = new Set<string>();

export class RunJournal {
  private readonly timer: NodeJS.Timeout;

  private constructor(
    private readonly path: string,
    private entry: StoredEntry,
  ) {
    this.timer = setInterval(() => utimes(path, new Date(), new Date()).catch(() => undefined), pulse);
    this.timer.unref();
  }

  /**
   * Begins a run.
   * @param folder Defaults to one that all processes of the user share.
   * @throws {EtcdscopeError} `operation.running` if there is a different one for the same cluster.
   */
  static async begin(clusterId: bigint, steps: number, folder = sharedFolder('operations')): Promise<RunJournal> {
    const path = journalPath(clusterId, folder);
    // Nothing may be awaited between the look into the set and the addition.
    if ((await isJournalInUse(path)) || runningHere.has(path)) {
      throw new EtcdscopeError('operation.running');
    }
    const entry = { run: randomUUID(), startedAt: Date.now(), steps, done: 0 };
    runningHere.add(path);
    try {
      await removeEnded(path);
      await writeNoteContent(path, entry);
    } catch (error) {
      if (hasCode(error, 'operation.running') || (error as NodeJS.ErrnoException).code === 'EEXIST') {
        runningHere.delete(path);
        // A different process was faster.
        throw new EtcdscopeError('operation.running');
      }
      // A full disk on this machine must not keep anyone from rescuing a cluster.
    }
    return new RunJournal(path, entry);
  }

  /** Returns false if a different process has taken over, for example after this machine slept. */
  async finishStep(): Promise<boolean> {
    const current = await readJournal(this.path);
    if (current && current.run !== this.entry.run) {
      return false;
    }
    this.entry = { ...this.entry, done: this.entry.done + 1 };
    const next = `${this.path}.${this.entry.run}`;
    await writeNoteContent(next, this.entry)
      .then(() => rename(next, this.path))
      .catch(() => rm(next, { force: true }));
    return true;
  }

  async end(): Promise<void> {
    clearInterval(this.timer);
    runningHere.delete(this.path);
    if ((await readJournal(this.path))?.run === this.entry.run) {
      await rm(this.path, { force: true });
    }
  }
}

/**
 * Removes the file of a run that has ended. Of several processes that do so, one succeeds: each moves the file to a
 * name of its own, and puts it back if it belongs to a run that has just begun. An unknown file keeps that name.
 */
async function removeEnded(path: string): Promise<void> {
  const moved = `${path}.${randomUUID()}`;
  try {
    await rename(path, moved);
  } catch {
    return;
  }
  if (await isJournalInUse(moved)) {
    await link(moved, path).finally(() => rm(moved, { force: true }));
    throw new EtcdscopeError('operation.running');
  }
  if (await readJournal(moved)) {
    await rm(moved, { force: true });
  }
}
