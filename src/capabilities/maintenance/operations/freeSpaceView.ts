import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import { smallestQuota } from '#core/health/memberSpace';
import { maxQuotaUse, roomyQuotaUse } from '#core/operations/plan';
import type { FreeSpacePlan, PlanObstacle, SpaceForecast } from '#core/operations/planFreeSpace';
import type { PlanReport, StepReport } from '#core/operations/runPlan';
import { buildTable } from '#report/buildTable';
import type { PlainButton } from '#report/buttons';
import { sharedEndpointText } from '#report/intermediaryText';
import { withKubernetesAdvice } from '#report/kubernetesAdvice';
import { bytesText, millisecondsText, textLanguage } from '#report/messageText';
import { nameCommand } from '#report/nameCommand';
import { shareText } from '#report/quantityText';
import { ownNodesAdvice } from '#report/quorumText';
import { prose, type ReportAction, type ReportBar, type ReportSection, type ReportView } from '#report/reportView';
import { goodIfSeen } from '#report/verdict';
import { concernVerdict } from '../../health/checks/concernVerdict';
import type { ChangeButton, ChangeView } from '../../longChange';
import { startAbsentText } from './memberTexts';
import { forgottenView, type OperationState, operationView } from './operationView';
import { differentDataWarnings, memberName } from './stepTexts';

export type FreeSpaceState = OperationState<FreeSpacePlan>;

export type FreeSpaceButton = PlainButton<'keepHistory' | 'enterQuota'>;

/** Returns the view for a tab of an earlier window. */
export function forgottenFreeSpaceView(name: string): ReportView {
  const detail = l10n.t(
    'If it was being carried out, it has stopped, and an alarm can still be active. Check the cluster again.',
  );
  return forgottenView(l10n.t('Free Space'), detail, name);
}

/** Returns the plan, its progress, and its result as a report. */
export function freeSpaceView(state: FreeSpaceState, name: string): ChangeView<FreeSpaceButton> {
  const { phase, report, plan, steps } = state;
  const verdict = phase === 'ended' && report ? resultVerdict(plan, report) : planVerdict(plan);
  return operationView(state, name, {
    title: l10n.t('Free Space'),
    verdict: plan.hasDifferentData ? differentDataVerdict(verdict, state) : verdict,
    leftOver: isStillFull(plan, steps) ? l10n.t('etcd still refuses to create or update keys.') : undefined,
    before: [membersSection(state)],
    after: [...compactionSection(plan), ...largestSection(state)],
    actions: actionsOf(plan),
  });
}

/** Data that differs is worse than anything about space, except that etcd refuses writes or that there is no plan. */
function differentDataVerdict(own: ReportView['verdict'], { plan, phase }: FreeSpaceState): ReportView['verdict'] {
  const [warning] = phase === 'planned' ? differentDataWarnings(plan) : [];
  const sentence = l10n.t('The members hold different data');
  const advice = l10n.t('Run {0} for the repair steps.', nameCommand('health'));
  if (own.level === 'bad') {
    return { ...own, detail: `${warning ?? `${sentence}.`} ${own.detail ?? ''}` };
  }
  return { level: 'bad', sentence, detail: `${own.sentence.replace(/\.?$/, '.')} ${warning ?? advice}` };
}

function planVerdict(plan: FreeSpacePlan): ReportView['verdict'] {
  const isFull = plan.steps.some(({ kind }) => kind === 'disarmAlarm');
  const [obstacle] = plan.obstacles;
  if (obstacle) {
    return { level: 'bad', ...obstacleText(obstacle, plan) };
  }
  const freed = plan.space.reduce((sum, { size, sizeAfter }) => sum + size - sizeAfter, 0);
  const amount = bytesText(freed);
  if (isFull) {
    return fullVerdict(plan, `${causeText(plan)} ${describeFreed(plan, freed)}`);
  }
  const { use, isComplete } = quotaUse(plan);
  const estimate = estimateVerdict(plan, freed);
  // Otherwise, the headline would say that all is well.
  if (plan.concern && (use < roomyQuotaUse || estimate.level === 'good')) {
    return concernVerdict(plan.concern, estimate, `${estimate.sentence}. ${estimate.detail}`);
  }
  if (use < roomyQuotaUse) {
    const nothing = l10n.t('There is nothing to free either.');
    const details = presentItems([
      freed < noticeable ? undefined : l10n.t('The plan would free about {amount}.', { amount }),
      l10n.t('It removes history, and each member pauses for a moment.'),
    ]);
    return goodIfSeen(
      isComplete,
      {
        sentence:
          use < 0.01
            ? l10n.t('Not needed: less than 1% of the quota is used')
            : l10n.t('Not needed: {share} of the quota is used', { share: shareText(use, textLanguage) }),
        detail: plan.steps.length === 0 ? (keptHistoryText(plan) ?? nothing) : details.join(' '),
      },
      estimate,
    );
  }
  return estimate;
}

