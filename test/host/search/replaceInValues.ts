import * as vscode from 'vscode';
import { commands } from '#manifest/commands';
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
export async function replaceFound(): Promise<void> {
  await vscode.commands.executeCommand(commands.replaceValues);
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
