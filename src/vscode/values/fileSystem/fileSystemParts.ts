import type * as vscode from 'vscode';
import type { DocumentStates } from '../documentStates';
import type { LoadedDocument } from '../opening/loadedDocument';
import type { ObjectForms } from '../opening/objectForms';
import type { EditProblems } from '../problems/editProblems';
import type { DocumentSaver } from '../saving/documentSaver';
import type { EditPermissions } from '../saving/editPermissions';
import type { ResumedEdits } from '../saving/resumeEdits';
import type { PairedReads } from './pairedReads';

export interface KeyFileSystemParts {
  readonly bases: DocumentStates;
  /** Notifies VS Code of changed files. */
  readonly changes: { fireChanges(changes: vscode.FileChangeEvent[]): void };
  readonly permissions: EditPermissions;
  readonly reads: PairedReads<LoadedDocument | undefined>;
  readonly problems: EditProblems;
  readonly resumedEdits: ResumedEdits;
  readonly saver: DocumentSaver;
  readonly forms: ObjectForms;
}
