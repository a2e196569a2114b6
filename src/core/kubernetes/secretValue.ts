/** Finds and hides the secrets in a value with fields. */

export { helmReleaseStart, isHelmConfigMap } from './helmRelease';
export { type ConcealOptions, hasDuplicateNames, hasLostKind, Judge } from './internal/secrets/judge';
export { isSecretField, secretElements, wordsBefore } from './internal/secrets/secretFields';
export { isSecretObject, lastApplied, secretFieldsOf } from './secretObjects';
