import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import type { Plan } from '#core/operations/plan';
import type { JournalEntry } from '#core/operations/planJournal';
import type { PlanReport, StepReport } from '#core/operations/runPlan';
import type { Button } from '#report/buttons';
import { numberText, numberTexts, textLanguage } from '#report/messageText';
import type { ReportAction, ReportSection, ReportView } from '#report/reportView';
import { dateTimeText } from '#report/timeText';
import type { ChangeButton, ChangeView } from '../../longChange';
import { stepView } from './stepTexts';

/** A plan, from its first display to its result. */
export interface OperationState<P extends Plan = Plan> {
  readonly plan: P;
  /** Milliseconds since 1970, when the facts behind the plan were collected. */
  readonly takenAt: number;
  readonly phase: 'planned' | 'running' | 'ended';
  /** Of the steps that have begun. */
  readonly steps: readonly StepReport[];
  readonly isReadOnly?: boolean | undefined;
  readonly isCancelling?: boolean | undefined;
  readonly report?: PlanReport;
  /** The sentence about {@link PlanReport.reason}. */
  readonly reason?: string | undefined;
  /** A run of an earlier window that ended in the middle. */
  readonly interrupted?: JournalEntry | undefined;
}

export interface OperationParts<Own extends Button> {
  readonly title: string;
  /** The verdict on the plan, and on its result if all steps were carried out. */
  readonly verdict: ReportView['verdict'];
  /** What remains to be done after a run that did not finish, in a full sentence. */
  readonly leftOver?: string | undefined;
  /** The sections before and after the steps. */
  readonly before: readonly ReportSection[];
  readonly after: readonly ReportSection[];
  /** The actions for a plan that has not been carried out yet, without the one that checks again. */
  readonly actions: readonly ReportAction<ChangeButton | Own>[];
  /** What to do after all steps were carried out, if not to check again. */
  readonly next?: readonly ReportAction[];
}

/** Returns a plan, its progress, or its result as a report. */
export function operationView<Own extends Button = never>(
  state: OperationState,
  name: string,
  parts: OperationParts<NoInfer<Own>>,
): ChangeView<Own> {
  const { phase, report, takenAt, plan, steps } = state;
  const stepsSection = {
    title: l10n.t('Steps'),
    steps: plan.steps.map((step, index) => stepView(step, steps[index], plan)),
  };
  return {
    title: parts.title,
    facts: [name, dateTimeText(report?.endedAt ?? takenAt, textLanguage)],
    ...(phase !== 'running' && { takenAt: report?.endedAt ?? takenAt }),
    ...noticeOf(state),
    verdict: chooseVerdict(state, parts),
    sections: presentItems([...parts.before, plan.steps.length !== 0 && stepsSection, ...parts.after]),
    actions: actionsOf(state, parts),
  };
}

function chooseVerdict(state: OperationState, parts: OperationParts<Button>): ReportView['verdict'] {
  const { phase, report } = state;
  const isUnfinished = phase === 'ended' && report?.outcome !== 'done';
  if (phase === 'running') {
    return progressVerdict(state);
  }
  return isUnfinished ? unfinishedVerdict(state, parts.leftOver) : parts.verdict;
}

/** Returns the view for a tab of an earlier window. */
export function forgottenView(title: string, detail: string, name: string): ReportView {
  return {
    title,
    facts: [name],
    verdict: { level: 'information', sentence: l10n.t('The plan was not kept when the window reloaded.'), detail },
    sections: [],
    actions: [againAction(true)],
  };
}

function noticeOf({ interrupted, isReadOnly }: OperationState): Pick<ReportView, 'notice'> {
  if (isReadOnly) {
    return { notice: [l10n.t('The connection is read-only, so the plan cannot be carried out.')] };
  }
  if (!interrupted) {
    return {};
  }
  const { startedAt, done, steps } = interrupted;
  const text = l10n.t(
    'An earlier run of {time} ended with its window after {done} of {steps} steps. This plan continues from the current state.',
    { time: dateTimeText(startedAt, textLanguage), done: numberText(done), steps: numberText(steps) },
  );
  return { notice: [text] };
}

function progressVerdict({ steps, plan, isCancelling }: OperationState): ReportView['verdict'] {
  const step = plan.steps[steps.length - 1];
  const shown = step && stepView(step, steps.at(-1), plan);
  const { reason } = steps.at(-1)?.waitingFor ?? {};
  const place = l10n.t('Step {step} of {steps}: {title}', {
    step: numberText(steps.length),
    steps: numberText(plan.steps.length),
    title: shown?.title.join('') ?? '',
  });
  if (reason === 'noQuorum') {
    return {
      level: 'bad',
      sentence: l10n.t('The cluster has no quorum: writes are blocked'),
      detail: `${place}. ${shown?.detail.join('') ?? ''}`,
    };
  }
  return {
    level: reason === 'memberUnreachable' ? 'warning' : 'information',
    sentence: place,
    detail: isCancelling ? l10n.t('Stops after this step.') : (shown?.detail.join('') ?? ''),
  };
}

function unfinishedVerdict(
  { report, steps, reason, plan }: OperationState,
  leftOver: string | undefined,
): ReportView['verdict'] {
  const done = steps.filter(({ outcome }) => outcome === 'done' || outcome === 'fulfilled').length;
  const facts = numberTexts({ done, steps: plan.steps.length });
  const isCancelled = report?.outcome === 'cancelled';
  const cancelled = l10n.t('Canceled after {done} of {steps} steps', facts);
  if (steps.at(-1)?.waitingFor?.reason === 'noQuorum') {
    return {
      level: 'bad',
      sentence: l10n.t('The cluster has no quorum: writes are blocked'),
      detail: [isCancelled ? `${cancelled}.` : '', leftOver, reason].filter(Boolean).join(' '),
    };
  }
  return {
    // Nothing has changed then, and the reason can be good news.
    level: isCancelled || (done === 0 && leftOver === undefined) ? 'warning' : 'bad',
    sentence: isCancelled ? cancelled : l10n.t('Stopped after {done} of {steps} steps', facts),
    detail: [leftOver, reason].filter(Boolean).join(' '),
  };
}

/** @param isPrimary True if a new plan is the next useful step. */
function againAction(isPrimary = false): ReportAction {
  return { id: 'again', label: l10n.t('Check Again'), isPrimary, isRefresh: !isPrimary };
}

function actionsOf<Own extends Button>(
  { phase, plan, steps, isCancelling, isReadOnly, report }: OperationState,
  { actions, next }: OperationParts<Own>,
): readonly ReportAction<ChangeButton | Own>[] {
  if (phase === 'running') {
    const label = steps.at(-1)?.step.kind === 'awaitMember' ? l10n.t('Stop Waiting') : l10n.t('Stop After This Step');
    return isCancelling ? [] : [{ id: 'stop', label }];
  }
  if (phase === 'ended') {
    const following = report?.outcome === 'done' && next ? next : [againAction(report?.outcome !== 'done')];
    return [{ id: 'export', label: l10n.t('Export…') }, ...following];
  }
  if (actions.length === 0 || isReadOnly) {
    return [againAction()];
  }
  const save: ReportAction = { id: 'saveSnapshot', label: l10n.t('Save Snapshot…') };
  return presentItems([againAction(), plan.steps.length > 0 && save, ...actions]);
}
