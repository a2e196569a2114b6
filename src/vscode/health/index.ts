/** What `register.ts` loads on first use. */

export { Dashboards } from './dashboard/dashboards';
export { Overviews } from './overviews';
