import { LRUCache } from 'lru-cache';
import * as vscode from 'vscode';
import type { Disposable } from '../../../core/base/disposable';
import type { KeyValue } from '../../../core/base/keyValue';
import { digestOfContent, type KeyState } from '../saving/baseRevision';

/** Maximum number of folders. One that is evicted disappears from the Explorer. */
const maxFolders = 200;

/**
 * Folders that were created and do not contain keys yet. etcd has no folders: a prefix exists only while there are keys with it.
 * But programs create a folder before they write a file to it, and users expect to see it in the Explorer. So this window
 * remembers it.
 */
export class EmptyFolders {
  private readonly uris = new LRUCache<string, vscode.Uri>({ max: maxFolders });

  has(uri: vscode.Uri): boolean {
    return this.uris.has(uri.toString());
  }

  add(uri: vscode.Uri): void {
    this.uris.set(uri.toString(), uri);
  }

  /** Forgets the folders above a key that was written, because they exist in etcd now. */
  didWrite(file: vscode.Uri): void {
    this.forget(folder => isBelow(file, folder));
  }

  /** Forgets a folder that was deleted, and its subfolders. */
  delete(deleted: vscode.Uri): void {
    this.forget(folder => folder.toString() === deleted.toString() || isBelow(folder, deleted));
  }

  /** Returns the names of the remembered folders directly below a folder. */
  namesIn(folder: vscode.Uri): readonly string[] {
    return [...this.uris.values()]
      .filter(uri => isBelow(uri, folder))
      .map(({ path }) => path.slice(folder.path.replace(/\/$/, '').length + 1))
      .filter(name => !name.includes('/'));
  }

  private forget(isMeant: (folder: vscode.Uri) => boolean): void {
    for (const [id, folder] of [...this.uris]) {
      if (isMeant(folder)) {
        this.uris.delete(id);
      }
    }
  }
}

function isBelow({ authority, path }: vscode.Uri, folder: vscode.Uri): boolean {
  return authority === folder.authority && path.startsWith(folder.path.endsWith('/') ? folder.path : `${folder.path}/`);
}

/** Maximum number of files. VS Code deletes each file immediately after it has copied it. */
const maxFiles = 1000;

/**
 * Remembers which state of a key was copied. To move a file to a different file system, VS Code reads it, writes the copy and
 * deletes the original. A different client can write a newer value in between.
 */
export class CopiedFiles implements Disposable {
  /** By URI. */
  private readonly states = new LRUCache<string, KeyState>({ max: maxFiles });
  /** Files that the user is moving and that have not been read since. */
  private moving = new Set<string>();
  private readonly listener = vscode.workspace.onWillRenameFiles(({ files }) => {
    this.moving = new Set(files.map(({ oldUri }) => oldUri.toString()));
  });

  dispose(): void {
    this.listener.dispose();
  }

  /** @param isByEditor Only a guess while the file is open, so a read for a move always counts. */
  wasRead(uri: vscode.Uri, { revision, generation, valueDigest }: KeyState, isByEditor: boolean): void {
    const id = uri.toString();
    if (isByEditor && !this.moving.has(id)) {
      return;
    }
    this.moving.delete(id);
    this.states.set(id, { revision, generation, valueDigest });
  }

  /** Returns the state that was copied last; undefined if unknown. */
  find(uri: vscode.Uri): KeyState | undefined {
    return this.states.get(uri.toString());
  }
}

/** Maximum number of deletions. An older deletion is undone with the text that VS Code kept. */
const maxDeleted = 1000;

/** Maximum size of all values together, in bytes. Beyond it, the oldest values are dropped, and undoing their deletion fails. */
const maxBytes = 64 * 1024 * 1024;

export interface DeletedKey {
  /** Absent if it was dropped to limit the memory. */
  readonly keyValue: KeyValue | undefined;
  /** The generation of the connection, see `Connection.generation`. */
  readonly generation: number | undefined;
}

interface Deletion extends DeletedKey {
  keyValue: KeyValue | undefined;
  /** Digests of all texts that VS Code may have kept of the file. */
  readonly digests: ReadonlySet<string>;
}

/**
 * Files that the user deleted. VS Code undoes a deletion by writing the text that it read before, which is not always what was
 * stored. So this window remembers the stored values, in memory only.
 */
export class DeletedFiles implements Disposable {
  /** By URI, oldest first. */
  private readonly deletions = new LRUCache<string, Deletion>({ max: maxDeleted });
  /** The URIs of the latest request to delete files. */
  private requested: ReadonlySet<string> = new Set();
  private readonly listener = vscode.workspace.onWillDeleteFiles(({ files }) => {
    this.requested = new Set(files.map(uri => uri.toString()));
  });

  dispose(): void {
    this.listener.dispose();
  }

  /** Returns true if the user deletes this file. VS Code also deletes a file after moving it to a different file system. */
  isRequested(uri: vscode.Uri): boolean {
    return this.requested.has(uri.toString());
  }

  /** Ends an earlier request to delete the file: VS Code reads a file before it moves it. */
  wasRead(uri: vscode.Uri): void {
    if (this.isRequested(uri)) {
      this.requested = new Set();
    }
  }

  /** @param digests Digests of the texts that VS Code has read, see {@link digestOfContent}. */
  add(uri: vscode.Uri, keyValue: KeyValue, generation: number | undefined, digests: readonly string[]): void {
    this.deletions.set(uri.toString(), {
      keyValue,
      generation,
      digests: new Set([...digests, digestOfContent(keyValue.value)]),
    });
    let bytes = 0;
    for (const deletion of this.deletions.values()) {
      bytes += deletion.keyValue?.value.length ?? 0;
      if (bytes > maxBytes) {
        deletion.keyValue = undefined;
      }
    }
  }

  /** Returns the deletion that VS Code undoes by writing this text; undefined if the text is new. */
  find(uri: vscode.Uri, content: Uint8Array): DeletedKey | undefined {
    const deletion = this.deletions.get(uri.toString());
    return deletion?.digests.has(digestOfContent(content)) ? deletion : undefined;
  }

  forget(uri: vscode.Uri): void {
    this.deletions.delete(uri.toString());
  }
}