function describeFreed({ space }: FreeSpacePlan, freed: number): string {
  if (freed === 0) {
    return l10n.t('The plan may free little or nothing.');
  }
  const amount = bytesText(freed);
  return space.length === 1
    ? l10n.t('The plan frees about {amount}.', { amount })
    : l10n.t('The plan frees about {amount} on all members together.', { amount });
}

/** @param freed in bytes, on all members together. */
function estimateVerdict(plan: FreeSpacePlan, freed: number): ReportView['verdict'] {
  const amount = bytesText(freed);
  const cause = causeText(plan);
  if (!isMeasured(plan)) {
    return { level: 'information', sentence: describeMinimumFreed(plan, freed), detail: cause };
  }
  const kept = keptHistoryText(plan);
  const detail = presentItems([cause, kept]).join(' ');
  if (plan.steps.length === 0 && kept) {
    const sentence = plan.hasHistory
      ? l10n.t('The plan frees nothing, because it keeps the recent history')
      : l10n.t('The plan frees nothing, because the history could not be checked');
    return { level: 'information', sentence, detail };
  }
  if (plan.steps.length === 0) {
    return goodIfSeen(
      plan.space.length >= plan.members.length,
      { sentence: l10n.t('Nothing to free'), detail: cause },
      {
        level: 'information',
        sentence: l10n.t('Nothing to free on the members that reported their size'),
        detail: cause,
      },
    );
  }
  if (freed === 0) {
    return { level: 'information', sentence: l10n.t('Little or nothing can be freed'), detail };
  }
  return {
    level: 'information',
    sentence:
      plan.space.length === 1
        ? l10n.t('About {amount} can be freed', { amount })
        : l10n.t('About {amount} can be freed on all members together', { amount }),
    detail,
  };
}

/** Returns how to free the history that a plan leaves untouched; undefined if it compacts, or if there is none. */
function keptHistoryText({ steps, hasHistory }: FreeSpacePlan): string | undefined {
  if (hasHistory === false || steps.some(({ kind }) => kind === 'compact')) {
    return undefined;
  }
  return hasHistory
    ? l10n.t('To remove the recent history too, run {0} first.', nameCommand('compact'))
    : l10n.t('If there are old revisions, run {0} first to remove them.', nameCommand('compact'));
}

function describeMinimumFreed(plan: FreeSpacePlan, freed: number): string {
  const amount = bytesText(freed);
  if (freed < noticeable) {
    return l10n.t('Old revisions can be freed');
  }
  return plan.space.length === 1
    ? l10n.t('At least {amount} can be freed', { amount })
    : l10n.t('At least {amount} can be freed on all members together', { amount });
}

/** Bytes. */
const noticeable = 1024 ** 2;

/** Returns the highest share of its quota that a database takes, and whether each member reports both. */
function quotaUse({ members, space }: FreeSpacePlan): { readonly use: number; readonly isComplete: boolean } {
  const uses = space.flatMap(({ size, quota }) => (quota ? [size / quota] : []));
  return { use: Math.max(0, ...uses), isComplete: uses.length >= members.length };
}

/** Returns false if only the compaction shows how much the plan frees. */
function isMeasured({ steps, liveBytes }: FreeSpacePlan): boolean {
  return liveBytes !== undefined || !steps.some(({ kind }) => kind === 'compact');
}

/**
 * Returns the verdict on a cluster that is out of space. An estimate that the plan frees too little can be wrong, and
 * must not make somebody delete keys: running the plan shows it.
 */
