import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import * as vscode from 'vscode';
import { skip } from '../support/skip';
import { until } from './testCluster';

/** Presses Enter in whatever quick input shows, until the command has ended. */
export async function acceptUntilEnd(command: Thenable<unknown>): Promise<void> {
  let ended = false;
  const end = Promise.resolve(command).finally(() => {
    ended = true;
  });
  while (!ended) {
    await vscode.commands.executeCommand('workbench.action.acceptSelectedQuickOpenItem');
    await Promise.race([end, sleep(100)]);
  }
  await end;
}

/**
 * Runs a command, and returns the quick pick that it leaves open.
 * @param waitsForChoice True for a command that only ends when its quick pick is closed.
 */
export async function quickPickOf(context: Mocha.Context, command: string, target?: object, waitsForChoice = false) {
  if (process.env.ETCDSCOPE_HOST_EXTENSION === 'packaged') {
    skip(context, 'quick picks can only be read from an extension under development');
  }
  const original = vscode.window.createQuickPick;
  const created: vscode.QuickPick<vscode.QuickPickItem>[] = [];
  const create = () => {
    const pick = original();
    created.push(pick);
    return pick;
  };
  Object.assign(vscode.window, { createQuickPick: create });
  try {
    const ended = vscode.commands.executeCommand(command, target);
    await (waitsForChoice ? Promise.race([ended, until(() => created.length > 0)]) : ended);
  } finally {
    Object.assign(vscode.window, { createQuickPick: original });
  }
  const [pick] = created;
  assert.ok(pick);
  return pick;
}
