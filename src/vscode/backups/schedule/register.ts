import type { Disposable } from '../../../core/base/disposable';
import { commands } from '../../../manifest/commands';
import { registerCommand } from '../../shared/commandRegistry';
import type { Services } from '../../shared/services';

/** Registers the command that writes the files for regular backups, which run without VS Code. */
export function register(services: Services): Disposable {
  return registerCommand(services, commands.scheduleBackups, async target =>
    (await import('./scheduleBackups')).scheduleBackups(services, target),
  );
}
