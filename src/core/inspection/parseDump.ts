/** The one reader of keys in text files. */

import { EtcdscopeError } from '../base/errors';
import { decodeTextFile } from '../base/textFile';
import { parseJsonDump } from './internal/dumps/jsonDump';
import { parseYamlDump } from './internal/dumps/mapDump';
import { type DumpFormat, type DumpOptions, exportHeaders, type KeyDump, maxYamlBytes } from './keyDump';

/** The number of bytes that show which kind of text a file has. */
export const dumpStartBytes = 4096;

/**
 * Returns the keys of a file. It refuses what it would have to guess, because an import writes to a cluster.
 * @throws EtcdscopeError as {@link checkDumpStart}; `dump.ambiguous` with a `reason`; `dump.invalid` with `format`,
 * `line` and `reason`; `dump.partial` for an export of which lines are missing.
 */
export async function parseDump(bytes: Uint8Array, options: DumpOptions = {}): Promise<KeyDump> {
  const text = decodeTextFile(bytes);
  if (text === undefined || text.includes('\0')) {
    throw new EtcdscopeError('dump.unsupported', { format: 'binary' });
  }
  const start = text.slice(0, dumpStartBytes);
  checkDumpStart(start, Buffer.byteLength(text), options.format);
  return isJson(start, options.format) ? parseJsonDump(text, options) : parseYamlDump(text, options.format === 'map');
}

/**
 * Refuses a file by its beginning and its size, so that the rest does not have to be read.
 * @param size Of the whole text, in bytes.
 * @throws EtcdscopeError `dump.unsupported` with the fact `format`.
 */
export function checkDumpStart(start: string, size: number, format: DumpFormat | undefined): void {
  const other = start.includes('\0') ? 'binary' : findOtherFormat(start.replaceAll('\r\n', '\n'), format);
  if (other !== undefined) {
    throw new EtcdscopeError('dump.unsupported', { format: other });
  }
  if (!isJson(start, format) && size > maxYamlBytes) {
    throw new EtcdscopeError('dump.unsupported', { format: 'largeText' });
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
