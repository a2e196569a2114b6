import { type Disposable, DisposableStore } from '#core/base/disposable';
import { settings } from '#manifest/ids';
import { registerTabs } from '../shared/panels/registerTabs';
import type { Services } from '../shared/services';
import { healthIntervalMinutes, onDidChangeSettings } from '../shared/settings';

const load = () => import('.');

/**
 * Registers the Overview of a cluster, the health check with its optional interval, and the dashboard of the members.
 */
export function register(services: Services): Disposable {
  const disposables = new DisposableStore();
  let isLoaded = false;
  const create = async () => {
    isLoaded = true;
    const [{ Overviews }, facts, writes] = await Promise.all([load(), services.facts(), services.recentWrites()]);
    return new Overviews(services, facts, writes);
  };
  const tabs = disposables.add(
    registerTabs(services, 'health', create, {
      showOverview: (overviews, target) => (target === 'all' ? overviews.showAll() : overviews.show(target)),
      runHealthCheck: (overviews, target) => overviews.check(target),
    }),
  );
  disposables.add(registerTabs(services, 'healthCheck', async () => (await tabs.load()).healthTabs, {}));
  const createDashboards = async () => new (await load()).Dashboards(services, await services.facts());
  disposables.add(
    registerTabs(services, 'dashboard', createDashboards, {
      showDashboard: (dashboards, target) => dashboards.show(target),
    }),
  );
  const follow = async () => {
    const minutes = healthIntervalMinutes();
    if (isLoaded || minutes > 0) {
      (await tabs.load()).health.repeatEvery(minutes);
    }
  };
  const followInBackground = () => {
    follow().catch((error: unknown) => services.log.error('The interval of health checks', error));
  };
  disposables.add(onDidChangeSettings([settings.healthIntervalMinutes], followInBackground));
  followInBackground();
  return disposables;
}