function fullVerdict(plan: FreeSpacePlan, estimate: string): ReportView['verdict'] {
  const isVoter = (id: bigint) => plan.members.some(member => member.id === id && !member.isLearner);
  const stillFull = plan.space.find(
    ({ member, sizeAfter, quota = 0 }) => quota > 0 && sizeAfter >= quota * maxQuotaUse && isVoter(member),
  );
  const dead = plan.members.filter(({ isAbsent }) => isAbsent).map(({ id }) => memberName(id, plan));
  const pause =
    dead.length === 0
      ? ''
      : ` ${l10n.t('{names} does not answer: replace it afterwards. Until then, requests can wait while a different member is busy.', { names: dead.join(', ') })}`;
  const { use, isComplete } = quotaUse(plan);
  if (isComplete && use < roomyQuotaUse) {
    return {
      level: 'bad',
      sentence: l10n.t('The NOSPACE alarm is still active, although all databases have space again'),
      detail: isAlarmOnly(plan)
        ? l10n.t('etcd refuses to create or update keys until it is disarmed. Nothing has to be freed for that.')
        : l10n.t(
            'etcd refuses to create or update keys until it is disarmed. {0} is enough for that. This plan also frees space.',
            nameCommand('disarm'),
          ),
    };
  }
  const small = smallestQuota(plan.space);
  if (small) {
    const advice = l10n.t(
      'It has {quota}, while another member has {largest}. Give all members the largest --quota-backend-bytes, restart those that you changed, one at a time, then disarm the alarm. No keys have to be deleted.',
      { quota: bytesText(small.quota), largest: bytesText(small.largest) },
    );
    return {
      level: 'bad',
      sentence: l10n.t('Out of space: the quota of {name} is too small', {
        name: memberName(small.member.member, plan),
      }),
      detail: `${advice}${pause}`,
    };
  }
  const sentence = l10n.t('Out of space: etcd refuses to create or update keys');
  if (!stillFull) {
    return { level: 'bad', sentence, detail: `${estimate}${pause}` };
  }
  if (plan.steps.some(({ kind }) => kind === 'compact')) {
    const advice =
      plan.keptHistory === 0
        ? l10n.t(
            'The plan frees old revisions. How much that is cannot be estimated. Run it before you delete anything.',
          )
        : l10n.t('The plan frees old revisions, but perhaps not enough. To free more, keep less history.');
    return { level: 'bad', sentence, detail: `${advice}${pause}` };
  }
  const kept = keptHistoryText(plan);
  if (kept) {
    return { level: 'bad', sentence, detail: `${kept}${pause}` };
  }
  return {
    level: 'bad',
    sentence: l10n.t('Out of space, and there are no old revisions to free'),
    detail: `${l10n.t(
      'The database of {name} has {size} in use, of {quota}. Delete keys that are not needed, which still works, or raise the quota.',
      {
        name: memberName(stillFull.member, plan),
        size: bytesText(stillFull.inUse),
        quota: bytesText(stillFull.quota ?? 0),
      },
    )}${pause}`,
  };
}

function causeText({ cause, hasHistory }: FreeSpacePlan): string {
  const texts = {
    freePages: l10n.t('Most of the largest database is free pages.'),
    oldRevisions: l10n.t('Most of the largest database is old revisions.'),
    unknown: l10n.t('How much of the databases is old revisions is unknown until they are compacted.'),
    liveData:
      hasHistory !== false
        ? l10n.t('Most of the largest database seems to be current data. Its size after a compaction shows how much.')
        : l10n.t(
            'Most of the largest database is current data. To free more, delete keys that are not needed, or raise the quota.',
          ),
  };
  // Without old revisions, whatever is in use is current data.
  return texts[cause === 'unknown' && hasHistory === false ? 'liveData' : cause];
}

function obstacleText({ reason, member }: PlanObstacle, plan: FreeSpacePlan) {
  const name = memberName(member, plan);
  const texts: Readonly<Record<PlanObstacle['reason'], { readonly sentence: string; readonly detail: string }>> = {
    noQuorum: {
      sentence: l10n.t('No space can be freed: the cluster has no quorum'),
      detail: startAbsentText(plan.members),
    },
    endpointShared: { sentence: l10n.t('No space can be freed through this connection'), detail: sharedEndpointText() },
    membersUnknown: {
      sentence: l10n.t('No space can be freed: the members are unknown'),
      detail: l10n.t('No member returned the list of members. The user of the connection may not have the permission.'),
    },
    memberUnreachable: {
      sentence: l10n.t('Before space is freed, start {name}, or replace it', { name }),
      detail: l10n.t(
        'It does not answer, and while one member is busy with its database, all others must be healthy. If it is running, check that this machine can reach its endpoint.',
      ),
    },
    memberOnOwnNode: {
      sentence: l10n.t('No space can be freed: this connection does not lead to {name}', { name }),
      detail: ownNodesAdvice(),
    },
    memberNotAsked: {
      sentence: l10n.t('Add the endpoint of {name} to this connection first', { name }),
      detail: l10n.t(
        'Whether it is healthy is unknown: none of its addresses is an endpoint of this connection. While one member is busy with its database, all others must be healthy.',
      ),
    },
    notPermitted: {
      sentence: l10n.t('No space can be freed: the user of the connection may not read the status of {name}', { name }),
      detail: l10n.t('Use a user with the role root.'),
    },
    memberNotStarted: {
      sentence: l10n.t('No space can be freed: {name} was never started', { name }),
      detail: l10n.t('Start the member, or remove it from the cluster.'),
    },
    corrupt: {
      sentence: l10n.t('No space can be freed: the members disagree about the data'),
      detail: l10n.t('Run a health check for the repair steps.'),
    },
    quotaUnknown: {
      sentence: l10n.t('The quota of {name} is unknown', { name }),
      detail: l10n.t(
        'Until it is known, the alarm must not be disarmed. Enter the value of --quota-backend-bytes. If the members have different ones, enter the smallest. Without this option it is 2 GiB.',
      ),
    },
  };
  return texts[reason];
}

