import * as l10n from '@vscode/l10n';
import type { QuorumFacts } from '#core/health/healthFacts';
import { frontEnd } from './frontEnd';
import { numberText, numberTexts } from './messageText';

/** Returns how many voting members are reachable and how many more can fail, as a sentence without a period. */
export function quorumText(facts: Omit<QuorumFacts, 'learners' | 'tolerance'>): string {
  const { voters, quorum, reachable, notAsked, isProven } = facts;
  const tolerance = reachable - quorum;
  const counts = numberTexts({ voters, quorum, reachable, notAsked, tolerance });
  if (!isProven && reachable + notAsked < quorum) {
    return l10n.t('Quorum is lost: {reachable} of {voters} voting members reachable, {quorum} needed', counts);
  }
  if (!isProven) {
    return notAsked > 0
      ? l10n.t(
          'Linearizable reads fail, and the quorum is unknown: {reachable} of {voters} voting members reachable, {notAsked} not asked',
          counts,
        )
      : l10n.t('Linearizable reads fail, although {reachable} of {voters} voting members are reachable', counts);
  }
  if (notAsked > 0 && reachable + notAsked < voters) {
    return l10n.t(
      'The cluster has a quorum, but {0} of {1} voting members did not answer or lost contact with the others',
      numberText(voters - reachable - notAsked),
      counts.voters,
    );
  }
  if (notAsked > 0) {
    return l10n.t(
      'The cluster has a quorum: {reachable} of {voters} voting members reachable, {notAsked} not asked',
      counts,
    );
  }
  if (tolerance < 0) {
    return l10n.t(
      'The cluster has a quorum, although only {reachable} of {voters} voting members are reachable from this machine',
      counts,
    );
  }
  if (voters === 1) {
    return l10n.t('Single member: if it fails, the cluster is down');
  }
  if (reachable === voters) {
    switch (tolerance) {
      case 0:
        // Only two members have no tolerance while both are reachable.
        return l10n.t('Both voting members reachable; if one fails, quorum is lost');
      case 1:
        return l10n.t('All {voters} voting members reachable; one can fail', counts);
      default:
        return l10n.t('All {voters} voting members reachable; {tolerance} can fail', counts);
    }
  }
  switch (tolerance) {
    case 0:
      return l10n.t('{reachable} of {voters} voting members reachable; if one more fails, quorum is lost', counts);
    case 1:
      return l10n.t('{reachable} of {voters} voting members reachable; one more can fail', counts);
    default:
      return l10n.t('{reachable} of {voters} voting members reachable; {tolerance} more can fail', counts);
  }
}

/**
 * Returns what to do if the only endpoint of a connection is not reachable, which says nothing about the other members.
 */
export function onlyEndpointAdvice(isOnlyMember = false): string {
  return isOnlyMember
    ? l10n.t('If it is down, so is the cluster. Check its process, its log and its disk.')
    : l10n.t('If the cluster has other members, they may be healthy: add their endpoints to this connection.');
}

/**
 * Returns the remedy for a single member that has lost its quorum to a second member that was added but never started.
 * Backticks mark code.
 */
export function forceNewClusterAdvice(): string {
  return l10n.t(
    'Stop the member that has the data, copy its data directory, and start it once with `--force-new-cluster`: it keeps its keys, and is the only member again. Remove the flag afterwards. Never do this if the other member has run.',
  );
}

/** Returns what to do about members that can be reached only from their own nodes. */
export function ownNodesAdvice(): string {
  return frontEnd.isTerminal
    ? l10n.t(
        'Each member listens only on its own node. Name all nodes: each with its own --ssh, or as the ssh hosts of the connection.',
      )
    : l10n.t('Each member listens only on its own node. Name all nodes as the ssh hosts of the connection.');
}

/** Returns what to do about an ssh host that leads to no member. */
export function unusedHostAdvice(): string {
  return l10n.t('No member answered through this ssh host. Check its name, or omit it.');
}
