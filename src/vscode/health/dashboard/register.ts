import type { Disposable } from '../../../core/base/disposable';
import { registerTabs } from '../../shared/panels/registerTabs';
import type { Services } from '../../shared/services';

/** Registers the dashboard of a cluster's members. */
export function register(services: Services): Disposable {
  const create = async () => new (await import('./dashboards')).Dashboards(services);
  return registerTabs(services, 'dashboard', create, {
    showDashboard: (dashboards, target) => dashboards.show(target),
  });
}
