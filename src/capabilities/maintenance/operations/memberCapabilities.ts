import * as l10n from '@vscode/l10n';
import type { EtcdStore } from '../../../core/etcd';
import { type ClusterFacts, factOf, type HealthFacts } from '../../../core/health/healthFacts';
import { membersWithoutNode } from '../../../core/health/kubernetes/memberNodes';
import { collectMembers } from '../../../core/health/members/collectMembers';
import { type MemberPlan, planMemberChange } from '../../../core/operations/planMembers';
import { argument, field, inputOf, required } from '../../capability';
import { memberNamed } from '../../health/members/memberFacts';
import { changeOfPlan, type OperationTexts, planCapability } from './changeOfPlan';
import { memberChangeView } from './memberChangeView';
import { changeLabel, changeQuestion } from './memberTexts';

export const memberChangeTexts: OperationTexts<MemberPlan> = {
  view: memberChangeView,
  question: (plan, name) => ({
    message: changeQuestion(plan, name),
    warning: l10n.t('Each step begins only if the cluster keeps its quorum.'),
    confirmLabel: changeLabel(plan.change),
  }),
};

export type ChangeFacts = ClusterFacts & Pick<HealthFacts, 'membersWithoutNode'>;

export async function collectChangeFacts(store: EtcdStore, signal: AbortSignal | undefined): Promise<ChangeFacts> {
  const facts = await collectMembers(store, { signal });
  // Without a quorum or the permission to read Nodes, this fact is omitted.
  const { value } = await factOf(membersWithoutNode(store, facts.members, { signal }));
  return { ...facts, ...(value && { membersWithoutNode: value }) };
}

/**
 * There is no capability that adds or replaces a member. Those operations must show a start command between two steps, which `apply` cannot
 * do.
 */
function memberCapability(kind: 'remove' | 'promote', description: string) {
  return planCapability({
    title: changeLabel({ kind }),
    description,
    input: inputOf({ member: argument(required(field.text(l10n.t('The name, ID or endpoint of the member.')))) }),
    run: async (source, { member }, { signal }) => {
      const facts = await collectChangeFacts(source.store, signal);
      const change = { kind, member: memberNamed(facts.members, member).id };
      const plan = planMemberChange(facts, change);
      return changeOfPlan(source, { plan, takenAt: facts.takenAt }, memberChangeTexts);
    },
  });
}

export const removeMemberCapability = memberCapability(
  'remove',
  l10n.t('Removes a member from the cluster, if the others keep a quorum.'),
);
export const promoteMemberCapability = memberCapability(
  'promote',
  l10n.t('Gives a learner a vote as soon as it has the data.'),
);
