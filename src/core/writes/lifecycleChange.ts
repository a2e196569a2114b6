/** How the life of an object has changed between two of its states. */
import type { JsonObject } from '../formats/json';
import { isBeingDeleted, textAt } from '../formats/json';

/**
 * A change that ends the object that a person has seen: `replaced` by one with a different uid, or marked as
 * `deleting`.
 */
export type LifecycleChange = 'replaced' | 'deleting';

/** Returns how the life of an object has changed between two of its states; undefined if it has not. */
export function findLifecycleChange(before: JsonObject, after: JsonObject): LifecycleChange | undefined {
  if (textAt(before, 'metadata', 'uid') !== textAt(after, 'metadata', 'uid')) {
    return 'replaced';
  }
  return isBeingDeleted(after) && !isBeingDeleted(before) ? 'deleting' : undefined;
}
