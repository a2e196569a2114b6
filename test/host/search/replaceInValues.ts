import * as vscode from 'vscode';
import { commands } from '#manifest/commands';
import { repeatUntilEnd } from '../connections/quickInput';
import { replaceInWindow, scriptDialogs } from '../scriptedDialogs';

/** Searches for a text in values as a person does. */
export async function searchValues(target: unknown, text: string): Promise<void> {
  const nothing = () => ({ dispose: () => undefined });
  let accept = () => {};
  const pick = {
    value: text,
    items: [],
    activeItems: [],
    onDidChangeValue: nothing,
    onDidHide: nothing,
    onDidAccept: (listener: () => void) => {
      accept = listener;
      return nothing();
    },
    show: () => {
      pick.value = text;
      accept();
    },
    hide: () => {},
    dispose: () => {},
  };
  const endScript = replaceInWindow({ createQuickPick: () => pick });
  try {
    await vscode.commands.executeCommand(commands.searchValues, target);
  } finally {
    endScript();
  }
}

/** Replaces what the last search has found. */
export function replaceFound(): Promise<void> {
  return applyReplacements(commands.replaceValues);
}

/** Runs a command, and applies all changes that it lists, or discards them if a question is declined. */
export async function applyReplacements(command: string, ...rest: readonly unknown[]): Promise<void> {
  await repeatUntilEnd(vscode.commands.executeCommand(command, ...rest), async () => {
    if (await vscode.commands.executeCommand(commands.applyReplacements)) {
      await vscode.commands.executeCommand(commands.discardReplacements);
    }
  });
}

/** Searches for a text, and replaces it wherever it was found. Types whatever confirms the change. */
export async function replaceInValues(target: unknown, text: string, replacement: string): Promise<void> {
  await searchValues(target, text);
  const endScript = scriptDialogs({
    input: async ({ placeHolder }: vscode.InputBoxOptions) => placeHolder ?? replacement,
  });
  try {
    await replaceFound();
  } finally {
    endScript();
  }
}
