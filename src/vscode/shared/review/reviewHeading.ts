/** The top of the page: the target, the hazards and the other consequences. */

import * as l10n from '@vscode/l10n';
import type { ClusterChange } from '#capabilities/clusterChange';
import { connectionLine } from '#capabilities/keys/shared/changeLines';
import { mayBeProduction } from '#capabilities/protection';
import type { ReviewView } from '#protocol/review';
import { andMore, keysText, numberText } from '#report/messageText';
import { listSectionLines } from '../writes/questionLines';
import type { Review, ReviewRow } from './review';

/** A revert can have a conflict in each of its keys. */
const maxLines = 1000;

type Heading = Pick<ReviewView, 'headline' | 'target' | 'isProduction' | 'hazards' | 'notes'>;

/** @param change That of the ticked rows, as far as it is known. */
export function describeHeading(review: Review, change: ClusterChange | undefined, isDone: boolean): Heading {
  const { configuration } = review.keyspace;
  const isWritten = review.nameEffect([]) !== undefined;
  const target = isWritten ? connectionLine(configuration) : '';
  const all = [...listChangeLines(change), ...review.lines].filter(line => line !== target);
  const lines = [...all.slice(0, maxLines), ...andMore(all.length - maxLines)];
  const hasQuestion = change?.apply !== undefined;
  const question = hasQuestion ? change.question : l10n.t('Tick the changes to write.');
  return {
    headline: review.headline ?? (isDone ? l10n.t('The result is below the rows.') : question),
    target,
    isProduction: isWritten && mayBeProduction(configuration),
    hazards: lines.filter(isHazard).map(line => line.replace(/^⚠ /, '')),
    notes: lines.filter(line => !isHazard(line)),
  };
}

/** Returns true if a change has a hazard that an earlier one lacks. */
export function hasNewHazard(change: ClusterChange, earlier: ClusterChange | undefined): boolean {
  const known = new Set(listChangeLines(earlier));
  return listChangeLines(change).some(line => isHazard(line) && !known.has(line));
}

function listChangeLines(change: ClusterChange | undefined): readonly string[] {
  if (!change?.apply) {
    return change ? [change.isRefused ? `⚠ ${change.question}` : change.question] : [];
  }
  const omissions = new Set(change.omissions);
  const lines = listSectionLines(change.consequences.slice(0, 1));
  return lines.map(line => (omissions.has(line) && !isHazard(line) ? `⚠ ${line}` : line));
}

function isHazard(line: string): boolean {
  return line.startsWith('⚠');
}

/** Says how many keys are ticked, and how many of these cannot be seen. */
export function describeCount({ rows }: Review, ticked: readonly ReviewRow[], shown: readonly ReviewRow[]): string {
  const hidden = ticked.length - shown.filter(({ choice }) => choice).length;
  const count = l10n.t('{0} of {1} ticked', numberText(ticked.length), keysText(rows.length));
  return hidden > 0 ? l10n.t('{0}, of which the filter hides {1}', count, numberText(hidden)) : count;
}
