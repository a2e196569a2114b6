import type { Problem } from '../base/decodingProblem';
import { exact } from '../base/plainScalar';
import { isJsonObject, type JsonObject, type JsonValue } from '../formats/json';
import { readYamlDocument } from '../formats/yamlDocument';

/** The API server writes both of these at the beginning of a line. Other texts hardly ever contain them. */
const apiVersionLine = /^apiVersion: *["']?([\w./-]+)["']?\r?$/m;
const kindLine = /^kind: *["']?(\w+)["']?\r?$/m;
/**
 * Maximum length in characters. Parsing YAML takes a hundred times as long as parsing protobuf, and a list has to wait
 * for each of its values.
 */
const maxRead = 16 * 1024;
/** Maximum number of brackets and question marks. They take longest to parse, and the API server writes hardly any. */
const maxIndicators = 2000;

export interface StoredYaml {
  readonly apiVersion?: string;
  readonly kind?: string;
  /** Absent if the text is too large to be parsed immediately. */
  readonly object?: JsonObject;
  readonly problem?: Problem;
}

/** Returns the Kubernetes object that a text contains as YAML, or undefined if there is none. */
export function parseStoredYaml(text: string): StoredYaml | undefined {
  const apiVersion = apiVersionLine.exec(text)?.[1];
  const kind = kindLine.exec(text)?.[1];
  if (apiVersion === undefined || kind === undefined) {
    return undefined;
  }
  if (text.length > maxRead || (text.match(/[[{?]/g)?.length ?? 0) > maxIndicators) {
    return { apiVersion, kind, problem: { code: 'tooLarge', offset: Math.min(maxRead, text.length) } };
  }
  try {
    const { document, secondAt } = readYamlDocument(text, { intAsBigInt: true }) ?? {};
    if (document === undefined || document.errors.length > 0 || secondAt !== undefined) {
      return undefined;
    }
    const object = withPlainNumbers(document.toJS({ maxAliasCount: 0 }));
    return isJsonObject(object) ? { ...typeMetaOf(object), object } : undefined;
  } catch {
    // If the parser fails for any reason, the text is shown unchanged.
    return undefined;
  }
}

export function typeMetaOf({ apiVersion, kind }: JsonObject): { readonly apiVersion?: string; readonly kind?: string } {
  return { ...(typeof apiVersion === 'string' && { apiVersion }), ...(typeof kind === 'string' && { kind }) };
}

/** Converts each bigint that a number can hold exactly to a number. */
function withPlainNumbers(value: unknown): JsonValue {
  if (typeof value === 'bigint') {
    return exact(value);
  }
  if (Array.isArray(value)) {
    return value.map(withPlainNumbers);
  }
  if (typeof value === 'object' && value !== null) {
    return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, withPlainNumbers(item)]));
  }
  return value as JsonValue;
}
