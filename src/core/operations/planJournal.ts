/** The journal of a plan that is running, by which an interrupted run is found. */

import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { count, record, text } from '../base/shape';
import { isLaterVersion } from '../base/storedFormats';
import { readNoteContent, sharedFolder } from '../base/workNotes';

/** The progress of a guided operation. `steps` is the number of all its steps. */
export interface JournalEntry {
  /** Milliseconds since 1970. */
  readonly startedAt: number;
  readonly steps: number;
  /** The number of steps that were finished. */
  readonly done: number;
}

export interface StoredEntry extends JournalEntry {
  readonly run: string;
}

/**
 * Milliseconds without a sign of life after which a run has ended, with its window or its machine. A process id would
 * not do for this lock: it says nothing about a different machine with the same home folder, and it can be reused.
 */
const silence = 30_000;

/**
 * Returns where the last run on a cluster ended, if its process ended in the middle. Never throws: an unreadable
 * journal counts as none.
 */
export async function interruptedRun(
  clusterId: bigint,
  folder = sharedFolder('operations'),
): Promise<JournalEntry | undefined> {
  const path = journalPath(clusterId, folder);
  return (await isJournalInUse(path)) ? undefined : readJournal(path);
}

export function journalPath(clusterId: bigint, folder: string): string {
  return join(folder, `${clusterId.toString(16)}.json`);
}

export async function isJournalInUse(path: string): Promise<boolean> {
  const modified = (await stat(path).catch(() => undefined))?.mtimeMs;
  // The clock of this machine can have been set back since.
  return modified !== undefined && Math.abs(Date.now() - modified) < silence;
}

const isEntry = record({ run: text(), startedAt: count, steps: count, done: count });

export async function readJournal(path: string): Promise<StoredEntry | undefined> {
  const entry = await readNoteContent(path);
  return isEntry(entry) && !isLaterVersion('operations', entry) && entry.startedAt <= Date.now() ? entry : undefined;
}
