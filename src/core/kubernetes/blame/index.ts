/** Who wrote each field of an object, when, and what it was before. Loaded on first use. */

export { type FieldPath, fieldAt } from '../json';
export { type FieldLine, fieldEdit, fieldLines, lineOfChange } from './fieldLines';
export { type FieldOwner, fieldOwners } from './fieldOwners';
export { leafPaths } from './fieldPaths';
export { type FieldPeriod, type FieldHistory, fieldName, fieldHistory, isCurrentField, storedPathOf } from './fieldHistory';
export { type ObjectState, objectState, recordedWrite } from './objectState';
