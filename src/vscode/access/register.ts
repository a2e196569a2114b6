import type { Disposable } from '#core/base/disposable';
import { registerReport } from '../shared/panels/registerTabs';
import type { Services } from '../shared/services';

const load = () => import('.');

/** Registers the page of users, roles and permissions. */
export function register(services: Services): Disposable {
  return registerReport(services, 'showAccess', 'access', async () => (await load()).accessPage(services));
}
