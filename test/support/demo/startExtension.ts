import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { commands } from '#manifest/commands';
import { views } from '#manifest/ids';
import { busyDeployment, busyPods } from '../production/workload';

/**
 * Installs an extension that shows the Overview of a snapshot, or that of the cluster beside an object, once the window
 * is ready. VS Code has no argument that would run a command. After a reload it does nothing, because the user may have
 * connected to a real cluster by then.
 */
export async function showOverviewAtStart(extensionsDirectory: string, snapshot?: string): Promise<void> {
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
const run = vscode.commands.executeCommand;
exports.activate = async ({ workspaceState }) => {
  if (workspaceState.get('wasShown')) {
    return;
  }
  await workspaceState.update('wasShown', true);
  const snapshot = ${JSON.stringify(snapshot)};
  await run('${views.keyspace}.focus');
  if (snapshot) {
    await run('${commands.showSnapshotStatus}', vscode.Uri.file(snapshot));
  } else {
    await run('${commands.showOverview}', { connectionId: 'demo' });
    await run('${commands.revealInTree}', { connectionId: 'demo', prefix: new TextEncoder().encode('${busyPods}') });
    await run('vscode.open', vscode.Uri.parse('etcd://demo${busyDeployment}'), vscode.ViewColumn.Two);
  }
  const text = 'kubernetes-a is a copy of a real cluster, and nothing in it can break. README.md has things to try.';
  vscode.window
    .showInformationMessage(text, 'See a Recorded Incident')
    .then(chosen => chosen && run('${commands.openSample}', 'incident'));
};
`;
  await mkdir(folder, { recursive: true });
  await writeFile(join(folder, 'package.json'), JSON.stringify(manifest));
  await writeFile(join(folder, 'main.js'), main);
}
