import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { findEntry, type OutlineEntry, outlineOfText } from '../../../core/kubernetes/text/outlineOfText';
import { keyScheme } from '../../../manifest/ids';
import { shortened } from '../../../report/messageText';
import type { IdentityMismatch } from './identityMismatches';

const places: Readonly<Record<IdentityMismatch['what'], readonly (readonly string[])[]>> = {
  kind: [['kind']],
  group: [['apiVersion']],
  name: [['metadata', 'name'], ['metadata']],
  namespace: [['metadata', 'namespace'], ['metadata']],
};

/** Returns a warning for each field in which an object disagrees with its key. */
export function identityDiagnostics(
  mismatches: readonly IdentityMismatch[],
  document: vscode.TextDocument,
): readonly vscode.Diagnostic[] {
  const outline = outlineOfText(document.getText());
  return mismatches.map(mismatch => diagnosticOf(mismatch, outline, document));
}

function diagnosticOf(
  mismatch: IdentityMismatch,
  outline: readonly OutlineEntry[],
  document: vscode.TextDocument,
): vscode.Diagnostic {
  const entry = places[mismatch.what].map(path => findEntry(outline, path)).find(found => found !== undefined);
  const range = entry
    ? new vscode.Range(entry.line, entry.column, entry.line, document.lineAt(entry.line).range.end.character)
    : document.lineAt(0).range;
  const diagnostic = new vscode.Diagnostic(range, sentenceOf(mismatch), vscode.DiagnosticSeverity.Warning);
  diagnostic.source = keyScheme;
  diagnostic.code = `${mismatch.what}Mismatch`;
  return diagnostic;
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
