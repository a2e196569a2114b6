/** Turns a plan of `core/operations` into a `ClusterChange`. */

import * as l10n from '@vscode/l10n';
import type { Plan } from '../../../core/operations';
import { interruptedRun } from '../../../core/operations/runJournal';
import { type PlanEvent, runPlan } from '../../../core/operations/runPlan';
import type { Button } from '../../../report/buttons';
import { errorSentence } from '../../../report/errors/errorSentences';
import { shortened } from '../../../report/messageText';
import type { ReportView } from '../../../report/reportView';
import type { Capability } from '../../capability';
import type { ApplyContext } from '../../clusterChange';
import { type ChangeOutcome, type ClusterChange, changeReport } from '../../clusterChange';
import type { ClusterSource } from '../../source';
import { textToType, typingPrompt } from '../../typedConfirmation';
import type { OperationState } from './operationView';

/** The texts of one kind of operation. */
export interface OperationTexts<P extends Plan> {
  /**
   * Returns the report of the operation.
   * @param state Undefined for a tab that was restored from an earlier window.
   */
  readonly view: (state: OperationState<P> | undefined, name: string) => ReportView<Button>;
  /** Returns what a terminal prints when the plan begins to wait for a new member. */
  readonly startCommands?: (plan: P) => readonly string[];
  /** The question before the plan is carried out. Its steps are listed below it, then the warning. */
  readonly question: (
    plan: P,
    name: string,
  ) => { readonly message: string; readonly warning: string; readonly confirmLabel: string };
}

export type MadePlan<P extends Plan> = Pick<OperationState<P>, 'plan' | 'takenAt'>;

/** Milliseconds after which a plan must be made again before it is carried out. */
export const maxPlanAge = 10 * 60 * 1000;

export interface PlanChange extends ClusterChange {
  /** The plan as VS Code shows it. If the operation is not possible, the plan has no steps and its verdict is bad. */
  readonly view: ReportView;
  readonly apply?: (context: ApplyContext & { readonly onStep?: (event: PlanEvent) => void }) => Promise<ChangeOutcome>;
}

export async function changeOfPlan<P extends Plan>(
  cluster: ClusterSource,
  made: MadePlan<P>,
  texts: OperationTexts<P>,
): Promise<PlanChange> {
  const { configuration, store } = cluster;
  const { plan, takenAt } = made;
  const { name } = configuration;
  const interrupted = await interruptedRun(plan.clusterId);
  const state = { ...made, isReadOnly: store.isReadOnly, steps: [], ...(interrupted && { interrupted }) };
  // Only a tab runs its buttons.
  const view = texts.view({ ...state, phase: 'planned' }, name) as ReportView;
  const { message, warning, confirmLabel } = texts.question(plan, shortened(name));
  const { level, sentence, detail } = view.verdict;
  if (plan.steps.length === 0) {
    return { view, question: sentence, confirmLabel, consequences: view.sections };
  }
  const paragraphs = [[detail], [warning], view.notice ?? []]
    .filter(text => text.some(Boolean))
    .map(text => ({ text }));
  const summary = { level, title: sentence, items: [], paragraphs, commands: [] };
  return {
    view,
    question: message,
    effects: plan.steps.map(({ kind, ...step }) => ({ action: kind, ...step })),
    confirmLabel,
    consequences: [{ title: l10n.t('Summary'), findings: [summary] }, ...view.sections],
    mustType: textToType(configuration),
    typingPrompt: typingPrompt(configuration, {}),
    apply: async ({ signal, progress, warn, writer, onStep }) => {
      if (Date.now() - takenAt > maxPlanAge) {
        return { level: 'bad', sentence: l10n.t('Nothing was changed: the plan is older than 10 minutes.') };
      }
      const report = await runPlan(await writer(cluster), plan, {
        signal,
        onEvent: event => {
          progress?.((event.index + Number(event.state === 'ended')) / plan.steps.length);
          onStep?.(event);
          if (event.state !== 'ended' && plan.steps[event.index]?.kind === 'awaitMember') {
            for (const command of texts.startCommands?.(plan) ?? []) {
              warn?.(command);
            }
          }
        },
      });
      const reason = report.reason && errorSentence(report.reason, { all: [{ configuration }] });
      const ended = { ...state, report, steps: report.steps, ...(reason && { reason }) };
      const { verdict } = texts.view({ ...ended, phase: 'ended' }, name);
      return { level: verdict.level, sentence: `${verdict.sentence.replace(/\.?$/, '.')} ${verdict.detail}`.trim() };
    },
  };
}

/** Returns a capability that plans an operation, with the parts that all of them share. */
export function planCapability<Input>(
  parts: Omit<Capability<'cluster', Input, PlanChange>, 'needs' | 'effect' | 'report'>,
): Capability<'cluster', Input, PlanChange> {
  return {
    ...parts,
    needs: 'cluster',
    effect: 'changes',
    report: change => (change.apply ? changeReport(parts.title, change) : change.view),
  };
}
