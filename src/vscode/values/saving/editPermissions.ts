import { LRUCache } from 'lru-cache';
import type * as vscode from 'vscode';
import { DisposableOwner } from '#core/base/disposable';
import { Emitter } from '#core/base/emitter';
import type { Connections } from '../../shared/connections/connection';
import { isCurrentDocument } from '../fileSystem/fileOfKey';
import { findOpenDocument } from '../openDocuments';
import type { RenderedValue } from '../opening/loadedDocument';
import { isWritePermitted } from './missingPermission';

type EditFacts = Pick<RenderedValue, 'isEditable' | 'protection'>;

/** Maximum number of documents. The editor of one that is evicted becomes read-only when it is reloaded. */
const maxAllowed = 100;

/**
 * Decides which documents the user can edit in VS Code.
 *
 * VS Code backs up the unsaved changes of every writable document, and an extension cannot prevent that for its scheme.
 * This would write decrypted values to the user's profile, so their documents are read-only until the user chooses to
 * edit them.
 */
export class EditPermissions extends DisposableOwner {
  private readonly allowed = new LRUCache<string, true>({ max: maxAllowed });
  private readonly changes = this.disposables.add(new Emitter<void>());

  readonly onDidChange = this.changes.event;

  constructor(private readonly connections: Pick<Connections, 'find'>) {
    super();
  }

  isWritable(uri: vscode.Uri, facts: EditFacts): boolean {
    // Unsaved changes must stay editable after a save was refused.
    const isPermitted = isWritePermitted(this.connections, uri) || findOpenDocument(uri.toString())?.isDirty === true;
    return isPermitted && this.isSavable(uri, facts) && !this.isHeldBack(uri, facts);
  }

  /** Returns true for a decrypted value that could be saved, but that the user has not chosen to edit. */
  needsPermission(uri: vscode.Uri, facts: EditFacts): boolean {
    return isWritePermitted(this.connections, uri) && this.isSavable(uri, facts) && this.isHeldBack(uri, facts);
  }

  /** Lets the user edit a decrypted value until its last editor is closed. */
  allow(uri: vscode.Uri): void {
    this.allowed.set(uri.toString(), true);
    this.changes.fire();
  }

  forget(uri: vscode.Uri): void {
    this.allowed.delete(uri.toString());
  }

  private isSavable(uri: vscode.Uri, { isEditable }: EditFacts): boolean {
    const connection = this.connections.find(uri.authority);
    const isReadOnly =
      connection?.configuration.readOnly === true ||
      (connection?.source !== undefined && (connection.source.store?.isReadOnly ?? true));
    return isEditable && isCurrentDocument(uri) && !isReadOnly;
  }

  private isHeldBack(uri: vscode.Uri, { protection }: EditFacts): boolean {
    const id = uri.toString();
    // Unsaved changes that VS Code restored from a backup must be saved or reverted, otherwise the backup remains.
    return protection?.kind === 'opened' && !this.allowed.has(id) && !findOpenDocument(id)?.isDirty;
  }
}
