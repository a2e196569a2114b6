import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { DisposableOwner } from '#core/base/disposable';
import { isKeyDocument } from '../openDocuments';

/**
 * Detects saves that the user did not start, so that they are not written to a cluster. A workspace can turn on Auto
 * Save, and unfinished text would then be live while the user is still typing.
 */
export class AutomaticSaves extends DisposableOwner {
  /** By URI of a document that VS Code is about to write. */
  private readonly reasons = new Map<string, vscode.TextDocumentSaveReason>();
  /**
   * Documents whose automatic save failed. Until they are saved or reverted, VS Code writes them only if the user saves
   * them (microsoft/vscode, textFileEditorModel.ts), so it also reports the failure only once.
   */
  private readonly refused = new Set<string>();

  constructor() {
    super();
    this.disposables.addAll(
      vscode.workspace.onWillSaveTextDocument(({ document, reason }) => {
        if (isKeyDocument(document)) {
          this.reasons.set(document.uri.toString(), reason);
        }
      }),
      vscode.workspace.onDidChangeTextDocument(({ document }) => {
        if (!document.isDirty) {
          this.refused.delete(document.uri.toString());
        }
      }),
      vscode.workspace.onDidCloseTextDocument(({ uri }) => {
        this.reasons.delete(uri.toString());
        this.refused.delete(uri.toString());
      }),
    );
  }

  /** @throws vscode.FileSystemError if the document is being written without the user having saved it. */
  refuse(document: vscode.TextDocument): void {
    const id = document.uri.toString();
    const reason = this.reasons.get(id);
    this.reasons.delete(id);
    // VS Code gives no reason when it saves while the window opens or closes, and for "Save without Formatting".
    const isAutomatic =
      reason === undefined
        ? document.isDirty && !this.refused.has(id) && hasAutoSave(document)
        : reason !== vscode.TextDocumentSaveReason.Manual;
    if (isAutomatic) {
      this.refused.add(id);
      throw vscode.FileSystemError.Unavailable(
        reason === undefined
          ? l10n.t(
              'Nothing was written: VS Code did not report whether you or Auto Save started this save. Save again.',
            )
          : l10n.t('Auto Save never writes to etcd. To write your changes, save the document.'),
      );
    }
  }
}

export function hasAutoSave(document: Pick<vscode.TextDocument, 'uri' | 'languageId'>): boolean {
  return vscode.workspace.getConfiguration('files', document).get('autoSave') !== 'off';
}
