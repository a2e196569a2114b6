import * as l10n from '@vscode/l10n';
import type { Surprise } from '#core/operations/planConditions';
import { sharedEndpointText } from '../../intermediaryText';
import { nameText } from '../../messageText';
import { nameCommand } from '../../nameCommand';
import { ownNodesAdvice } from '../../quorumText';
import { type ErrorTexts, ending, sentences } from './errorText';

/** Returns why a guided operation waits or has stopped, and what to do. */
export function surpriseText(reason: string, member: string | undefined): string | undefined {
  const name = member === undefined ? l10n.t('A member') : nameText(member);
  const texts: Readonly<Record<Surprise['reason'], string>> = {
    clusterReplaced: l10n.t('The cluster was restored from a backup or replaced by a different one.'),
    membersChanged: l10n.t('A member was added, removed or changed.'),
    memberUnreachable: l10n.t('{name} does not answer. Start it to continue.', { name }),
    memberNotAsked: l10n.t(
      '{name} cannot be checked: its address is not safe to contact, or unknown. Add its endpoint to the connection, then check again to continue.',
      { name },
    ),
    memberOnOwnNode: `${l10n.t('{name} cannot be checked.', { name })} ${ownNodesAdvice()}`,
    notPermitted: l10n.t('The user of the connection may not read the status of {name}. Connect as root.', { name }),
    memberBehind: l10n.t('{name} is far behind the others. Wait until it has caught up.', { name }),
    noQuorum:
      member === undefined
        ? l10n.t('The cluster has no quorum: writes are blocked. Start the members that are down.')
        : l10n.t('The cluster has no quorum: writes are blocked. Start {name}.', { name }),
    leaderChanged: l10n.t('{name} is the leader now, and is still to be defragmented. Check again for a new plan.', {
      name,
    }),
    corrupt: l10n.t('The members disagree about the data (CORRUPT alarm).'),
    aboveQuota: l10n.t(
      'The database of {name} takes more than 90% of its quota. Run {command}. If that was just done, keep less history, delete keys that are not needed, or raise the quota, then run it again.',
      { name, command: nameCommand('free-space') },
    ),
    quotaUnknown: l10n.t(
      '{name} does not report its quota, so the alarm was not disarmed. Run {command} to enter it.',
      { name, command: nameCommand('free-space') },
    ),
    endpointShared: sharedEndpointText(),
    snapshotInProgress: l10n.t(
      'A snapshot is being saved from {name}. A defragmentation would block all requests to it until then. Wait for the snapshot or cancel it, then check again to continue.',
      { name },
    ),
    notFreed: l10n.t('The defragmentation of {name} freed nothing. See the log of the member.', { name }),
    memberNotStarted: l10n.t('{name} has not started yet.', { name }),
    memberReturned: l10n.t(
      '{name} answers again, so it was not removed. If it still has to go, check again for a new plan.',
      { name },
    ),
    quorumAtRisk: l10n.t('The cluster would lose its quorum. Start the members that are down first.'),
    notConnected: l10n.t(
      'etcd changes its members only if all of them have been connected to each other for a few seconds. If one is down for good, remove it first.',
    ),
    takenOver: l10n.t('A different window works on the cluster now.'),
  };
  return texts[reason as Surprise['reason']];
}

/** Returns the texts of errors of guided operations. Their steps say what was done before. */
export function operationTexts(): ErrorTexts<'operation'> {
  return {
    'operation.stopped': {
      summary: l10n.t('stopped'),
      sentence: ({ cluster, fact }) =>
        sentences(
          l10n.t('The operation on {cluster} was stopped.', { cluster }),
          ending(fact('reason'), reason => surpriseText(reason, fact('member')) ?? reason),
          l10n.t('No further step was carried out.'),
        ),
    },
    'operation.badInput': {
      summary: l10n.t('invalid input'),
      sentence: ({ fact }) => {
        const member = fact('member') ?? '';
        const members = fact('members') ?? '';
        const current = fact('current') ?? '';
        const texts: Readonly<Record<string, string>> = {
          noMember: l10n.t('There is no member {member}. The members are: {members}.', { member, members }),
          membersUnknown: l10n.t(
            'No member returned the member list. Try again, or connect as a user who may read it.',
          ),
          statusUnknown: l10n.t(
            'The status of the members could not be read. Try again, or connect as a user with the role root.',
          ),
          severalMembers: l10n.t('Several members match {member}. Use the ID of one: {members}.', { member, members }),
          silentMember: l10n.t('The member {member} does not answer. Choose a different one.', { member }),
          sharedEndpoint: l10n.t(
            'The member {member} cannot be chosen: a call through the proxy or load balancer can reach any member. Connect to its own endpoint.',
            { member },
          ),
          memberOnOwnNode: `${l10n.t('This connection does not lead to {member}.', { member })} ${ownNodesAdvice()}`,
          otherMember: l10n.t('Nothing was saved: the address of {member} now leads to a different member.', {
            member,
          }),
          throughProxy: `${l10n.t('Nothing was changed.')} ${sharedEndpointText()}`,
          learner: l10n.t('A learner cannot be the leader. Promote it first.'),
          futureRevision: l10n.t('The cluster is only at revision {current}.', { current }),
          ageUnknown: l10n.t('The times of the revisions are unknown, because etcd stores none. Specify a revision.'),
          notCluster: l10n.t('The target of a restore must be a cluster, not a file.'),
        };
        return texts[fact('reason') ?? ''] ?? l10n.t('Specify either a revision or the minutes of history to keep.');
      },
    },
    'operation.running': {
      summary: l10n.t('operation in progress'),
      sentence: ({ cluster }) =>
        l10n.t('Nothing was changed: a different window is already working on {cluster}. Wait until it has finished.', {
          cluster,
        }),
    },
  };
}
