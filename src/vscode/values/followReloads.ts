/**
 * VS Code reloads a document with a single edit from the first changed line to the last (microsoft/vscode,
 * modelService.ts, `_computeEdits`). That moves the cursor to its end, and Ctrl+Z takes it back like the user's own
 * edit. On a busy cluster, it happens every few seconds.
 */

import { diffArrays } from 'diff';
import * as vscode from 'vscode';
import { type Disposable, DisposableStore } from '#core/base/disposable';
import type { DocumentStates } from './documentStates';
import { isKeyDocument } from './openDocuments';
import { type BaseRevision, digestOfText } from './saving/baseRevision';

interface Reload {
  /** The digests of the texts before and after it. */
  readonly before: string;
  readonly after: string;
  /** The base of the text on its other side. */
  otherBase: BaseRevision | undefined;
}

interface TextHistory {
  text: string;
  /** Newest first. */
  readonly reloads: Reload[];
}

const maxReloads = 10_000;
/** Further back, the bases and their values are dropped. A save then asks instead of merging. */
const maxBases = 20;
/** With more changed lines, the cursor keeps its line number. */
const maxEditLength = 500;

/**
 * Keeps the cursor and the base of a text right across reloads. Must be called before `trackDocumentStates`, which
 * replaces the base.
 */
export function followReloads(bases: DocumentStates): Disposable {
  const histories = new WeakMap<vscode.TextDocument, TextHistory>();
  const disposables = new DisposableStore();
  disposables.addAll(
    vscode.workspace.onDidOpenTextDocument(document => {
      // A new language opens the same document again.
      if (isKeyDocument(document) && !histories.has(document)) {
        histories.set(document, { text: document.getText(), reloads: [] });
      }
    }),
    vscode.workspace.onDidChangeTextDocument(event => {
      const history = histories.get(event.document);
      if (history && event.contentChanges.length > 0) {
        followChange(bases, history, event);
        history.text = event.document.getText();
      }
    }),
  );
  return disposables;
}

function followChange(
  bases: DocumentStates,
  { text, reloads }: TextHistory,
  { document, reason, contentChanges }: vscode.TextDocumentChangeEvent,
): void {
  const id = document.uri.toString();
  const base = bases.baseOf(id);
  const digest = digestOfText(document.getText());
  if (reason === undefined) {
    if (digest !== base?.digest && bases.digestsOf(id).includes(digest)) {
      addReload(reloads, { before: digestOfText(text), after: digest, otherBase: base });
      keepSelections(document, text, contentChanges[0]?.range);
    }
    return;
  }
  const isUndo = reason === vscode.TextDocumentChangeReason.Undo;
  const before = isUndo ? digest : digestOfText(text);
  const after = isUndo ? digestOfText(text) : digest;
  const crossed = reloads.find(reload => reload.before === before && reload.after === after);
  if (crossed) {
    // Otherwise, a save would take the missing changes of other clients for the user's edit.
    bases.returnTo(id, crossed.otherBase);
    crossed.otherBase = base;
  }
}

function addReload(reloads: Reload[], reload: Reload): void {
  reloads.unshift(reload);
  reloads.splice(maxReloads);
  const old = reloads[maxBases];
  if (old) {
    old.otherBase = undefined;
  }
}

/** VS Code reports the changed text before the moved selections, so the editors still have the former ones. */
function keepSelections(document: vscode.TextDocument, formerText: string, replaced: vscode.Range | undefined): void {
  const isMoved = (editor: vscode.TextEditor) =>
    editor.document === document && editor.selections.some(selection => replaced?.intersection(selection));
  for (const editor of vscode.window.visibleTextEditors.filter(isMoved)) {
    const parts = diffArrays(formerText.split('\n'), document.getText().split('\n'), { maxEditLength }) ?? [];
    const move = (position: vscode.Position) => position.with(findMovedLine(parts, position.line));
    editor.selections = editor.selections.map(({ anchor, active }) => new vscode.Selection(move(anchor), move(active)));
  }
}

/** Returns where a line is after some changes. A line that was replaced keeps its place in its block. */
function findMovedLine(parts: readonly { added: boolean; removed: boolean; count: number }[], line: number): number {
  let oldStart = 0;
  let newStart = 0;
  for (const { added, removed, count } of parts) {
    if (!added && line < oldStart + count) {
      break;
    }
    oldStart += added ? 0 : count;
    newStart += removed ? 0 : count;
  }
  return newStart + line - oldStart;
}
