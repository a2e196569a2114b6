import { basename, join } from 'node:path';
import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { presentItems } from '#core/base/collections';
import { isCluster, sshHosts } from '#core/connections/connectionConfiguration';
import { shortened } from '#report/messageText';
import { type DiagnosticsSources, sourcesOfConnection } from '#sources/diagnostics/gatherDiagnostics';
import { listContexts } from '#sources/tunnels/kubectl';
import { splitHosts } from '#sources/tunnels/severalHosts';
import { configuredHosts, sshHostGrammar } from '#sources/tunnels/ssh';
import { programTools } from '../shared/connections/remotePrompts';
import { showInputBox, showQuickPick, withCancellableProgress } from '../shared/dialogs/dialogs';
import { showFileDialog } from '../shared/dialogs/fileDialog';
import type { Services } from '../shared/services';

/** What the user has chosen to diagnose. */
export interface ChosenDiagnostics extends DiagnosticsSources {
  /** For the title of the tab. */
  readonly name: string;
  /** The connection that it is about, if any. */
  readonly connectionId?: string | undefined;
}

interface Choice extends vscode.QuickPickItem {
  choose(): Promise<ChosenDiagnostics | undefined> | ChosenDiagnostics;
}

export function diagnosticsOfFiles(uris: readonly vscode.Uri[]): ChosenDiagnostics {
  return { name: uris.map(({ fsPath }) => basename(fsPath)).join(', '), paths: uris.map(({ fsPath }) => fsPath) };
}

/** Returns undefined if the user closes a question. */
export async function askDiagnostics(services: Services): Promise<ChosenDiagnostics | undefined> {
  const choice = (icon: string, label: string, detail: string, choose: Choice['choose']): Choice => ({
    label,
    detail,
    choose,
    iconPath: new vscode.ThemeIcon(icon),
  });
  const pasted = (name: string, text: string) => ({ name, texts: [{ name, content: [Buffer.from(text)] }] });
  const { document } = vscode.window.activeTextEditor ?? {};
  const isSaved = document?.uri.scheme === 'file' && !document.isDirty;
  const connections = services.connections.all.filter(isCluster).map(({ configuration }) => configuration);
  const throughSsh = l10n.t(
    'Reads logs and settings, and asks each member with the client key of its node. Changes nothing.',
  );
  const choices = presentItems([
    choice('remote', l10n.t('Through ssh…'), throughSsh, askNodes),
    choice(
      'folder-opened',
      l10n.t('Folder…'),
      l10n.t('A support bundle, a data directory, or a folder for each member'),
      () => askFiles(true),
    ),
    choice('files', l10n.t('Files…'), l10n.t('Logs, manifests, certificates, archives'), () => askFiles(false)),
    choice('clippy', l10n.t('Clipboard'), l10n.t('A few lines of a log can be enough'), async () =>
      pasted(l10n.t('Clipboard'), await vscode.env.clipboard.readText()),
    ),
    document &&
      choice('file', l10n.t('Open Editor'), shortened(basename(document.fileName)), () =>
        isSaved ? diagnosticsOfFiles([document.uri]) : pasted(basename(document.fileName), document.getText()),
      ),
    choice(
      'cloud',
      l10n.t('Through kubectl…'),
      l10n.t('Fetches the logs of the Pods of etcd, also of stopped containers'),
      () => askContext(services),
    ),
    ...connections.map(each =>
      choice(
        'plug',
        shortened(each.name),
        each.ssh ? `${shortened(sshHosts(each).join(', '))}: ${throughSsh}` : shortened(each.endpoints.join(', ')),
        () => ({ ...sourcesOfConnection(each), name: each.name, connectionId: each.id }),
      ),
    ),
    choice('beaker', l10n.t('Sample'), l10n.t('The logs of a real cluster in which one member does not start'), () => ({
      name: l10n.t('Sample'),
      paths: [join(services.extensionUri.fsPath, 'dist', 'sample-diagnosis.tar.gz')],
    })),
  ]);
  return (
    await showQuickPick(choices, {
      title: l10n.t('Diagnose'),
      placeHolder: l10n.t('Where are the logs and files of etcd?'),
    })
  )?.choose();
}

async function askFiles(isFolder: boolean): Promise<ChosenDiagnostics | undefined> {
  const label = l10n.t('Diagnose');
  // Windows and Linux cannot offer files and folders in one dialog.
  const uris = await showFileDialog({
    kind: 'open',
    title: label,
    openLabel: label,
    canSelectMany: true,
    canSelectFiles: !isFolder,
    canSelectFolders: isFolder,
  });
  return uris.length > 0 ? diagnosticsOfFiles(uris) : undefined;
}

export async function askNodes(known: readonly string[] = []): Promise<ChosenDiagnostics | undefined> {
  const hosts = await askForHosts(l10n.t('Diagnose'), known);
  return hosts && { name: hosts.join(', '), hosts };
}

/** Returns undefined if the user names none. */
export async function askForHosts(
  title: string,
  known: readonly string[] = [],
): Promise<readonly string[] | undefined> {
  const answer = await showInputBox({
    title,
    value: known.join(' '),
    prompt: l10n.t('The nodes that run etcd, as you name them for ssh, with spaces between them'),
    placeHolder: (await configuredHosts()).slice(0, 3).join(' ') || 'root@cp-1 root@cp-2 root@cp-3',
    validateInput: text =>
      splitHosts(text).every(host => sshHostGrammar.test(host))
        ? undefined
        : l10n.t('Write each as host, user@host or user@host:port.'),
  });
  const hosts = splitHosts(answer ?? '');
  return hosts.length > 0 ? hosts : undefined;
}

export async function askContext({ log }: Services): Promise<ChosenDiagnostics | undefined> {
  const title = l10n.t('Diagnose');
  const contexts = await withCancellableProgress(title, (_report, signal) => listContexts(programTools(log), signal));
  const context = (
    await showQuickPick(
      contexts.map(label => ({ label })),
      { title, placeHolder: l10n.t('Choose a context of kubectl') },
    )
  )?.label;
  const namespace =
    context &&
    (await showInputBox({ title, prompt: l10n.t('The namespace of the Pods of etcd. Leave it empty to search all.') }));
  return context && namespace !== undefined
    ? { name: context, pods: { context, namespace: namespace.trim() || undefined } }
    : undefined;
}
