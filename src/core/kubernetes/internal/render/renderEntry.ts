import { bytesFromText } from '../../../base/bytes';
import type { JsonObject, JsonValue } from '../../json';
import type { EtcdPrefixes } from '../../registryPath';
import { decodeContent } from '../../unpackValue';
import { writeYaml } from '../../writeYaml';
import { layersText } from '../layers/layer';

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
