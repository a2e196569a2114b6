import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import type { Plan, PlanStep } from '#core/operations/plan';
import type { FreeSpacePlan } from '#core/operations/planFreeSpace';
import type { StepReport } from '#core/operations/runPlan';
import { surpriseText } from '#report/errors/texts/operationTexts';
import { namespaceWarning } from '#report/intermediaryText';
import { bytesText, millisecondsText, nameText, numberText } from '#report/messageText';
import { nameCommand } from '#report/nameCommand';
import type { ReportStep } from '#report/reportView';

/** A plan, with what only some plans know about their steps. */
export type DescribedPlan = Plan & Partial<Pick<FreeSpacePlan, 'space' | 'keptHistory'>>;

/** Bytes per second. Measured with 3.84 GB: 17 to 21 s (gardener/etcd-backup-restore#1061). */
const defragmentationSpeed = 200 * 1024 ** 2;

/** Returns a step of the plan, or what is known of it once it has begun. */
export function stepView(step: PlanStep, report: StepReport | undefined, plan: DescribedPlan): ReportStep {
  const state = decideStepState(report);
  return { state, title: [titleOf(step, plan)], detail: [detailOf(step, report, plan)] };
}

function decideStepState(report: StepReport | undefined): ReportStep['state'] {
  if (!report) {
    return 'planned';
  }
  switch (report.outcome) {
    case undefined:
      return 'running';
    case 'done':
    case 'fulfilled':
      return 'done';
    default:
      return 'failed';
  }
}

/**
 * Returns the name of a member for a sentence, with its id if another has the same name at the same time. Before it has
 * a name, a member has its peer URL.
 * @param id Undefined for the member that the plan adds.
 */
export function memberName(id: bigint | undefined, plan: Pick<Plan, 'members' | 'steps'>): string {
  return nameText(plainName(id, plan));
}

function plainName(id: bigint | undefined, { members, steps }: Pick<Plan, 'members' | 'steps'>): string {
  const known = members.find(member => member.id === id);
  if (!known) {
    return steps.find(step => step.kind === 'addMember')?.name ?? id?.toString(16) ?? '';
  }
  const hexadecimal = known.id.toString(16);
  if (known.name === '') {
    return known.peerUrls[0] ?? hexadecimal;
  }
  const added = steps.findIndex(step => step.kind === 'addMember' && step.name === known.name);
  const removed = steps.findIndex(step => step.kind === 'removeMember' && step.member === known.id);
  const isUnique = members.filter(({ name }) => name === known.name).length === 1 && (added < 0 || removed < added);
  return isUnique ? known.name : `${known.name}/${hexadecimal}`;
}

function titleOf(step: PlanStep, plan: DescribedPlan): string {
  const member = memberName('member' in step ? step.member : undefined, plan);
  switch (step.kind) {
    case 'compact':
      return l10n.t('Compact to revision {revision}', { revision: numberText(step.revision) });
    case 'defragment':
      return l10n.t('Defragment {member}', { member });
    case 'moveLeader':
      return l10n.t('Move leadership from {member} to {other}', { member, other: memberName(step.to, plan) });
    case 'disarmAlarm':
      return l10n.t('Disarm the alarm {alarm} of {member}', { alarm: step.alarm, member });
    case 'proveWrites':
      return l10n.t('Check that writes work');
    case 'addMember':
      return step.isLearner
        ? l10n.t('Add {member} as a learner', { member: nameText(step.name) })
        : l10n.t('Add {member}', { member: nameText(step.name) });
    case 'awaitMember':
      return l10n.t('Start {member}, and wait until it has the data', { member });
    case 'promoteMember':
      return l10n.t('Promote {member} to a voting member', { member });
    case 'removeMember':
      return plan.steps.some(other => other.kind === 'addMember' && nameText(other.name) === member)
        ? l10n.t('Remove the old {member} from the cluster', { member })
        : l10n.t('Remove {member} from the cluster', { member });
    case 'updateMember':
      return l10n.t('Change the peer URLs of {member} to {urls}', {
        member,
        urls: step.peerUrls.map(nameText).join(', '),
      });
  }
}

function detailOf(step: PlanStep, report: StepReport | undefined, plan: DescribedPlan): string {
  if (report?.endedAt === undefined) {
    const { reason, member } = report?.waitingFor ?? {};
    const waiting = reason && surpriseText(reason, member === undefined ? undefined : plainName(member, plan));
    return waiting ? l10n.t('Waiting. {reason}', { reason: waiting }) : expectation(step, plan);
  }
  const { outcome, sizeBefore, sizeAfter, added, unconfirmed = [] } = report;
  const time = stepTimeText(report);
  if (outcome === 'fulfilled') {
    return l10n.t('No longer necessary');
  }
  if (outcome === 'unknown') {
    return l10n.t('The member did not confirm it. It may have been done, or may still be in progress.');
  }
  if (outcome === 'failed') {
    return l10n.t('Not done');
  }
  if (unconfirmed.length > 0) {
    const names = unconfirmed.map(id => memberName(id, plan)).join(', ');
    return l10n.t('Done, but not confirmed by {names}', { names });
  }
  if (added !== undefined) {
    return l10n.t('Member ID {id}', { id: added.toString(16) });
  }
  return sizeBefore === undefined || sizeAfter === undefined
    ? time
    : l10n.t('{before} → {after} in {time}', { before: bytesText(sizeBefore), after: bytesText(sizeAfter), time });
}

