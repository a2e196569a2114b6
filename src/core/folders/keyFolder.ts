/** Reads a folder that has a file for each key of a prefix. */

import { lstat, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { compareBytes, emptyBytes, latin1FromBytes } from '../base/bytes';
import { isRecord } from '../base/collections';
import { EtcdscopeError } from '../base/errors';
import { readRegularFile } from '../base/regularFile';
import { anyText, flag, list, optional, record, type ShapeType } from '../base/shape';
import { isLaterVersion } from '../base/storedFormats';
import { readTextFile } from '../base/textFile';
import { tryParseJson } from '../formats/json';
import { bytesFromKeyText } from '../keyspace/keyText';
import { isOtherFile, nameOfPath } from './internal/fileNames';
import { markerName } from './ownFiles';

/** The maximum size of one file, of the marker, and of all files that are compared with a cluster. */
export const maxFolderBytes = 256 * 1024 * 1024;

const isKeyText = (value: unknown): value is string => anyText(value) && bytesFromKeyText(value) !== undefined;

const markerShape = record({
  prefix: isKeyText,
  /** True if keys of the prefix are missing, so that a missing file does not ask for a deletion. */
  partial: optional(flag),
  /** True if it has decoded Kubernetes objects, which are only for reading. */
  kubernetes: optional(flag),
  /** The names of the keys whose paths were shortened, by these paths. */
  names: optional((value): value is Record<string, string> => isRecord(value) && Object.values(value).every(isKeyText)),
  /** The paths of the values that look like the slip of an editor, but were stored like that. */
  verbatim: optional(list(anyText, Number.POSITIVE_INFINITY)),
});

export type Marker = ShapeType<typeof markerShape>;

export interface KeyFile {
  /** The key without the prefix. */
  readonly name: Uint8Array;
  /** Relative to the folder, with slashes. */
  readonly path: string;
  readonly isVerbatim: boolean;
}

export interface KeyFolder {
  readonly path: string;
  readonly marker: Marker;
  /** The prefix that was exported. */
  readonly prefix: Uint8Array;
  /** In key order, by their names as Latin-1. */
  readonly files: ReadonlyMap<string, KeyFile>;
  readonly subfolders: readonly string[];
}

export async function isKeyFolder(path: string): Promise<boolean> {
  return (await lstat(join(path, markerName)).catch(() => undefined)) !== undefined;
}

/**
 * Reads the marker of a folder, and lists its files.
 * @throws EtcdscopeError `folder.invalid`, `file.unreadable`.
 */
export async function openKeyFolder(path: string): Promise<KeyFolder> {
  const marker = await readMarker(path);
  const prefix = bytesFromKeyText(marker.prefix) ?? emptyBytes;
  const { paths, subfolders } = await listFolder(path);
  const verbatim = new Set(marker.verbatim);
  const longNames = new Map(Object.entries(marker.names ?? {}));
  const found = paths.map(each => {
    // The older file system of macOS decomposes the characters of each name.
    const spelled = each.normalize('NFC');
    const longName = longNames.get(spelled);
    const name = longName === undefined ? nameOfPath(spelled, prefix.length === 0) : bytesFromKeyText(longName);
    if (!name) {
      throw new EtcdscopeError('folder.invalid', { reason: 'unknownName', path: join(path, each) });
    }
    return { name, path: each, isVerbatim: verbatim.has(spelled) };
  });
  const files = new Map<string, KeyFile>();
  for (const file of found.sort((a, b) => compareBytes(a.name, b.name))) {
    const other = files.get(latin1FromBytes(file.name));
    if (other) {
      throw new EtcdscopeError('folder.invalid', { reason: 'sameKey', path: join(path, file.path), found: other.path });
    }
    files.set(latin1FromBytes(file.name), file);
  }
  return { path, marker, prefix, files, subfolders };
}

/** @throws EtcdscopeError `file.unreadable`. */
export function readKeyFile(folder: Pick<KeyFolder, 'path'>, file: KeyFile): Promise<Uint8Array> {
  return readRegularFile(join(folder.path, file.path), maxFolderBytes);
}

async function readMarker(folder: string): Promise<Marker> {
  const path = join(folder, markerName);
  const found = await lstat(path).catch(() => undefined);
  if (!found?.isFile()) {
    throw new EtcdscopeError('folder.invalid', found ? { reason: 'link', path } : { reason: 'noMarker', path: folder });
  }
  const marker: unknown = tryParseJson(await readTextFile(path, maxFolderBytes));
  if (isLaterVersion('keyFolder', marker)) {
    throw new EtcdscopeError('folder.invalid', { reason: 'newer', path });
  }
  if (!markerShape(marker)) {
    throw new EtcdscopeError('folder.invalid', { reason: 'badMarker', path });
  }
  return marker;
}

/**
 * Returns the files and folders that stand for keys. A link is refused: if it were skipped, its key would count as deleted.
 * @throws EtcdscopeError `folder.invalid`, `file.unreadable`.
 */
export async function listFolder(root: string): Promise<Readonly<Record<'paths' | 'subfolders', readonly string[]>>> {
  const paths: string[] = [];
  const folders = [''];
  for (const folder of folders) {
    const entries = await readdir(join(root, folder), { withFileTypes: true }).catch((error: NodeJS.ErrnoException) => {
      throw new EtcdscopeError('file.unreadable', { path: join(root, folder), reason: error.code });
    });
    for (const entry of entries) {
      const path = folder === '' ? entry.name : `${folder}/${entry.name}`;
      if (folder !== '' && entry.name === markerName) {
        throw new EtcdscopeError('folder.invalid', { reason: 'nested', path: join(root, folder) });
      }
      if (isOtherFile(path, entry.isDirectory())) {
        continue;
      }
      if (!entry.isFile() && !entry.isDirectory()) {
        throw new EtcdscopeError('folder.invalid', { reason: 'link', path: join(root, path) });
      }
      (entry.isFile() ? paths : folders).push(path);
    }
  }
  return { paths, subfolders: folders.slice(1) };
}
