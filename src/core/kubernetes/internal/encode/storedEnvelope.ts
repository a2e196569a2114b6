import { bytesFromText, concatBytes } from '../../../base/bytes';
import { sortedKeys, topLevelKeys } from '../../../formats/fieldOrder';
import { isJsonObject, type JsonObject, type JsonValue } from '../../../formats/json';
import { editJsonText } from '../../../formats/jsonText';
import type { ProblemList } from '../../../formats/problemList';
import type { MapNode, TextNode } from '../../../formats/textNode';
import { writeYaml } from '../../../formats/writeYaml';
import { ByteWriter, readSpans } from '../../../protobuf/byteWriter';
import { wireType } from '../../../protobuf/wireReader';
import { type FieldType, findKind, findMessage, type MessageType } from '../../schema';
import type { TypeMeta } from './checkIdentity';
import { readObject, typeMetaNames } from './readObject';

const magic = bytesFromText('k8s\0');

/** The field numbers of runtime.Unknown. */
const envelopeField = { typeMeta: 1, raw: 2 } as const;

/** Replaces the message in an envelope. Type, encoding and everything else in the envelope are kept. */
export function replaceMessage(value: Uint8Array, message: Uint8Array): Uint8Array {
  const spans = readSpans(value, magic.length, value.length);
  // If there are several, the last one counts. If there is none, the message is inserted after the type.
  const raw = spans.findLast(({ number, wire }) => number === envelopeField.raw && wire === wireType.bytes);
  const place = raw ?? spans.findLast(({ number }) => number === envelopeField.typeMeta);
  const restStart = place ? place.end : magic.length;
  const writer = new ByteWriter();
  writer.copy(value, 0, raw ? raw.start : restStart);
  writer.bytesField(envelopeField.raw, message);
  writer.copy(value, restStart, value.length);
  return writer.finish();
}

/**
 * Returns the envelope that the API server writes (runtime.Unknown, including its empty contentEncoding and
 * contentType).
 */
export function newEnvelope(apiVersion: string, kind: string, message: Uint8Array): Uint8Array {
  const typeMeta = new ByteWriter();
  typeMeta.textField(1, apiVersion);
  typeMeta.textField(2, kind);
  const writer = new ByteWriter();
  writer.bytesField(1, typeMeta.finish());
  writer.bytesField(2, message);
  writer.textField(3, '');
  writer.textField(4, '');
  return concatBytes(magic, writer.finish());
}

/**
 * Checks the fields against the schema table, as if the object were stored in protobuf. If the kind is unknown, checks
 * only the metadata.
 */
export function checkFields(
  node: MapNode,
  { apiVersion, kind }: TypeMeta,
  before: JsonValue | undefined,
  problems: ProblemList,
): void {
  const type = findKind(apiVersion, kind);
  const names = type ? typeMetaNames : node.entries.map(({ name }) => name);
  readObject(type ?? metadataOnly(), node, before, problems, names);
}

export function objectNode(node: TextNode, problems: ProblemList): MapNode {
  return node.kind === 'map' ? node : problems.fail('notAnObject', node, { expected: 'object' });
}

/** Returns a message type for unknown kinds. It contains only `metadata`, which is field 1 of every kind. */
export function metadataOnly(): MessageType {
  const field: FieldType = {
    number: 1,
    name: 'metadata',
    type: 'message',
    message: findMessage('meta.v1.ObjectMeta'),
    shape: 'single',
    isInline: false,
    isPointer: true,
    omitsZero: false,
    whenAbsent: 'omit',
  };
  return { name: 'metadata', json: 'object', fields: [undefined, field], alwaysPrinted: [] };
}

/** API groups whose servers accept and store only JSON (k8s.io/apiextensions-apiserver, k8s.io/kube-aggregator). */
const groupsStoredAsJson = /^api(?:extensions|registration)\.k8s\.io\//;

/** Returns the message type in which a new object of a kind is stored; undefined if the kind is stored as JSON. */
export function storedMessage(apiVersion: string, kind: string): MessageType | undefined {
  return groupsStoredAsJson.test(apiVersion) ? undefined : findKind(apiVersion, kind);
}

/** The tokens of JSON text. */
const token = /"[^"\\]*(?:\\.[^"\\]*)*"|[{}[\],:]|[^\s{}[\],:"]+/g;

/** Maximum factor by which indentation can make a text longer. */
const maxGrowth = 8;

/**
 * Edits stored JSON. The result is compact, as Kubernetes stores JSON, or indented like the stored text. Surrounding
 * whitespace is kept.
 */
export function editStoredJson(stored: string, value: JsonValue): string {
  const content = stored.trim();
  const start = stored.length - stored.trimStart().length;
  const edited = editJsonText(content, value);
  const indentation = /^[{[]\r?\n([ \t]{1,16})\S/.exec(content)?.[1];
  return (
    stored.slice(0, start) +
    (indentation === undefined ? edited : indented(edited, indentation, maxGrowth * (stored.length + edited.length))) +
    stored.slice(start + content.length)
  );
}

/**
 * Edits stored YAML. Fields are in the order of kubectl's output, or in the order of our own rendering if the stored
 * text is not sorted.
 */
export function editStoredYaml(stored: string, before: JsonValue, value: JsonValue): string {
  const names = isJsonObject(before) ? Object.keys(before) : [];
  const isSorted = sortedKeys(Object.fromEntries(names.map(name => [name, null]))).every(
    (name, index) => name === names[index],
  );
  const edited = writeYaml(value, (object: JsonObject) => (isSorted ? sortedKeys(object) : topLevelKeys(object)));
  return stored.endsWith('\n') ? edited : edited.replace(/\n$/, '');
}

/**
 * @param maxLength if the result would be longer, the text remains on one line. In that case, only the first lines of
 *   the stored text can have been indented.
 */
function indented(json: string, indentation: string, maxLength: number): string {
  let text = '';
  let depth = 0;
  let isFirst = false;
  const newLine = (): string => `\n${indentation.repeat(depth)}`;
  for (const [part] of json.matchAll(token)) {
    if (text.length > maxLength) {
      return json;
    }
    if (part === '}' || part === ']') {
      depth--;
      text += isFirst ? part : newLine() + part;
      isFirst = false;
      continue;
    }
    text += isFirst ? newLine() : '';
    isFirst = part === '{' || part === '[';
    depth += isFirst ? 1 : 0;
    text += part;
    if (part === ',') {
      text += newLine();
    } else if (part === ':') {
      text += ' ';
    }
  }
  return text;
}
