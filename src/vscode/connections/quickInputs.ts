import * as vscode from 'vscode';
import { createInputBox, createQuickPick } from '../shared/dialogs/dialogs';
import { type Answer, mapAnswer, type StepPlace } from './stepSequence';

export interface TextQuestion extends StepPlace {
  readonly value?: string;
  /** Accepts the value at once, because the user has entered it in the input before. */
  readonly isAccepted?: boolean;
  readonly prompt: string;
  readonly placeholder?: string;
  /** Returns an error message for the text, or undefined to accept it. */
  readonly validate?: (value: string) => string | undefined;
  /** Completes an accepted text with information that takes a moment to find, or returns an error message. */
  readonly complete?: (value: string) => Promise<{ readonly value: string } | { readonly problem: string }>;
}

/** Asks for a line of text. An error is only shown after the user has accepted the text. */
export function askText(question: TextQuestion): Promise<Answer<string>> {
  const input = createInputBox();
  input.value = question.value ?? '';
  input.prompt = question.prompt;
  input.placeholder = question.placeholder;
  input.onDidChangeValue(value => {
    if (input.validationMessage) {
      input.validationMessage = question.validate?.(value);
    }
  });
  return answer(input, question, settle => {
    const accept = async () => {
      const { value } = input;
      input.validationMessage = question.validate?.(value);
      if (input.validationMessage || input.busy) {
        return;
      }
      input.busy = true;
      const completed = (await question.complete?.(value)) ?? { value };
      input.busy = false;
      if (input.value !== value) {
        // The user has continued typing, and accepts the new text separately.
        return;
      }
      if ('problem' in completed) {
        input.validationMessage = completed.problem;
      } else {
        settle(completed);
      }
    };
    input.onDidAccept(accept);
    if (question.isAccepted) {
      void accept();
    }
  });
}

/** As {@link askText}, but returns the text without spaces at its ends. */
export async function askTrimmedText(question: TextQuestion): Promise<Answer<string>> {
  return mapAnswer(await askText(question), text => text.trim());
}

export interface Choice<T> extends vscode.QuickPickItem {
  readonly value: T;
  /** The value that the button of this choice selects. */
  readonly buttonValue?: T;
}

/** Returns a choice with the codicon of this name. */
export function iconChoice<const T>(value: T, label: string, icon: string, description?: string): Choice<T> {
  return { value, label, iconPath: new vscode.ThemeIcon(icon), description };
}

export interface ChoiceQuestion<T> extends StepPlace {
  readonly placeholder?: string;
  readonly choices: readonly (Choice<T> | vscode.QuickPickItem)[];
  /** The value of the choice that is selected first. */
  readonly active?: T;
  /** Receives the text that the user types to filter the choices. */
  onText?(text: string): void;
}

export function askChoice<T>(question: ChoiceQuestion<T>): Promise<Answer<T>> {
  const pick = createQuickPick<Choice<T> | vscode.QuickPickItem>();
  pick.placeholder = question.placeholder;
  pick.items = question.choices;
  pick.matchOnDescription = true;
  pick.matchOnDetail = true;
  pick.onDidChangeValue(text => question.onText?.(text));
  const active = question.choices.find(choice => isChoice<T>(choice) && choice.value === question.active);
  if (active !== undefined) {
    pick.activeItems = [active];
  }
  return answer(pick, question, settle => {
    pick.onDidTriggerItemButton(({ item }) => {
      if (isChoice<T>(item) && item.buttonValue !== undefined) {
        settle({ value: item.buttonValue });
      }
    });
    pick.onDidAccept(() => {
      const [chosen] = pick.selectedItems;
      if (chosen !== undefined && isChoice<T>(chosen)) {
        settle({ value: chosen.value });
      }
    });
  });
}

function isChoice<T>(item: Choice<T> | vscode.QuickPickItem): item is Choice<T> {
  return 'value' in item;
}

/**
 * Shows an input and waits for the answer. The input stays open when it loses the focus, so that the user can look up a
 * path in the meantime.
 */
async function answer<T>(
  input: vscode.InputBox | vscode.QuickPick<vscode.QuickPickItem>,
  place: StepPlace,
  listen: (settle: (answer: Answer<T>) => void) => void,
): Promise<Answer<T>> {
  input.title = place.title;
  input.step = place.step;
  input.totalSteps = place.totalSteps;
  input.ignoreFocusOut = true;
  if (place.canGoBack) {
    input.buttons = [vscode.QuickInputButtons.Back];
  }
  try {
    return await new Promise<Answer<T>>(settle => {
      listen(settle);
      input.onDidTriggerButton(() => settle('back'));
      input.onDidHide(() => settle(undefined));
      input.show();
    });
  } finally {
    input.dispose();
  }
}
