import { createHash } from 'node:crypto';
import { mkdir, rename, rm, rmdir } from 'node:fs/promises';
import { join } from 'node:path';
import { partialPath, removePartialFilesAtExit } from '../base/partialFiles';
import { createPrivateFile } from '../base/regularFile';
import { pathFromKey } from '../keyspace/keyPath';
import type { KeyspaceReader } from '../keyspace/keyspaceReader';
import { isEncryptedAtRest } from '../values/atRestLabel';
import { renderInThread } from '../values/textThread';
import { decodeContent } from '../values/unpackValue';
import type { InspectionReadOptions } from './inspect';
import { readPages } from './inspect';

/** The maximum length of a name in bytes is 255 on common file systems. A suffix and a file extension come after it. */
const maxName = 200;
/**
 * The maximum length of a path below the exported folder, in bytes. A whole path can have 1024 on macOS and 4096 on
 * Linux (PATH_MAX), and the folder has a path itself. Keys of Kubernetes have up to about 650.
 */
const maxPath = 700;
/** The maximum size in bytes of a text that is unpacked. Decoding it blocks everything else. */
const maxUnpacked = 2 * 1024 * 1024;
/** Names that differ only in case are the same on Windows and macOS. */
const maxAttempts = 100;

/**
 * Writes each key to a file, in folders as in the path of its document: Kubernetes objects as YAML, other values as
 * they are. Encrypted values are decrypted if possible, and text is unpacked. Only the owner can read the files. Long
 * names and paths end with a hash.
 * @param folder must not exist. It gets its name when it is complete.
 * @returns the number of files.
 * @throws EtcdscopeError as `inspect` does, and the errors of Node.js.
 */
export async function exportFolder(
  reader: KeyspaceReader,
  folder: string,
  options: InspectionReadOptions = {},
): Promise<number> {
  // Fails if the name is taken, or cannot be used.
  await mkdir(folder);
  await rmdir(folder);
  const partial = partialPath(folder);
  const cleanup = await removePartialFilesAtExit([partial]);
  try {
    await mkdir(partial, { mode: 0o700 });
    const files = await writeFiles(reader, partial, options);
    await rename(partial, folder);
    return files;
  } catch (error) {
    await rm(partial, { recursive: true, force: true });
    throw error;
  } finally {
    await cleanup.remove();
  }
}

async function writeFiles(
  reader: KeyspaceReader,
  folder: string,
  { decrypt, onProgress, ...options }: InspectionReadOptions,
): Promise<number> {
  const folders = new Folders(folder);
  let files = 0;
  const pages = readPages(reader, { ...options, takesAnyOrder: false });
  for await (const { keyValues, walked, total, withoutValue, moves } of pages) {
    for (const keyValue of keyValues) {
      const { key, value } = keyValue;
      const plaintext = isEncryptedAtRest(value) ? ((await decrypt?.(keyValue)) ?? value) : value;
      const decoded = decodeContent(key, plaintext, reader.etcdPrefixes, maxUnpacked);
      const isObject = decoded.object !== undefined && decoded.text === undefined;
      const segments = pathFromKey(key).split('/').slice(1);
      const last = segments.pop() ?? '';
      const extension = isObject && !/\.ya?ml$/i.test(last) ? '.yaml' : '';
      const names = shortPath([...segments.map(safeName), extension ? safeName(last) : fileName(last)]);
      const parent = await folders.find(names.slice(0, -1));
      await folders.create(parent, `${names.at(-1)}${extension}`, async path => {
        const content = decoded.text === undefined ? plaintext : decoded.value;
        const text = isObject ? await renderInThread(decoded, 'yaml') : content;
        const file = await createPrivateFile(path);
        await file.writeFile(text).finally(() => file.close());
      });
      files++;
    }
    onProgress?.({ inspected: walked, total, withoutValue, ...(moves > 0 && { hasMoved: true }) });
  }
  return files;
}

/** Creates folders, each with another name if a file has its own: a key can also be the beginning of others. */
class Folders {
  private readonly known = new Map<string, string>();

  constructor(private readonly root: string) {}

  async find(names: readonly string[]): Promise<string> {
    const id = names.join('/');
    const known = names.length === 0 ? this.root : this.known.get(id);
    if (known !== undefined) {
      return known;
    }
    const parent = await this.find(names.slice(0, -1));
    const path = await this.create(parent, names.at(-1) ?? '', async candidate => {
      await mkdir(candidate, { mode: 0o700 });
    });
    this.known.set(id, path);
    return path;
  }

  /**
   * Calls a function with the path of a name, and with others while they exist. No key has such a name, see
   * `pathFromKey`.
   */
  async create(parent: string, name: string, make: (path: string) => Promise<void>): Promise<string> {
    for (let attempt = 0; ; attempt++) {
      const path = join(parent, attempt === 0 ? name : `${name}%${attempt}%`);
      try {
        await make(path);
        return path;
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'EEXIST' || attempt === maxAttempts) {
          throw error;
        }
      }
    }
  }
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
      .replace(projectFile, name => escapedCharacter(name.charAt(0)) + name.slice(1))
      .replace(/(?!^)\.[^.]*$/, extension =>
        textExtension.test(extension) ? extension : escapedCharacter('.') + extension.slice(1),
      ),
  );
}

/**
 * Returns a segment of a path as a name that is allowed on Windows as well. A leading dot is escaped, because
 * configuration in `.git`, `.vscode` or `.envrc` can name commands, and a brace, because Windows opens `name.{…}` as a
 * part of itself.
 */
function safeName(segment: string): string {
  const name = segment
    .replaceAll(/^\.|[<>:"|?*{]|[. ]$/g, escapedCharacter)
    .replace(/^(?=(?:con|prn|aux|nul|com\d|lpt\d)(?:\.|$))/i, '%');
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
  const start = Buffer.from(name).toString('latin1').slice(0, 40);
  return `${start.replaceAll(/[^\w.-]/g, '_')}%${createHash('sha256').update(name).digest('hex')}`;
}

function escapedCharacter(character: string): string {
  return `%${character.charCodeAt(0).toString(16).toUpperCase()}`;
}
