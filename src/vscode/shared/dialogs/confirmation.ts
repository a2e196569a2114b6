import * as l10n from '@vscode/l10n';
import type * as vscode from 'vscode';
import { showInputBox, showWarningMessage } from './dialogs';

/** Asks in a modal dialog. Returns true only if the user clicks the confirmation button. */
export async function confirmDanger(question: {
  readonly message: string;
  readonly detail?: string;
  readonly confirmLabel: string;
}): Promise<boolean> {
  const { message, detail, confirmLabel } = question;
  const options: vscode.MessageOptions = { modal: true, detail };
  return (await showWarningMessage(message, options, confirmLabel)) === confirmLabel;
}

/**
 * Asks the user to type a text, so that pressing Enter alone cannot confirm. Returns false if the user closes the input
 * box.
 */
export async function confirmByTyping(question: {
  readonly title: string;
  readonly prompt: string;
  readonly expected: string;
}): Promise<boolean> {
  const { title, prompt, expected } = question;
  const instruction = l10n.t('Type {0} to confirm.', expected);
  const typed = await showInputBox({
    title,
    prompt,
    placeHolder: expected,
    // This also applies while the user is still typing: only an error prevents Enter from accepting the text.
    validateInput: value => (value === expected ? undefined : instruction),
  });
  return typed === expected;
}
