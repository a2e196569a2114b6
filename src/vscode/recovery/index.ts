/** What `register.ts` loads on first use. */
export { Comparisons } from './compare/comparisons';
export { deletedPage } from './deleted/deletedPage';
export { openLog } from './deleted/openLog';
