import { type Disposable, DisposableStore } from '../../core/base/disposable';
import type { CommandId } from '../../manifest/commands';
import { commands } from '../../manifest/commands';
import { registerCommand, registerCommands } from '../shared/commandRegistry';
import type { ConnectionFeatureServices } from './connectionServices';

/** Each runs the function of its name. */
const connectionCommands = [
  'addConnection',
  'editConnection',
  'renameConnection',
  'removeConnection',
  'connect',
  'retryConnection',
  'disconnect',
] as const;

/** Registers the commands that add, change, remove and connect connections. */
export function register(services: ConnectionFeatureServices): Disposable {
  const disposables = new DisposableStore();
  const add = (id: CommandId, handler: (target: unknown) => unknown) =>
    disposables.add(registerCommand(services, id, handler));
  const load = () => import('./connectionCommands');
  disposables.add(
    registerCommands(services, connectionCommands, async (name, target) => (await load())[name](services, target)),
  );
  disposables.add(
    registerCommands(services, ['exportConnections', 'importConnections', 'moveToGroup'], async (name, target) =>
      (await import('./sharingCommands'))[name](services, target),
    ),
  );
  const loadEncryption = () => import('./encryptionCommands');
  add(commands.setEncryptionConfiguration, async target =>
    (await loadEncryption()).setEncryptionConfiguration(services, target),
  );
  add(commands.setKmsPlugin, async target => (await loadEncryption()).setKmsPlugin(services, target));
  add(commands.showLog, () => services.log.show());
  add(commands.openSettings, async () => (await load()).openSettings());
  return disposables;
}
