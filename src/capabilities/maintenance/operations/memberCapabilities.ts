import * as l10n from '@vscode/l10n';
import type { Shape } from '#core/base/shape';
import type { EtcdReader } from '#core/etcd/etcdReader';
import { collectMembers } from '#core/health/collectMembers';
import { settleAsFact } from '#core/health/fact';
import type { ClusterFacts, HealthFacts } from '#core/health/healthFacts';
import { membersWithoutNode } from '#core/health/membersWithoutNode';
import type { MemberChange } from '#core/operations/plan';
import { type MemberPlan, planMemberChange } from '#core/operations/planMembers';
import type { StepReport } from '#core/operations/runPlan';
import { textOfSection } from '#report/writers/reportText';
import { argument, field, type InputShape, inputOf, required } from '../../capability';
import { memberIdText, memberNamed } from '../../memberFacts';
import { findOption, refuseOptions } from '../../refuseOptions';
import { changeOfPlan, type OperationTexts, type PlanCapability, planCapability } from './changeOfPlan';
import { memberChangeView, startSection } from './memberChangeView';
import { changeLabel, changeQuestion } from './memberTexts';

const memberChangeTexts: OperationTexts<MemberPlan> = {
  view: memberChangeView,
  startCommands: ({ start, runsOnNodes }) => (start ? textOfSection(startSection(start, runsOnNodes)) : []),
  question: (plan, name) => ({
    message: changeQuestion(plan, name),
    warning: l10n.t('Each step begins only if the cluster keeps its quorum.'),
    confirmLabel: changeLabel(plan.change),
  }),
};

export type ChangeFacts = ClusterFacts & Pick<HealthFacts, 'membersWithoutNode'>;

export async function collectChangeFacts(store: EtcdReader, signal: AbortSignal | undefined): Promise<ChangeFacts> {
  const facts = await collectMembers(store, { signal });
  // Without a quorum or the permission to read Nodes, this fact is omitted.
  const { value } = await settleAsFact(membersWithoutNode(store, facts.members, { signal }));
  return { ...facts, ...(value && { membersWithoutNode: value }) };
}

/** @param changeOf Returns the change for an input, from the members that the cluster has. */
function memberCapability<Input>(
  kind: MemberChange['kind'],
  description: string,
  input: InputShape<Input>,
  changeOf: (given: Input, idOf: (member: string) => bigint) => MemberChange,
) {
  return planCapability({
    title: changeLabel({ kind }),
    description,
    input,
    run: async (source, given, { signal }) => {
      const facts = await collectChangeFacts(source.store, signal);
      const plan = planMemberChange(
        facts,
        changeOf(given, member => resolveMemberId(facts, member)),
      );
      return changeOfPlan(source, { plan, takenAt: facts.takenAt }, memberChangeTexts);
    },
  });
}

/**
 * Returns the ID of a member that the input names. With `0x`, the text is the ID even if the member list does not have
 * it, so that the plan says why, or continues after the member was removed.
 * @throws EtcdscopeError as `memberNamed` does.
 */
function resolveMemberId(facts: ClusterFacts, text: string): bigint {
  return /^0x[\da-f]{1,16}$/.test(text) ? BigInt(text) : memberNamed(facts, text).id;
}

const member = argument(required(field.text(l10n.t('The name, ID or endpoint of the member.'))));
const isPeerUrls: Shape<string> = (value): value is string =>
  typeof value === 'string' &&
  value.split(',').every(url => /^https?:\/\/[\w.:[\]-]+:\d{1,5}$/.test(url) && URL.canParse(url));
const peerUrls = required(
  field.text(l10n.t('Its peer URLs with their ports, such as https://10.0.0.4:2380, with commas.'), isPeerUrls),
);
const isName: Shape<string> = (value): value is string => typeof value === 'string' && /^[\w.-]{1,253}$/.test(value);

export const addMemberCapability = memberCapability(
  'add',
  l10n.t('Adds a member as a learner, waits until it is started and has the data, and promotes it.'),
  inputOf({
    name: argument(required(field.text(l10n.t('The name of the new member.'), isName))),
    peerUrls,
    replaces: field.text(l10n.t('The member to remove: first if it is down, otherwise when the new one has the data.')),
    voting: field.flag(l10n.t('Gives it a vote at once. It counts as failed until it has started.')),
    joined: field.text(l10n.t('The new member, if an earlier run has already added it.')),
  }),
  (given, idOf) => {
    refuseOptions(given, ['voting'], findOption(given, ['replaces']));
    const { name, replaces, voting, joined } = given;
    const added = { name, peerUrls: given.peerUrls.split(',') };
    const change: MemberChange =
      replaces === undefined
        ? { ...added, kind: 'add', isLearner: !voting }
        : { ...added, kind: 'replace', member: idOf(replaces) };
    return joined === undefined ? change : { ...change, joined: idOf(joined) };
  },
);
export const updateMemberCapability = memberCapability(
  'updatePeerUrls',
  l10n.t('Changes the peer URLs of a member in the member list.'),
  inputOf({ member, peerUrls }),
  (given, idOf) => ({ kind: 'updatePeerUrls', member: idOf(given.member), peerUrls: given.peerUrls.split(',') }),
);
export const removeMemberCapability = memberCapability(
  'remove',
  l10n.t('Removes a member from the cluster, if the others keep a quorum.'),
  inputOf({ member }),
  (given, idOf) => ({ kind: 'remove', member: idOf(given.member) }),
);
export const promoteMemberCapability = memberCapability(
  'promote',
  l10n.t('Gives a learner a vote as soon as it has the data.'),
  inputOf({ member }),
  (given, idOf) => ({ kind: 'promote', member: idOf(given.member) }),
);

/** A capability with an input that fits it. */
interface MemberCommand {
  readonly capability: PlanCapability<unknown>;
  readonly input: unknown;
}

/** Returns the capability and the input that plan a change. */
export function memberCommand(change: MemberChange): MemberCommand {
  const command = <Input>(capability: PlanCapability<Input>, input: NoInfer<Input>) => ({ capability, input });
  const idText = (id: bigint) => `0x${memberIdText(id)}`;
  switch (change.kind) {
    case 'add':
    case 'replace':
      return command(addMemberCapability, {
        name: change.name,
        peerUrls: change.peerUrls.join(),
        replaces: change.kind === 'replace' ? idText(change.member) : undefined,
        voting: change.kind === 'add' && !change.isLearner,
        joined: change.joined === undefined ? undefined : idText(change.joined),
      });
    case 'updatePeerUrls':
      return command(updateMemberCapability, { member: idText(change.member), peerUrls: change.peerUrls.join() });
    case 'remove':
      return command(removeMemberCapability, { member: idText(change.member) });
    case 'promote':
      return command(promoteMemberCapability, { member: idText(change.member) });
  }
}

/** Returns what remains of a change after these steps: its new member may have been added, and the old one removed. */
export function findRemainingChange(change: MemberChange, steps: readonly StepReport[]): MemberChange {
  if (change.kind !== 'add' && change.kind !== 'replace') {
    return change;
  }
  const joined = steps.find(({ added }) => added !== undefined)?.added;
  const isRemoved = steps.some(({ step, outcome }) => step.kind === 'removeMember' && outcome === 'done');
  const { name, peerUrls } = change;
  const remaining: MemberChange = isRemoved ? { kind: 'add', name, peerUrls, isLearner: true } : change;
  return joined === undefined ? remaining : { ...remaining, joined };
}
