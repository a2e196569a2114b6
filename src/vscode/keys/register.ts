import type { Disposable } from '../../core/base/disposable';
import { registerCommands } from '../shared/commandRegistry';
import type { Services } from '../shared/services';

/** Registers the commands that find, open, create, rename and delete keys. */
export function register(services: Services): Disposable {
  return registerCommands(
    services,
    [
      'goToKey',
      'searchKeys',
      'openKey',
      'newKey',
      'renameKey',
      'duplicateKey',
      'deleteKey',
      'deletePrefix',
      'deleteKeys',
      'undoLastChange',
      'copyValue',
      'copyAsCommand',
      'saveValue',
      'loadValue',
      'importKeys',
      'exportKeys',
      'copyToConnection',
    ],
    async (name, target, options) => (await import('./keyCommands'))[name](services, target, options),
  );
}
