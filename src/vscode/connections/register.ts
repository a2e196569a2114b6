import * as vscode from 'vscode';
import type { Disposable } from '#core/base/disposable';
import { commands } from '#manifest/commands';
import { registerCommand, registerCommands } from '../shared/commandRegistry';
import type { ConnectionFeatureServices } from './connectionServices';

const load = () => import('.');

/** Each runs the function of its name. */
const connectionCommands = [
  'addConnection',
  'editConnection',
  'removeConnection',
  'connect',
  'disconnect',
  'exportConnections',
  'importConnections',
  'moveToGroup',
  'setEncryptionConfiguration',
  'setKmsPlugin',
  'openSettings',
  'signIn',
] as const;

/** Registers the commands that add, change, remove and connect connections. */
export function register(services: ConnectionFeatureServices): Disposable {
  return vscode.Disposable.from(
    registerCommands(services, connectionCommands, async (name, target) => (await load())[name](services, target)),
    services.connections.onDidChangeState(({ configuration: { id, username }, state }) => {
      if (state.kind === 'failed' && state.error.code === 'auth.required' && username === undefined) {
        void vscode.commands.executeCommand(commands.signIn, { connectionId: id });
      }
    }),
    registerCommand(services, commands.showLog, () => services.log.show()),
  );
}
