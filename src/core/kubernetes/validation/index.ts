/** What an API server would refuse. Loaded on first use. */
export type { FormatName } from './formats';
export { type FieldFacts, fieldFacts } from './messageRules';
export type { Refusal, RefusalCode, Unchecked, UncheckedReason, Validation } from './refusal';
export { validateObject } from './validateObject';
