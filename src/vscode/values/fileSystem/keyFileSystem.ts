import * as l10n from '@vscode/l10n';
import { LRUCache } from 'lru-cache';
import * as vscode from 'vscode';
import { errorAbout } from '#capabilities/errorAbout';
import { DisposableOwner } from '#core/base/disposable';
import { hasCode, isOutage, throwUnless } from '#core/base/errors';
import { isEditError } from '#core/formats/editError';
import type { Services } from '../../shared/services';
import { findOpenDocument, hasEditor, isOpenAsNotebook } from '../openDocuments';
import { digestOfText, toBaseRevision } from '../saving/baseRevision';
import { fileContentOf, findTarget, isReadByEditor, statOf } from './fileOfKey';
import { fileReader, offerToConnect, requireConsent, waitForConnection } from './fileReader';
import { explainUnreadable, fileSystemError } from './fileSystemError';
import type { KeyFileSystemParts } from './fileSystemParts';
import { FileWriter, type StoredText, type WriteOptions } from './fileWriter';
import { isDirectory, readDirectory } from './keyDirectory';
import type { LoadedFileSystem } from './lazyFileSystem';

/** Maximum number of files to remember that could not be read. */
const maxUnavailable = 100;
/**
 * The modification time with which VS Code leaves a save to the write. Even that of the base can be newer than the one
 * that VS Code knows, if the key was written between the stat and the read of a reload.
 */
const neverNewer = 0;

/**
 * Provides every key as a file with the scheme `etcd:`. Modification times are derived from `mod_revision`, never from
 * a clock, so that VS Code detects newer content exactly. DocumentStates and DocumentSaver handle the conflicts that VS
 * Code cannot detect.
 */
export class KeyFileSystem extends DisposableOwner implements LoadedFileSystem {
  private readonly writer: FileWriter;
  private readonly unavailable = new LRUCache<string, true>({ max: maxUnavailable });
  /** The URIs of the files or folders that the user is creating. VS Code does not report which of the two they are. */
  private requestedFiles = new Set<string>();

  constructor(
    private readonly services: Services,
    private readonly parts: KeyFileSystemParts,
  ) {
    super();
    this.writer = new FileWriter(services, parts, uri => this.reload([{ uri }]));
    this.disposables.addAll(
      this.writer,
      vscode.workspace.onWillCreateFiles(({ files }) => {
        this.requestedFiles = new Set(files.map(uri => uri.toString()));
      }),
    );
  }

  /** Returns true once for a file that could not be read because its cluster was not available. */
  takeUnavailable(uri: vscode.Uri): boolean {
    return this.unavailable.delete(uri.toString());
  }

  /** Notifies VS Code of changes, so that it reloads documents without unsaved changes. */
  fireChanges(changes: readonly vscode.FileChangeEvent[]): void {
    for (const { uri } of changes) {
      this.parts.reads.forget(uri.toString());
    }
    if (changes.length > 0) {
      this.parts.changes.fireChanges([...changes]);
    }
  }

  /** Reports files as changed, see {@link fireChanges}. */
  reload(files: readonly { readonly uri: vscode.Uri }[]): void {
    this.fireChanges(files.map(({ uri }) => ({ type: vscode.FileChangeType.Changed, uri })));
  }

  /** See {@link FileWriter.markSaved}. */
  markSaved(document: vscode.TextDocument, text: StoredText): Promise<void> {
    return this.writer.markSaved(document, text);
  }

  stat(uri: vscode.Uri): Promise<vscode.FileStat> {
    return this.answer(uri, async () => {
      const stat = this.writer.takeStatAfterSave(uri) ?? (await this.statOfKey(uri).catch(ignoreRefusal));
      if (stat) {
        return stat;
      }
      const isFolder = await isDirectory(() => fileReader(this.services.connections, uri), uri.path);
      if (!isFolder) {
        throw vscode.FileSystemError.FileNotFound(uri);
      }
      return { type: vscode.FileType.Directory, ctime: 0, mtime: 0, size: 0 };
    });
  }

  readFile(uri: vscode.Uri): Promise<Uint8Array> {
    const read = async () => {
      const id = uri.toString();
      if (isOpenAsNotebook(id)) {
        // The settings of a workspace can choose this editor for any key. It runs the scripts in a value at once.
        throw vscode.FileSystemError.NoPermissions(
          l10n.t(
            'Keys do not open as notebooks, because these can run scripts. Close this tab, and open the key with the text editor.',
          ),
        );
      }
      const document = findTarget(uri) && (await this.parts.reads.forContent(id));
      if (!document) {
        throw vscode.FileSystemError.FileNotFound(uri);
      }
      const { bases } = this.parts;
      const baseRevision = toBaseRevision(document);
      bases.wasRead(id, baseRevision);
      if ((uri.query === '' || uri.query === 'export') && !isReadByEditor(uri, baseRevision, bases)) {
        return fileContentOf(document);
      }
      const open = findOpenDocument(id);
      if (open && !open.isDirty) {
        // If the text is unchanged, the editor does not change either, and VS Code fires no event.
        bases.documentIsClean(id, digestOfText(open.getText()));
      }
      return document.rendered.content;
    };
    return this.answer(uri, read, (failure, error) => {
      if (isOutage(error)) {
        this.unavailable.set(uri.toString(), true);
      }
      void explainUnreadable(this.services.connections, uri, failure);
    });
  }

