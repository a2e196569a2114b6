/** The headline of Deleted. Its level is never `good`, because no source shows that it has every deletion. */

import * as l10n from '@vscode/l10n';
import { keyText } from '#core/keyspace/keyText';
import { counted } from '#report/foundObjects';
import { shortenedKey } from '#report/keyInput';
import { keysText, numberText, shortened } from '#report/messageText';
import type { Verdict } from '#report/verdict';
import { utcTimeText } from '../../timeSpanTexts';
import type { LinkedDeletion } from './deletionGroups';
import type { SearchedSource } from './locateDeleted';
import type { DeletedSearch } from './searchDeleted';
import {
  type DeletedRow,
  type DeletedSelection,
  type ExistingKeys,
  isOfCluster,
  type SelectedDeletions,
} from './selectDeleted';

export function decideVerdict(search: DeletedSearch, selected: SelectedDeletions): Verdict {
  const verdict = judgeRows(search, selected);
  const sentences = [verdict.detail, ...describeValueLimits(selected.rows), ...describeFileLimits(search.sources)];
  return { ...verdict, detail: sentences.filter(Boolean).join(' ') };
}

/** Returns the number of different keys in the rows that pass a test; by default, of those that have a value. */
export function countKeys(
  rows: readonly DeletedRow[],
  test: (deleted: LinkedDeletion) => boolean | undefined = ({ isValueMissing }) => !isValueMissing,
): number {
  return new Set(rows.flatMap(row => row.keys.filter(test).map(({ key }) => keyText(key)))).size;
}

/** Returns what the rows are limited to, in words; empty for everything. */
export function describeSelection({ prefix, filter }: DeletedSelection): string {
  return shortened([keyText(prefix), filter?.text].filter(Boolean).join(' · '));
}

/**
 * Returns why a source may not be of this cluster; empty if it is. Only the user can know which file is the right one.
 */
export function describeDoubt({ relation, hasDiverged }: SearchedSource): string {
  return {
    same: hasDiverged
      ? l10n.t('The cluster was restored since then: these can be keys that it never had. Compare them first.')
      : '',
    different: l10n.t(
      'It was saved before this cluster was set up anew, or it is from a different cluster. Check where the file is from before you restore its keys.',
    ),
    unknown: l10n.t(
      'Nothing shows that it is from this cluster. Check where the file is from before you restore its keys.',
    ),
  }[relation];
}

function judgeRows(search: DeletedSearch, selected: SelectedDeletions): Verdict {
  const { source, sources } = search;
  const { rows } = selected;
  const found = countKeys(rows.filter(row => isOfCluster(row.source)));
  if (found > 0) {
    const hasEarlier = sources.length === 1 && !source.isKine && (sources[0].history?.since ?? 0n) > 1n;
    return {
      level: 'information',
      sentence: counted(found, l10n.t('1 deleted key was found'), count =>
        l10n.t('{0} deleted keys were found', count),
      ),
      detail: hasEarlier
        ? l10n.t('What was deleted before {0} can be in an older snapshot or a write-ahead log.', describeStart(search))
        : '',
    };
  }
  const doubtful = rows.find(row => !isOfCluster(row.source))?.source;
  if (doubtful) {
    const keys = keysText(countKeys(rows.filter(row => row.source === doubtful)));
    return {
      level: 'warning',
      sentence: l10n.t("'{0}' has {1} that this cluster does not have", shortened(doubtful.name), keys),
      detail: describeDoubt(doubtful),
    };
  }
  if (rows.length > 0) {
    const withoutValue = countKeys(rows, ({ isValueMissing }) => isValueMissing);
    return {
      level: 'warning',
      sentence: counted(withoutValue, l10n.t('1 deleted key was found, but not its value'), count =>
        l10n.t('{count} deleted keys were found, but not their values', { count }),
      ),
      detail: l10n.t('Open an older snapshot, or the write-ahead log of a member.'),
    };
  }
  return explainNoRows(search, selected);
}

/** Returns true if the search began at the first revision, so that no log or backup has earlier deletions. */
export function hasWholeHistory({ sources: [{ history, startsLate }] }: DeletedSearch): boolean {
  return history !== undefined && history.since <= 1n && !startsLate;
}

