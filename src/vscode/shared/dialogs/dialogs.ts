/**
 * The only caller of `vscode.window`'s messages, progress, input boxes, quick picks and status bar texts.
 *
 * VS Code renders `[text](command:…)` in messages, prompts and progress as links that run commands, and `$(name)` in
 * prompts, quick picks and the status bar as icons. Names and values from a cluster, a file or a server can contain
 * either, so every text is neutralized here. The functions are called like those of `vscode.window`. What the user
 * types is never changed, and callers receive their own items.
 */
import { isDeepStrictEqual } from 'node:util';
import * as vscode from 'vscode';
import type { Disposable } from '#core/base/disposable';
import { withoutIcons, withoutLinks } from './inertText';

/** For the texts of input boxes, where VS Code renders links and icons (vscode: quickInputUtils.ts). */
const withoutMarkup = (text: string): string => withoutIcons(withoutLinks(text));

/** Returns a copy of the object with `neutralize` applied to the given texts, if they are set. */
function neutralized<T extends object>(
  object: T,
  names: readonly (keyof T)[],
  neutralize: (text: string) => string,
): T {
  const texts = names.filter(name => typeof object[name] === 'string');
  return { ...object, ...Object.fromEntries(texts.map(name => [name, neutralize(object[name] as string)])) };
}

type MessageButtons = readonly [] | readonly string[] | readonly [vscode.MessageOptions, ...string[]];

/** Shows a message. Returns the label of the chosen button, undefined if the message was closed. */
export function showInformationMessage(message: string, ...buttons: MessageButtons): Thenable<string | undefined> {
  return vscode.window.showInformationMessage(withoutLinks(message), ...inertButtons(buttons));
}

/** Shows a warning. Returns the label of the chosen button, undefined if the message was closed. */
export function showWarningMessage(message: string, ...buttons: MessageButtons): Thenable<string | undefined> {
  return vscode.window.showWarningMessage(withoutLinks(message), ...inertButtons(buttons));
}

/** Shows an error. Returns the label of the chosen button, undefined if the message was closed. */
export function showErrorMessage(message: string, ...buttons: MessageButtons): Thenable<string | undefined> {
  return vscode.window.showErrorMessage(withoutLinks(message), ...inertButtons(buttons));
}

/**
 * Neutralizes the options only. Labels of buttons are plain text in VS Code, and they must stay the same, because one
 * of them is returned.
 */
function inertButtons([first, ...labels]: MessageButtons): string[] {
  const options = typeof first === 'object' ? neutralized(first, ['detail'], withoutLinks) : first;
  // The declarations of `vscode.window` have one signature with options and one without.
  return (options === undefined ? [] : [options, ...labels]) as string[];
}

/** A button of a message that runs a command. */
export type CommandButton = readonly [label: string, command: string, ...args: unknown[]];

/** Shows a message, and runs the command of the button that the user chooses. */
export async function offerCommands(
  show: typeof showInformationMessage,
  message: string,
  ...buttons: readonly CommandButton[]
): Promise<void> {
  const chosen = await show(message, ...buttons.map(([label]) => label));
  const [, command, ...args] = buttons.find(([label]) => label === chosen) ?? [];
  if (command) {
    await vscode.commands.executeCommand(command, ...args);
  }
}

/** `increment` is in percent. */
interface ProgressStep {
  readonly message?: string;
  readonly increment?: number;
}

/** Shows progress until `task` is done, and returns its result. */
export function withProgress<T>(
  options: vscode.ProgressOptions,
  task: (progress: vscode.Progress<ProgressStep>, token: vscode.CancellationToken) => Thenable<T>,
): Thenable<T> {
  // Notifications render links, the status bar renders icons.
  const neutralize = options.location === vscode.ProgressLocation.Notification ? withoutLinks : withoutIcons;
  return vscode.window.withProgress(neutralized(options, ['title'], neutralize), (progress, token) =>
    task({ report: step => progress.report(neutralized(step, ['message'], neutralize)) }, token),
  );
}

/**
 * Asks for a line of text. Returns undefined if the box was closed. The box stays open without the focus: users look up
 * what they type, and a panel that finishes loading takes the focus.
 */