  writeFile(uri: vscode.Uri, content: Uint8Array, options: WriteOptions): Promise<void> {
    this.requestedFiles.delete(uri.toString());
    return this.answer(uri, () => this.writer.write(uri, content, options));
  }

  readDirectory(uri: vscode.Uri): Promise<[string, vscode.FileType][]> {
    return this.answer(uri, async () => {
      const entries = await readDirectory(await fileReader(this.services.connections, uri), uri.path);
      if (!entries) {
        throw vscode.FileSystemError.FileNotFound(uri);
      }
      return entries.map(({ name, isFile }) => [name, isFile ? vscode.FileType.File : vscode.FileType.Directory]);
    });
  }

  delete(): never {
    throw refusedOperation();
  }

  rename(): never {
    throw refusedOperation();
  }

  copy(): never {
    throw refusedOperation();
  }

  /**
   * Refuses a folder that the user asks for. VS Code also creates the missing parents of a file before it saves it.
   * That succeeds without a write, because etcd has no folders.
   */
  createDirectory(uri: vscode.Uri): void {
    if (this.requestedFiles.delete(uri.toString())) {
      throw refusedOperation();
    }
  }

  private async statOfKey(uri: vscode.Uri): Promise<vscode.FileStat | undefined> {
    const id = uri.toString();
    const { bases, reads } = this.parts;
    if (bases.takeStatOfSave(id)) {
      return { ...statOf(bases.baseOf(id)), mtime: neverNewer };
    }
    const document = findTarget(uri) && (await reads.forStat(id));
    return (
      document && {
        ...statOf(toBaseRevision(document)),
        // Not every save is announced, and other extensions can use up the stats of one that is.
        ...(findOpenDocument(id)?.isDirty && { mtime: neverNewer }),
        ...(!this.parts.permissions.isWritable(uri, document.rendered) && {
          permissions: vscode.FilePermission.Readonly,
        }),
      }
    );
  }

  /** @param didFail Receives the error for VS Code and the original one. Not called if the user cancelled. */
  private async answer<T>(
    uri: vscode.Uri,
    task: () => Promise<T>,
    didFail?: (failure: vscode.FileSystemError, error: unknown) => void,
  ): Promise<T> {
    const document = findOpenDocument(uri.toString());
    const isSave = this.parts.bases.isBeingSaved(uri.toString());
    if (!vscode.workspace.isTrusted && !document) {
      await waitForConnection(this.services.connections, uri);
    } else if (!vscode.workspace.isTrusted && document?.isDirty && hasEditor(uri.toString())) {
      // Closing a tab with unsaved text reads the key, so this ends with the message.
      const offer = offerToConnect(this.services.connections, uri.authority);
      // A save that waits would write its text much later, when the user connects for a different reason.
      if (!isSave) {
        await offer;
      }
    }
    requireConsent(this.services.connections, uri, isSave);
    try {
      return await task();
    } catch (error) {
      if (!(error instanceof vscode.FileSystemError) && !hasCode(error, 'cancelled', 'key.conflict', 'edit.invalid')) {
        this.services.log.error(uri.path, error);
      }
      if (hasCode(error, 'auth.permissionDenied') && error.facts.access === 'write') {
        const writable = this.services.connections.find(uri.authority)?.source?.writable;
        await writable?.readAgain().catch(() => undefined);
      }
      const target = findTarget(uri);
      const isComplete = !target || isEditError(error);
      const failure = fileSystemError(isComplete ? error : errorAbout(error, target), uri, this.services.connections);
      if (!hasCode(error, 'cancelled')) {
        didFail?.(failure, error);
      }
      throw failure;
    }
  }
}

function refusedOperation(): vscode.FileSystemError {
  return vscode.FileSystemError.NoPermissions(
    l10n.t(
      'The Explorer only opens and saves keys: in the etcd view, use New Key, Rename or Move, Duplicate, Delete Key or Delete Prefix.',
    ),
  );
}

/**
 * Ignores a missing permission. A user can have permissions for the keys in a folder, but not for the key with the name
 * of the folder.
 */
function ignoreRefusal(error: unknown): undefined {
  throwUnless(error, 'auth.permissionDenied');
}
