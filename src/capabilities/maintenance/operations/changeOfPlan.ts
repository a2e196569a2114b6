/** Turns a plan of `core/operations` into a `LongChange`. */

import * as l10n from '@vscode/l10n';
import { EtcdscopeError } from '#core/base/errors';
import type { EtcdStore } from '#core/etcd/etcdStore';
import type { Plan } from '#core/operations/plan';
import { interruptedRun } from '#core/operations/planJournal';
import type { PlanReport, StepReport } from '#core/operations/runPlan';
import { runPlan } from '#core/operations/runPlan';
import type { Button } from '#report/buttons';
import { errorSentence } from '#report/errors/errorSentences';
import { shortened } from '#report/messageText';
import type { Capability } from '../../capability';
import { type ChangeControl, changeReport } from '../../clusterChange';
import {
  type ChangeButton,
  type ChangeRun,
  type ChangeView,
  isPlanTooOld,
  type LongChange,
  type RunObserver,
  tooOldOutcome,
} from '../../longChange';
import type { ClusterSource } from '../../source';
import { textToType, typingPrompt } from '../../typedConfirmation';
import type { OperationState } from './operationView';
import { compactionOverreach, stepSentence, stepView } from './stepTexts';

/** The texts of one kind of operation. */
export interface OperationTexts<P extends Plan, Own extends Button = never> {
  /** Returns the report of the operation. */
  readonly view: (state: OperationState<P>, name: string) => ChangeView<Own>;
  /** Returns what a terminal prints when the plan begins to wait for a new member. */
  readonly startCommands?: (plan: P) => readonly string[];
  /** Returns the question before the plan is carried out. */
  readonly question: (plan: P, name: string) => PlanQuestion;
}

interface PlanQuestion {
  readonly message: string;
  readonly warning: string;
  readonly confirmLabel: string;
  /** The lines of a dialog. By default, it lists the steps, and then has the warning. */
  readonly summary?: readonly string[];
}

type MadePlan<P extends Plan> = Pick<OperationState<P>, 'plan' | 'takenAt'>;

/** How far a plan has come. The last one of a run has the `report`. */
export interface PlanProgress extends Pick<OperationState, 'steps' | 'report' | 'reason'> {
  /** The part of the steps that has ended, from 0 to 1. */
  readonly share: number;
}

export type PlanChange<Own extends Button = never> = LongChange<PlanProgress, Own>;

export type PlanCapability<Input, Own extends Button = never> = Capability<
  'cluster',
  Input,
  PlanChange<Own>,
  ChangeButton | Own
>;

/** Returns the change that carries out a plan. It has no `apply` if the plan has no steps. */
export async function changeOfPlan<P extends Plan, Own extends Button>(
  source: ClusterSource,
  made: MadePlan<P>,
  texts: OperationTexts<P, Own>,
): Promise<PlanChange<Own>> {
  const { configuration, store } = source;
  const { plan, takenAt: plannedAt } = made;
  const { name } = configuration;
  const known = { ...made, isReadOnly: store.isReadOnly, interrupted: await interruptedRun(plan.clusterId) };
  const view = (run?: ChangeRun<PlanProgress>) => texts.view({ ...known, ...describeRun(run) }, name);
  const { verdict, sections, notice = [] } = view();
  const { message, warning, confirmLabel, summary } = texts.question(plan, shortened(name));
  if (plan.steps.length === 0) {
    return { plannedAt, view, question: verdict.sentence, confirmLabel, consequences: sections, summary: [] };
  }
  const paragraphs = [[verdict.detail], [warning], notice].filter(text => text.some(Boolean)).map(text => ({ text }));
  const finding = { level: verdict.level, title: verdict.sentence, items: [], paragraphs, commands: [] };
  const extent = { overreach: compactionOverreach(plan) };
  return {
    plannedAt,
    view,
    question: message,
    effects: plan.steps.map(({ kind, ...step }) => ({ action: kind, ...step })),
    confirmLabel,
    consequences: [{ title: l10n.t('Summary'), findings: [finding] }, ...sections],
    summary: summary ?? listSteps(plan, warning),
    mustType: textToType(configuration, extent),
    typingPrompt: typingPrompt(configuration, extent),
    apply: async context => {
      // Connecting again can take long, so the age is checked afterwards.
      const writer = await context.writer(source);
      if (isPlanTooOld(plannedAt)) {
        return tooOldOutcome();
      }
      const report = await carryOut(writer, plan, texts, context);
      const reason = report.reason && explainStop(report.reason, source);
      const progress = { share: 1, steps: report.steps, report, reason };
      context.onProgress?.(progress);
      const { level, sentence, detail } = view({ progress }).verdict;
      const outcome = { level, sentence: `${sentence.replace(/\.?$/, '.')} ${detail}`.trim() };
      return report.reason ? { ...outcome, error: report.reason } : outcome;
    },
  };
}

function describeRun(run: ChangeRun<PlanProgress> | undefined): Omit<OperationState, keyof MadePlan<Plan>> {
  if (!run) {
    return { phase: 'planned', steps: [] };
  }
  const { progress = { share: 0, steps: [] }, isStopping, outcome } = run;
  if (progress.report) {
    return { ...progress, phase: 'ended' };
  }
  // An outcome without a report means that the run was refused before its first step.
  return outcome
    ? { ...progress, phase: 'ended', reason: outcome.sentence }
    : { ...progress, phase: 'running', isCancelling: isStopping };
}

function listSteps(plan: Plan, warning: string): readonly string[] {
  const steps = plan.steps.map((step, index) => `${index + 1}. ${stepView(step, undefined, plan).title.join('')}`);
  return warning === '' ? steps : [...steps, '', warning];
}

function carryOut<P extends Plan>(
  writer: EtcdStore,
  plan: P,
  { startCommands }: OperationTexts<P, Button>,
  { signal, progress, warn, onProgress, onStepEnd }: ChangeControl & RunObserver<PlanProgress>,
): Promise<PlanReport> {
  const steps: StepReport[] = [];
  return runPlan(writer, plan, {
    signal,
    onEvent: ({ index, state, report }) => {
      const hasEnded = state === 'ended';
      // A step that waits reports its state several times.
      const hasJustBegun = steps[index] === undefined;
      steps[index] = report;
      const share = (index + Number(hasEnded)) / plan.steps.length;
      progress?.(share);
      onProgress?.({ share, steps: [...steps] });
      if (hasEnded) {
        onStepEnd?.({ sentence: stepSentence(report, plan), logLine: `${report.step.kind} ${report.outcome}` });
      } else if (hasJustBegun && report.step.kind === 'awaitMember') {
        for (const command of startCommands?.(plan) ?? []) {
          warn?.(command);
        }
      }
    },
  });
}

/** The error gets the id of the connection, because a member can have an endpoint that the connection does not list. */
function explainStop({ code, facts }: EtcdscopeError, source: ClusterSource): string {
  const { configuration } = source;
  const error = new EtcdscopeError(code, { ...facts, connectionId: configuration.id });
  return errorSentence(error, { all: [{ configuration, source }] });
}

/** Returns a capability that plans an operation, with the parts that all of them share. */
export function planCapability<Input, Own extends Button = never>(
  parts: Omit<PlanCapability<Input, Own>, 'needs' | 'effect' | 'report'>,
): PlanCapability<Input, Own> {
  return {
    ...parts,
    needs: 'cluster',
    effect: 'changes',
    report: change => {
      const view = change.view();
      return change.apply ? changeReport(view.title, change) : view;
    },
  };
}
