/** What `register.ts` loads on first use. */

export { reviewCommands } from '../shared/replacements/reviewReplacements';
export { searchKeys } from './keySearch';
export { ValueSearches } from './values/valueSearches';
