/** Changes the files of a folder of keys. No file changes before all new ones are complete. */

import { mkdir, rename, rm, rmdir, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { bytesFromText, latin1FromBytes } from '../base/bytes';
import { EtcdscopeError } from '../base/errors';
import { partialPath, removePartialFilesAtExit } from '../base/partialFiles';
import { canAccess, createPrivateFile } from '../base/regularFile';
import { storedFormats } from '../base/storedFormats';
import { keyText } from '../keyspace/keyText';
import { isCommitted, listCommitted } from './gitFiles';
import { FreePaths, nameOfPath, pathOfName } from './internal/fileNames';
import {
  isKeyFolder,
  type KeyFile,
  type KeyFolder,
  listFolder,
  type Marker,
  openKeyFolder,
  readKeyFile,
} from './keyFolder';
import { markerName } from './ownFiles';

const attributes = '# These files are values of etcd, so git must not change their line endings.\n* -text\n';

/**
 * Returns the folder that an export writes to. One that is missing or has no files becomes a folder of the prefix.
 * @throws EtcdscopeError `folder.invalid`, `file.unreadable`.
 */
export async function openForExport(path: string, prefix: Uint8Array): Promise<KeyFolder> {
  if (await isKeyFolder(path)) {
    return openKeyFolder(path);
  }
  const { paths = [], subfolders = [] } = (await exists(path)) ? await listFolder(path) : {};
  if (paths.length > 0) {
    throw new EtcdscopeError('folder.invalid', { reason: 'otherFiles', path });
  }
  return { path, marker: { prefix: keyText(prefix) }, prefix, files: new Map(), subfolders };
}

export class FolderWriter {
  /** The files as they will be. */
  readonly files: Map<string, KeyFile>;
  readonly written: KeyFile[] = [];
  readonly removed: KeyFile[] = [];
  private readonly free: FreePaths;
  private readonly stagedFolders = new Set<string>();

  /** @param staging Where the new files are until they are complete. Undefined to write nothing. */
  private constructor(
    private readonly folder: KeyFolder,
    private readonly staging: string | undefined,
  ) {
    this.files = new Map(folder.files);
    this.free = new FreePaths(
      Array.from(folder.files.values(), ({ path }) => path),
      folder.subfolders,
    );
  }

  /**
   * Calls a function that changes files, and then makes these changes. Only the owner can read the files.
   * @param change Returns the fields of the marker that change.
   * @throws EtcdscopeError `folder.uncommitted`, and the errors of Node.js.
   */
  static async run(
    folder: KeyFolder,
    { isDryRun = false }: { readonly isDryRun?: boolean | undefined },
    change: (writer: FolderWriter) => Promise<Partial<Marker>>,
  ): Promise<FolderWriter> {
    if (isDryRun) {
      const writer = new FolderWriter(folder, undefined);
      await change(writer);
      await writer.requireCommitted();
      return writer;
    }
    const isNew = !(await exists(folder.path));
    const staging = partialPath(isNew ? folder.path : join(folder.path, '.export'));
    const cleanup = await removePartialFilesAtExit([staging]);
    try {
      await mkdir(staging, { recursive: true, mode: 0o700 });
      const writer = new FolderWriter(folder, staging);
      const ownFiles = await writer.stageOwnFiles(await change(writer));
      await writer.requireCommitted();
      if (isNew) {
        await rename(staging, folder.path);
      } else {
        await writer.moveFiles(staging, ownFiles);
      }
      return writer;
    } finally {
      await rm(staging, { recursive: true, force: true });
      await cleanup.remove();
    }
  }

  /** Gives a key a new content. */
  async write(name: Uint8Array, content: Uint8Array, isVerbatim: boolean): Promise<void> {
    const path = this.files.get(latin1FromBytes(name))?.path ?? this.free.take(pathOfName(name, this.isWholeKey));
    const file = { name, path, isVerbatim };
    this.keep(file);
    this.written.push(file);
    await this.stage(path, content);
  }

  /** Changes only what the marker says about a file. */
  keep(file: KeyFile): void {
    this.files.set(latin1FromBytes(file.name), file);
  }

  remove(file: KeyFile): void {
    this.files.delete(latin1FromBytes(file.name));
    this.removed.push(file);
  }

  private get isWholeKey(): boolean {
    return this.folder.prefix.length === 0;
  }

  private async stage(path: string, content: Uint8Array): Promise<void> {
    if (this.staging === undefined) {
      return;
    }
    const target = join(this.staging, path);
    if (!this.stagedFolders.has(dirname(target))) {
      await mkdir(dirname(target), { recursive: true, mode: 0o700 });
      this.stagedFolders.add(dirname(target));
    }
    const file = await createPrivateFile(target);
    await file.writeFile(content).finally(() => file.close());
  }

  /** Returns the paths of those that change. */
  private async stageOwnFiles(changed: Partial<Marker>): Promise<readonly string[]> {
    const { path, marker: before } = this.folder;
    const files = [...this.files.values()].sort((a, b) => (a.path < b.path ? -1 : 1));
    const long = files.filter(file => !nameOfPath(file.path, this.isWholeKey));
    const verbatim = files.filter(({ isVerbatim }) => isVerbatim).map(file => file.path.normalize('NFC'));
    const marker = {
      version: storedFormats.keyFolder.version,
      ...before,
      ...changed,
      names: long.length > 0 ? Object.fromEntries(long.map(file => [file.path, keyText(file.name)])) : undefined,
      verbatim: verbatim.length > 0 ? verbatim : undefined,
    };
    const contents = new Map<string, string>();
    if (JSON.stringify(marker) !== JSON.stringify(before)) {
      contents.set(markerName, `${JSON.stringify(marker, undefined, 2)}\n`);
    }
    if (!(await canAccess(join(path, '.gitattributes')))) {
      contents.set('.gitattributes', attributes);
    }
    for (const [name, content] of contents) {
      await this.stage(name, bytesFromText(content));
    }
    return [...contents.keys()];
  }

  /** What git has not committed can be the only copy of somebody's work. */
  private async requireCommitted(): Promise<void> {
    const { folder } = this;
    const lost = [...this.written, ...this.removed].filter(({ name }) => folder.files.has(latin1FromBytes(name)));
    const committed = lost.length > 0 ? await listCommitted(folder.path) : undefined;
    const uncommitted: string[] = [];
    for (const file of lost) {
      if (!isCommitted(committed, file.path, await readKeyFile(folder, file))) {
        uncommitted.push(file.path);
      }
    }
    if (uncommitted.length > 0) {
      const facts = { path: folder.path, names: uncommitted.slice(0, 5).join(', '), count: uncommitted.length };
      throw new EtcdscopeError('folder.uncommitted', { ...facts, reason: committed ? undefined : 'noCommit' });
    }
  }

  private async moveFiles(staging: string, ownFiles: readonly string[]): Promise<void> {
    const root = this.folder.path;
    for (const { path } of this.removed) {
      await rm(join(root, path));
    }
    for (const path of [...ownFiles, ...this.written.map(file => file.path)]) {
      await mkdir(dirname(join(root, path)), { recursive: true, mode: 0o700 });
      await rename(join(staging, path), join(root, path));
    }
    for (const path of this.removed.length > 0 ? this.folder.subfolders.toReversed() : []) {
      // This fails for each folder that still has a file.
      await rmdir(join(root, path)).catch(() => undefined);
    }
  }
}

async function exists(path: string): Promise<boolean> {
  return (await stat(path).catch(() => undefined)) !== undefined;
}
