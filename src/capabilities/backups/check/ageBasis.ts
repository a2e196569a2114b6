/** Where the age of a backup is from. */

import * as l10n from '@vscode/l10n';
import { findNamedSpan } from '#core/snapshot/backupRows';

export interface BackupTime {
  /** Milliseconds since 1970. */
  readonly time: number;
  /** `date` can show that a backup is old, but never that it is recent, because a copy renews it. */
  readonly basis: 'content' | 'name' | 'date';
}

/**
 * Returns the best evidence of when a backup was saved; undefined if there is none.
 * @param ofFile The result of `estimateBackupTime`.
 */
export function chooseBackupTime(
  ofContent: number | undefined,
  name: string,
  ofFile: number | undefined,
): BackupTime | undefined {
  if (ofContent !== undefined) {
    return { time: ofContent, basis: 'content' };
  }
  return ofFile === undefined ? undefined : { time: ofFile, basis: findNamedSpan(name, ofFile) ? 'name' : 'date' };
}

/** Returns a part of a sentence. */
export function describeBasis({ basis }: BackupTime): string {
  return {
    content: l10n.t('by its content'),
    name: l10n.t('by the name and the date of its file'),
    date: l10n.t('by the date of its file'),
  }[basis];
}
