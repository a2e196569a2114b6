import { randomBytes } from 'node:crypto';
import * as vscode from 'vscode';
import { isRecord } from '#core/base/collections';
import { DisposableOwner } from '#core/base/disposable';
import { hasPlaceholder } from '#core/kubernetes/placeholders';
import { containsSecret } from '#core/kubernetes/secretText';
import type { Memory } from '../../shared/services';
import { revealedValues } from '../../shared/values/revealedValues';
import type { DocumentStates } from '../documentStates';
import { isKeyDocument, onDidCloseEditors, openDocuments } from '../openDocuments';

const memoryKey = 'hiddenEdits';
const version = 1;

/**
 * Follows the unsaved texts with placeholders. VS Code restores them in the next window, which needs the same key to
 * fill them in. The key is stored only while there are such texts, because it permits testing a guess against a
 * placeholder.
 */
export class HiddenEdits extends DisposableOwner {
  /** See `createPlaceholder`. */
  readonly placeholderKey: Uint8Array;
  private readonly uris: Set<string>;
  /** The fields of a later version. */
  private readonly others: object;

  constructor(
    private readonly memory: Memory,
    private readonly bases: Pick<DocumentStates, 'baseOf'>,
  ) {
    super();
    const saved = memory.get<unknown>(memoryKey);
    const { key, uris, ...others } = isRecord(saved) ? saved : {};
    const isKey = typeof key === 'string' && /^[\da-f]{64}$/.test(key);
    this.placeholderKey = new Uint8Array(isKey ? Buffer.from(key, 'hex') : randomBytes(32));
    this.uris = new Set(Array.isArray(uris) ? uris.map(String) : []);
    this.others = others;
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
    const saved = {
      version,
      ...this.others,
      key: Buffer.from(this.placeholderKey).toString('hex'),
      uris: [...this.uris],
    };
    // If this fails, a save in the next window refuses the placeholders.
    this.memory.update(memoryKey, this.uris.size > 0 ? saved : undefined).then(undefined, () => undefined);
  }
}
