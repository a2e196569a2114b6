import * as vscode from 'vscode';
import { type Disposable, DisposableStore } from '#core/base/disposable';
import { agentTools, settings } from '#manifest/ids';
import { registerCommands } from '../shared/commandRegistry';
import type { AgentServices } from './agentCommands';

/** Registers the tools for agents, and the commands that lead to the command line. */
export function register(services: AgentServices): Disposable {
  const disposables = new DisposableStore();
  const load = () => import('.');
  disposables.add(
    registerCommands(services, ['addToAgents', 'copyAsCommand'], async (name, row) =>
      (await load())[name](services, row),
    ),
  );
  const noteAddresses = () => {
    const setting = vscode.workspace.getConfiguration(settings.section).get<object | null>(settings.agentConnections);
    if (Object.values(setting ?? {}).includes(true)) {
      load()
        .then(part => part.noteAllowedAddresses(services))
        .catch(error => services.log.error('Noting the connections of agents', error));
    }
  };
  noteAddresses();
  disposables.add(
    vscode.workspace.onDidChangeConfiguration(event => {
      if (event.affectsConfiguration(settings.section)) {
        noteAddresses();
      }
    }),
  );
  for (const name of agentTools) {
    // Some editors that are built on VS Code lack this API.
    const tool = vscode.lm?.registerTool?.(name, {
      invoke: async ({ input }, token) => (await load()).invokeTool(services, name, input, token),
    });
    if (tool) {
      disposables.add(tool);
    }
  }
  return disposables;
}