export function showInputBox(
  options: Omit<vscode.InputBoxOptions, 'ignoreFocusOut'>,
  token?: vscode.CancellationToken,
): Thenable<string | undefined> {
  const { validateInput } = options;
  return vscode.window.showInputBox(
    {
      ...neutralized(options, ['prompt'], withoutMarkup),
      ignoreFocusOut: true,
      ...(validateInput && { validateInput: async text => inertValidation(await validateInput(text)) }),
    },
    token,
  );
}

type Validation = string | vscode.InputBoxValidationMessage | null | undefined;

function inertValidation(validation: Validation): Validation {
  return typeof validation === 'string'
    ? withoutMarkup(validation)
    : validation && neutralized(validation, ['message'], withoutMarkup);
}

/** Creates an input box that the caller controls. */
export function createInputBox(): vscode.InputBox {
  return new Proxy(vscode.window.createInputBox(), {
    get: readOwn,
    set: (box, name, value) => {
      const isRendered = name === 'prompt' || name === 'validationMessage';
      return Reflect.set(box, name, isRendered ? inertValidation(value) : value);
    },
  });
}

/** Lets the user choose one item. Use `iconPath` for icons: icon codes in the texts are displayed literally. */
export async function showQuickPick<T extends vscode.QuickPickItem>(
  items: readonly T[],
  options: vscode.QuickPickOptions & { readonly canPickMany?: false },
): Promise<T | undefined> {
  const shown = items.map(inertItem);
  const picked = await vscode.window.showQuickPick(shown, options);
  return picked && items[shown.indexOf(picked)];
}

/** Returns a separator between choices. */
export function separator(label: string): vscode.QuickPickItem {
  return { label, kind: vscode.QuickPickItemKind.Separator };
}

function inertItem<T extends vscode.QuickPickItem>(item: T): T {
  return neutralized(item, ['label', 'description', 'detail'], withoutIcons);
}

/** Creates a quick pick that the caller controls. Use `iconPath` for icons, as for {@link showQuickPick}. */
export function createQuickPick<T extends vscode.QuickPickItem>(): vscode.QuickPick<T> {
  const lists = new Set<string | symbol>([
    'items',
    'activeItems',
    'selectedItems',
  ] satisfies (keyof vscode.QuickPick<T>)[]);
  const shownItems = new WeakMap<T, T>();
  const ownItems = new WeakMap<T, T>();
  const shownOf = (own: T): T => {
    const shown = shownItems.get(own) ?? inertItem(own);
    shownItems.set(own, shown);
    ownItems.set(shown, own);
    return shown;
  };
  const ownOf = (shown: T): T => ownItems.get(shown) ?? shown;
  return new Proxy(vscode.window.createQuickPick<T>(), {
    get: (pick, name) => {
      if (lists.has(name)) {
        return (Reflect.get(pick, name) as readonly T[]).map(ownOf);
      }
      if (name === 'onDidTriggerItemButton') {
        return ((listener, self, disposables) =>
          pick.onDidTriggerItemButton(
            ({ button, item }) => listener.call(self, { button, item: ownOf(item) }),
            undefined,
            disposables,
          )) satisfies vscode.QuickPick<T>['onDidTriggerItemButton'];
      }
      return readOwn(pick, name);
    },
    set: (pick, name, value) => Reflect.set(pick, name, lists.has(name) ? (value as readonly T[]).map(shownOf) : value),
  });
}

/**
 * Shows a quick pick, and disposes it afterwards. Returns the item that the user accepts, undefined if it was closed.
 */
export function acceptedItem<T extends vscode.QuickPickItem>(pick: vscode.QuickPick<T>): Promise<T | undefined> {
  return new Promise(resolve => {
    pick.onDidAccept(() => {
      resolve(pick.activeItems[0]);
      pick.hide();
    });
    pick.onDidHide(() => {
      resolve(undefined);
      pick.dispose();
    });
    pick.show();
  });
}

/**
 * Reads a property. VS Code's objects have private fields, which a proxy cannot access, so methods are bound to the
 * object itself.
 */
