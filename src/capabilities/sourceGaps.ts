/**
 * What is known about the completeness of a source. No answer is better than its source, so every report names these
 * gaps.
 */

import { emptyBytes } from '#core/base/bytes';
import { isInRange, prefixRange, reachesRangeEnd } from '#core/base/keyRange';
import { isIncompleteAt } from '#core/keyspace/keyspaceReader';
import { listLeftOutParts } from '#core/rebuild/rebuildAccount';
import type { BackupChain } from '#core/snapshot/backupParts';
import type { Corruption, Source } from './source';

/**
 * Why keys can be missing or wrong, besides a {@link Corruption}:
 * - `unreadablePages`: parts of a snapshot cannot be read.
 * - `startsLate`: a write-ahead log lacks the keys that were last written before it begins.
 * - `corruptedLog`: a file of a write-ahead log is corrupted.
 * - `endsEarly`: a database has later writes than the log, as on a running member, whose log is read first.
 * - `deniedWrites`: a write-ahead log can have requests that etcd has denied, and no file proves which.
 * - `partsLeftOut`: an incremental backup is missing or corrupted, so the later ones are not applied.
 * - `permissions`: the user can read only a part of the keyspace.
 */
export type SourceGap =
  | Corruption
  | 'unreadablePages'
  | 'startsLate'
  | 'corruptedLog'
  | 'endsEarly'
  | 'deniedWrites'
  | 'partsLeftOut'
  | 'permissions';

/**
 * Returns the gaps of a source. Call it after a read, because only a read shows what the user cannot read.
 * @param revision The one that was read. Defaults to that of the source.
 */
export function sourceGaps(source: Source, revision = source.revision): readonly SourceGap[] {
  switch (source.kind) {
    case 'cluster':
      return isPartlyReadable(source) ? ['permissions'] : [];
    case 'snapshot': {
      const { corruption } = source.integrity;
      const pages = source.file.damage.unreadablePages > 0 ? (['unreadablePages'] as const) : [];
      return corruption ? [...pages, corruption] : pages;
    }
    case 'wal': {
      const { file } = source;
      const { corruptedFiles, newerDatabases, hasWrongDigest, lastDoubtfulRevision = -1n } = file.report.problems;
      const isLatest = revision === undefined || revision >= file.revision;
      return [
        ...(isIncompleteAt(file, revision ?? file.revision) ? (['startsLate'] as const) : []),
        ...(corruptedFiles > 0 ? (['corruptedLog'] as const) : []),
        ...(newerDatabases > 0 && isLatest ? (['endsEarly'] as const) : []),
        ...((revision ?? file.revision) <= lastDoubtfulRevision ? (['deniedWrites'] as const) : []),
        ...(hasWrongDigest ? (['wrongDigest'] as const) : []),
        ...(file.report.chain ? chainGaps(file.report.chain, isLatest) : []),
      ];
    }
  }
}

function chainGaps(chain: BackupChain, isLatest: boolean): readonly SourceGap[] {
  const gaps: SourceGap[] = [];
  if (chain.base && chain.base.damage.unreadablePages > 0) {
    gaps.push('unreadablePages');
  }
  if (chain.base?.digest === 'wrong') {
    gaps.push('wrongDigest');
  }
  if (isLatest && listLeftOutParts(chain).length > 0) {
    gaps.push('partsLeftOut');
  }
  return gaps;
}

/** Returns false for undefined, which is the source of a connection that is not open. */
export function hasGap(source: Source | undefined, gap: SourceGap): boolean {
  return source !== undefined && sourceGaps(source).includes(gap);
}

/** Returns true for a snapshot that differs from what the server saved. */
export function isCorruptedSnapshot(source: Source): boolean {
  return source.kind === 'snapshot' && source.integrity.corruption !== undefined;
}

/** Returns true if the user cannot read all keys with the prefix, as far as the last read has shown. */
export function isPartlyReadable(source: Source | undefined, prefix: Uint8Array = emptyBytes): boolean {
  const parts = source?.readable?.knownParts;
  const { key, rangeEnd } = prefixRange(prefix);
  return parts !== undefined && !parts.some(part => isInRange(key, part) && reachesRangeEnd(part.rangeEnd, rangeEnd));
}
