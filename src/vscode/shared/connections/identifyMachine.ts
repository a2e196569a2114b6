import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import * as vscode from 'vscode';
import { readNoteContent, writeNoteContent } from '#core/base/workNotes';

/**
 * Returns an id of the machine whose settings have the connections of this window. A host name cannot be that id: it
 * can change, and all distributions of WSL have the same one. If the machine is unknown, the id is new, so that nothing
 * of a different machine is used or deleted. Never rejects.
 */
export async function identifyMachine(
  context: Pick<vscode.ExtensionContext, 'extension' | 'globalStorageUri'>,
): Promise<string> {
  if (vscode.env.remoteName === undefined) {
    return 'local';
  }
  // The setting `remote.extensionKind` can make the extension run locally, with the settings of any remote machine.
  if (context.extension.extensionKind === vscode.ExtensionKind.UI) {
    return randomUUID();
  }
  const path = join(context.globalStorageUri.fsPath, 'machine.json');
  // Only the first window can create the file.
  await writeNoteContent(path, randomUUID()).catch(() => undefined);
  const id = await readNoteContent(path);
  return typeof id === 'string' ? id : randomUUID();
}
