/** What `register.ts` loads on first use. */
export { Comparisons } from './compare/comparisons';
export { logActivityPage } from './wal/logActivityPage';
export { openLog } from './wal/openLog';
export { recoveryKind } from './wal/recoveries';
