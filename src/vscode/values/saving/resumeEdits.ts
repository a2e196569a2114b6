import * as vscode from 'vscode';
import { DisposableOwner } from '#core/base/disposable';
import { describeAddress } from '#core/connections/connectionConfiguration';
import type { Services } from '../../shared/services';
import { pendingKeys } from '../../shared/values/pendingKeys';
import type { DocumentStates } from '../documentStates';
import { followDocuments, hasEditor, isKeyDocument, onDidCloseEditors, openDocuments } from '../openDocuments';
import type { DocumentSources } from '../opening/loadDocument';
import type { BaseRevision } from './baseRevision';
import { restoreBase } from './restoreBase';
import { type SavedBase, type SavedBases, toSavedBase } from './savedBases';

/**
 * VS Code restores unsaved text after a reload, but not the state of the key that it is based on. This keeps the
 * revision of that state, and reads the state from the cluster again, so that a save merges or asks as it would have
 * before the reload.
 */
export class ResumedEdits extends DisposableOwner {
  /**
   * The mark of a cluster is taken when a base is first seen, because the cluster can be disconnected when the user
   * begins to type.
   */
  private readonly descriptions = new WeakMap<BaseRevision, SavedBase | undefined>();
  /** Documents whose saved base is no longer that of an earlier window. */
  private readonly settled = new WeakSet<vscode.TextDocument>();
  /** Documents that are not resumed again before a cluster connects, or the user saves. */
  private tried = new WeakSet<vscode.TextDocument>();

  constructor(
    private readonly sources: DocumentSources & Pick<Services, 'log'>,
    private readonly bases: DocumentStates,
    private readonly saved: SavedBases,
  ) {
    super();
    for (const uri of saved.listNewKeys()) {
      // Otherwise, VS Code marks the file as deleted.
      pendingKeys.set(uri, '');
    }
    this.disposables.addAll(
      followDocuments(bases, document => this.follow(document)),
      vscode.workspace.onDidChangeTextDocument(({ document }) => this.follow(document)),
      sources.connections.onDidChangeState(({ state }) => {
        if (state.kind === 'connected') {
          this.tryAgain();
        }
      }),
      onDidCloseEditors(uri => saved.set(uri.toString(), undefined)),
    );
  }

  /** Returns the base of a restored text; undefined if it is unknown, or cannot be read now. Never rejects. */
  async resume(document: vscode.TextDocument): Promise<BaseRevision | undefined> {
    const { uri } = document;
    const id = uri.toString();
    // The file system decides whether to connect. The text that it reads also gives the document its language.
    await vscode.workspace.fs.readFile(uri).then(undefined, () => undefined);
    const saved = this.saved.get(id);
    if (
      saved &&
      !this.settled.has(document) &&
      this.sources.connections.find(uri.authority)?.state.kind === 'connected'
    ) {
      await this.restore(document, saved).catch(error => this.sources.log.error('Reading the base of a text', error));
    }
    return this.bases.baseOf(id);
  }

  private async restore(document: vscode.TextDocument, saved: SavedBase): Promise<void> {
    const id = document.uri.toString();
    const restored = await restoreBase(document.uri, saved, this.sources);
    if (this.settled.has(document)) {
      // A different attempt was faster, or the user has saved or reverted the text.
      return;
    }
    this.settled.add(document);
    if (restored) {
      this.descriptions.set(restored.base, saved);
      this.bases.returnTo(id, restored.base);
      this.bases.setExternalChange(id, restored.externalChange);
    }
  }

  private tryAgain(): void {
    this.tried = new WeakSet();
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
    if (base) {
      this.settled.add(document);
    }
    if (this.settled.has(document)) {
      const description = base && this.describe(document.uri, base);
      const isNeeded = document.isDirty || (base?.revision === 0n && hasEditor(id));
      this.saved.set(id, isNeeded ? description : undefined);
    } else if (document.isDirty && !this.tried.has(document)) {
      this.tried.add(document);
      void this.resume(document);
    }
  }

  private describe(uri: vscode.Uri, base: BaseRevision): SavedBase | undefined {
    const { source, generation } = this.sources.connections.find(uri.authority) ?? {};
    const mark = generation === base.generation ? source?.store?.history.known : undefined;
    if (source && mark && !this.descriptions.has(base)) {
      this.descriptions.set(base, toSavedBase(base, { mark, address: describeAddress(source.configuration) }));
    }
    return this.descriptions.get(base);
  }
}
