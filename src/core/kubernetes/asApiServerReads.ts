import { withTimeLimit } from '../base/textPattern';
import { type JsonObject, objectAt, textAt } from '../formats/json';
import { asDecoded } from './internal/validation/asDecoded';
import { definedVersion, withSchemaDefaults } from './internal/validation/customResource';
import { findKind } from './schema';

/** Nested defaults of a definition can multiply. Real objects take a few milliseconds. */
const maxMilliseconds = 2000;

/**
 * Returns an object with the defaults that an API server adds when it reads it, as far as they are known.
 * @param definition The CustomResourceDefinition of a custom resource.
 */
export function asApiServerReads(object: JsonObject, definition?: JsonObject): JsonObject {
  const apiVersion = textAt(object, 'apiVersion') ?? '';
  const version = definition && definedVersion(definition, apiVersion);
  if (version) {
    return objectAt(withTimeLimit(() => withSchemaDefaults(version.schema, object), maxMilliseconds) ?? object);
  }
  const type = findKind(apiVersion, textAt(object, 'kind') ?? '');
  return type ? asDecoded(type, object) : object;
}
