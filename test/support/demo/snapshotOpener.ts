import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { commands } from '../../../src/manifest/commands';

/**
 * Installs an extension that opens a snapshot once the window is ready, by the command that the Explorer's menu has. VS Code
 * has no argument that would run a command.
 */
export async function openSnapshotAtStart(extensionsDirectory: string, snapshot: string): Promise<void> {
  const folder = join(extensionsDirectory, 'etcdscope.demo-0.0.0');
  const manifest = {
    publisher: 'etcdscope',
    name: 'demo',
    version: '0.0.0',
    engines: { vscode: '^1.0.0' },
    main: './main.js',
    activationEvents: ['onStartupFinished'],
  };
  const main = `const vscode = require('vscode');
exports.activate = () => vscode.commands.executeCommand('${commands.openSnapshot}', vscode.Uri.file(${JSON.stringify(snapshot)}));
`;
  await mkdir(folder, { recursive: true });
  await writeFile(join(folder, 'package.json'), JSON.stringify(manifest));
  await writeFile(join(folder, 'main.js'), main);
}
