/** What a real API server answered to edits of real objects: test/fixtures/validation. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import type { FieldPath, JsonObject, JsonValue } from '#core/formats/json';
import { repositoryRoot } from './repositoryRoot';

export interface AnsweredEdit {
  /** The index in {@link answeredObjects}. */
  readonly object: number;
  readonly path: FieldPath;
  /** Undefined if the field is removed. */
  readonly value?: JsonValue;
  readonly status: number;
  readonly causes?: readonly { readonly field?: string }[];
}

const textOf = (name: string) =>
  gunzipSync(readFileSync(join(repositoryRoot, 'test/fixtures/validation', name))).toString();

export const answeredObjects = (): readonly JsonObject[] => JSON.parse(textOf('objects.json.gz'));

export const answeredEdits = (): readonly AnsweredEdit[] =>
  textOf('edits.jsonl.gz')
    .trim()
    .split('\n')
    .map(line => JSON.parse(line));

export const smallestObjects = (): readonly { readonly sent: JsonObject; readonly returned: JsonObject }[] =>
  JSON.parse(textOf('minimal.json.gz'));

/** Returns a copy in which a field has a value, or is removed. */
export function edited(object: JsonObject, path: FieldPath, value: JsonValue | undefined): JsonObject {
  const inside = (outer: JsonValue | undefined, [name, ...rest]: FieldPath): JsonValue | undefined => {
    if (name === undefined) {
      return value;
    }
    const inner = inside((outer as JsonObject | undefined)?.[name], rest);
    if (Array.isArray(outer)) {
      return inner === undefined ? outer.toSpliced(Number(name), 1) : outer.toSpliced(Number(name), 1, inner);
    }
    const { [name]: _, ...others } = (outer ?? {}) as JsonObject;
    return inner === undefined ? others : { ...(outer as JsonObject), [name]: inner };
  };
  return inside(object, path) as JsonObject;
}
