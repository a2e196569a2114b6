import { type DescMessage, type Registry, ScalarType } from '@bufbuild/protobuf';
import { isJsonObject, type JsonValue } from '../json';

/** Nine digits identify every float (IEEE 754, section 5.12.2). */
const maxDigits = 9;
/** The library refuses to save a larger number, even if it rounds to this one. */
const maxFloat = 3.4028234663852886e38;

/**
 * Returns the JSON of a message with its floats as protoc prints them. The library widens them to doubles, which turns 0.1 into
 * 0.10000000149011612. The bytes of both are the same.
 */
export function withShortFloats(json: JsonValue, descriptor: DescMessage, registry: Registry): JsonValue {
  if (descriptor.typeName === 'google.protobuf.FloatValue') {
    return shortFloat(json);
  }
  if (!isJsonObject(json)) {
    return json;
  }
  if (descriptor.typeName === 'google.protobuf.Any') {
    const packed = registry.getMessage(String(json['@type']).split('/').at(-1) ?? '');
    return packed && !isWellKnown(packed) ? withShortFloats(json, packed, registry) : json;
  }
  const result = { ...json };
  for (const field of isWellKnown(descriptor) ? [] : descriptor.fields) {
    const value = Object.hasOwn(json, field.name) ? json[field.name] : undefined;
    const { message, scalar, fieldKind } = field;
    if (value !== undefined && (message || scalar === ScalarType.FLOAT)) {
      const convert = (each: JsonValue) => (message ? withShortFloats(each, message, registry) : shortFloat(each));
      result[field.name] =
        fieldKind === 'list' && Array.isArray(value)
          ? value.map(convert)
          : fieldKind === 'map' && isJsonObject(value)
            ? Object.fromEntries(Object.entries(value).map(([name, each]) => [name, convert(each)]))
            : convert(value);
    }
  }
  return result;
}

/** Returns true for the types whose JSON does not consist of their fields. */
function isWellKnown({ typeName }: DescMessage): boolean {
  return typeName.startsWith('google.protobuf.');
}

function shortFloat(value: JsonValue): JsonValue {
  for (let digits = 1; typeof value === 'number' && value !== 0 && digits <= maxDigits; digits++) {
    const short = Number(value.toPrecision(digits));
    if (Math.fround(short) === value && Math.abs(short) <= maxFloat) {
      return short;
    }
  }
  return value;
}