function stepTimeText({ startedAt, endedAt = startedAt, snapshotWait = 0 }: StepReport): string {
  const time = millisecondsText(endedAt - startedAt - snapshotWait);
  return snapshotWait > 0
    ? l10n.t('{0}, after waiting {1} for a running snapshot', time, millisecondsText(snapshotWait))
    : time;
}

/** Returns what a step has done, as a sentence. */
export function doneText(report: StepReport, plan: DescribedPlan): string {
  const { step, sizeBefore, sizeAfter } = report;
  const time = stepTimeText(report);
  const member = memberName('member' in step ? step.member : undefined, plan);
  switch (step.kind) {
    case 'compact':
      return l10n.t('Compacted to revision {revision} in {time}.', { revision: numberText(step.revision), time });
    case 'defragment':
      return sizeBefore === undefined || sizeAfter === undefined
        ? l10n.t('Defragmented {member} in {time}.', { member, time })
        : l10n.t('Defragmented {member} in {time}: {before} → {after}.', {
            member,
            time,
            before: bytesText(sizeBefore),
            after: bytesText(sizeAfter),
          });
    case 'moveLeader':
      return l10n.t('{member} is the leader.', { member: memberName(step.to, plan) });
    case 'disarmAlarm':
      return l10n.t('Disarmed the alarm {alarm} of {member}.', { alarm: step.alarm, member });
    case 'proveWrites':
      return l10n.t('Writes work.');
    default:
      return `${titleOf(step, plan)}.`;
  }
}

/** Returns how a step of an operation has ended, with its member. */
export function stepSentence(report: StepReport, plan: Plan): string {
  const { title, detail } = stepView(report.step, report, plan);
  const isPlain = report.outcome === 'done' && !report.unconfirmed?.length;
  return isPlain ? doneText(report, plan) : `${title.join('')}: ${detail.join('')}`;
}

/** Says what the step will mean for the users of the cluster. */
function expectation(step: PlanStep, plan: DescribedPlan): string {
  switch (step.kind) {
    case 'compact':
      return [
        describeKeptHistory(plan),
        l10n.t('Clients that continue a watch from an earlier one have to list their keys again.'),
      ].join(' ');
    case 'defragment': {
      const { sizeAfter } = plan.space?.find(({ member }) => member === step.member) ?? {};
      if (sizeAfter === undefined) {
        return l10n.t('It does not answer requests until its database is rewritten.');
      }
      const seconds = numberText(Math.max(1, Math.round(sizeAfter / defragmentationSpeed)));
      return plan.members.length === 1
        ? l10n.t('The cluster does not answer requests for {seconds} s, or longer on a slow disk.', { seconds })
        : l10n.t('It does not answer requests for {seconds} s, or longer on a slow disk.', { seconds });
    }
    case 'moveLeader':
      return l10n.t('Writes can wait for a moment.');
    case 'disarmAlarm':
      return l10n.t('Only if every database takes less than 90% of its quota.');
    case 'proveWrites':
      return l10n.t('Grants a lease and revokes it. No key is changed.');
    case 'addMember':
      return step.isLearner
        ? l10n.t('A learner receives the data, and has no vote until it is promoted.')
        : l10n.t('It counts as a failed member until it has started.');
    case 'awaitMember':
      return l10n.t('Start it on its machine, with the command that is shown then.');
    case 'promoteMember':
      return l10n.t('From then on, it counts towards the quorum.');
    case 'removeMember':
      return l10n.t('It stops. To return, it has to be added again, with an empty data directory.');
    case 'updateMember':
      return l10n.t('Then restart it with the new URLs. Until then, the other members do not reach it.');
  }
}

function describeKeptHistory(plan: DescribedPlan): string {
  if (plan.keptHistory === undefined) {
    return l10n.t('Earlier revisions can no longer be read.');
  }
  return plan.keptHistory === 0
    ? l10n.t('No earlier revision can be read after that.')
    : l10n.t('History then reaches back about {minutes} minutes.', {
        minutes: numberText(Math.round(plan.keptHistory / 60_000)),
      });
}

/** Returns what to know before a plan compacts members whose data differs; nothing for any other plan. */
export function differentDataWarnings({ hasDifferentData, steps }: Plan): readonly string[] {
  return hasDifferentData && steps.some(({ kind }) => kind === 'compact')
    ? [
        l10n.t(
          'The members hold different data, and compacting removes the history that shows what happened. Run {0} and save a snapshot of each member first.',
          nameCommand('health'),
        ),
      ]
    : [];
}

/** Returns why the compaction of a plan removes history that somebody still needs; undefined if nothing shows that. */
export function compactionOverreach({ hasDifferentData, exceedsNamespace, steps }: Plan): string | undefined {
  if (!steps.some(({ kind }) => kind === 'compact')) {
    return undefined;
  }
  if (hasDifferentData) {
    return l10n.t('This removes the history that shows why the members hold different data.');
  }
  return exceedsNamespace && l10n.t('This also removes the history outside the namespace of the gRPC proxy.');
}

/** Returns what to know before a plan is confirmed. */
export function planWarnings(plan: Plan): readonly string[] {
  const names = plan.members.filter(({ isAbsent }) => isAbsent).map(({ id }) => memberName(id, plan));
  const pause = l10n.t(
    'Not reachable: {names}. Requests to the whole cluster can wait while another member is defragmented. This is permitted only because etcd is out of space.',
    { names: names.join(', ') },
  );
  const isPausing = names.length > 0 && plan.steps.some(({ kind }) => kind === 'defragment');
  return presentItems([
    ...differentDataWarnings(plan),
    isPausing && pause,
    plan.exceedsNamespace && namespaceWarning(),
  ]);
}