/** A typing error must not lead to copying a log. */
function explainNoRows(search: DeletedSearch, { selection, existing, hint, routine }: SelectedDeletions): Verdict {
  const { sources } = search;
  const since = hasWholeHistory(search) ? undefined : describeStart(search);
  const earlier = describeEarlier(search);
  const name = describeSelection(selection);
  const sentence = describeNothing(name, since);
  if (hint) {
    return { level: 'warning', sentence: `${l10n.t('Nothing was found')}. ${hint}`, detail: `${sentence}. ${earlier}` };
  }
  if (sources.some(({ gaps }) => gaps.length > 0)) {
    return {
      level: 'warning',
      sentence: l10n.t('No matching deletion was found, but the search is incomplete'),
      detail: '',
    };
  }
  if (routine > 0 && (sources.length > 1 || since === undefined)) {
    return { level: 'information', sentence: l10n.t('Only routine keys were found'), detail: '' };
  }
  if (routine > 0) {
    return {
      level: 'information',
      sentence: l10n.t('Only routine keys were found. Deletions before {0} are unknown', describeStart(search)),
      detail: earlier,
    };
  }
  if (existing) {
    return { level: 'information', sentence: describeExisting(existing, name), detail: `${sentence}. ${earlier}` };
  }
  return { level: 'information', sentence, detail: earlier };
}

/** @param since Undefined if the whole history was searched. */
function describeNothing(name: string, since: string | undefined): string {
  if (since === undefined) {
    return name
      ? l10n.t("Nothing that matches '{name}' was deleted and is still missing", { name })
      : l10n.t('Nothing that was deleted is still missing');
  }
  return name
    ? l10n.t("Nothing that matches '{name}' was deleted since {since} and is still missing", { since, name })
    : l10n.t('Nothing that was deleted since {since} is still missing', { since });
}

function describeEarlier(search: DeletedSearch): string {
  if (hasWholeHistory(search)) {
    return l10n.t('The history was searched from its first revision.');
  }
  return search.source.isKine || search.sources[0].kind !== 'cluster'
    ? l10n.t('What was deleted before that can be in an older backup.')
    : l10n.t(
        'What was deleted before that can be in the write-ahead log of a member. Copy it soon: etcd overwrites the oldest part all the time.',
      );
}

function describeStart({ sources: [{ startTime, history }] }: DeletedSearch): string {
  // A deletion at the revision of a compaction has lost its value.
  const { since = 0n } = history ?? {};
  const firstSearched = since > 1n ? since + 1n : since;
  return startTime ? utcTimeText(startTime) : l10n.t('revision {0}', numberText(firstSearched));
}

function describeExisting({ count, isMore, first }: ExistingKeys, name: string): string {
  if (count === 1) {
    return l10n.t("'{key}' exists", { key: shortenedKey(first) });
  }
  if (isMore) {
    return l10n.t("More than {count} existing keys contain '{name}'", { count: numberText(count), name });
  }
  return l10n.t("{count} existing keys contain '{name}'", { count: numberText(count), name });
}

function describeValueLimits(rows: readonly DeletedRow[]): readonly string[] {
  const sentences: string[] = [];
  const remnants = countKeys(rows, ({ isRemnant }) => isRemnant);
  if (remnants > 0) {
    sentences.push(
      l10n.t(
        'Only in unused parts of the file: {0}. Later values of them can be missing. Their revisions are compacted, but you can restore these keys from this file.',
        numberText(remnants),
      ),
    );
  }
  if (rows.some(({ source, keys }) => source.kind === 'wal' && keys.some(({ isValueMissing }) => isValueMissing))) {
    sentences.push(
      l10n.t('Unused parts of member/snap/db can still have a missing value: open a copy of that file as a snapshot.'),
    );
  }
  return sentences;
}

/** A key that was created after a backup, and deleted before the history of the cluster begins, is in neither. */
function describeFileLimits(sources: DeletedSearch['sources']): readonly string[] {
  const sentences: string[] = [];
  if (sources.length > 1) {
    sentences.push(
      l10n.t(
        'Keys that were created after a file was saved, and deleted before the last compaction, are not listed. A key from a file can have had a newer value.',
      ),
    );
  } else if (sources[0].kind !== 'cluster') {
    sentences.push(l10n.t('Only this file was searched. For keys that were created later, search its cluster.'));
  }
  if (sources.some(({ startsLate }) => startsLate)) {
    sentences.push(l10n.t('Early deletions can be missing, because a log lacks its beginning.'));
  }
  return sentences;
}
