import type { Disposable } from '#core/base/disposable';
import { registerCommands } from '../shared/commandRegistry';
import type { Services } from '../shared/services';

const load = () => import('.');

/** Registers the export of keys and of Kubernetes objects for `kubectl apply`, and the comparison of a folder. */
export function register(services: Services): Disposable {
  return registerCommands(
    services,
    ['exportKeys', 'exportManifests', 'compareFolder'],
    async (name, target, selected) => (await load())[name](services, target, selected),
  );
}
