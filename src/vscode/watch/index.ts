/** What `register.ts` loads on first use. */
export { Watches } from './watches';
