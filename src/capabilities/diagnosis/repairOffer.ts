/** What a diagnosis says about `repair`. It asks the same planner, so it offers that command only where it will act. */

import * as l10n from '@vscode/l10n';
import { hasCode } from '#core/base/errors';
import type { Diagnosis } from '#core/diagnosis/diagnose';
import type { CauseId, Finding } from '#core/diagnosis/finding';
import { peerUrlOf } from '#core/diagnosis/knownMember';
import { listLowQuotas } from '#core/diagnosis/membership';
import { readRunTime } from '#core/nodes/nodeStep';
import { type EarlierRepair, isRepairUnfinished } from '#core/repair/earlierRepair';
import { listMachines } from '#core/repair/machines';
import { followAdvice, planCourse, type RepairAction, type RepairDecisions } from '#core/repair/nextAction';
import { observeCluster } from '#core/repair/observeCluster';
import { isNameOf, isSamePeer, type ObservedCluster } from '#core/repair/observedCluster';
import type { RepairRefusal } from '#core/repair/repairRefusal';
import { shortened } from '#report/messageText';
import { describeNodeStep } from '#report/nodeStepTexts';
import { utcTimeText } from '../timeSpanTexts';
import { describeRefusal } from './repair/describeRefusal';
import { describeAction, listNames, type RepairRequest, writeRepairCommand } from './repair/repairCommand';

export interface RepairOffer {
  readonly title: string;
  /** What the person decides by running it; empty if there is nothing to decide. */
  readonly condition: string;
  readonly request: Partial<RepairRequest>;
  readonly command: string;
  readonly actions: readonly RepairAction[];
}

export interface RepairOffers {
  /** The headline if a repair is running or was interrupted. Other advice would then work against it. */
  readonly interruption?: string;
  readonly offers: readonly RepairOffer[];
  /** Why a repair that would help cannot run, and what to do about that. */
  readonly blocker?: readonly [sentence: string, detail: string] | undefined;
}

/** A person can have to name both what to remove and what to replace. */
const maxDecisions = 3;

/** No cause explains these refusals. */
const blockers: readonly RepairRefusal['reason'][] = ['noSpace', 'manifestCopy', 'missingTool', 'unusableName'];

export function findRepairOffers(diagnosis: Diagnosis): RepairOffers {
  const machines = listMachines(diagnosis);
  const cluster = observeCluster(diagnosis, machines);
  const offer = (
    title: string,
    request: RepairOffer['request'],
    actions: readonly RepairAction[] = [],
    condition = '',
  ) => ({ title, condition, request, command: writeRepairCommand(machines, request), actions });
  if (cluster.doubt?.reason === 'locked') {
    return { interruption: l10n.t('A repair is running on {0}', listNames(cluster.doubt.names)), offers: [] };
  }
  const { earlier } = cluster;
  if (earlier && isRepairUnfinished(earlier)) {
    const offers = listWaysOn(earlier).map(([title, request]) => offer(title, request));
    return { interruption: describeInterruption(earlier), offers };
  }
  const offers: RepairOffer[] = [];
  const conditions: string[] = [];
  let decisions: RepairDecisions | undefined = { gone: [], replace: [] };
  for (let count = 0; decisions && count <= maxDecisions; count++) {
    const { actions, end } = planCourse(cluster, decisions);
    if (actions.some(({ kind }) => kind === 'space') && listLowQuotas(diagnosis.cluster).length > 0) {
      // The cause advises to correct the quota first.
      break;
    }
    if (actions.length > (offers.at(-1)?.actions.length ?? 0)) {
      offers.push(offer(actions.map(describeAction).join('. '), decisions, actions, conditions.join(' ')));
    }
    if (end !== 'healthy' && blockers.includes(end.reason)) {
      return { offers, blocker: describeRefusal(end, { machines, cluster }, decisions) };
    }
    if (end === 'healthy' || isKnownToBeOn(diagnosis, end)) {
      break;
    }
    conditions.push(describeDecision(end));
    decisions = followAdvice(end, decisions);
  }
  return { offers };
}

/** A repair refuses `--gone` for a machine that refuses a connection. */
function isKnownToBeOn({ cluster }: Diagnosis, { reason, names }: RepairRefusal): boolean {
  const named = cluster.members.filter(member =>
    names.some(name => isNameOf(name, { name: member.name, peerUrl: peerUrlOf(member) ?? '' })),
  );
  return (
    reason === 'unaccounted' &&
    named.some(({ refusal, silence }) => !silence && (!refusal || hasCode(refusal.error, 'connection.refused')))
  );
}

function describeDecision({ reason, names }: RepairRefusal): string {
  if (reason === 'unaccounted') {
    return l10n.t('Only if these machines are lost for good: {0}. Otherwise, start them.', listNames(names));
  }
  return reason === 'decideReplacement'
    ? l10n.t('What only {0} has is set aside, and no longer served.', listNames(names))
    : '';
}

function listWaysOn(
  earlier: NonNullable<ObservedCluster['earlier']>,
): readonly (readonly [title: string, request: RepairOffer['request']])[] {
  const finish = [l10n.t('Finish it'), {}] as const;
  const undo = [l10n.t('Undo it'), { undo: true }] as const;
  const abandon = [l10n.t('Give it up, and list what stays changed'), { abandon: true }] as const;
  if (earlier.hasServedSince) {
    return [abandon];
  }
  if (earlier.state === 'undo') {
    return [undo, abandon];
  }
  return earlier.state === 'reversible' ? [finish, undo] : [finish, abandon];
}

function describeInterruption({ plan, state, reversibleStepsDone, finalStepsDone }: EarlierRepair): string {
  const time = utcTimeText(readRunTime(plan.run));
  const steps = { reversible: plan.reversible[reversibleStepsDone], final: plan.final[finalStepsDone] };
  const step = state === 'reversible' || state === 'final' ? (steps[state] ?? plan.final[0]) : undefined;
  if (!step) {
    return l10n.t('A repair from {0} was interrupted', time);
  }
  const names = { time, step: describeNodeStep(step), host: shortened(step.node.host) };
  return plan.kind === 'restore'
    ? l10n.t('A restore from {time} has stopped at "{step}" on {host}', names)
    : l10n.t('A repair from {time} has stopped at "{step}" on {host}', names);
}

/** Returns the first offer that removes a cause. */
export function findOfferFor({ offers }: RepairOffers, cause: Finding): RepairOffer | undefined {
  return offers.find(({ actions }) => actions.some(action => removesCause(action, cause)));
}

const causesOfKind: Readonly<Partial<Record<RepairAction['kind'], readonly CauseId[]>>> = {
  certificates: ['cert-expired', 'cert-wrong-ca'],
  space: ['quota-exceeded', 'alarm-not-disarmed'],
};

function removesCause({ kind, targets, gone }: RepairAction, { id, members }: Finding): boolean {
  const ids = causesOfKind[kind];
  if (ids) {
    return ids.includes(id);
  }
  const changed = [...targets, ...gone];
  const isChanged = (member: Finding['members'][number]) =>
    changed.some(other =>
      isSamePeer(other, { name: member.name, peerUrl: member.listedUrl ?? peerUrlOf(member) ?? '' }),
    );
  return members.length > 0 && members.every(isChanged) && !id.startsWith('cert-');
}
