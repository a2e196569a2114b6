import * as l10n from '@vscode/l10n';
import type { DifferenceKind } from '#core/keyspace/compareKeyspaces';
import { quoted } from '#report/keyInput';
import { shortened } from '#report/messageText';
import type { Comparison } from './comparison';
import { hasTwoPrefixes, type Side } from './comparisonRequest';
import type { ListedDifference } from './differenceList';
import { findLeaseChange } from './differenceList';

/** Returns what distinguishes the sides of a key, such as "deleted", or "only in staging" for two places. */
export function kindText(comparison: Comparison, kind: DifferenceKind): string {
  if (!comparison.arePlaces) {
    return { created: l10n.t('created'), changed: l10n.t('changed'), deleted: l10n.t('deleted') }[kind];
  }
  if (kind === 'changed') {
    return l10n.t('different');
  }
  return l10n.t('only in {0}', placeName(comparison, kind === 'created' ? 'right' : 'left'));
}

/** Returns the shortest name that distinguishes a side from the other one: that of its connection, or its prefix. */
function placeName(comparison: Comparison, side: Side): string {
  const { request } = comparison;
  const { left, right, prefix, leftPrefix = prefix } = request;
  if (left.connectionId === right.connectionId && hasTwoPrefixes(request)) {
    return quoted(side === 'left' ? leftPrefix : prefix);
  }
  return shortened(comparison[side].source.name);
}

export function describeLeaseChange(row: ListedDifference): string | undefined {
  const change = findLeaseChange(row);
  return change && { added: l10n.t('lease added'), removed: l10n.t('lease removed') }[change];
}
