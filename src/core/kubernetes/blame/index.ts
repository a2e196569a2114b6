/** Who wrote each field of an object, when, and what it was before. Loaded on first use. */

export { type FieldPath, fieldAt } from '../json';
export {
  type FieldHistory,
  type FieldPeriod,
  fieldHistory,
  fieldName,
  isCurrentField,
  storedPathOf,
} from './fieldHistory';
export { type FieldLine, fieldEdit, fieldLines, lineOfChange } from './fieldLines';
export { type FieldOwner, fieldOwners } from './fieldOwners';
export { leafPaths } from './fieldPaths';
export { type ObjectState, objectState, recordedWrite } from './objectState';
