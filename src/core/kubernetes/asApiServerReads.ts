import { asDecoded } from './internal/validation/asDecoded';
import { type JsonObject, textAt } from './json';
import { findKind } from './schema';

/** Returns a built-in object with the defaults that an API server adds when it reads it. Any other object stays. */
export function asApiServerReads(object: JsonObject): JsonObject {
  const type = findKind(textAt(object, 'apiVersion') ?? '', textAt(object, 'kind') ?? '');
  return type ? asDecoded(type, object) : object;
}
