/** What `register.ts` loads on first use. */
export { diagnosisPage } from './diagnosisPage';
export { createRepairTabs, showRepair } from './repairPage';
