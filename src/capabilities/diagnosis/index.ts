export { diagnoseCapability } from './diagnoseCapability';
export type { DiagnosisButton } from './diagnosisView';
export { summarizeNodes } from './nodeFindings';
export { type RepairInput, repairCapability } from './repair/repairCapability';
export type { RepairButton, RepairProgress } from './repair/repairView';
