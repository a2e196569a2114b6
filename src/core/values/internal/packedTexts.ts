import { textFromBytes } from '../../base/bytes';
import { isJsonObject, type JsonObject, type JsonValue, objectAt } from '../../formats/json';
import { layersText } from '../../formats/layer';
import { parseJson } from '../../formats/parseJson';
import { writeYaml } from '../../formats/writeYaml';
import { unpackValue } from '../unpackValue';

/** A text that is packed in the data of a Secret. */
export interface PackedText {
  /** What the text is: the part of a Helm release, or the layers around it. */
  readonly name: string;
  readonly text: string;
}

/** The maximum size in bytes of the texts in all values of a Secret together. */
const maxTexts = 16 * 1024 * 1024;

/**
 * Returns the result of {@link packedTexts} for each value of a Secret. The limit is for all of them together: a Secret
 * has room for a hundred values that unpack to megabytes.
 */
export function packedTextsOf(
  values: readonly Uint8Array[],
  maxSize = maxTexts,
): readonly (readonly PackedText[] | undefined)[] {
  let left = maxSize;
  return values.map(bytes => {
    const texts = packedTexts(bytes, Math.max(1, left));
    left = texts ? left - texts.reduce((size, { text }) => size + text.length, 0) : 0;
    return texts;
  });
}

/**
 * Returns the texts in bytes that are compressed or in base64: one for each part of a Helm release, otherwise one.
 * Empty for all others; undefined if the content is larger than the limit.
 */
function packedTexts(bytes: Uint8Array, maxSize: number): readonly PackedText[] | undefined {
  const { layers, content, isTooLarge } = unpackValue(bytes, maxSize);
  if (isTooLarge) {
    return undefined;
  }
  const text = layers.length > 0 ? textFromBytes(content) : undefined;
  if (text === undefined) {
    return [];
  }
  const release = helmRelease(text);
  return release ? partsOf(release) : [{ name: layersText(layers), text }];
}

/** Returns a release as Helm 3 stores it: the JSON of `Release` in helm.sh/helm/v3/pkg/release. */
function helmRelease(text: string): JsonObject | undefined {
  try {
    const release = text.startsWith('{') ? parseJson(text) : undefined;
    const isRelease = isJsonObject(release) && typeof release.name === 'string' && isJsonObject(release.info);
    return isRelease ? release : undefined;
  } catch {
    return undefined;
  }
}

/** Returns everything in a release once, so that a search counts no match twice. */
function partsOf({ chart, info, config, manifest, ...rest }: JsonObject): readonly PackedText[] {
  const { metadata, ...files } = objectAt(chart);
  const parts: readonly (readonly [name: string, value: JsonValue | undefined])[] = [
    ['chart', metadata],
    ['status', info],
    ['values', config],
    ['manifest', manifest],
    ['other', { ...rest, ...(chart !== undefined && { chart: files }) }],
  ];
  return parts.flatMap(([name, value]) =>
    value === undefined || value === null
      ? []
      : [{ name, text: typeof value === 'string' ? value : writeYaml(value as JsonValue) }],
  );
}
