import * as l10n from '@vscode/l10n';
import type { MemberChange } from '#core/operations/plan';
import type { MemberObstacle, MemberPlan } from '#core/operations/planMembers';
import { frontEnd } from '#report/frontEnd';
import { sharedEndpointText } from '#report/intermediaryText';
import { firstNames, nameText } from '#report/messageText';
import { nameCommand } from '#report/nameCommand';
import { ownNodesAdvice } from '#report/quorumText';
import { memberName } from './stepTexts';

/** Returns what the change is called in titles and on buttons. */
export function changeLabel({ kind }: Pick<MemberChange, 'kind'>): string {
  const labels = {
    add: l10n.t('Add Member'),
    replace: l10n.t('Replace Member'),
    remove: l10n.t('Remove Member'),
    promote: l10n.t('Promote Member'),
    updatePeerUrls: l10n.t('Edit Peer URLs'),
  };
  return labels[kind];
}

/** Returns the question before a change begins. */
export function changeQuestion(plan: MemberPlan, cluster: string): string {
  const { change } = plan;
  const names = {
    cluster,
    member: 'member' in change ? memberName(change.member, plan) : nameText('name' in change ? change.name : ''),
  };
  const questions = {
    add: l10n.t("Add {member} to '{cluster}'?", names),
    replace: l10n.t("Replace {member} in '{cluster}'?", names),
    remove: l10n.t("Remove {member} from '{cluster}'?", names),
    promote: l10n.t("Promote {member} in '{cluster}'?", names),
    updatePeerUrls: l10n.t("Edit the peer URLs of {member} in '{cluster}'?", names),
  };
  return questions[change.kind];
}

/** Returns why a change is not possible, and what to do. */
export function obstacleText({ reason, member }: MemberObstacle, plan: MemberPlan) {
  const name = memberName(member, plan);
  const texts: Readonly<Record<MemberObstacle['reason'], { readonly sentence: string; readonly detail: string }>> = {
    endpointShared: {
      sentence: l10n.t('The members cannot be changed through this connection'),
      detail: sharedEndpointText(),
    },
    membersUnknown: {
      sentence: l10n.t('The members are unknown'),
      detail: l10n.t('No member returned the list of members. The user of the connection may not have the permission.'),
    },
    noQuorum: {
      sentence: l10n.t('The members cannot be changed: the cluster has no quorum'),
      detail: l10n.t(
        'Bring back members whose disks are intact. Only if a majority is lost for good: save a snapshot from a member that is left, and run {0} on that file.',
        nameCommand('snapshot restore-plan'),
      ),
    },
    memberNotAsked: {
      sentence: l10n.t('{name} cannot be reached from here, but may be healthy', { name }),
      detail: l10n.t(
        'Too few other members answer to change the cluster without it. Add its endpoint to the connection.',
      ),
    },
    memberOnOwnNode: {
      sentence: l10n.t('{name} cannot be reached from here, but may be healthy', { name }),
      detail: ownNodesAdvice(),
    },
    onlyEndpoint: {
      sentence: l10n.t('The connection reaches the cluster only through {name}', { name }),
      detail:
        plan.members.length > 1
          ? l10n.t('Add the endpoint of a different member to the connection first.')
          : l10n.t('Add a second member first, and its endpoint to the connection.'),
    },
    notPermitted: {
      sentence: l10n.t('The user of the connection may not change the members'),
      detail: l10n.t('With authentication enabled, that requires the role root.'),
    },
    corrupt: {
      sentence: l10n.t('The members disagree about the data (CORRUPT alarm)'),
      detail: l10n.t('Run a health check for the repair steps.'),
    },
    memberGone: {
      sentence: l10n.t('The member is no longer in the cluster'),
      detail: l10n.t('It was removed in the meantime.'),
    },
    quorumLost: {
      sentence: l10n.t('The cluster would lose its quorum'),
      detail:
        plan.change.kind === 'add'
          ? l10n.t('A new voting member counts as failed until it has started. Add it as a learner.')
          : `${l10n.t('Too few voting members answer.')} ${startAbsentText(plan.members)}`,
    },
    lastMember: {
      sentence: l10n.t('The only voting member cannot be removed'),
      detail: l10n.t('Add a different one first, and promote it.'),
    },
    learnerPresent: {
      sentence: l10n.t('{name} is still a learner', { name }),
      detail: l10n.t('By default, etcd permits one learner at a time. Promote or remove it first.'),
    },
    learnerUnstarted: {
      sentence: l10n.t('The learner {name} was added and has never started', { name }),
      detail: l10n.t(
        'By default, etcd permits one learner at a time. Start it, or remove it first with {0}.',
        nameCommand('member remove'),
      ),
    },
    peerUrlTaken: {
      sentence: l10n.t('The peer URL belongs to {name}', { name }),
      detail: frontEnd.isTerminal
        ? l10n.t('Each member needs its own. If {name} is the one to replace, remove it first.', { name })
        : l10n.t('Each member needs its own. If {name} is the one to replace, choose Replace Member.', { name }),
    },
    learnerUrls: {
      sentence: l10n.t('The peer URLs of a learner cannot be changed safely'),
      detail: l10n.t(
        'Some versions of etcd promote a learner when its peer URLs change. Remove {name}, and add it again.',
        { name },
      ),
    },
    notLearner: {
      sentence: l10n.t('{name} already has a vote', { name }),
      detail: l10n.t('Only learners can be promoted.'),
    },
  };
  return texts[reason];
}

export function startAbsentText(members: readonly { readonly name: string; readonly isAbsent?: boolean }[]): string {
  const absent = members.filter(({ name, isAbsent }) => isAbsent && name !== '');
  return absent.length > 0
    ? l10n.t(
        'Start {0}, then check again.',
        firstNames(absent, 5, ({ name }) => nameText(name)),
      )
    : l10n.t('Start the members that are down, then check again.');
}
