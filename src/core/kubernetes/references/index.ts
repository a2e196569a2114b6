/** Finds the keys that the fields of an object refer to. Needs no schema, so only the YAML parser takes time to load. */

export type { FieldPath } from '../json';
export {
  type FieldPlace,
  findReferences,
  type LocatedObject,
  type LocatedReferences,
  locateFields,
  maxLocated,
  type PointedAt,
  placeAt,
  referencesAt,
} from './findReferences';
export type { ObjectName } from './objectKinds';
export { type Reference, type ReferenceContext, referencesOf } from './referencesOf';
