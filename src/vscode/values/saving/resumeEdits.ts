/**
 * VS Code restores unsaved text after a reload, but not the state of the key that it is based on. So a digest of both is stored, and if the
 * current state gives the same digest, the edit continues without a conflict. Secrets have none, because a digest can confirm a guess.
 */
import * as vscode from 'vscode';
import type { Disposable } from '../../../core/base/disposable';
import type { DocumentServices } from '../documentServices';
import type { DocumentStates } from '../documentStates';
import { followDocuments, isKeyDocument, openDocuments } from '../openDocuments';
import { type BaseRevision, digestOfText } from './baseRevision';

const storageKey = 'unsavedEdits';
const maxEdits = 100;
/** Milliseconds without typing. VS Code writes its own copy of the text after a second. */
const typingPause = 200;

export interface ResumedEdits extends Disposable {
  /** Returns the base of a restored text; undefined if the key has changed, or cannot be read. */
  resume(document: vscode.TextDocument): Promise<BaseRevision | undefined>;
}

export function resumeEdits(memory: DocumentServices['memory'], bases: DocumentStates): ResumedEdits {
  const stored = () => [memory?.get(storageKey) ?? []].flat();
  const digestOf = (id: string, text: string, { revision, valueDigest, digest }: BaseRevision) =>
    digestOfText([id, revision, valueDigest, digest, text].join(' '));
  let own: readonly unknown[] = [];
  let timer: NodeJS.Timeout | undefined;
  const store = () => {
    const current = openDocuments().flatMap(document => {
      const id = document.uri.toString();
      const base = document.isDirty ? bases.baseOf(id) : undefined;
      return base?.facts && !base.facts.isSecret && !base.facts.protection
        ? digestOf(id, document.getText(), base)
        : [];
    });
    if (current.join() !== own.join()) {
      void memory?.update(storageKey, [...stored().filter(each => !own.includes(each)), ...current].slice(-maxEdits));
      own = current;
    }
  };
  const tried = new WeakSet<vscode.TextDocument>();
  // The user can continue to type before the cluster is connected.
  const restored = new WeakMap<vscode.TextDocument, string>();
  const resume = async (document: vscode.TextDocument) => {
    const [id, text] = [document.uri.toString(), restored.get(document) ?? document.getText()];
    restored.set(document, text);
    tried.add(document);
    // After a failure, the next attempt follows when the cluster is connected.
    await vscode.workspace.fs.readFile(document.uri).then(undefined, () => tried.delete(document));
    const current = bases.shownBy(id);
    const base = current && stored().includes(digestOf(id, text, current)) ? current : undefined;
    if (base && !bases.baseOf(id)) {
      bases.documentIsClean(id, base.digest);
    }
    return base;
  };
  const listeners = vscode.Disposable.from(
    vscode.workspace.onDidChangeTextDocument(({ document }) => {
      if (isKeyDocument(document)) {
        clearTimeout(timer);
        timer = setTimeout(store, typingPause);
      }
    }),
    followDocuments(bases, document => {
      if (
        isKeyDocument(document) &&
        document.isDirty &&
        !bases.baseOf(document.uri.toString()) &&
        !tried.has(document)
      ) {
        void resume(document);
      }
    }),
    { dispose: () => clearTimeout(timer) },
  );
  return { resume, dispose: () => listeners.dispose() };
}
