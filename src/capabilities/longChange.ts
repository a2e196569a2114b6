/**
 * A change of several steps that a person follows and can stop. It has one report for its plan, its progress and its
 * outcome.
 */

import * as l10n from '@vscode/l10n';
import type { EtcdscopeError } from '#core/base/errors';
import type { Button, PlainButton } from '#report/buttons';
import type { ReportSection, ReportView } from '#report/reportView';
import type { ApplyContext, ChangeOutcome, ClusterChange } from './clusterChange';

/** `run` asks the question of a change and then carries it out. `stop` ends a run after its current step. */
export type ChangeButton = PlainButton<'run' | 'stop'>;

/** The report of a long change. Its sections have only the buttons of tasks, so they also serve as its consequences. */
export interface ChangeView<Own extends Button = never> extends ReportView<ChangeButton | Own> {
  readonly sections: readonly ReportSection[];
}

/** `Progress` says how far a run has come. `Own` is the union of the buttons that change the request for a plan. */
export interface LongChange<Progress, Own extends Button = never> extends ClusterChange<LongOutcome> {
  /** When the facts behind the plan were collected, in milliseconds since 1970. */
  readonly plannedAt: number;
  /** The consequences as a few lines, for a dialog, which cannot show the sections of a report. */
  readonly summary: readonly string[];
  /**
   * Returns the plan, or the state of a run, with the buttons for it. If the change is not possible, the verdict is
   * bad.
   */
  view(run?: ChangeRun<Progress>): ChangeView<Own>;
  readonly apply?: (context: ApplyContext & RunObserver<Progress>) => Promise<LongOutcome>;
}

/** A long change from the moment at which it begins. */
export interface ChangeRun<Progress> {
  /** The last one that the change has reported. */
  readonly progress?: Progress;
  /** True if the user has asked to stop after the current step. */
  readonly isStopping?: boolean;
  /** Set when the run has ended. */
  readonly outcome?: ChangeOutcome;
}

/** How a front end follows a run. */
export interface RunObserver<Progress> {
  readonly onProgress?: (progress: Progress) => void;
  /** Receives how a step has ended: a sentence for the journal, and a line for the log. Neither contains values. */
  readonly onStepEnd?: (step: { readonly sentence: string; readonly logLine: string }) => void;
}

export interface LongOutcome extends ChangeOutcome {
  /** Why the run has stopped, for the log. */
  readonly error?: EtcdscopeError;
}

/** Milliseconds after which a plan must be made again before it is carried out. */
const maxPlanAge = 10 * 60 * 1000;

export function isPlanTooOld(plannedAt: number): boolean {
  return Date.now() - plannedAt > maxPlanAge;
}

/** Returns the outcome of a change that was confirmed too late. */
export function tooOldOutcome(): ChangeOutcome {
  return { level: 'bad', sentence: l10n.t('Nothing was changed: the plan is older than 10 minutes.') };
}
