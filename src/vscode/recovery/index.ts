/** What `register.ts` loads on first use. */

export { compareSelected } from './compare/compareSelected';
export { ComparisonPages } from './compare/comparisonPages';
export { DeletedList } from './deleted/deletedList';
export { openLog } from './deleted/openLog';
export { restoreFrom, restoreRevision } from './restore/formerKeys';
