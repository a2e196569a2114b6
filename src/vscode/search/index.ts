/** What `register.ts` loads on first use. */

export { reviewCommands } from '../shared/replacements/reviewReplacements';
export { goToKey, searchKeys } from './keys/goToKey';
export { ValueSearches } from './values/valueSearches';
