/** What `register.ts` loads on first use. */
export { diagnosisPage } from './diagnosisPage';
export { repairPage } from './repairPage';
