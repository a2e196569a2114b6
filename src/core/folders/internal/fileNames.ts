/**
 * Gives each key a file whose path works on Linux, macOS and Windows, and in git. The *name* of a key is what follows
 * the prefix of its folder. Paths are relative to that folder, with slashes.
 */

import { createHash } from 'node:crypto';
import { bytesFromText, concatBytes } from '../../base/bytes';
import { bytesOfEscapedText, pathFromKey, relativeFolder } from '../../keyspace/keyPath';

/** In bytes. By default, git for Windows refuses a path of more than 260, and the folder has a path itself. */
const maxPath = 180;
const maxName = 100;

/** Tells apart a file and a folder of one name, and names that differ only in case. No key has such a path. */
const number = /%\d+%$/;
/** The end of a name that was too long. */
const hash = /%-[\da-f]{32}/;

/**
 * Returns the path that a key has unless a different one has taken it.
 * @param isWholeKey True if the folder has no prefix, so that a name can begin with a slash or without one.
 */
export function pathOfName(name: Uint8Array, isWholeKey: boolean): string {
  const segments = pathFromKey(isWholeKey ? name : concatBytes(bytesFromText('/'), name)).split('/');
  const folders = segments.slice(1, -1).map(safeName);
  const file = fileName(segments.at(-1) ?? '');
  return shortPath([...folders, folders.length === 0 && isReadme(file) ? escapeFirst(file) : file]).join('/');
}

/** The reverse of {@link pathOfName}, also for a path that a person has typed. Undefined for a shortened path. */
export function nameOfPath(path: string, isWholeKey: boolean): Uint8Array | undefined {
  if (hash.test(path)) {
    return undefined;
  }
  const segments = path.split('/').map(segment => segment.replace(number, '').replace(/^%$/, ''));
  const isRelative = isWholeKey && segments.length > 1 && `/${segments[0]}` === relativeFolder;
  const name = segments.slice(Number(isRelative)).join('/');
  return bytesOfEscapedText(isWholeKey && !isRelative ? `/${name}` : name);
}

/** What Windows, editors and merges leave behind. The same names of keys are escaped. */
const leftover = /^(?:thumbs\.db|desktop\.ini)$|~$|\.(?:orig|rej|bak|swp)$/i;

/** Returns true for what people and their programs keep beside the keys. */
export function isOtherFile(path: string, isFolder: boolean): boolean {
  const name = path.slice(path.lastIndexOf('/') + 1);
  return name.startsWith('.') || (!isFolder && (isReadme(path) || leftover.test(name)));
}

function isReadme(path: string): boolean {
  return /^readme(?:\.[^/]*)?$/i.test(path);
}

/** Finds free paths in a folder. The files that it has keep theirs, so that git sees no renames. */
export class FreePaths {
  /** In the form in which Windows and macOS compare them. */
  private readonly taken = new Set<string>();
  private readonly attempts = new Map<string, number>();
  /** The path of each folder, by its path without numbers. */
  private readonly folders = new Map<string, string>();

  constructor(files: readonly string[], folders: readonly string[]) {
    for (const path of [...files, ...folders]) {
      this.taken.add(foldCase(path));
    }
    for (const path of folders) {
      const segments = path.split('/').map(segment => segment.replace(number, ''));
      this.folders.set(segments.join('/'), path);
    }
  }

  /** Returns a path from {@link pathOfName}, with a number after each name that is taken. */
  take(path: string): string {
    const end = path.lastIndexOf('/');
    const wanted = end < 0 ? path : `${this.findFolder(path.slice(0, end))}${path.slice(end)}`;
    const id = foldCase(wanted);
    for (let attempt = this.attempts.get(id) ?? 0; ; attempt++) {
      const ending = attempt === 0 ? '' : `%${attempt}%`;
      if (!this.taken.has(id + ending)) {
        this.taken.add(id + ending);
        this.attempts.set(id, attempt + 1);
        return wanted + ending;
      }
    }
  }

  private findFolder(path: string): string {
    const found = this.folders.get(path) ?? this.take(path);
    this.folders.set(path, found);
    return found;
  }
}

function foldCase(path: string): string {
  return path.toLowerCase().toUpperCase().normalize('NFD');
}

/**
 * The extensions of files whose text a program only shows. Others can be shortcuts, scripts, or instructions for coding
 * agents.
 */
const textExtension = /\.(?:ya?ml|json|txt|log|conf|cfg|properties|pem|crt|\d+)$/i;

/**
 * Files that tools look for when a folder is opened, and whose commands they run then. A `HEAD` makes the folder a bare
 * Git repository, which has a `config`.
 */
const projectFile = /^(?:head|(?:gnu)?makefile|gemfile|(?:cmakelists|package|opencode)\.\w+)$/i;

/**
 * Returns the last segment of a path as the name of a file that no program obeys, also when its folder is only looked
 * at.
 */
function fileName(segment: string): string {
  return safeName(
    segment
      .replace(projectFile, escapeFirst)
      .replace(/(?!^)\.[^.]*$/, extension => (textExtension.test(extension) ? extension : escapeFirst(extension))),
  );
}

const deviceOfWindows = /^(?:con|prn|aux|nul|conin\$|conout\$|(?:com|lpt)[\d¹²³]) *(?:[.:]|$)/i;

/**
 * Returns a segment of a path as a name that is allowed on Windows as well. A leading dot is escaped, because
 * configuration in `.git`, `.vscode` or `.envrc` can name commands, and a brace, because Windows opens `name.{…}` as a
 * part of itself. There, `git~1` is a second name of `.git`.
 */
function safeName(segment: string): string {
  // On macOS, git composes the characters of each name.
  const composed = segment === segment.normalize('NFC') ? segment : segment.replaceAll(/\P{ASCII}/gu, escapeAll);
  const name = composed.replace(deviceOfWindows, escapeFirst).replaceAll(/^\.|[<>:"|?*{]|~(?=\d)|[.~ ]$/g, escapeAll);
  return Buffer.byteLength(name) <= maxName ? name : shortName(name);
}

/** Returns the names of a path, with a single one for the end of a path that is too long. */
function shortPath(names: readonly string[]): readonly string[] {
  const lengthOf = (count: number) => Buffer.byteLength(names.slice(0, count).join('/'));
  if (lengthOf(names.length) <= maxPath) {
    return names;
  }
  const kept = names.findIndex((_, index) => lengthOf(index + 1) > maxPath - maxName);
  return [...names.slice(0, kept), shortName(names.slice(kept).join('/'))];
}

/** Returns the beginning of a name, and a hash that no different name has. */
function shortName(name: string): string {
  const start = name.slice(0, 40).replaceAll(/[^\w-]/g, '_');
  return `${start}%-${createHash('sha256').update(name).digest('hex').slice(0, 32)}`;
}

function escapeFirst(text: string): string {
  return escapeAll(text.charAt(0)) + text.slice(1);
}

function escapeAll(text: string): string {
  return Buffer.from(text).toString('hex').toUpperCase().replaceAll(/../g, '%$&');
}
