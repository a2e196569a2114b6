import * as l10n from '@vscode/l10n';
import type { MemberState } from '../core/health/members/memberState';

/** Returns the state of a member in a few words, for a cell of a table. Health, Diagnose and Repair use the same ones. */
export function describeMemberState(state: MemberState): string {
  switch (state.kind) {
    case 'serving':
      return l10n.t('serving');
    case 'diverged':
      return state.by === 'history' ? l10n.t('in a different cluster') : l10n.t('has different data');
    case 'learner':
      return l10n.t('learner');
    case 'unstarted':
      return state.isLearner ? l10n.t('learner, never started') : l10n.t('never started');
    case 'removed':
      return l10n.t('removed');
    case 'stranger':
      return l10n.t('not a member');
    case 'reset':
      return l10n.t('node was reset');
    case 'withoutData':
      return state.servesEmptyCluster ? l10n.t('serves an empty cluster') : l10n.t('no usable data');
    case 'cutOff':
      return l10n.t('cut off from a majority');
    case 'busy':
      return l10n.t('defragmenting');
    case 'stopped':
      return l10n.t('not running');
    case 'silent':
      return l10n.t('no answer');
    case 'notAsked':
      return l10n.t('not asked');
  }
}
