/** The one reader of keys in text files. */

import { text as joinText } from 'node:stream/consumers';
import { EtcdscopeError } from '../base/errors';
import { decodeTextFile, decodeTextStream, isUtf16 } from '../base/textFile';
import { ValueFile } from '../base/valueFile';
import { parseJsonDump } from './internal/dumps/jsonDump';
import { refuseLongText } from './internal/dumps/jsonParts';
import { parseYamlDump } from './internal/dumps/mapDump';
import { type DumpFormat, type DumpOptions, exportHeaders, type KeyDump, maxYamlBytes } from './keyDump';

/** The number of bytes that show which kind of text a file has. */
export const dumpStartBytes = 4096;
/** Bytes. The values of a larger file are kept on disk. */
const maxInMemory = 16 * 1024 * 1024;

/** A file that is read only once. */
export interface DumpStream {
  /** Its first {@link dumpStartBytes}. */
  readonly start: Uint8Array;
  readonly size: number;
  readonly chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>;
}

/**
 * Returns the keys of a file. It refuses what it would have to guess, because an import writes to a cluster.
 * @throws EtcdscopeError as {@link checkDumpStart}; `dump.ambiguous` with a `reason`; `dump.invalid` with `format`,
 * `line` and `reason`; `dump.partial` for an export of which lines are missing; `file.unreadable` for a long text that
 * is no export; `file.unwritable` if the temporary folder is full.
 */
export async function parseDump(file: Uint8Array | DumpStream, options: DumpOptions = {}): Promise<KeyDump> {
  const { start, size, chunks } =
    'chunks' in file ? file : { start: file.subarray(0, dumpStartBytes), size: file.length, chunks: [file] };
  const beginning = decodeTextFile(start, { isLossy: true });
  checkDumpStart(beginning, isUtf16(start) ? size / 2 : size, options.format);
  let isAscii = true;
  async function* decode(): AsyncGenerator<string, void> {
    for await (const text of decodeTextStream(start, chunks)) {
      if (text === undefined || text.includes('\0')) {
        throw new EtcdscopeError('dump.unsupported', { format: 'binary' });
      }
      isAscii &&= Buffer.byteLength(text) === text.length;
      yield text;
    }
  }
  const dump = isJson(beginning, options.format)
    ? await parseJsonDump(decode(), options, size > maxInMemory ? await ValueFile.create() : undefined)
    : parseYamlDump(await joinText(decode()), options.format === 'map');
  return { ...dump, isAscii };
}

/**
 * Refuses a file by its beginning and its size, so that the rest does not have to be read.
 * @param size Of the whole text, in bytes.
 * @throws EtcdscopeError `dump.unsupported` with the fact `format`; `file.unreadable`.
 */
function checkDumpStart(start: string, size: number, format: DumpFormat | undefined): void {
  const other = start.includes('\0') ? 'binary' : findOtherFormat(start.replaceAll('\r\n', '\n'), format);
  if (other !== undefined) {
    throw new EtcdscopeError('dump.unsupported', { format: other });
  }
  if (!isJson(start, format) && size > maxYamlBytes) {
    throw new EtcdscopeError('dump.unsupported', { format: 'largeText' });
  }
  const beginsWithRecord = /^\s*\{[^{[\n]*"key(?:Base64)?"/.test(start) && !start.includes('"mod_revision"');
  if (!beginsWithRecord && format !== 'jsonl') {
    refuseLongText(size);
  }
}

function isJson(start: string, format: DumpFormat | undefined): boolean {
  return /^\s*[[{]/.test(start) || format === 'jsonl' || format === 'etcdctl';
}

/** Most of these are valid YAML, and some even a flat map. */
function findOtherFormat(start: string, format: DumpFormat | undefined): string | undefined {
  if (start.trim() === '') {
    return 'empty';
  }
  if (start.startsWith(exportHeaders.yaml)) {
    return 'yamlExport';
  }
  if (start.startsWith(exportHeaders.script)) {
    return 'script';
  }
  if (start.startsWith('"ClusterID" : ')) {
    return 'fields';
  }
  const hasField = (name: string) => new RegExp(`^(?:${name}|\\{?\\s{0,4}"${name}"):`, 'm').test(start);
  return format !== 'map' && hasField('apiVersion') && hasField('(?:kind|items)') ? 'objects' : undefined;
}