/** Returns true if the plan frees nothing, and only disarms an alarm that has outlasted its cause. */
export function isAlarmOnly({ steps }: FreeSpacePlan): boolean {
  return steps[0]?.kind === 'disarmAlarm';
}

function isNeeded(plan: FreeSpacePlan): boolean {
  const { use, isComplete } = quotaUse(plan);
  return plan.steps.some(({ kind }) => kind === 'disarmAlarm') || !isComplete || use >= roomyQuotaUse;
}

/** The share of its quota from which on a database is soon full again. */
const nearlyFull = 0.8;

function resultVerdict(plan: FreeSpacePlan, report: PlanReport): ReportView['verdict'] {
  const uses = plan.space.map(({ member, size, quota = 0 }) => {
    const ended = report.steps.find(({ step, sizeAfter }) => 'member' in step && step.member === member && sizeAfter);
    return { member, use: quota > 0 ? (ended?.sizeAfter ?? size) / quota : 0 };
  });
  const isLearner = (id: bigint) => plan.members.some(member => member.id === id && member.isLearner);
  const use = Math.max(0, ...uses.filter(({ member }) => !isLearner(member)).map(each => each.use));
  const time = l10n.t('It took {time}.', { time: millisecondsText(report.endedAt - report.startedAt) });
  const sentence = isAlarmOnly(plan) ? l10n.t('The alarm is disarmed. Writes work.') : describeResult(report);
  const learner = uses.find(each => isLearner(each.member) && each.use >= nearlyFull);
  const dead = report.members.find(({ isAbsent }) => isAbsent);
  if (use < nearlyFull && (dead || learner)) {
    return {
      level: 'warning',
      sentence,
      detail: dead
        ? l10n.t(
            '{name} still does not answer. Replace it. If you start it instead, free space again: its database is still as large, so etcd can run out of space again.',
            { name: memberName(dead.id, plan) },
          )
        : l10n.t(
            'The database of the learner {name} is still as large, because only voting members can be defragmented. Promote it, then free space again.',
            { name: memberName(learner?.member, plan) },
          ),
    };
  }
  if (use < nearlyFull) {
    const unknown = l10n.t('The quota of a member is unknown, so its database can still be nearly full.');
    return goodIfSeen(
      quotaUse(plan).isComplete,
      { sentence, detail: `${l10n.t('All members are healthy.')} ${time}` },
      { level: 'information', sentence, detail: `${unknown} ${time}` },
    );
  }
  const advice =
    plan.keptHistory === 0 || plan.hasHistory === false
      ? l10n.t(
          'The largest database still takes {0} of its quota. Delete keys that are not needed, or raise the quota.',
          shareText(use, textLanguage),
        )
      : l10n.t(
          'The largest database still takes {share} of its quota. Keep less history, delete keys that are not needed, or raise the quota.',
          { share: shareText(use, textLanguage) },
        );
  return { level: 'warning', sentence, detail: `${advice} ${time}` };
}

function describeResult({ steps }: PlanReport): string {
  const defragmentations = steps.filter(({ step }) => step.kind === 'defragment');
  const differences = defragmentations.flatMap(({ sizeBefore, sizeAfter }) =>
    sizeBefore === undefined || sizeAfter === undefined ? [] : [sizeBefore - sizeAfter],
  );
  if (differences.length < defragmentations.length) {
    return l10n.t('Writes work. How much was freed is unknown, because a member did not report its size.');
  }
  const freed = differences.reduce((sum, difference) => sum + difference, 0);
  return freed > 0
    ? l10n.t('Freed {amount}. Writes work.', { amount: bytesText(freed) })
    : l10n.t('There was no space to free. Writes work.');
}

function isStillFull(plan: FreeSpacePlan, steps: readonly StepReport[]): boolean {
  return plan.steps.some((step, index) => step.kind === 'disarmAlarm' && steps[index]?.outcome !== 'done');
}

