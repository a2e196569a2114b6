import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { DisposableOwner } from '../../../core/base/disposable';
import { documentName } from '../../shared/dialogs/inertText';

/** The scheme of the read-only documents with the answers of the members. */
const statusScheme = 'etcd-status';

/** Read-only documents, one per connection. Showing a document again replaces its text. */
export class StatusDocuments extends DisposableOwner {
  private readonly changes = this.disposables.add(new vscode.EventEmitter<vscode.Uri>());
  private readonly texts = new Map<string, string>();

  constructor() {
    super();
    this.disposables.addAll(
      vscode.workspace.registerTextDocumentContentProvider(statusScheme, {
        onDidChange: this.changes.event,
        provideTextDocumentContent: uri => this.texts.get(uri.authority),
      }),
      vscode.workspace.onDidCloseTextDocument(({ uri }) => {
        if (uri.scheme === statusScheme) {
          this.texts.delete(uri.authority);
        }
      }),
    );
  }

  async show(connectionId: string, name: string, text: string): Promise<void> {
    const path = `/${l10n.t('{0} status', documentName(name))}.json`;
    const uri = vscode.Uri.from({ scheme: statusScheme, authority: connectionId, path });
    this.texts.set(connectionId, text);
    this.changes.fire(uri);
    await vscode.window.showTextDocument(uri, { preview: true });
  }
}
