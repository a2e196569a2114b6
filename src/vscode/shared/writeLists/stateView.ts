import * as l10n from '@vscode/l10n';
import { isSilence, silenceText } from '#capabilities/silenceText';
import { hasCode } from '#core/base/errors';
import type { StateView } from '#protocol/watch';
import { numberText, numberTexts } from '#report/messageText';
import type { RunState } from './watchRun';

interface StateWords {
  /** Returns what happened and what to do, for an error. */
  readonly sentence: (error: unknown) => string;
  readonly summary: (error: unknown) => string;
  /** Milliseconds since 1970. */
  readonly now: number;
  /** True if no key is in the scope, and none has been. */
  readonly isEmpty?: boolean;
}

/** Returns the text for the state of a watch. */
export function stateView(state: RunState, { sentence, summary, now, isEmpty }: StateWords): StateView {
  switch (state.kind) {
    case 'starting':
      return { kind: 'starting', label: l10n.t('starting…'), detail: '' };
    case 'live':
      return {
        kind: isEmpty ? 'empty' : 'live',
        label: isEmpty ? l10n.t('live, but no key matches') : l10n.t('live'),
        detail: l10n.t('complete up to revision {revision}', { revision: numberText(Number(state.revision)) }),
      };
    case 'reconnecting': {
      const seconds = Math.max(0, Math.floor((now - state.since) / 1000));
      return {
        kind: 'reconnecting',
        label: l10n.t('reconnecting ({seconds} s)', { seconds: numberText(seconds) }),
        detail: isSilence(state.error) ? silenceText(state.since, now) : sentence(state.error),
      };
    }
    case 'ended':
      if (hasCode(state.error, 'connection.closed')) {
        return { kind: 'closed', label: l10n.t('not connected'), detail: '', next: 'continue' };
      }
      if (state.error === undefined) {
        return { kind: 'ended', label: l10n.t('ended'), detail: '', next: 'continue' };
      }
      return {
        kind: 'ended',
        label: l10n.t('ended: {why}', { why: summary(state.error) }),
        detail:
          state.compactRevision === undefined
            ? sentence(state.error)
            : compactedText(state.error, state.compactRevision),
        next: chooseNextAction(state),
      };
  }
}

function chooseNextAction({
  error,
  compactRevision,
}: Extract<RunState, { readonly kind: 'ended' }>): StateView['next'] {
  if (compactRevision !== undefined) {
    return 'continueFromOldest';
  }
  if (hasCode(error, 'revision.tooFarBack')) {
    return undefined;
  }
  return hasCode(error, 'auth.permissionDenied') ? 'tryAgain' : 'continue';
}

function compactedText(error: unknown, oldestLeft: bigint): string {
  const revision = hasCode(error, 'revision.compacted') ? error.facts.revision : undefined;
  const oldest = Number(oldestLeft);
  return revision === undefined
    ? l10n.t('The next revisions were compacted. The oldest revision is {oldest}.', { oldest: numberText(oldest) })
    : l10n.t(
        'Revision {revision} was compacted. The oldest revision is {oldest}.',
        numberTexts({ revision: Number(revision), oldest }),
      );
}
