import { bytesFromText } from '../../base/bytes';
import type { JsonObject, JsonValue } from '../../formats/json';
import { layersText } from '../../formats/layer';
import { writeYaml } from '../../formats/writeYaml';
import type { EtcdPrefixes } from '../../kubernetes/registryPath';
import { decodeContent } from '../unpackValue';

/**
 * Returns a YAML document with the text of a key and its decoded value, and without a line feed at its end. If the
 * value is packed, the document says in what.
 */
export function renderEntry(key: string, value: Uint8Array, etcdPrefixes: EtcdPrefixes): string {
  const { object, text, layers } = decodeContent(bytesFromText(key), value, etcdPrefixes);
  const content = object ?? text;
  const shown: JsonValue = content ?? { base64: Buffer.from(value).toString('base64') };
  const packed = content === undefined ? undefined : layers;
  const document: JsonObject = { key, ...(packed && { packed: layersText(packed) }), value: shown };
  return `---
${writeYaml(document, Object.keys).trimEnd()}`;
}
