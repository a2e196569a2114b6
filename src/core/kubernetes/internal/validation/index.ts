export type { FormatName, Refusal, RefusalCode, Unchecked, UncheckedReason, Validation } from '../../refusal';
export { type FieldFacts, fieldFacts } from './messageRules';
export { validateObject } from './validateObject';
