export { type FieldFacts, fieldFacts } from './internal/validation/messageRules';
export { validateObject } from './internal/validation/validateObject';
export type { Refusal, RefusalCode, Unchecked, UncheckedReason, Validation } from './refusal';
export type { StringFormatName as FormatName } from './stringFormats';
