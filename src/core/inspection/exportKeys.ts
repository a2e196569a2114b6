/** Writes keys and values to a file. */

import type { KeyValue } from '../base/keyValue';
import { visibleText } from '../base/visibleText';
import { keyRecord, type LeaseTime } from '../keyspace/keyRecord';
import type { KeyspaceReader } from '../keyspace/keyspaceReader';
import { keyText } from '../keyspace/keyText';
import type { EtcdPrefixes } from '../kubernetes/registryPath';
import { isEncryptedAtRest } from '../values/atRestLabel';
import { decompressObject } from '../values/compressedStorage';
import { renderEntryInThread } from '../values/textThread';
import type { InspectionReadOptions } from './inspect';
import { readPages } from './inspect';
import { MarkedRecords } from './internal/dumps/exportMarks';
import { ExportScript } from './internal/dumps/exportScript';
import { type ExportGap, exportHeaders } from './keyDump';

/**
 * `jsonLines`: every byte and lease, for an import; see `keyRecord`. `yaml`: one document for each key, with its
 * decoded and decrypted value, for people. `script`: bash commands that write the same values with etcdctl, and grant
 * new leases.
 */
export type ExportFormat = 'jsonLines' | 'yaml' | 'script';

export interface ExportOptions extends InspectionReadOptions {
  /** Returns the times of those leases that it knows. Without it, none are known. */
  readonly findLeaseTimes?: (ids: readonly bigint[]) => Promise<ReadonlyMap<bigint, LeaseTime>>;
  /** Called for each key that the file does not have completely. */
  readonly onGap?: (gap: ExportGap) => void;
  /** Called for each document of `yaml`, with its value, which is decrypted if possible. */
  readonly onDocument?: (key: Uint8Array, value: Uint8Array) => void;
  /** Called after the last key. Returns what the export lacks, as sentences, with which the file then ends. */
  readonly describeGaps?: () => readonly string[];
  /** The prefix of which the export has all keys. Absent if the reader hides some, as for selected rows. */
  readonly wholePrefix?: Uint8Array | undefined;
}

/**
 * Yields the content of a file with all keys of a keyspace, or of some prefixes, in key order. Keeps up to nine pages
 * of at most about 2 MiB in memory, and about 100 bytes for each lease.
 * @throws EtcdscopeError as `inspect` does.
 */
export async function* exportKeys(
  reader: KeyspaceReader,
  format: ExportFormat,
  options: ExportOptions = {},
): AsyncGenerator<Uint8Array, void, undefined> {
  const { onProgress, onGap, findLeaseTimes } = options;
  const output = new TextBuffer();
  const script = format === 'script' ? new ExportScript(onGap) : undefined;
  const records = new MarkedRecords(options.wholePrefix);
  output.add(script?.header ?? (format === 'yaml' ? `${exportHeaders.yaml}\n` : ''));
  // Each lease is read once, so that all of its keys have the same time.
  const times = new Map<bigint, LeaseTime | undefined>([[0n, undefined]]);
  const pages = readPages(reader, { ...options, takesAnyOrder: false, freesValues: true });
  for await (const { keyValues, walked, total, withoutValue, moves } of pages) {
    const unread =
      format === 'yaml' ? [] : keyValues.filter(({ lease }) => !times.has(lease)).map(({ lease }) => lease);
    const found = unread.length > 0 ? await findLeaseTimes?.(unread) : undefined;
    for (const id of unread) {
      times.set(id, found?.get(id));
    }
    for (const keyValue of keyValues) {
      const time = times.get(keyValue.lease);
      if (script) {
        output.add(script.formatWrite(keyValue, time));
      } else if (format === 'yaml') {
        output.add(`${await readDocument(keyValue, reader.etcdPrefixes, options)}\n`);
      } else {
        output.add(records.add(keyRecord(keyValue, time)));
        if (keyValue.lease !== 0n && !time) {
          onGap?.('unknownTime');
        }
      }
    }
    yield* output.full.splice(0);
    onProgress?.({ inspected: walked, total, withoutValue, ...(moves > 0 && { hasMoved: true }) });
  }
  const gaps = options.describeGaps?.() ?? [];
  if (format === 'jsonLines') {
    output.add(records.end(gaps));
  } else {
    output.add(gaps.map(gap => `# INCOMPLETE: ${visibleText(gap)}\n`).join(''));
    output.add(script?.formatEnd(gaps.length > 0) ?? '');
  }
  yield* output.end();
}

const chunkBytes = 256 * 1024;

/**
 * Encodes texts directly into large chunks. Joining them first, and writing each page alone, takes longer than reading
 * the keys.
 */
class TextBuffer {
  readonly full: Uint8Array[] = [];
  private chunk = Buffer.alloc(0);
  private used = 0;

  add(text: string): void {
    // A character of UTF-16 takes at most three bytes.
    if (this.used + 3 * text.length > this.chunk.length) {
      this.end();
      this.chunk = Buffer.allocUnsafeSlow(Math.max(chunkBytes, Buffer.byteLength(text)));
      this.used = 0;
    }
    this.used += this.chunk.write(text, this.used);
  }

  /** Ends the current chunk, and returns those that were not taken yet. */
  end(): readonly Uint8Array[] {
    if (this.used > 0) {
      this.full.push(this.chunk.subarray(0, this.used));
    }
    return this.full;
  }
}

async function readDocument(
  keyValue: KeyValue,
  etcdPrefixes: EtcdPrefixes,
  { decrypt, onDocument }: ExportOptions,
): Promise<string> {
  const { key, value } = keyValue;
  const plaintext = isEncryptedAtRest(value) ? ((await decrypt?.(keyValue)) ?? value) : decompressObject(value);
  onDocument?.(key, plaintext);
  return renderEntryInThread(keyText(key), plaintext, etcdPrefixes);
}
