/** The problems that VS Code's own language features find in a document, such as those of a JSON Schema. */

import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import type { Disposable } from '#core/base/disposable';
import { sleep } from '#core/base/timers';
import { keyScheme, kubernetesSource } from '#manifest/ids';
import { shortened } from '#report/messageText';
import { isKeyDocument } from '../openDocuments';

/** Milliseconds after an edit within which the language server of JSON has usually reported on it. */
const validationTime = 1500;

/** By URI, when a document was edited last. */
const editTimes = new Map<string, number>();

/** Follows edits, so that a save right after one waits for its problems. */
export function followValidation(): Disposable {
  return vscode.Disposable.from(
    vscode.workspace.onDidChangeTextDocument(({ document, contentChanges }) => {
      if (isKeyDocument(document) && contentChanges.length > 0) {
        editTimes.set(document.uri.toString(), performance.now());
      }
    }),
    vscode.workspace.onDidCloseTextDocument(({ uri }) => editTimes.delete(uri.toString())),
  );
}

/** Returns a line for each error and each warning of a schema. */
export async function findDocumentProblems(document: vscode.TextDocument): Promise<readonly string[]> {
  const editedAt = editTimes.get(document.uri.toString());
  if (editedAt !== undefined && mayHaveSchema(document)) {
    await sleep(Math.max(0, editedAt + validationTime - performance.now()));
  }
  return vscode.languages
    .getDiagnostics(document.uri)
    .filter(isProblem)
    .map(({ range, message }) => l10n.t('line {0}: {1}', String(range.start.line + 1), shortened(message)));
}

/** Without a schema, no save has to wait: etcdscope checks the syntax itself. */
function mayHaveSchema(document: vscode.TextDocument): boolean {
  const schemas = vscode.workspace.getConfiguration('json', document).get<readonly unknown[]>('schemas') ?? [];
  return document.languageId === 'json' && (schemas.length > 0 || document.getText().includes('"$schema"'));
}

/** Our own problems have their own questions. Warnings of other extensions, such as about spelling, stop no save. */
function isProblem({ severity, source = 'json' }: vscode.Diagnostic): boolean {
  if (source === keyScheme || source === kubernetesSource) {
    return false;
  }
  const { Error: error, Warning: warning } = vscode.DiagnosticSeverity;
  return severity === error || (severity === warning && /json|yaml|schema/i.test(source));
}
