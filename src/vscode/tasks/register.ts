import * as vscode from 'vscode';
import type { Disposable } from '../../core/base/disposable';
import { commands } from '../../manifest/commands';
import { twinSuffix } from '../../manifest/ids';
import { registerCommand } from '../shared/commandRegistry';
import type { Services } from '../shared/services';
import type { DeclaredCommand } from './taskList';

/** Registers All Tasks…, and the aliases that represent commands in the Command Palette (`src/manifest/paletteList.ts`). */
export function register(services: Services, declared: readonly DeclaredCommand[]): Disposable {
  return vscode.Disposable.from(
    registerCommand(services, commands.allTasks, async target =>
      (await import('./allTasks')).showAllTasks(declared, target),
    ),
    ...declared
      .filter(({ command }) => command.endsWith(twinSuffix))
      .map(({ command }) =>
        vscode.commands.registerCommand(command, () => vscode.commands.executeCommand(command.replace(twinSuffix, ''))),
      ),
  );
}
