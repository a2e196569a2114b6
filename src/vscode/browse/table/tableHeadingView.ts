/** The line above a table: how many rows it has, and why they may be old or incomplete. */

import * as l10n from '@vscode/l10n';
import { describeAges } from '#capabilities/browse/index';
import { freshnessText } from '#capabilities/browse/shared/freshnessText';
import type { SearchGap } from '#capabilities/browse/shared/valueRows';
import { Completeness } from '#capabilities/completeness';
import { prefixRange } from '#core/base/keyRange';
import { type ProblemState, problemStates, type TableHeadingView } from '#protocol/tableMessages';
import { keysText, numberText } from '#report/messageText';
import { type LiveTable, maxLiveRows } from './liveTable';
import { rowsText } from './tablePlace';

export type RowsSummary = Pick<TableHeadingView, 'count' | 'problems' | 'notice' | 'isStale' | 'emptyText'>;

export function summarizeRows(table: LiveTable, now = Date.now()): RowsSummary {
  const { list, freshness, content, keyCount, isFiltered, awaitedValues } = table;
  const gaps = listGaps(table);
  const isRead = freshness.kind !== 'reading' && (freshness.kind !== 'stale' || freshness.readAt !== undefined);
  const isComplete = isRead && gaps.length === 0;
  const all = rowsText(keyCount, content.place);
  const shown = list.end - list.first;
  const notices = [
    freshnessText(freshness, now),
    ...gaps,
    awaitedValues > 0 && l10n.t('Still reading the values of {0}…', keysText(awaitedValues)),
    describeAges(content),
    isFiltered && describeSearchGaps(table),
  ];
  return {
    count: phraseCount(isFiltered && shown < keyCount ? shown : undefined, all, isComplete),
    problems: problemStates
      .filter(state => list.count(state) > 0)
      .map(state => ({ state, text: phraseProblem(state, numberText(list.count(state))) })),
    notice: notices.filter(Boolean).join(' '),
    isStale: freshness.kind === 'stale',
    emptyText: phraseEmptiness(table, isComplete),
  };
}

function listGaps({ content: { source, prefix }, isPartial }: LiveTable): readonly string[] {
  const completeness = new Completeness([prefixRange(prefix)]);
  completeness.uses(source);
  if (isPartial) {
    completeness.omit(
      l10n.t('Only {0} rows are listed. Choose a namespace or a longer prefix.', numberText(maxLiveRows)),
    );
  }
  return completeness.sentences;
}

function describeSearchGaps({ searchGaps }: LiveTable): string {
  const phrases = (Object.keys(gapPhrases) as SearchGap[]).flatMap(gap => {
    const count = searchGaps.get(gap) ?? 0;
    return count > 0 ? gapPhrases[gap](keysText(count)) : [];
  });
  return phrases.length > 0 ? l10n.t('Not searched: {0}.', phrases.join('; ')) : '';
}

const gapPhrases: Readonly<Record<SearchGap, (keys: string) => string>> = {
  notRead: keys => l10n.t('the values of {0} that were not read, because the table has too much data', keys),
  tooLarge: keys => l10n.t('the large values of {0}', keys),
  binary: keys => l10n.t('the binary values of {0}', keys),
  kubernetes: keys => l10n.t('the Kubernetes objects in {0}', keys),
  secret: keys => l10n.t('the hidden values of {0}', keys),
  secretFields: keys => l10n.t('the hidden fields of {0}', keys),
};

/** @param matching Undefined if the filter hides nothing. */
function phraseCount(matching: number | undefined, all: string, isComplete: boolean): string {
  if (matching === undefined) {
    return isComplete ? all : l10n.t('At least {0}', all);
  }
  return isComplete
    ? l10n.t('{0} of {1}', numberText(matching), all)
    : l10n.t('{0} of at least {1}', numberText(matching), all);
}

function phraseProblem(state: ProblemState, count: string): string {
  switch (state) {
    case 'unhealthy':
      return l10n.t('{0} unhealthy', count);
    case 'warning':
      return l10n.t('{0} with a warning', count);
    case 'unreadable':
      return l10n.t('{0} not readable', count);
    case 'plaintext':
      return l10n.t('{0} in plaintext', count);
  }
}

function phraseEmptiness({ list, freshness, filterProblem, awaitedValues }: LiveTable, isComplete: boolean): string {
  if (filterProblem) {
    return filterProblem;
  }
  if (freshness.kind === 'reading' || awaitedValues > 0) {
    return l10n.t('Reading…');
  }
  if (list.total > 0) {
    return l10n.t('No row matches the filter.');
  }
  return isComplete ? l10n.t('There is nothing here.') : l10n.t('Nothing was read.');
}
