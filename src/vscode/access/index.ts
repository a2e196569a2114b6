/** What `register.ts` loads on first use. */
export { accessPage } from './accessPage';
