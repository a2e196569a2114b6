import * as vscode from 'vscode';
import type { Disposable } from '#core/base/disposable';
import { commands } from '#manifest/commands';
import { onFirstUse, registerCommand, registerCommands } from '../shared/commandRegistry';
import type { Services } from '../shared/services';

const load = () => import('.');

/** Each runs the method of its name. */
const searchCommands = [
  'searchValues',
  'replaceValues',
  'dismissResult',
  'repeatSearch',
  'stopSearch',
  'clearSearch',
] as const;

/** Registers the search for keys, and the search in values with its replacements. */
export function register(services: Services): Disposable {
  const searches = onFirstUse(async () => new (await load()).ValueSearches(services));
  return vscode.Disposable.from(
    searches,
    registerCommand(services, commands.searchKeys, async target => (await load()).searchKeys(services, target)),
    registerCommands(services, searchCommands, async (name, target, selected) =>
      (await searches.get())[name](target, selected),
    ),
  );
}
