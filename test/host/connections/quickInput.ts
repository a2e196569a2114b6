import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import * as vscode from 'vscode';
import { eventually } from '#test/support/eventually';
import { skip } from '#test/support/skip';
import { replaceInWindow } from '../scriptedDialogs';

/** Repeats a step, as the user of a command would, until the command has ended. */
export async function repeatUntilEnd(
  command: Thenable<unknown>,
  step: (end: Promise<unknown>) => Promise<unknown>,
): Promise<void> {
  let hasEnded = false;
  const end = Promise.resolve(command)
    .catch(() => undefined)
    .then(() => {
      hasEnded = true;
    });
  await eventually('the command to end', async () => {
    if (!hasEnded) {
      await step(end);
    }
    return hasEnded;
  });
  await command;
}

/** Presses Enter in whatever quick input shows, until the command has ended. */
export function acceptUntilEnd(command: Thenable<unknown>): Promise<void> {
  return repeatUntilEnd(command, async end => {
    await vscode.commands.executeCommand('workbench.action.acceptSelectedQuickOpenItem');
    await Promise.race([end, sleep(100)]);
  });
}

/** Presses Escape until the command has ended. */
export function closeUntilEnd(command: Thenable<unknown>): Promise<void> {
  return repeatUntilEnd(command, async end => {
    await Promise.race([end, sleep(100)]);
    await vscode.commands.executeCommand('workbench.action.closeQuickOpen');
  });
}

/** Runs a command, and returns the quick pick that it opens. */
export async function quickPickOf(context: Mocha.Context, command: string, target?: object) {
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
  const endScript = replaceInWindow({ createQuickPick: create });
  try {
    void vscode.commands.executeCommand(command, target);
    await eventually('the quick pick', () => created.length > 0);
  } finally {
    endScript();
  }
  const [pick] = created;
  assert.ok(pick);
  return pick;
}
