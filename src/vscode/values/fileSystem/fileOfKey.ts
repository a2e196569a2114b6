import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { equalBytes } from '#core/base/bytes';
import { throwUnless } from '#core/base/errors';
import { numberText } from '#report/messageText';
import { type DocumentTarget, targetFromUri } from '../../shared/targets/keyUri';
import type { DocumentStates } from '../documentStates';
import { findOpenDocument, hasEditor } from '../openDocuments';
import type { LoadedDocument } from '../opening/loadedDocument';
import { type BaseRevision, isSameState, modificationTime } from '../saving/baseRevision';

/**
 * Returns the key that a URI refers to; undefined for a path that is not a key, such as a folder, and for the empty
 * key, which etcd does not allow.
 */
export function findTarget(uri: vscode.Uri): DocumentTarget | undefined {
  try {
    const target = targetFromUri(uri);
    return target.key.length === 0 ? undefined : target;
  } catch (error) {
    throwUnless(error, 'key.invalid');
    return undefined;
  }
}

/** Returns true for the document of a key or of one of its entries, false for earlier revisions and other formats. */
export function isCurrentDocument(uri: vscode.Uri): boolean {
  const { revision, format, isExport } = findTarget(uri) ?? {};
  return revision === undefined && format === undefined && !isExport;
}

/**
 * Returns the key of a URI that can be written to.
 * @throws vscode.FileSystemError for a URI with a revision or a format, which is read-only.
 */
export function presentTarget(uri: vscode.Uri): DocumentTarget {
  const target = findTarget(uri);
  if (!target) {
    throw vscode.FileSystemError.FileNotFound(uri);
  }
  if (target.revision !== undefined) {
    throw vscode.FileSystemError.NoPermissions(
      l10n.t('This is the key at revision {0}. Earlier revisions cannot be changed.', numberText(target.revision)),
    );
  }
  if (target.format !== undefined || target.isExport) {
    throw vscode.FileSystemError.NoPermissions(
      l10n.t('This is a read-only view of the key. Open the key itself to change it.'),
    );
  }
  return target;
}

export function statOf(baseRevision: BaseRevision | undefined): vscode.FileStat {
  return {
    type: vscode.FileType.File,
    ctime: Number(baseRevision?.facts?.keyValue?.createRevision ?? 0n),
    mtime: baseRevision ? modificationTime(baseRevision) : 0,
    size: baseRevision?.size ?? 0,
  };
}

/**
 * Returns what a file contains for everything except an editor: the text of a document if it represents the value,
 * otherwise the stored value. A hex dump only describes a value, so a copy of it on a disk would be useless. Hidden
 * values stay hidden, because the reader can be the chat or any extension.
 */
export function fileContentOf({ keyValue, plaintext, rendered }: LoadedDocument): Uint8Array {
  const isRendered = rendered.form !== undefined || (rendered.isFormatted && !rendered.layers);
  const isHidden = rendered.secretValues === 'hidden';
  const isText = !keyValue || isRendered || isHidden || equalBytes(rendered.content, plaintext ?? keyValue.value);
  return isText ? rendered.content : keyValue.value;
}

/**
 * Returns true if an editor is waiting for this text. VS Code does not report who reads a file, but it shows the tab
 * before it reads, and an editor that has the latest text does not read it again.
 */
export function isReadByEditor(uri: vscode.Uri, baseRevision: BaseRevision, bases: DocumentStates): boolean {
  const id = uri.toString();
  const base = bases.baseOf(id);
  // Revert File and a comparison read the key for a document with unsaved changes.
  const isShown = findOpenDocument(id)?.isDirty === false && base !== undefined && isSameState(base, baseRevision);
  return hasEditor(id) && !(isShown && base.digest === baseRevision.digest);
}
