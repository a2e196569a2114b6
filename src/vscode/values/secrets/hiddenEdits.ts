import { randomBytes } from 'node:crypto';
import * as vscode from 'vscode';
import { DisposableOwner } from '#core/base/disposable';
import { anyText, count, list, optional, record, type ShapeType } from '#core/base/shape';
import { storedFormats } from '#core/base/storedFormats';
import { hasPlaceholder } from '#core/kubernetes/placeholders';
import { containsSecret } from '#core/secrets/secretText';
import type { EditorStorage, Stored } from '../../shared/editorStorage';
import { revealedValues } from '../../shared/values/revealedValues';
import type { DocumentStates } from '../documentStates';
import { isKeyDocument, onDidCloseEditors, openDocuments } from '../openDocuments';

const storedEdits = record({
  version: optional(count),
  key: optional((value): value is string => anyText(value) && /^[\da-f]{64}$/.test(value)),
  uris: optional(list(anyText, Number.POSITIVE_INFINITY)),
});

/**
 * Follows the unsaved texts with placeholders. VS Code restores them in the next window, which needs the same key to
 * fill them in. The key is stored only while there are such texts, because it permits testing a guess against a
 * placeholder.
 */
export class HiddenEdits extends DisposableOwner {
  /** See `createPlaceholder`. */
  readonly placeholderKey: Uint8Array;
  private readonly uris: Set<string>;
  private readonly stored: Stored<ShapeType<typeof storedEdits> | undefined>;

  constructor(
    storage: EditorStorage,
    private readonly bases: Pick<DocumentStates, 'baseOf'>,
  ) {
    super();
    this.stored = storage.value('hiddenEdits', storedEdits);
    const { key, uris } = this.stored.read() ?? {};
    this.placeholderKey = new Uint8Array(key ? Buffer.from(key, 'hex') : randomBytes(32));
    this.uris = new Set(uris);
    this.disposables.addAll(
      vscode.workspace.onDidOpenTextDocument(document => this.follow(document)),
      vscode.workspace.onDidChangeTextDocument(({ document }) => this.follow(document)),
      onDidCloseEditors(uri => this.remember(uri.toString(), false)),
    );
    for (const document of openDocuments()) {
      this.follow(document);
    }
  }

  private follow(document: vscode.TextDocument): void {
    if (!isKeyDocument(document)) {
      return;
    }
    const id = document.uri.toString();
    const base = this.bases.baseOf(id);
    if (!document.isDirty) {
      // Without a base, it can be a restored text that VS Code has not yet marked as unsaved.
      this.remember(id, !base && this.uris.has(id));
    } else if (base ? base.facts?.secretValues === 'hidden' : this.uris.has(id) || hasPlaceholder(document.getText())) {
      this.remember(id, true);
    } else if (!base || containsSecret(document.getText(), 'manifestValues')) {
      // The editor already has the values: an earlier window has revealed them, or the user has typed them.
      revealedValues.set(document.uri, true);
    }
  }

  private remember(uri: string, isEdited: boolean): void {
    if (isEdited === this.uris.has(uri)) {
      return;
    }
    if (isEdited) {
      this.uris.add(uri);
    } else {
      this.uris.delete(uri);
    }
    const { version } = storedFormats.hiddenEdits;
    const saved = { version, key: Buffer.from(this.placeholderKey).toString('hex'), uris: [...this.uris] };
    // If this fails, a save in the next window refuses the placeholders.
    this.stored.write(this.uris.size > 0 ? saved : {}).then(undefined, () => undefined);
  }
}
