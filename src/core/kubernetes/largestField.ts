import type { JsonValue } from '../formats/json';
import { isJsonObject } from '../formats/json';
import { writeJson } from '../formats/writeJson';

export interface LargestField {
  /** Names from the cluster. */
  readonly path: readonly string[];
  /** Its share of the object as JSON, above one half. */
  readonly share: number;
}

/** `spec.template.metadata.annotations.NAME` has five. */
const maxDepth = 5;

/**
 * Returns the innermost field that takes more than half of an object; undefined if there is none. A list counts as one
 * field.
 */
export function largestField(object: JsonValue | undefined): LargestField | undefined {
  const whole = object === undefined ? 0 : writeJson(object).length;
  let found: LargestField | undefined;
  let value = object;
  for (let depth = 0; depth < maxDepth && isJsonObject(value); depth++) {
    const sizes = Object.entries(value).map(([name, child]) => ({
      name,
      child,
      share: writeJson(child).length / whole,
    }));
    const max = sizes.find(({ share }) => share > 0.5);
    found = max ? { path: [...(found?.path ?? []), max.name], share: max.share } : found;
    value = max?.child;
  }
  return found;
}
