export { diagnoseCapability } from './diagnoseCapability';
export { evidenceOf } from './diagnosisView';
export { type RepairChange, repairCapability } from './repair/repairCapability';
export type { RepairProgress } from './repair/repairView';
