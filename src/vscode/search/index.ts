/** What `register.ts` loads on first use. */

export { reviewCommands } from '../shared/replacements/reviewReplacements';
export { goToKey } from './keys/goToKey';
export { searchKeys } from './keys/keySearch';
export { ValueSearches } from './values/valueSearches';
