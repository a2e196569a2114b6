/** What `register.ts` loads on first use. */
export { showAllTasks } from './allTasks';
export { plainReport } from './plainReport';
