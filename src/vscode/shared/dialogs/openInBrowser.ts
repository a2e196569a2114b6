import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import * as vscode from 'vscode';

/** Opens an HTML file in the user's browser. */
export async function openInBrowser(file: vscode.Uri): Promise<void> {
  const isOnLocalWindows =
    process.platform === 'win32' && vscode.env.remoteName === undefined && file.scheme === 'file';
  if (!isOnLocalWindows || !/\P{ASCII}/u.test(file.fsPath)) {
    await vscode.env.openExternal(file);
    return;
  }
  // VS Code passes a URL, in which Windows does not decode such characters (microsoft/vscode#88273).
  const explorer = join(process.env.SystemRoot ?? 'C:\\Windows', 'explorer.exe');
  // Explorer divides its argument at commas unless it is quoted. No path of Windows contains a quote.
  const child = spawn(explorer, [`"${file.fsPath}"`], { windowsVerbatimArguments: true, stdio: 'ignore' });
  await once(child, 'spawn');
}
