/** Recognizes what a file has, so that an output does not replace something else. */

import { openRegularFile } from '#core/base/regularFile';
import { decodeTextFile } from '#core/base/textFile';
import type { ExportFormat } from '#core/inspection/exportKeys';
import { exportHeaders } from '#core/inspection/keyDump';
import { type FileFormat, isUnsupportedFormat } from '#core/snapshot/fileFormat';
import { isCompressed, type PackedFormat, readPackedFormat } from '#core/snapshot/unpacking';

export type ExportKind = ExportFormat | 'manifests';

/** Texts that can be the only copy of something: Kubernetes objects, the JSON of `etcdctl get`, or keys for TLS and encryption. */
export const copyKinds = ['objects', 'etcdctlJson', 'credentials'] as const;

/** A `database` is any other file of etcd or kine, such as a write-ahead log. A `table` is a list of objects. */
export type FileKind =
  | ExportKind
  | (typeof copyKinds)[number]
  | 'plan'
  | 'snapshot'
  | 'database'
  | 'archive'
  | 'binary'
  | 'table'
  | 'text';

export interface KnownFile {
  readonly kind: FileKind;
  /** Its beginning and its end, as text. That is where an export says what it lacks. */
  readonly ends: string;
}

/** Bytes. The comments at the beginning of manifests can list thousands of keys. */
const endBytes = 1024 * 1024;

const kindsOfFormats: { readonly [Format in FileFormat]?: FileKind } = {
  database: 'snapshot',
  sqlite: 'database',
  log: 'database',
  increments: 'database',
  tar: 'archive',
};

/**
 * Returns undefined for an empty file, such as one from `mktemp`.
 * @throws EtcdscopeError `file.unreadable`.
 */
export async function recognizeFile(path: string): Promise<KnownFile | undefined> {
  const { handle, size } = await openRegularFile(path);
  const length = Math.min(size, endBytes);
  const readAt = async (position: number) => (await handle.read(Buffer.alloc(length), 0, length, position)).buffer;
  const [start, end] = await Promise.all([readAt(0), readAt(size - length)]).finally(() => handle.close());
  if (size === 0) {
    return undefined;
  }
  const text = decodeTextFile(start, { isLossy: true }).replaceAll('\r\n', '\n');
  const packed = await readPackedFormat(path);
  const kind = text.includes('\0') ? recognizeBinary(packed) : recognizeText(text, packed);
  // Only the start has the byte order mark.
  return { kind, ends: decodeTextFile(Buffer.concat([start, end]), { isLossy: true }) };
}

function recognizeBinary({ format, content }: PackedFormat): FileKind {
  const isArchive = format === 'zip' || isCompressed(format) || isUnsupportedFormat(format);
  return (content && kindsOfFormats[content]) ?? (isArchive ? 'archive' : 'binary');
}

/** Ignores the signatures of binary formats, which a list can have by chance: that of tar is a part of "custard". */
function recognizeText(start: string, { format }: PackedFormat): FileKind {
  if (format === 'increments' || format === 'encrypted') {
    return format === 'increments' ? 'database' : 'archive';
  }
  if (start.startsWith('{"etcdscopePlan":')) {
    return 'plan';
  }
  // Version 1 of the format wrote only the field `incomplete` if it found no keys.
  if (/^\{"(?:key(?:Base64)?":"[^\n]*?","value(?:Base64)?":"|incomplete":\[)/.test(start)) {
    return 'jsonLines';
  }
  if (start.startsWith(exportHeaders.yaml)) {
    return 'yaml';
  }
  if (start.startsWith(exportHeaders.script)) {
    return 'script';
  }
  // The comments are translated, but their command is not.
  const [comments = ''] = start.split(/^[^#]/m, 1);
  if (/kubectl apply (?:--server-side )?-f FILE/.test(comments)) {
    return 'manifests';
  }
  if (/^(?:NAMESPACE|NAME|LAST SEEN) {2}/.test(start)) {
    return 'table';
  }
  return recognizeCopy(start.slice(comments.length).trimStart()) ?? 'text';
}

/** A list without keys or objects is no copy of anything. */
function recognizeCopy(body: string): FileKind | undefined {
  if (/^(?:-----BEGIN |K10[\da-f]+::)/.test(body)) {
    return 'credentials';
  }
  if (/^\{\s*(?:"header":\s*\{[^{}]*\},\s*)?"kvs":/.test(body)) {
    return 'etcdctlJson';
  }
  const isYamlObject = /^(?:---\n)?(?:kind: .*\n)?apiVersion: /.test(body);
  const isJsonObject = /^\{\s*(?:"kind":[^,]*,\s*)?"apiVersion":/.test(body);
  if (!isYamlObject && !isJsonObject) {
    return undefined;
  }
  if (/(?:^kind: |"kind":\s*")(?:EncryptionConfig(?:uration)?|Config)\b/m.test(body)) {
    return 'credentials';
  }
  const isEmptyList = /^(?:items:| {2}"items":) \[\s*\]/m.test(body);
  return isEmptyList ? undefined : 'objects';
}

/** Returns true for the first bytes of a file that `--save-plan` has written. */
export function isPlanFile(start: Uint8Array): boolean {
  return decodeTextFile(start.subarray(0, 64), { isLossy: true }).startsWith('{"etcdscopePlan":');
}
