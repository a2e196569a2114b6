import * as l10n from '@vscode/l10n';
import { groupBy, presentItems } from '#core/base/collections';
import type { Unavailability, UnavailableMember } from '#core/health/judgeMembers';
import type { MemberState } from '#core/health/memberState';
import { firstNames, nameText, numberText } from './messageText';

/**
 * Returns the state of a member in a few words, for a cell of a table. Health, Diagnose and Repair use the same ones.
 */
export function describeMemberState(state: MemberState): string {
  switch (state.kind) {
    case 'serving':
      return l10n.t('serving');
    case 'diverged':
      if (state.by === 'files') {
        return l10n.t('has writes that others lack');
      }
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

const maxNames = 3;

function listNames(names: readonly string[]): string {
  return firstNames(names.toSorted(), maxNames, nameText);
}

/** Returns that members differ from a majority, without a period. */
export function describeOutvoted(names: readonly string[]): string {
  return names.length === 1
    ? l10n.t('{0} has different data than the other members', listNames(names))
    : l10n.t('{0} have different data than the other members', listNames(names));
}

/** Returns the alarm with the members that a majority has outvoted, if any, without a period. */
export function describeCorruptAlarm(outvoted: readonly string[]): string {
  return outvoted.length > 0
    ? l10n.t('CORRUPT alarm: {0}', describeOutvoted(outvoted))
    : l10n.t('CORRUPT alarm: the members have disagreed about the data');
}

/** Returns which members serve nothing, and how many more can fail, without a period. */
export function describeUnavailable({ members, tolerance }: Unavailability): string {
  const parts = [...groupBy(members, ({ reason }) => reason)].map(([reason, group]) =>
    describeReason(
      reason,
      group.map(({ name }) => name),
    ),
  );
  return presentItems([...parts, tolerance !== undefined && describeTolerance(tolerance)]).join('; ');
}

function describeReason(reason: UnavailableMember['reason'], all: readonly string[]): string {
  const names = listNames(all);
  const isOne = all.length === 1;
  switch (reason) {
    case 'down':
      return isOne ? l10n.t('{0} is down', names) : l10n.t('{0} are down', names);
    case 'silent':
      return isOne ? l10n.t('{0} does not answer', names) : l10n.t('{0} do not answer', names);
    case 'unreachable':
      return isOne
        ? l10n.t('{0} is not reachable from this machine', names)
        : l10n.t('{0} are not reachable from this machine', names);
    case 'cutOff':
      return isOne ? l10n.t('{0} is cut off from a majority', names) : l10n.t('{0} are cut off from a majority', names);
    case 'defragmenting':
      return isOne ? l10n.t('{0} is defragmenting', names) : l10n.t('{0} are defragmenting', names);
  }
}

function describeTolerance(tolerance: number): string {
  if (tolerance === 0) {
    return l10n.t('one more failure loses quorum');
  }
  return tolerance === 1
    ? l10n.t('one more member can fail')
    : l10n.t('{0} more members can fail', numberText(tolerance));
}

/** Returns what to do about a member that is defragmenting. */
export function adviseOnDefragmenting(): string {
  return l10n.t('It serves nothing until it has finished. Wait for it.');
}
