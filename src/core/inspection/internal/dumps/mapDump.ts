/** Reads a flat map, whose names are keys. A number or a boolean is stored as it is written, so `1.10` stays `1.10`. */
import { type Document, isCollection, isMap, isNode, isScalar, LineCounter, Scalar } from 'yaml';
import { EtcdscopeError } from '../../../base/errors';
import { readYamlDocuments, YamlNestingError } from '../../../base/yamlDocuments';
import { decodeBase64, isEncodedText } from '../../../keyspace/keyRecord';
import type { KeyDump } from '../../keyDump';
import { createLineError, DumpedKeys, encodeText } from './dumpedKeys';
import type { DumpField } from './jsonObjects';

/** Enough to name the line of a value that is not flat. */
const maxNesting = 50;

/**
 * @param isStated True if the user has said that the file is a map.
 * @throws EtcdscopeError `dump.invalid`, `dump.ambiguous`.
 */
export function readMap(fields: readonly DumpField[], format: 'map' | 'yaml', isStated: boolean): KeyDump {
  const dumped = new DumpedKeys(format);
  for (const { name, line, kind, text } of fields) {
    if (kind === 'nested' || kind === 'null') {
      throw createLineError(format, line, kind === 'nested' ? 'nested' : 'noValue');
    }
    const key = encodeText(name);
    const value = encodeText(text);
    if (!key || !value) {
      throw createLineError(format, line, 'notString');
    }
    dumped.add({ key, value }, line);
  }
  if (!isStated && fields.every(({ name }) => decodeBase64(name)) && fields.some(({ name }) => isEncodedText(name))) {
    throw new EtcdscopeError('dump.ambiguous', { reason: 'encodedMap' });
  }
  return { format: 'map', keys: dumped.keys, timesToLive: new Map(), isIncomplete: false, hasRoundedLeases: false };
}

/** @throws EtcdscopeError `dump.unsupported` for a text that is no map, and as {@link readMap}. */
export function parseYamlDump(text: string, isStated: boolean): KeyDump {
  const lines = new LineCounter();
  const findLine = (offset = 0) => lines.linePos(offset).line;
  const [document, second] = readDocuments(text, lines);
  if (!document || !isMap(document.contents)) {
    throw new EtcdscopeError('dump.unsupported', { format: 'text' });
  }
  const [error] = document.errors;
  if (error) {
    throw createLineError('yaml', findLine(error.pos[0]), 'syntax');
  }
  if (second) {
    throw createLineError('yaml', findLine(second.range[0]), 'severalMaps');
  }
  const fields = document.contents.items.map(({ key, value }): DumpField => {
    const line = findLine(isNode(key) ? key.range[0] : 0);
    const content = readScalar(value);
    const name = readScalar(key);
    if (!content || name?.kind !== 'string') {
      throw createLineError('yaml', line, 'notString');
    }
    return { name: name.text, line, ...content };
  });
  return readMap(fields, 'yaml', isStated);
}

function readDocuments(text: string, lines: LineCounter): readonly Document.Parsed[] {
  try {
    // In this schema, every scalar is a string.
    return readYamlDocuments(text, {
      schema: 'failsafe',
      omitsEmptyDocuments: true,
      maxNesting,
      onNewLine: lines.addNewLine,
    });
  } catch (error) {
    throw error instanceof YamlNestingError
      ? createLineError('yaml', lines.linePos(error.offset).line, 'nested')
      : error;
  }
}

/** Returns undefined for an alias or a tag, which stand for something other than their text. */
function readScalar(node: unknown): Pick<DumpField, 'kind' | 'text'> | undefined {
  if (node === null) {
    return { kind: 'null', text: '' };
  }
  if (!isScalar(node)) {
    return isCollection(node) ? { kind: 'nested', text: '' } : undefined;
  }
  if (node.tag !== undefined && node.tag !== 'tag:yaml.org,2002:str') {
    return undefined;
  }
  const text = String(node.value ?? '');
  const isNull = node.type === Scalar.PLAIN && node.tag === undefined && /^(?:|~|null|Null|NULL)$/.test(text);
  return { kind: isNull ? 'null' : 'string', text };
}
