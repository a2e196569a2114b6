import { createHash } from 'node:crypto';
import { basename, dirname } from 'node:path';
import type * as vscode from 'vscode';
import type { LogSources } from '#core/connections/connectionConfiguration';
import type { ConnectionSettings } from '../shared/connections/connectionSettings';
import type { OpenSnapshots, SnapshotEntry } from '../shared/connections/snapshot/snapshotList';
import type { Services } from '../shared/services';

/** Hexadecimal characters of the digest in an id. 64 bits are enough to distinguish the few files of a user. */
const digestLength = 16;

/** Returns the entry of a file. The same path has the same id in every window, and therefore the same documents. */
export function snapshotEntry(path: string, takenNames: readonly string[], log?: LogSources): SnapshotEntry {
  const digest = createHash('sha256').update(path).digest('hex').slice(0, digestLength);
  return { id: `snapshot-${digest}`, name: nameOf(path, takenNames), path, ...(log && { log }) };
}

/**
 * Returns the file name. It is preceded by the folder if the name is already used, and by the data directory for the
 * file of a member (`DIR/member/snap/db`).
 */
function nameOf(path: string, takenNames: readonly string[]): string {
  const name = basename(path);
  const folder = dirname(path);
  if (name === 'db' && basename(folder) === 'snap') {
    return `${basename(dirname(dirname(folder)))}/member/snap/db`;
  }
  // Every data directory has these folders.
  const isGeneral = name === 'member' || name === 'wal';
  return isGeneral || takenNames.includes(name) ? `${basename(folder)}/${name}` : name;
}

/** The services for snapshots. */
export type SnapshotServices = Services & {
  readonly openSnapshots: OpenSnapshots;
  readonly connectionSettings: ConnectionSettings;
  readonly storageUri: vscode.Uri;
};
