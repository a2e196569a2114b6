import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { OutputFile, type OutputKind } from '#capabilities/outputFile';
import { bytesFromText } from '#core/base/bytes';
import { shortened } from '#report/messageText';
import { showInformationMessage } from './dialogs';
import { showFileDialog } from './fileDialog';
import { openInBrowser } from './openInBrowser';

export interface SaveQuestion {
  readonly title: string;
  /** The suggested name without the extension. Characters that are not suitable for a file name are replaced. */
  readonly name: string;
  readonly ending: string;
  /** The name of the file format. */
  readonly format: string;
  /** Further file formats to choose from, and their file extensions. */
  readonly otherFormats?: Readonly<Record<string, string[]>>;
  readonly saveLabel?: string;
  /** The suggested folder. Defaults to that of the workspace, if there is one. */
  readonly folder?: vscode.Uri;
  /** True if the file is written with {@link writeChosenFile}. */
  readonly allowsOtherMachines?: boolean;
}

/** Asks for a file. Returns undefined if the user closes the dialog, or chooses a different machine. */
export async function askForFile({
  title,
  name,
  ending,
  format,
  otherFormats,
  saveLabel,
  allowsOtherMachines,
  folder = vscode.workspace.workspaceFolders?.[0]?.uri,
}: SaveQuestion): Promise<vscode.Uri | undefined> {
  const fileName = `${name.replaceAll(/[^\w.-]+/g, '-').slice(0, 80)}.${ending}`;
  const [file] = await showFileDialog({
    kind: 'save',
    title,
    filters: { [format]: [ending], ...otherFormats },
    ...(folder && { defaultUri: vscode.Uri.joinPath(folder, fileName) }),
    saveLabel,
    allowsOtherMachines,
  });
  return file;
}

/**
 * Writes a file that the user has chosen. Only its owner can read it, because everything from a cluster can be
 * confidential. A file that is not on this machine gets the permissions that its file system gives.
 * @param gaps What an export lacks.
 * @throws EtcdscopeError as {@link OutputFile}.
 */
export async function writeChosenFile(
  uri: vscode.Uri,
  bytes: Uint8Array,
  kind: OutputKind = 'value',
  gaps: readonly string[] = [],
): Promise<void> {
  if (uri.scheme !== 'file') {
    await vscode.workspace.fs.writeFile(uri, bytes);
    return;
  }
  const file = await OutputFile.prepare(uri.fsPath, kind);
  await file.write(bytes, () => gaps);
}

/**
 * Asks for a file, writes a text to it and opens it: HTML in the browser, if the user wants that. Returns false if the
 * user closes the dialog.
 *
 * @param makeText called after the user has chosen the file. Nothing is written if it throws.
 */
export async function saveText(question: SaveQuestion, makeText: () => string | Promise<string>): Promise<boolean> {
  const uri = await askForFile({ ...question, allowsOtherMachines: true });
  if (!uri) {
    return false;
  }
  await writeChosenFile(uri, bytesFromText(await makeText()), 'report');
  if (question.ending === 'html') {
    void offerBrowser(uri);
  } else {
    await vscode.window.showTextDocument(uri, { preview: true });
  }
  return true;
}

async function offerBrowser(uri: vscode.Uri): Promise<void> {
  const open = l10n.t('Open in Browser');
  if ((await showInformationMessage(l10n.t('Saved {0}.', shortened(uri.fsPath)), open)) === open) {
    await openInBrowser(uri);
  }
}
