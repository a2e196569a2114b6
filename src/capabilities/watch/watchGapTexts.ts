/** What a watch says about the writes that it has missed. */

import * as l10n from '@vscode/l10n';
import type { WatchGap } from '#core/etcd/watchGaps';

/** A place in a watch at which writes can be missing. It is also a record of JSON Lines. */
export interface MissedWrites {
  readonly type: 'gap';
  /** The first and the last revision that can be affected, if they are known. */
  readonly fromRevision?: bigint;
  readonly toRevision?: bigint;
  readonly incomplete: readonly [sentence: string];
}

export function missedWrites(sentence: string): MissedWrites {
  return { type: 'gap', incomplete: [sentence] };
}

export function describeCompaction(gap: WatchGap): MissedWrites {
  return { type: 'gap', fromRevision: gap.from, toRevision: gap.to, incomplete: [compactionText(gap)] };
}

function compactionText({ from, to, isOnlyDeletions }: WatchGap): string {
  if (isOnlyDeletions) {
    return l10n.t(
      'Deletions at revision {0} can be missing: etcd before 3.5.18 can drop the deletions of the revision that it is compacted to.',
      String(from),
    );
  }
  if (from === to) {
    return l10n.t('Writes can be missing: revision {0} was compacted before the watch could read it.', String(from));
  }
  return l10n.t(
    'Writes can be missing: the revisions {from} to {to} were compacted before the watch could read them. It continues after them.',
    { from: String(from), to: String(to) },
  );
}

export function interruptedText(): string {
  return l10n.t('The watch was interrupted, so writes can be missing.');
}

export function unstartedText(): string {
  return l10n.t('Writes can be missing: the watch ended before it was established.');
}

export function unfinishedText(): string {
  return l10n.t('Writes can be missing: the watch ended before the member confirmed that it had sent its history.');
}

export function replacedText(): string {
  return l10n.t(
    'Writes can be missing: the cluster was restored from a backup or replaced, so the watch has ended. Writes that it has listed can be undone. Read the keys again, and start a new watch.',
  );
}
