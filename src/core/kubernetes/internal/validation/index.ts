export type { Refusal, RefusalCode, Unchecked, UncheckedReason, Validation } from '../../refusal';
export type { FormatName } from '../../stringFormats';
export { type FieldFacts, fieldFacts } from './messageRules';
export { validateObject } from './validateObject';
