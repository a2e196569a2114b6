import { homedir } from 'node:os';
import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { readKeyFile } from '#capabilities/encryption/shared/readConfiguration';
import { presentItems } from '#core/base/collections';
import { isConfigurationError } from '#core/encryption/configurationError';
import { errorSentence } from '#report/errors/errorSentences';
import { showErrorMessage, showQuickPick } from '../dialogs/dialogs';
import { showFileDialog } from '../dialogs/fileDialog';
import { findConfigurations } from './foundConfigurations';

export interface ConfigurationQuestion {
  readonly title: string;
  readonly placeHolder: string;
  /** Files to offer first, before those that are found on this machine. */
  readonly files?: readonly (string | undefined)[];
  /** The option to continue without a file, if there is one. */
  readonly without?: { readonly description?: string };
}

type Choice = vscode.QuickPickItem & { readonly answer: ConfigurationAnswer | 'dialog' };

/** A file that was read once without problems, or no file. */
export type ConfigurationAnswer = { readonly file: string } | { readonly file?: undefined };

/**
 * Asks for an EncryptionConfiguration on this machine. If the file cannot be read, shows the reason and returns
 * undefined. Also returns undefined if the user cancels.
 */
export async function askConfigurationFile(question: ConfigurationQuestion): Promise<ConfigurationAnswer | undefined> {
  const { title, placeHolder, without } = question;
  const found = await findConfigurations();
  const named = [...new Set((question.files ?? []).filter(file => file !== undefined))];
  const files = found.map(({ file }) => file).filter(file => !named.includes(file));
  const choiceOf = (file: string): Choice => ({
    label: file.split('/').at(-1) ?? file,
    iconPath: new vscode.ThemeIcon('file'),
    description: withHome(file),
    ...(found.some(each => each.file === file && each.source === 'manifest') && {
      detail: l10n.t("named by this machine's kube-apiserver"),
    }),
    answer: { file },
  });
  const none = { label: l10n.t('Without a Configuration'), iconPath: new vscode.ThemeIcon('circle-slash') };
  const choices: Choice[] = presentItems([
    // The previous choice comes first, so that Enter selects it.
    ...named.map(choiceOf),
    without && { ...none, ...without, answer: {} },
    ...files.map(choiceOf),
    { label: l10n.t('Choose a File…'), iconPath: new vscode.ThemeIcon('folder-opened'), answer: 'dialog' },
  ]);
  const [only] = choices;
  const choice =
    choices.length === 1 ? only : await showQuickPick(choices, { title, placeHolder, ignoreFocusOut: true });
  const answer = choice?.answer === 'dialog' ? await pickFile(placeHolder) : choice?.answer;
  if (answer?.file === undefined) {
    return answer;
  }
  try {
    await readKeyFile(answer.file);
    return answer;
  } catch (error) {
    await showConfigurationProblems(answer.file, error);
    return undefined;
  }
}

async function pickFile(title: string): Promise<ConfigurationAnswer | undefined> {
  const [uri] = await showFileDialog({
    kind: 'open',
    title,
    openLabel: l10n.t('Choose'),
    // A token has no ending.
    filters: { [l10n.t('All Files')]: ['*'], [l10n.t('YAML or JSON')]: ['yaml', 'yml', 'json'] },
  });
  return uri && { file: uri.fsPath };
}

function withHome(file: string): string {
  const home = homedir();
  return file.startsWith(`${home}/`) ? `~${file.slice(home.length)}` : file;
}

/** The error is about a file, not about a cluster. */
const noConnections = { all: [] };

/** Shows why a configuration could not be read, with a button that opens the file at the problem. */
async function showConfigurationProblems(file: string, error: unknown): Promise<void> {
  const sentence = errorSentence(error, noConnections);
  if (!isConfigurationError(error)) {
    await showErrorMessage(sentence);
    return;
  }
  const open = l10n.t('Open File');
  if ((await showErrorMessage(sentence, open)) === open) {
    const [problem] = error.problems;
    const selection = problem
      ? new vscode.Range(problem.line - 1, problem.column - 1, problem.endLine - 1, problem.endColumn - 1)
      : undefined;
    await vscode.window.showTextDocument(vscode.Uri.file(file), { selection });
  }
}
