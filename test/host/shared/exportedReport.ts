import assert from 'node:assert/strict';
import { readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import * as vscode from 'vscode';
import { commands } from '#manifest/commands';
import { eventually } from '#test/support/eventually';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { scriptDialogs } from '../scriptedDialogs';
import { pressButton, shownReport } from '../shownParts';

/** Runs a health check, exports its report, and returns the content of the file. */
export async function exportedReport(connectionId: string, format: 'Markdown' | 'JSON'): Promise<string> {
  const file = join(temporaryFolder(), 'report');
  const endScript = scriptDialogs({
    save: file,
    pick: async (items: readonly vscode.QuickPickItem[]) => items.find(({ label }) => label === format),
  });
  try {
    await vscode.commands.executeCommand(commands.runHealthCheck, { connectionId });
    await eventually('the report', () => shownReport()?.title === 'Health');
    await pressButton('Export…');
    await eventually('the exported file to open', () =>
      vscode.workspace.textDocuments.some(({ uri }) => uri.fsPath === file),
    );
    assert.equal((await stat(file)).mode & 0o777, 0o600, 'only its owner can read it');
    return await readFile(file, 'utf8');
  } finally {
    endScript();
    await vscode.commands.executeCommand('workbench.action.closeActiveEditor');
  }
}
