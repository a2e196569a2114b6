export type { AtRestNames } from '../atRest/atRestNames';
export { containsSecretObject, isSecretByName } from '../secrets/secretKeys';
export { namesSecret } from '../secrets/shownValue';
export {
  type ChangedValue,
  type DescribedChange,
  type DescribeOptions,
  describeChange,
  describeDecryptedChange,
  type ValueChange,
} from './describeChange';
export type { FieldChanges } from './fieldChanges';
export { isCompanion, isRestart } from './fieldNames';
export type { FieldChange } from './lineChanges';
export { type MergedChanges, mergeChanges } from './mergeChanges';
export type { FieldManager } from './writeOrigin';
export { type WriteOrigin, type WrittenValue, writeOrigin } from './writeOrigin';
