import { lstat } from 'node:fs/promises';
import * as l10n from '@vscode/l10n';
import type * as vscode from 'vscode';
import { notWrittenSentence } from '#report/notWrittenSentence';
import { showErrorMessage, showWarningMessage } from '../../shared/dialogs/dialogs';
import { askForFile } from '../../shared/dialogs/saveText';
import { writeKeyFile } from './writeKeyFile';

export interface KeyFileQuestion {
  readonly title: string;
  /** The suggested name, without `.yaml`. */
  readonly name: string;
  readonly folder: vscode.Uri;
}

/**
 * Asks for a file name until it is one that does not exist, and writes the file, which only its owner can read. Returns
 * undefined if the user closes the dialog or the file cannot be written.
 * @param makeText called after the user has chosen the name. Nothing is written if it returns undefined.
 */
export async function saveKeyFile(
  question: KeyFileQuestion,
  makeText: () => Promise<string | undefined>,
): Promise<string | undefined> {
  for (;;) {
    const saveLabel = l10n.t('Create');
    const uri = await askForFile({ ...question, saveLabel, ending: 'yaml', format: 'YAML' });
    if (uri === undefined) {
      return undefined;
    }
    const file = uri.fsPath;
    if (!(await isThere(file))) {
      const text = await makeText();
      return text !== undefined && (await write(file, text)) ? file : undefined;
    }
    const again = l10n.t('Choose Another Name…');
    if ((await showWarningMessage(existsSentence(file), { modal: true }, again)) !== again) {
      return undefined;
    }
  }
}

async function write(file: string, text: string): Promise<boolean> {
  try {
    if (await writeKeyFile(file, text)) {
      return true;
    }
    void showErrorMessage(existsSentence(file));
  } catch (error) {
    void showErrorMessage(notWrittenSentence(file, error));
  }
  return false;
}

async function isThere(file: string): Promise<boolean> {
  try {
    await lstat(file);
    return true;
  } catch {
    // The file does not exist, or its folder is not accessible. Writing the file shows which.
    return false;
  }
}

function existsSentence(file: string): string {
  return l10n.t(
    '{0} already exists and was not changed: it may contain the only copy of keys that are needed to read data.',
    file,
  );
}
