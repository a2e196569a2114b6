export { diagnoseCapability } from './diagnoseCapability';
export { evidenceOf, lineAction } from './diagnosisView';
