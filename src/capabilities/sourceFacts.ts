import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import { gapText } from '#report/foundObjects';
import { numberText } from '#report/messageText';
import type { ReportView } from '#report/reportView';
import type { Source } from './source';
import { sourceGaps } from './sourceGaps';

/** The name and revision of a source, and why its answer can be incomplete. */
export interface SourceFacts {
  readonly name: string;
  readonly revision: bigint;
  /** Why keys can be missing. */
  readonly gap?: 'file' | 'permissions';
  /** True for kine or its database, which have no write-ahead log and no snapshots. */
  readonly isKine?: true;
  /** True for a text file of keys, whose revision means nothing. */
  readonly isDump?: true;
  /** True if it was read from one member, without a quorum. */
  readonly mayBeStale?: true;
}

/**
 * Returns the facts of a source for a result. Call it after reading, because only a read reveals missing permissions.
 */
export function sourceFacts(source: Source, revision: bigint): SourceFacts {
  const [gap] = sourceGaps(source, revision);
  return {
    name: source.configuration.name,
    revision,
    ...(gap && { gap: gap === 'permissions' ? gap : 'file' }),
    ...(source.store?.mayBeStale && { mayBeStale: true }),
    ...(source.dump && { isDump: true }),
    ...(isOfKine(source) && { isKine: true }),
  };
}

export function isOfKine(source: Source): boolean {
  return source.kind === 'snapshot' ? source.file.kine !== undefined : source.store?.isKine === true;
}

/** Returns the parts of a report that name its source. */
export function sourceHeader({
  name,
  revision,
  gap,
  mayBeStale,
}: SourceFacts): Pick<ReportView, 'facts' | 'notice' | 'actions'> {
  return {
    facts: presentItems([name, l10n.t('revision {0}', numberText(revision)), mayBeStale && l10n.t('possibly stale')]),
    ...(gap && { notice: [gapText(gap)] }),
    actions: [],
  };
}

/** Returns what a front end adds to every answer from a corrupted snapshot. */
export function corruptionSentence(): string {
  return l10n.t('The snapshot is corrupted, or was changed after it was saved. Objects can be missing or different.');
}
