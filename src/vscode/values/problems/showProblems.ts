import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { type Disposable, DisposableStore } from '#core/base/disposable';
import { findOutlineEntry, outlineOfText } from '#core/formats/textOutline';
import { keyScheme } from '#manifest/ids';
import { shortened } from '#report/messageText';
import type { DocumentStates } from '../documentStates';
import { followDocuments, isKeyDocument } from '../openDocuments';
import type { IdentityMismatch } from './identityMismatches';

/** Shows in the Problems view in which fields a stored object disagrees with its key, and where JSON is invalid. */
export function showStoredProblems(bases: DocumentStates): Disposable {
  const disposables = new DisposableStore();
  const collection = disposables.add(vscode.languages.createDiagnosticCollection(`${keyScheme}.identity`));
  const look = (document: vscode.TextDocument) => {
    const { mismatches = [], invalidJsonAt } = bases.shownBy(document.uri.toString())?.facts ?? {};
    if ((mismatches.length > 0 || invalidJsonAt !== undefined) && isKeyDocument(document)) {
      collection.set(
        document.uri,
        invalidJsonAt === undefined
          ? identityDiagnostics(mismatches, document)
          : [jsonDiagnostic(invalidJsonAt, document)],
      );
    } else {
      collection.delete(document.uri);
    }
  };
  disposables.add(vscode.workspace.onDidCloseTextDocument(({ uri }) => collection.delete(uri)));
  disposables.add(followDocuments(bases, look));
  return disposables;
}

const places: Readonly<Record<IdentityMismatch['what'], readonly (readonly string[])[]>> = {
  kind: [['kind']],
  group: [['apiVersion']],
  name: [['metadata', 'name'], ['metadata']],
  namespace: [['metadata', 'namespace'], ['metadata']],
};

/** Returns a warning for each field in which an object disagrees with its key. */
function identityDiagnostics(
  mismatches: readonly IdentityMismatch[],
  document: vscode.TextDocument,
): readonly vscode.Diagnostic[] {
  const outline = outlineOfText(document.getText());
  return mismatches.map(mismatch => {
    const entry = places[mismatch.what].map(path => findOutlineEntry(outline, path)).find(found => found !== undefined);
    const range = entry
      ? new vscode.Range(entry.line, entry.column, entry.line, document.lineAt(entry.line).range.end.character)
      : document.lineAt(0).range;
    const diagnostic = new vscode.Diagnostic(range, sentenceOf(mismatch), vscode.DiagnosticSeverity.Warning);
    diagnostic.source = keyScheme;
    diagnostic.code = `${mismatch.what}Mismatch`;
    return diagnostic;
  });
}

function sentenceOf({ what, inKey, inObject }: IdentityMismatch): string {
  const facts = { inKey: shortened(inKey), inObject: shortened(inObject) };
  switch (what) {
    case 'kind':
      return l10n.t("The key is for '{inKey}', but the kind of this object is '{inObject}'.", facts);
    case 'group':
      return l10n.t("The key is for the group '{inKey}', but the group of this object is '{inObject}'.", facts);
    case 'name':
      return l10n.t("The key is for '{inKey}', but the name of this object is '{inObject}'.", facts);
    case 'namespace':
      return inKey === ''
        ? l10n.t("The key has no namespace, but this object is in '{inObject}'.", facts)
        : l10n.t("The key is for the namespace '{inKey}', but this object is in '{inObject}'.", facts);
  }
}

/** Characters of a word in JSON. */
const word = /[^\s,:"{}[\]]+/;

/**
 * Returns a warning for the word at which a text is not valid JSON. Programs often skip such a value without an error.
 * @param at the position in the text.
 */
function jsonDiagnostic(at: number, document: vscode.TextDocument): vscode.Diagnostic {
  const position = document.positionAt(at);
  const range = document.getWordRangeAtPosition(position, word) ?? new vscode.Range(position, position.translate(0, 1));
  const sentence = l10n.t('This is not valid JSON. Programs that read this value can fail, or ignore it.');
  const diagnostic = new vscode.Diagnostic(range, sentence, vscode.DiagnosticSeverity.Warning);
  diagnostic.source = keyScheme;
  diagnostic.code = 'invalidJson';
  return diagnostic;
}
