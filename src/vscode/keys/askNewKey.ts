import { setTimeout as sleep } from 'node:timers/promises';
import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { presentItems } from '#core/base/collections';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { keyText } from '#core/keyspace/keyText';
import { prefixProblem } from '#report/keyInput';
import { shortened } from '#report/messageText';
import { createQuickPick } from '../shared/dialogs/dialogs';
import { listCompletions, type PickerItem } from '../shared/keyPicker/pickerItems';
import type { NameProblem } from './keyNameInput';

export interface NewKeyQuestion {
  readonly title: string;
  /** The text to begin with. */
  readonly text: string;
  readonly delimiter: string;
  reader(): Promise<KeyspaceReader>;
  /** Returns what is wrong with a text as the name of a new key. Never rejects. */
  validate(text: string): Promise<NameProblem>;
}

/** Milliseconds without typing before a level is listed. */
const levelPause = 80;

/**
 * Asks for the name of a new key, and completes its path with the directories and keys that exist. Returns undefined if
 * the user closes the question.
 */
export function askNewKey(question: NewKeyQuestion): Promise<string | undefined> {
  const pick = createQuickPick<PickerItem>();
  let typing = new AbortController();
  let completions: readonly PickerItem[] = [];
  let problem: NameProblem;
  const show = () => {
    const active = pick.activeItems.filter(item => completions.includes(item));
    pick.items = [describeTyped(pick.value, problem), ...completions];
    pick.activeItems = active.length > 0 ? active : pick.items.slice(0, 1);
  };
  const update = async (text: string) => {
    typing.abort();
    typing = new AbortController();
    const { signal } = typing;
    completions = [];
    problem = undefined;
    show();
    const found = await Promise.all([complete(question, text, signal), question.validate(text)]);
    if (!signal.aborted) {
      [completions, problem] = found;
      show();
    }
  };
  const answer = new Promise<string | undefined>(resolve => {
    pick.onDidChangeValue(update);
    pick.onDidAccept(async () => {
      const { key, directory = key } = pick.activeItems.find(item => completions.includes(item)) ?? {};
      const text = pick.value;
      if (directory) {
        pick.value = keyText(directory);
        await update(pick.value);
      } else if (!isError(await question.validate(text)) && text === pick.value) {
        resolve(text);
      }
    });
    pick.onDidHide(() => resolve(undefined));
  });
  Object.assign(pick, {
    title: question.title,
    placeholder: l10n.t('The full key. Nothing is written until you save.'),
    ignoreFocusOut: true,
    sortByLabel: false,
  });
  pick.show();
  // A text that is there from the start is selected, and the first key would replace it.
  pick.value = question.text;
  void update(question.text);
  return answer.finally(() => {
    typing.abort();
    pick.dispose();
  });
}

/** A key can be typed without completions, for example by a user who cannot read its directory. */
async function complete(question: NewKeyQuestion, text: string, signal: AbortSignal): Promise<readonly PickerItem[]> {
  try {
    await sleep(levelPause, undefined, { signal });
    const isValid = prefixProblem(text) === undefined;
    return isValid ? (await listCompletions(await question.reader(), text, question.delimiter, signal)).items : [];
  } catch {
    return [];
  }
}

function isError(problem: NameProblem): boolean {
  return problem?.severity === vscode.InputBoxValidationSeverity.Error;
}

function describeTyped(text: string, problem: NameProblem): PickerItem {
  if (text === '') {
    return {
      label: l10n.t('Type a key, or choose a directory'),
      iconPath: new vscode.ThemeIcon('info'),
      alwaysShow: true,
    };
  }
  if (problem && isError(problem)) {
    return { label: problem.message, iconPath: new vscode.ThemeIcon('error'), alwaysShow: true };
  }
  return {
    label: l10n.t('Create This Key'),
    description: shortened(text),
    detail: presentItems([problem?.message, l10n.t('Nothing is written until you save.')]).join(' '),
    iconPath: new vscode.ThemeIcon(problem ? 'warning' : 'add'),
    alwaysShow: true,
  };
}
