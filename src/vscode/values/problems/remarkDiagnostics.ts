import * as vscode from 'vscode';
import type { Remark } from '../../../capabilities/values/reviewWrite';
import { ObjectText } from '../../../core/kubernetes/editing/objectText';
import { kubernetesSource } from '../../../manifest/ids';

/** The refusals that are about a field itself, not about its value. */
const ofNames: readonly string[] = ['unknownField', 'forbidden', 'onlyWith'];

/**
 * Converts remarks to diagnostics. None is an error, because the user can still save the text.
 * @param text Undefined for the document of a single entry, which does not contain the fields.
 */
export function remarkDiagnostics(remarks: readonly Remark[], text: string | undefined): readonly vscode.Diagnostic[] {
  const fields = new ObjectText(remarks.length > 0 ? (text ?? '') : '');
  return remarks.map(({ level, code, path, sentence }) => {
    const { line, start, end } = fields.placeOf(path, { prefersName: ofNames.includes(code) });
    const { Information, Warning } = vscode.DiagnosticSeverity;
    const severity = level === 'unchecked' || level === 'information' ? Information : Warning;
    const diagnostic = new vscode.Diagnostic(new vscode.Range(line, start, line, end), sentence, severity);
    diagnostic.code = code;
    diagnostic.source = kubernetesSource;
    return diagnostic;
  });
}
