import type { Disposable } from '../../core/base/disposable';
import { commands } from '../../manifest/commands';
import { registerCommand } from '../shared/commandRegistry';
import type { Services } from '../shared/services';

/** Registers the export of Kubernetes objects for `kubectl apply`. */
export function register(services: Services): Disposable {
  return registerCommand(services, commands.exportManifests, async (target, selected) =>
    (await import('./exportManifests')).exportManifests(services, target, selected),
  );
}
