import * as vscode from 'vscode';
import { prefixProblem } from '#report/keyInput';
import { wildcardInKeyText } from '#report/wildcardTexts';

/** Validates an input box for a prefix. It accepts a `*`, which keys can contain, but says what that means. */
export function validatePrefix(text: string): string | vscode.InputBoxValidationMessage | undefined {
  const message = wildcardInKeyText(text);
  return prefixProblem(text) ?? (message && { message, severity: vscode.InputBoxValidationSeverity.Info });
}