function membersSection({ plan, steps, phase }: FreeSpaceState): ReportSection {
  const isFreeing = plan.steps.length > 0 && !isAlarmOnly(plan);
  const bar = (forecast: SpaceForecast): ReportBar => {
    const ended = steps.find(({ step, sizeAfter }) => 'member' in step && step.member === forecast.member && sizeAfter);
    const size = ended?.sizeAfter ?? forecast.size;
    const kept = Math.min(size, forecast.sizeAfter);
    const quota = forecast.quota && forecast.quota > 0 ? forecast.quota : undefined;
    const whole = Math.max(quota ?? 0, size);
    const numbers = {
      size: bytesText(size),
      inUse: bytesText(Math.min(size, forecast.inUse)),
      quota: bytesText(quota ?? 0),
    };
    const detail = quota
      ? l10n.t('{size} of {quota}, {inUse} in use', numbers)
      : l10n.t('{size}, {inUse} in use, quota unknown', numbers);
    return {
      name: [memberName(forecast.member, plan)],
      detail: ended || !isFreeing ? detail : appendForecast(detail, forecast, plan),
      parts: [
        { look: 'kept', share: kept / whole },
        { look: 'freed', share: (size - kept) / whole },
      ],
    };
  };
  return {
    title: l10n.t('Databases'),
    ...(isFreeing &&
      phase === 'planned' && {
        text: [
          isMeasured(plan)
            ? l10n.t('Left: what remains. Right: what the plan frees.')
            : l10n.t('Left: what remains at most. Right: what the plan frees at least.'),
        ],
      }),
    bars: plan.space.map(bar),
  };
}

function appendForecast(detail: string, forecast: SpaceForecast, plan: FreeSpacePlan): string {
  return isMeasured(plan)
    ? l10n.t('{detail}, about {after} afterwards', { detail, after: bytesText(forecast.sizeAfter) })
    : l10n.t('{detail}, at most {after} afterwards', { detail, after: bytesText(forecast.sizeAfter) });
}

function compactionSection({ lacksCompaction, steps }: FreeSpacePlan): readonly ReportSection[] {
  const text = l10n.t(
    'This cluster had never been compacted when the plan was made. Automatic compaction is off, or keeps more than fits, so it will fill up again. Set `--auto-compaction-mode=periodic` and `--auto-compaction-retention=1h` on every member.',
  );
  return lacksCompaction && steps.length > 0 ? [{ title: l10n.t('Automatic Compaction'), text: prose(text) }] : [];
}

function largestSection({ plan }: FreeSpaceState): readonly ReportSection[] {
  const table = buildTable(plan.largest, [
    {
      title: l10n.t('Prefix or resource'),
      cell: ({ resource }) => (resource === '' ? l10n.t('keys without a prefix') : [{ code: resource }]),
    },
    { title: l10n.t('Keys'), cell: ({ count }) => count.toLocaleString(textLanguage), isNumber: true },
    {
      title: l10n.t('Estimated size'),
      cell: ({ estimatedBytes, isAtLeast }) => {
        const size = bytesText(estimatedBytes);
        return isAtLeast ? l10n.t('at least {size}', { size }) : size;
      },
      isNumber: true,
    },
  ]);
  const introduction = plan.steps.some(({ kind }) => kind === 'compact')
    ? l10n.t('These are current keys. Free space first: old revisions often take more.')
    : l10n.t('These are current keys.');
  const advice = withKubernetesAdvice(
    plan.hasKubernetes === true,
    l10n.t('To delete keys that are not needed, use **Delete Prefix…**, which lists them first.'),
    l10n.t('Delete Kubernetes objects with `kubectl` as long as it works, because it respects their finalizers.'),
  );
  return plan.largest.length === 0 || isAlarmOnly(plan)
    ? []
    : [
        {
          title: l10n.t('Largest Prefixes'),
          text: prose(`${introduction} ${advice}`),
          table,
        },
      ];
}

function actionsOf(plan: FreeSpacePlan): readonly ReportAction<ChangeButton | FreeSpaceButton>[] {
  const { obstacles, steps, hasHistory } = plan;
  if (obstacles.some(({ reason }) => reason === 'quotaUnknown')) {
    return [{ id: 'enterQuota', label: l10n.t('Enter Quota…'), isPrimary: true }];
  }
  const keepHistory = { id: 'keepHistory', label: l10n.t('Keep History…') } as const;
  if (steps.length === 0) {
    return hasHistory && obstacles.length === 0 ? [keepHistory] : [];
  }
  const label = isAlarmOnly(plan) ? l10n.t('Disarm Alarm…') : l10n.t('Free Space…');
  const run = { id: 'run', label, isPrimary: isNeeded(plan) } as const;
  return hasHistory ? [keepHistory, run] : [run];
}
