/**
 * Completes the writes of a key with those that snapshots and write-ahead logs have. History and blame both use this.
 */

import * as l10n from '@vscode/l10n';
import { equalBytes } from '#core/base/bytes';
import { throwIfAborted } from '#core/base/errors';
import type { KeyValue } from '#core/base/keyValue';
import { nameText } from '#report/messageText';
import { areSameClusters } from '../sameCluster';
import type { Source } from '../source';

/** One write of a key, as a source has recorded it. */
export interface RecordedWrite extends Pick<KeyValue, 'modRevision' | 'createRevision' | 'version'> {
  /** True if a log without its beginning has only estimated the revision. */
  readonly isEstimate: boolean;
  /** Returns undefined for a deletion, and if the source no longer has the value. */
  readValue(): Promise<Uint8Array | undefined>;
}

export interface OwnWrites<Write> {
  readonly source: Source;
  readonly writes: readonly Write[];
  /** The list has all writes from the first of these revisions to the last one. */
  readonly covers: readonly [first: bigint, last: bigint];
}

/** The names of the files that were not used. */
export interface UnusedFiles {
  /** They have different writes at the same revisions. */
  readonly disagreeing: readonly string[];
  readonly unreadable: readonly string[];
}

/**
 * The maximum number of values to compare for each file. Two histories differ in their last common revisions, if at
 * all.
 */
const maxCompared = 8;

/**
 * Returns the writes of all sources, the oldest first. Ignores files that are not known to belong to the same cluster.
 * After a restore, a cluster uses its revisions again for different writes, so a file from before is only used if it
 * agrees with the source.
 * @throws EtcdscopeError `cancelled`.
 */
export async function joinFiles<Write extends RecordedWrite>(
  own: OwnWrites<Write>,
  files: readonly Source[],
  read: (file: Source) => Promise<readonly Write[]>,
  signal: AbortSignal | undefined,
): Promise<UnusedFiles & { readonly writes: readonly Write[] }> {
  const byRevision = new Map(own.writes.map(write => [write.modRevision, write]));
  const disagreeing: string[] = [];
  const unreadable: string[] = [];
  for (const file of files) {
    try {
      const writes = await read(file);
      if (writes.length === 0 || !(await areSameClusters(own.source, file))) {
        continue;
      }
      if (await contradicts(own, byRevision, writes)) {
        disagreeing.push(file.configuration.name);
        continue;
      }
      for (const write of writes.filter(each => !byRevision.has(each.modRevision) && !isCovered(each, own))) {
        byRevision.set(write.modRevision, write);
      }
    } catch {
      // The result names the file, and the other sources still answer.
      throwIfAborted(signal);
      unreadable.push(file.configuration.name);
    }
  }
  return { writes: [...byRevision.values()].sort(byModRevision), disagreeing, unreadable };
}

/** Returns the notes about files that were not used. */
export function unusedFileNotes({ disagreeing, unreadable }: UnusedFiles): readonly string[] {
  return [
    ...disagreeing.map(name =>
      l10n.t('{0} was not used: it has different writes at the same revisions, as after a restore.', nameText(name)),
    ),
    ...unreadable.map(name => l10n.t('{0} could not be read.', nameText(name))),
  ];
}

const byModRevision = (a: RecordedWrite, b: RecordedWrite) => Number(a.modRevision - b.modRevision);

/**
 * Returns true if the source itself would have this write. A cluster also has every write that is newer than a file.
 */
function isCovered({ modRevision }: RecordedWrite, { source, covers: [first, last] }: OwnWrites<unknown>): boolean {
  return modRevision >= first && (modRevision <= last || source.kind === 'cluster');
}

async function contradicts(
  own: OwnWrites<RecordedWrite>,
  known: ReadonlyMap<bigint, RecordedWrite>,
  writes: readonly RecordedWrite[],
): Promise<boolean> {
  const certain = writes.filter(({ isEstimate }) => !isEstimate).sort(byModRevision);
  const [oldest] = own.writes.toSorted(byModRevision);
  // The version counts the writes since the key was created. It is 0 if a log does not know it.
  const isTooFar = ({ modRevision, createRevision, version }: RecordedWrite) =>
    oldest !== undefined &&
    modRevision < oldest.modRevision &&
    createRevision === oldest.createRevision &&
    oldest.version > 0n &&
    version >= oldest.version;
  const isUnknown = (write: RecordedWrite) =>
    !known.has(write.modRevision) && (isCovered(write, own) || isTooFar(write));
  if (own.writes.every(({ isEstimate }) => !isEstimate) && certain.some(isUnknown)) {
    return true;
  }
  const common = certain.filter(({ modRevision }) => known.get(modRevision)?.isEstimate === false);
  for (const write of common.slice(-maxCompared)) {
    const [one, other] = await Promise.all([write.readValue(), known.get(write.modRevision)?.readValue()]);
    if (one && other && !equalBytes(one, other)) {
      return true;
    }
  }
  return false;
}

/** Returns the note for a file that the user has named, and that adds nothing. */
export async function unusedFileText(source: Source, file: Source): Promise<string> {
  const name = nameText(file.configuration.name);
  return (await areSameClusters(source, file))
    ? l10n.t('{0} adds no older values.', name)
    : l10n.t('{0} was not used: it is not known to belong to the same cluster.', name);
}
