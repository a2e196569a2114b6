/** What `register.ts` loads on first use. */

export { Dashboards } from './dashboard/openDashboards';
export { Overviews } from './overviews';
