export { diagnoseCapability } from './diagnoseCapability';
export type { DiagnosisButton } from './diagnosisView';
export { type RepairChange, repairCapability } from './repair/repairCapability';
export type { RepairProgress } from './repair/repairView';
