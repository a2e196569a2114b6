import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { keyScheme } from '../../../manifest/ids';

/** Characters of a word in JSON. */
const word = /[^\s,:"{}[\]]+/;

/**
 * Returns a warning for the word at which a text is not valid JSON. Programs often skip such a value without an error.
 * @param at the position in the text.
 */
export function jsonDiagnostic(at: number, document: vscode.TextDocument): vscode.Diagnostic {
  const position = document.positionAt(at);
  const range = document.getWordRangeAtPosition(position, word) ?? new vscode.Range(position, position.translate(0, 1));
  const sentence = l10n.t('This is not valid JSON. Programs that read this value can fail, or ignore it.');
  const diagnostic = new vscode.Diagnostic(range, sentence, vscode.DiagnosticSeverity.Warning);
  diagnostic.source = keyScheme;
  diagnostic.code = 'invalidJson';
  return diagnostic;
}
