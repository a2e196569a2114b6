/** What `register.ts` loads on first use. */

export { searchKeys } from './keySearch';
export { ValueSearches } from './values/valueSearches';
