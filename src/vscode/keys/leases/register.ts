import type { Disposable } from '../../../core/base/disposable';
import { registerCommands } from '../../shared/commandRegistry';
import type { Services } from '../../shared/services';

/** Registers the commands for what expires: leases, the time to live of keys, and locks. */
export function register(services: Services): Disposable {
  return registerCommands(services, ['showLeases', 'setTimeToLive', 'showLocks'], async (name, target) =>
    (await import('./leaseCommands'))[name](services, target),
  );
}
