import * as l10n from '@vscode/l10n';
import type { Freshness, PollReason } from '#core/etcd/liveFollower';
import { errorSummary } from '#report/errors/errorSentences';
import { durationText } from '#report/messageText';

/** Returns how old the rows of a view are, and why; undefined while they are current or still being read. */
export function freshnessText(freshness: Freshness, now = Date.now()): string | undefined {
  if (freshness.kind !== 'polled' && freshness.kind !== 'stale') {
    return undefined;
  }
  const { readAt } = freshness;
  const age =
    readAt === undefined ? l10n.t('Not read completely.') : l10n.t('Read {0} ago.', durationText(now - readAt));
  if (freshness.kind === 'polled') {
    return `${age} ${pollReasonText(freshness.reason)}`;
  }
  return freshness.error === undefined ? age : `${l10n.t('Not current: {0}.', errorSummary(freshness.error))} ${age}`;
}

function pollReasonText(reason: PollReason): string {
  switch (reason) {
    case 'flood':
      return l10n.t('These keys change too often to watch, so they are polled.');
    case 'refused':
      return l10n.t('These keys cannot be watched, so they are polled.');
    case 'tooManyRanges':
      return l10n.t('Too many ranges are open to watch them all, so these keys are polled.');
  }
}
