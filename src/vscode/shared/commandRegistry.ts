import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { type Disposable, DisposableStore } from '#core/base/disposable';
import { hasCode } from '#core/base/errors';
import { type CommandId, type CommandName, commands } from '#manifest/commands';
import { type ContextKey, extensionId } from '#manifest/ids';
import { errorSentence } from '#report/errors/errorSentences';
import { offerCommands, showErrorMessage, showWarningMessage } from './dialogs/dialogs';
import { withoutLinks } from './dialogs/inertText';
import type { Services } from './services';

/**
 * Registers a command. If the command fails, shows one sentence with a button that opens the log. If it is cancelled,
 * shows nothing. The handler receives the caller's arguments unchecked: tree items pass a target, the Command Palette
 * passes nothing. If several connections are selected, it runs once for each.
 */
export function registerCommand(
  services: Pick<Services, 'log' | 'connections'>,
  id: CommandId,
  handler: (...args: readonly unknown[]) => unknown,
): Disposable {
  const run = async (...args: readonly unknown[]): Promise<unknown> => {
    try {
      const own = [...callers].find(caller => (caller.id ?? id) === id && caller.isCaller(args[0]));
      return own ? await own.handler(args[0], id) : await handler(...args);
    } catch (error) {
      if (!hasCode(error, 'cancelled')) {
        services.log.error(id, error);
        showError(services, error);
      }
      return undefined;
    }
  };
  return vscode.commands.registerCommand(id, async (...args: readonly unknown[]) => {
    if (hasLostRow(id, args)) {
      showLostRow();
      return undefined;
    }
    const [, selected] = args;
    if (!Array.isArray(selected) || selected.length < 2 || selected.some(row => row?.kind !== 'connection')) {
      return run(...args);
    }
    for (const row of selected) {
      await run(row);
    }
    return undefined;
  });
}

export function showLostRow(): void {
  void showWarningMessage(
    l10n.t('Nothing was done, because the row was being updated or no longer exists. Try again.'),
  );
}

/**
 * While a directory above it is refreshed, VS Code 1.139 passes undefined for a clicked row. The command would then
 * take the selected or the open key. The title of a view passes the same if no row has the focus, so its commands must
 * work without one.
 */
function hasLostRow(id: CommandId, args: readonly unknown[]): boolean {
  const { menus } = vscode.extensions.getExtension(extensionId)?.packageJSON.contributes ?? {};
  const isInTitle = menus?.['view/title'].some(({ command }: vscode.Command) => command === id);
  return !isInTitle && args.length === 2 && [args[0], args[1] ?? []].flat().includes(undefined);
}

/**
 * Registers commands that load their code with the first call, usually to run what has the name of the command.
 * @param run receives the name of the command and the caller's arguments.
 */
export function registerCommands<Name extends CommandName>(
  services: Pick<Services, 'log' | 'connections'>,
  names: readonly Name[],
  run: (name: Name, ...args: readonly unknown[]) => unknown,
): Disposable {
  return vscode.Disposable.from(
    ...names.map(name => registerCommand(services, commands[name], (...args) => run(name, ...args))),
  );
}

interface Caller {
  /** Absent for all commands. */
  readonly id?: CommandId;
  /** Returns true if the first argument of the command is from this caller. */
  readonly isCaller: (argument: unknown) => boolean;
  readonly handler: (argument: unknown, id: CommandId) => unknown;
}

const callers = new Set<Caller>();

/** Takes over a command for a caller that cannot pass a target: a key binding, or the context menu of a page. */
export function handleForCaller(caller: Caller): Disposable {
  callers.add(caller);
  return { dispose: () => void callers.delete(caller) };
}

/** What {@link setContext} has set. VS Code does not return it. */
export const contextValues = new Map<string, unknown>();

/** Sets a value for the `when` clauses of package.json, which decide where commands and views are shown. */
export function setContext(key: ContextKey, value: boolean | readonly string[]): Thenable<void> {
  contextValues.set(key, value);
  return vscode.commands.executeCommand('setContext', key, value);
}

/** Shows an error as one sentence, with a button that opens the log. Does not wait for the user. */
export function showError(services: Pick<Services, 'connections'>, error: unknown): void {
  // Its message is one of ours, or of VS Code.
  const sentence =
    error instanceof vscode.FileSystemError
      ? withoutLinks(error.message.replace(/^\w+ \(FileSystemError\): (Error: )?/, ''))
      : errorSentence(error, services.connections);
  void offerCommands(showErrorMessage, sentence, [l10n.t('Show Log'), commands.showLog]);
}

/** Returns an owner that calls `create` when its object is first needed, and disposes the object. */
export function onFirstUse<T extends Disposable>(create: () => Promise<T>): Disposable & { get(): Promise<T> } {
  const disposables = new DisposableStore();
  let created: Promise<T> | undefined;
  return {
    get: () => {
      created ??= create().then(each => disposables.add(each));
      return created;
    },
    dispose: () => disposables.dispose(),
  };
}
