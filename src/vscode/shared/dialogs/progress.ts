import * as vscode from 'vscode';
import { withProgress } from './dialogs';

/** Milliseconds after which progress is shown. */
const glance = 500;

export interface ProgressReport {
  /** From 0 to 1. */
  readonly share: number;
  /** What is being done, unless the title says it. */
  readonly step?: string;
  /** True if `step` says how much is done, so that no percentage is shown. */
  readonly hasAmount?: boolean;
}

/** Returns a signal that fires when VS Code cancels the token. */
export function signalOf(token: vscode.CancellationToken): AbortSignal {
  const controller = new AbortController();
  token.onCancellationRequested(() => controller.abort());
  return controller.signal;
}

/** Runs a job. If it takes longer than `glance`, shows its progress with a button that cancels it. */
export async function withCancellableProgress<T>(
  title: string,
  signal: AbortSignal | undefined,
  job: (report: (progress: ProgressReport) => void, signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const controller = new AbortController();
  let show: ((progress: ProgressReport) => void) | undefined;
  const result = job(
    progress => show?.(progress),
    signal ? AbortSignal.any([signal, controller.signal]) : controller.signal,
  );
  const timer = setTimeout(() => {
    const options = { location: vscode.ProgressLocation.Notification, title, cancellable: true };
    void withProgress(options, async (progress, token) => {
      token.onCancellationRequested(() => controller.abort());
      show = increments(progress);
      // The caller that awaits the job receives its error.
      await result.catch(() => undefined);
    });
  }, glance);
  try {
    return await result;
  } finally {
    clearTimeout(timer);
  }
}

/** Converts a share to the increments in percent that VS Code expects. */
function increments(
  progress: vscode.Progress<{ message?: string; increment?: number }>,
): (report: ProgressReport) => void {
  let reported = 0;
  let current = '';
  return ({ share, step = '', hasAmount = false }) => {
    if (step !== current) {
      // A new step does not reset the progress bar, which cannot go back. Only the text changes.
      current = step;
      progress.report({ message: step });
    }
    const percent = Math.floor(share * 100);
    if (percent > reported) {
      progress.report({
        message: hasAmount ? step : `${step} ${percent} %`.trimStart(),
        increment: percent - reported,
      });
      reported = percent;
    }
  };
}
