export type { Refusal, RefusalCode, Unchecked, UncheckedReason, Validation } from '../../refusal';
export type { StringFormatName as FormatName } from '../../stringFormats';
export { type FieldFacts, fieldFacts } from './messageRules';
export { validateObject } from './validateObject';
