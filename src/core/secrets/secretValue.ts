/** Finds and hides the secrets in a value with fields. */

export { helmReleaseStart, isHelmConfigMap } from './internal/helmRelease';
export { type ConcealOptions, hasDuplicateNames, hasLostKind, Judge } from './internal/judge';
export { isSecretField, secretElements, wordsBefore } from './internal/secretFields';
export { isSecretObject, lastApplied, secretFieldsOf } from './internal/secretObjects';
