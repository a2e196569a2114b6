/** Writes keys and values to a file. */

import { bytesFromText } from '../base/bytes';
import type { KeyValue } from '../base/keyValue';
import { keyRecord } from '../keyspace/keyRecord';
import type { KeyspaceReader } from '../keyspace/keyspaceReader';
import { keyText } from '../keyspace/keyText';
import { isEncryptedAtRest } from '../kubernetes/atRestLabel';
import type { EtcdPrefixes } from '../kubernetes/registryPath';
import { renderEntryInThread } from '../kubernetes/textThread';
import type { InspectionReadOptions } from './inspect';
import { readPages } from './inspect';

/**
 * `jsonLines`: every byte and lease, for an import; see `keyRecord`. `yaml`: one document for each key, with its
 * decoded and decrypted value, for people. `script`: bash commands that write the same values with etcdctl.
 */
export type ExportFormat = 'jsonLines' | 'yaml' | 'script';

export interface ExportOptions extends InspectionReadOptions {
  /** Called for each key that the file does not write: a script cannot pass one with a zero byte. */
  readonly onOmitted?: () => void;
}

/**
 * Yields the content of a file with all keys of a keyspace, or of some prefixes, in key order. Keeps up to nine pages
 * of at most about 2 MiB in memory.
 * @throws EtcdscopeError as `inspect` does.
 */
export async function* exportKeys(
  reader: KeyspaceReader,
  format: ExportFormat,
  options: ExportOptions = {},
): AsyncGenerator<Uint8Array, void, undefined> {
  const { decrypt, onProgress, onOmitted } = options;
  if (format === 'script') {
    yield bytesFromText(scriptHeader);
  }
  const output = new TextBuffer();
  const pages = readPages(reader, { ...options, takesAnyOrder: false, freesValues: true });
  for await (const { keyValues, walked, total, withoutValue, moves } of pages) {
    for (const keyValue of keyValues) {
      if (format === 'script' && keyValue.key.includes(0)) {
        // The argument would end there, and the command would write another key.
        output.add(`# Left out, because no shell can pass a zero byte in a key: ${escaped(keyValue.key)}\n`);
        onOmitted?.();
        continue;
      }
      output.add(
        format === 'yaml' ? await readDocument(keyValue, reader.etcdPrefixes, decrypt) : lineOf[format](keyValue),
      );
      output.add('\n');
    }
    yield* output.full.splice(0);
    onProgress?.({ inspected: walked, total, withoutValue, ...(moves > 0 && { hasMoved: true }) });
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
  decrypt: InspectionReadOptions['decrypt'],
): Promise<string> {
  const plaintext = isEncryptedAtRest(keyValue.value) ? await decrypt?.(keyValue) : undefined;
  return renderEntryInThread(keyText(keyValue.key), plaintext ?? keyValue.value, etcdPrefixes);
}

const lineOf: Readonly<Record<'jsonLines' | 'script', (keyValue: KeyValue) => string>> = {
  jsonLines: keyRecord,
  script: ({ key, value }) => {
    const write = `etcdctl put -- $'${escaped(key)}'`;
    // As an argument, a long value would exceed the limit of the system. etcdctl refuses an empty input.
    return value.length === 0 ? `${write} ''` : `printf -- '${escaped(value, '%')}' | ${write}`;
  },
};

const scriptHeader = `#!/usr/bin/env bash
# Writes the exported keys, without their leases. Set ETCDCTL_ENDPOINTS, ETCDCTL_CACERT, ETCDCTL_CERT and ETCDCTL_KEY first.
# For a user, set ETCDCTL_USER to NAME:PASSWORD. Without the password, etcdctl would send values to the server in its place.
set -euo pipefail
`;

/** Returns bytes as text in single quotes for a shell that understands octal escapes. */
function escaped(bytes: Uint8Array, doubled = ''): string {
  return Array.from(bytes, byte => {
    const character = String.fromCharCode(byte);
    const isPlain = byte >= 0x20 && byte < 0x7f && character !== "'" && character !== '\\';
    if (!isPlain) {
      return `\\${byte.toString(8).padStart(3, '0')}`;
    }
    return character === doubled ? doubled + doubled : character;
  }).join('');
}

/** Returns the last lines of an export that lacks something, so that whoever reads the file later learns that too. */
export function exportEnd(format: ExportFormat, gaps: readonly string[]): Uint8Array {
  const comments = gaps.map(gap => `# INCOMPLETE: ${gap.replaceAll(/\p{Cc}/gu, ' ')}\n`).join('');
  return bytesFromText(
    format === 'jsonLines' && gaps.length > 0 ? `${JSON.stringify({ incomplete: gaps })}\n` : comments,
  );
}

/** Returns true for the line of {@link exportEnd} in JSON Lines. */
export function isIncompleteExportMarker(line: string): boolean {
  return line.startsWith('{"incomplete":');
}
