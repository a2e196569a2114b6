import * as vscode from 'vscode';
import type { OverviewSubject } from '../../../capabilities/health/overview/overviewTasks';
import { commandOfAction } from '../../../manifest/commands';

/** Runs the command of an action of an Overview. */
export async function runTask(action: string, connectionId: string, subject: OverviewSubject): Promise<void> {
  // A restore plan is about a snapshot file, so the user is asked for one instead of using this cluster.
  const isAboutOther = action === 'planRestore' && subject !== 'file';
  await vscode.commands.executeCommand(commandOfAction(action), ...(isAboutOther ? [] : [{ connectionId }]));
}
