import * as vscode from 'vscode';
import type { Disposable } from '#core/base/disposable';
import { type CommandName, commands } from '#manifest/commands';
import { twinSuffix } from '#manifest/ids';
import { registerCommand } from '../shared/commandRegistry';
import { registerReport } from '../shared/panels/registerTabs';
import type { Services } from '../shared/services';
import type { DeclaredCommand } from './taskList';

const load = () => import('.');

/**
 * Registers All Tasks…, the commands that only show the report of a capability, and the aliases that represent commands
 * in the Command Palette (`src/manifest/paletteList.ts`).
 */
export function register(services: Services, declared: readonly DeclaredCommand[]): Disposable {
  return vscode.Disposable.from(
    registerCommand(services, commands.allTasks, async target =>
      (await load()).showAllTasks(services, declared, target),
    ),
    ...declared.flatMap(({ command, capability }) =>
      capability
        ? registerReport(services, command.replace('etcdscope.', '') as CommandName, capability, async () =>
            (await load()).plainReport(services, capability),
          )
        : [],
    ),
    ...declared
      .filter(({ command }) => command.endsWith(twinSuffix))
      .map(({ command }) =>
        vscode.commands.registerCommand(command, () => vscode.commands.executeCommand(command.replace(twinSuffix, ''))),
      ),
  );
}
