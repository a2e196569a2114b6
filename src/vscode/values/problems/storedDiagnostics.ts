import type * as vscode from 'vscode';
import { identityDiagnostics } from './identityDiagnostics';
import type { IdentityMismatch } from './identityMismatches';
import { jsonDiagnostic } from './jsonDiagnostic';

export interface StoredProblems {
  readonly mismatches: readonly IdentityMismatch[];
  readonly invalidJsonAt: number | undefined;
}

/** Returns a warning for everything that is wrong with a stored value. */
export function storedDiagnostics(
  { mismatches, invalidJsonAt }: StoredProblems,
  document: vscode.TextDocument,
): readonly vscode.Diagnostic[] {
  return invalidJsonAt === undefined
    ? identityDiagnostics(mismatches, document)
    : [jsonDiagnostic(invalidJsonAt, document)];
}