function readOwn<T extends object>(target: T, name: string | symbol): unknown {
  const value: unknown = Reflect.get(target, name);
  return typeof value === 'function' ? value.bind(target) : value;
}

/** Shows a text in the status bar for a number of milliseconds. */
export function setStatusBarMessage(text: string, milliseconds: number): void {
  vscode.window.setStatusBarMessage(withoutIcons(text), milliseconds);
}

/** The content of a status bar entry. */
export interface StatusBarContent {
  /** The name of a codicon. */
  readonly icon: string;
  readonly text: string;
  readonly tooltip: string | vscode.MarkdownString;
  /** The text for screen readers; `text` by default. */
  readonly label?: string;
  readonly command: vscode.Command;
  readonly background?: 'warning' | 'error' | undefined;
}

/** An entry in the status bar, hidden until it has something to show. */
export class StatusBarEntry implements Disposable {
  private readonly item: vscode.StatusBarItem;

  /** @param name the entry's name in the menu that hides entries. */
  constructor(id: string, name: string, alignment: vscode.StatusBarAlignment, priority: number) {
    this.item = vscode.window.createStatusBarItem(id, alignment, priority);
    this.item.name = name;
  }

  show({ icon, text, tooltip, label, command, background }: StatusBarContent): void {
    const { item } = this;
    item.text = `$(${icon}) ${withoutIcons(text)}`;
    item.tooltip = tooltip;
    item.accessibilityInformation = { label: label ?? text };
    // VS Code registers a command with arguments under a new id each time it is set, and a click on the old one fails.
    if (!isDeepStrictEqual(item.command, command)) {
      item.command = command;
    }
    item.backgroundColor = background && new vscode.ThemeColor(`statusBarItem.${background}Background`);
    item.show();
  }

  hide(): void {
    this.item.hide();
  }

  dispose(): void {
    this.item.dispose();
  }
}

/** Milliseconds after which progress is shown. */
const glance = 500;

export interface ProgressReport {
  /** From 0 to 1. */
  readonly share: number;
  /** What is being done, unless the title says it. */
  readonly step?: string;
  /** True if `step` says how much is done, so that no percentage is shown. */
  readonly hasAmount?: boolean;
}

/** Returns a signal that fires when VS Code cancels the token. */
export function signalOf(token: vscode.CancellationToken): AbortSignal {
  const controller = new AbortController();
  token.onCancellationRequested(() => controller.abort());
  return controller.signal;
}

/** Runs a job. If it takes longer than `glance`, shows its progress with a button that cancels it. */
export async function withCancellableProgress<T>(
  title: string,
  job: (report: (progress: ProgressReport) => void, signal: AbortSignal) => Promise<T>,
  signal?: AbortSignal,
): Promise<T> {
  const controller = new AbortController();
  let show: ((progress: ProgressReport) => void) | undefined;
  const result = job(
    progress => show?.(progress),
    signal ? AbortSignal.any([signal, controller.signal]) : controller.signal,
  );
  const timer = setTimeout(() => {
    const options = { location: vscode.ProgressLocation.Notification, title, cancellable: true };
    void withProgress(options, async (progress, token) => {
      token.onCancellationRequested(() => controller.abort());
      show = increments(progress);
      // The caller that awaits the job receives its error.
      await result.catch(() => undefined);
    });
  }, glance);
  try {
    return await result;
  } finally {
    clearTimeout(timer);
  }
}

/** Converts a share to the increments in percent that VS Code expects. */
function increments(progress: vscode.Progress<ProgressStep>): (report: ProgressReport) => void {
  let reported = 0;
  let current = '';
  return ({ share, step = '', hasAmount = false }) => {
    if (step !== current) {
      // A new step does not reset the progress bar, which cannot go back. Only the text changes.
      current = step;
      progress.report({ message: step });
    }
    const percent = Math.floor(share * 100);
    if (percent > reported) {
      progress.report({
        message: hasAmount ? step : `${step} ${percent} %`.trimStart(),
        increment: percent - reported,
      });
      reported = percent;
    }
  };
}
