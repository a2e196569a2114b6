/**
 * Plays the user in front of the dialogs of VS Code, which refuses modal dialogs while tests run. An extension under
 * development shares `vscode.window` with its tests; an installed one does not.
 */
import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { skip } from '#test/support/skip';
import { undoAtEnd } from '#test/support/undoAtEnd';

/** Receives the arguments of the function of `vscode.window`, and returns its result. Undefined closes the dialog. */
type Answer = (...args: never[]) => unknown;

/** A dialog that is omitted behaves as it did before. */
export interface DialogScript {
  readonly information?: Answer;
  readonly warning?: Answer;
  readonly error?: Answer;
  readonly pick?: Answer;
  /** A string is what the user types. */
  readonly input?: string | Answer;
  /** A string is the path of the file that the user chooses. */
  readonly open?: string | Answer;
  readonly save?: string | Answer;
}

/**
 * Answers dialogs until the end of the test, or of the suite if a `before` hook calls this.
 * @returns a function that ends the script earlier.
 */
export function scriptDialogs({ information, warning, error, pick, input, open, save }: DialogScript): () => void {
  return replaceInWindow({
    showInformationMessage: information,
    showWarningMessage: warning,
    showErrorMessage: error,
    showQuickPick: pick,
    showInputBox: typeof input === 'string' ? async () => input : input,
    showOpenDialog: typeof open === 'string' ? async () => [vscode.Uri.file(open)] : open,
    showSaveDialog: typeof save === 'string' ? async () => vscode.Uri.file(save) : save,
  });
}

/** Returns the answer to a message that adds its text to a list, and closes it. */
export function collectIn(texts: string[]): (text: string) => Promise<undefined> {
  return async text => void texts.push(text);
}

const unscripted = { showWarningMessage: vscode.window.showWarningMessage };

/** Returns true while a script answers a kind of dialog. */
export function isScripted(name: 'showWarningMessage'): boolean {
  return vscode.window[name] !== unscripted[name];
}

/** Like {@link scriptDialogs}, for any function of `vscode.window`. */
export function replaceInWindow(functions: { [Name in keyof typeof vscode.window]?: Answer | undefined }): () => void {
  const replacements = Object.entries(functions).filter(([, replacement]) => replacement !== undefined);
  const originals = replacements.map(([name]) => [name, Reflect.get(vscode.window, name)]);
  const restore = () => void Object.assign(vscode.window, Object.fromEntries(originals));
  Object.assign(vscode.window, Object.fromEntries(replacements));
  undoAtEnd(restore);
  return restore;
}

/** Skips a test that answers dialogs, if the extension is an installed one. */
export function skipIfPackaged(context: Mocha.Context): void {
  if (process.env.ETCDSCOPE_HOST_EXTENSION === 'packaged') {
    skip(context, 'dialogs can only be answered for an extension under development');
  }
}

interface Dialog {
  readonly message: string;
  readonly detail: string;
  readonly choices: readonly string[];
}

/**
 * Answers each warning during a task with the next of the answers, undefined for closing it, and returns the dialogs
 * that were shown.
 */
export async function answering<T>(
  context: Mocha.Context,
  answers: readonly (string | undefined)[],
  task: () => Promise<T>,
): Promise<{ readonly result: T; readonly dialogs: readonly Dialog[] }> {
  skipIfPackaged(context);
  const dialogs: Dialog[] = [];
  const rest = [...answers];
  const answer = async (message: string, first?: vscode.MessageOptions | string, ...others: readonly string[]) => {
    const choices = typeof first === 'string' ? [first, ...others] : others;
    const isModal = typeof first === 'object' && first.modal;
    // The check of an earlier test's restoration can end with a notification at any time.
    if (!isModal && rest[0] !== undefined && !choices.includes(rest[0])) {
      return undefined;
    }
    dialogs.push({ message, detail: (typeof first === 'object' && first.detail) || '', choices });
    assert.ok(choices.length <= 3, `Too many buttons: ${choices.join(', ')}`);
    const chosen = rest.shift();
    assert.ok(chosen === undefined || choices.includes(chosen), `${chosen} is not among ${choices.join(', ')}`);
    return chosen;
  };
  const endScript = scriptDialogs({ warning: answer });
  try {
    const result = await task();
    assert.deepEqual(rest, [], 'dialogs that never showed');
    return { result, dialogs };
  } finally {
    endScript();
  }
}
