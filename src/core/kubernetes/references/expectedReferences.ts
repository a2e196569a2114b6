import { fieldAt, isJsonObject, type JsonValue, objectAt } from '../json';
import { isKnownKind } from './objectKinds';
import type { Reference } from './referencesOf';

/** Fields that only describe or select. An object that they name need not exist. */
const descriptive: ReadonlySet<unknown> = new Set(
  'status labels annotations matchLabels selector nodeSelector'.split(' '),
);

/** Returns true if the object that a reference names is expected to exist, so that its absence deserves a warning. */
export function isExpected(object: JsonValue, { path, kind, isGuess }: Reference): boolean {
  if (!isJsonObject(object) || isGuess || object.kind === 'Event' || path.some(part => descriptive.has(part))) {
    return false;
  }
  // The fields of a custom resource can mean anything, such as a Secret that its controller creates.
  if (!isKnownKind(String(object.kind))) {
    return path[0] === 'metadata';
  }
  // A static volume is bound by the name of its storage class, which need not exist.
  const isBound = object.kind === 'PersistentVolume' || Boolean(objectAt(object, 'spec').volumeName);
  return fieldAt(object, [...path.slice(0, -1), 'optional']) !== true && !(kind === 'StorageClass' && isBound);
}
