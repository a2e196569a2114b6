/** What `register.ts` loads on first use. */
export { Comparisons } from './compare/comparisons';
export { deletedPage } from './deleted/deletedPage';
export { logActivityPage } from './wal/logActivityPage';
export { openLog } from './wal/openLog';
