import { existsSync } from 'node:fs';
import * as l10n from '@vscode/l10n';
import { applyEdits, modify, type ParseError, parse } from 'jsonc-parser';
import * as vscode from 'vscode';
import { agentsMayUse } from '#agents/agentAccess';
import { describeTarget } from '#agents/agentPermissions';
import { type AgentHost, callTool, ToolError } from '#agents/callTool';
import { keyWord, sourceWords } from '#capabilities/commandText';
import type { Source } from '#capabilities/source';
import { isRecord, presentItems } from '#core/base/collections';
import { throwUnless } from '#core/base/errors';
import { findProgram, foldersOnPath } from '#core/base/findProgram';
import { shellWord } from '#core/base/shellQuoting';
import { type ConnectionConfiguration, sshHosts, wayText } from '#core/connections/connectionConfiguration';
import { readKey } from '#core/keyspace/readKey';
import { settings } from '#manifest/ids';
import { shortened } from '#report/messageText';
import { findAuditLog } from '../shared/connections/auditLogSettings';
import { connectedSource } from '../shared/connections/connectedSource';
import {
  setStatusBarMessage,
  showInformationMessage,
  showQuickPick,
  showWarningMessage,
} from '../shared/dialogs/dialogs';
import { writeLauncher } from '../shared/launcher';
import type { Services } from '../shared/services';
import { delimiterOf } from '../shared/settings';
import { givenTarget } from '../shared/targets/commandTarget';
import { isPrefixTarget, type KeyTarget, type PrefixTarget } from '../shared/targets/keyTarget';
import { askToAllow } from './askToAllow';
import { etcdctlForKey, type KeyCommand, shellOf, withoutPathConversion } from './etcdctlForKey';
import { findSettingsFile } from './findSettingsFile';

export interface AgentServices extends Services {
  /** The storage folder of the extension, whose path does not change with an update. */
  readonly storageUri: vscode.Uri;
}

/** How long a message stays in the status bar, in milliseconds. */
const statusTime = 4000;

export async function invokeTool(
  services: AgentServices,
  name: string,
  input: unknown,
  token: vscode.CancellationToken,
): Promise<vscode.LanguageModelToolResult> {
  const controller = new AbortController();
  const listener = token.onCancellationRequested(() => controller.abort());
  const { text } = await callTool(hostOf(services), name, input, controller.signal);
  listener.dispose();
  services.log.info(`An agent called ${name}`);
  return new vscode.LanguageModelToolResult([new vscode.LanguageModelTextPart(text)]);
}

function hostOf(services: AgentServices): AgentHost {
  const { connections, atRest } = services;
  return {
    connections: async () => {
      const section = vscode.workspace.getConfiguration(settings.section);
      const all = connections.all.map(each => each.configuration);
      const agentAccess = section.get(settings.agentConnections);
      const { entries } = connections;
      return { connections: all.filter(isForAgents), agentAccess, files: [{ entries, agentAccess }] };
    },
    askToAllow: configuration => askToAllow([configuration]),
    open: async configuration => ({
      ...(await openForAgent(connections, configuration)),
      configuration: { ...configuration, delimiter: delimiterOf(configuration) },
    }),
    atRestOf: async () => atRest,
    auditLogOf: ({ configuration }, signal) => findAuditLog(configuration.id, signal),
    commandFor: configuration => commandFor(services, configuration),
  };
}

/** Connects as the user would, except that an agent never causes the question about a Pod, or that of sudo. */
async function openForAgent(connections: Services['connections'], allowed: ConnectionConfiguration): Promise<Source> {
  const { id, tls } = allowed;
  if (tls?.source === 'pod' || tls?.source === 'ssh') {
    await connections.connect(id, { mayAsk: false }).catch(error => {
      throwUnless(error, 'cancelled');
      throw new ToolError(
        tls.source === 'pod'
          ? 'Agents never create the Pod that reads the certificates. Ask the user to connect first.'
          : 'Connecting requires an answer, and agents never ask. Ask the user to connect first.',
      );
    });
  }
  const source = await connectedSource(connections, id);
  // The question to the user can have been open for minutes.
  if (describeTarget(source.configuration) !== describeTarget(allowed) || !isForAgents(source.configuration)) {
    throw new ToolError('The connection was edited during this call. Try again.');
  }
  return source;
}

function isForAgents(configuration: ConnectionConfiguration): boolean {
  return agentsMayUse(
    configuration,
    vscode.workspace.getConfiguration(settings.section).get(settings.agentConnections),
  );
}

async function commandFor(
  services: AgentServices,
  configuration: ConnectionConfiguration,
): Promise<readonly [string, string]> {
  const launcher = await writeLauncher(services.extensionUri.fsPath, services.storageUri.fsPath);
  const file = configuration.file ? undefined : await findSettingsFile(services.storageUri.fsPath);
  const options = presentItems([
    ...sourceWords(configuration, true),
    file ? `--settings=${shellWord(file)}` : undefined,
  ]);
  return [`${withoutPathConversion(shellOf(vscode.env.shell))}node ${shellWord(launcher)}`, options.join(' ')];
}

/** Copies a command of etcdscope or etcdctl for a key or a prefix. */
export async function copyAsCommand(services: AgentServices, row: unknown): Promise<void> {
  const target = isPrefixTarget(row) ? row : givenTarget(row);
  const configuration = target && services.connections.find(target.connectionId)?.configuration;
  if (!target || !configuration) {
    void showInformationMessage(l10n.t('Open a key or select one in the etcd view first.'));
    return;
  }
  const key = 'prefix' in target ? target.prefix : target.key;
  const at = 'prefix' in target ? undefined : target.revision;
  const revision = at ?? services.connections.find(target.connectionId)?.browsedRevision;
  const past = revision === undefined ? '' : ` --at=${revision}`;
  const [program, source] = await commandFor(services, configuration);
  const item = (verb: string, description: string, options = '') => ({
    label: `etcdscope ${verb}`,
    description,
    command: `${program} ${verb} ${keyWord(key)}${options} ${source}`,
  });
  const items =
    'prefix' in target
      ? [item('list', l10n.t('list one level'), past), item('export', l10n.t('print all keys with their values'), past)]
      : [item('get', l10n.t('read'), past), item('history', l10n.t('who changed it, and when'))];
  const live = configuration.file ? [] : [item('watch', l10n.t('show changes as they happen'))];
  const chosen = await showQuickPick(
    [...items, ...live, ...(configuration.file || past ? [] : await etcdctlItems(services, configuration, target))],
    { title: l10n.t('Copy as Command'), placeHolder: l10n.t('Choose what the command does') },
  );
  if (!chosen) {
    return;
  }
  await vscode.env.clipboard.writeText(chosen.command);
  setStatusBarMessage(l10n.t('Command copied'), statusTime);
  if (chosen.command.startsWith(program)) {
    await warnIfNodeIsMissing();
  }
}

/**
 * The runtime of the editor cannot replace Node.js here: its path changes with updates, and on Windows it has no
 * console.
 */
async function warnIfNodeIsMissing(): Promise<void> {
  if ((await findProgram(['node', 'node.exe'], foldersOnPath())) === undefined) {
    void showWarningMessage(
      l10n.t(
        'The command requires Node.js 20 or newer, which is not on the PATH. Install it, or replace node and the path after it with the etcdscope executable.',
      ),
    );
  }
}

/** Longer values are passed as a file, because systems limit the length of a command. */
const maxValueInCommand = 4096;

/** Returns the commands that the shell of VS Code passes on unchanged. */
async function etcdctlItems(
  { connections }: Services,
  configuration: ConnectionConfiguration,
  target: KeyTarget | PrefixTarget,
) {
  const host = sshHosts(configuration)[0] ?? (configuration.kubectl && l10n.t('a pod of etcd'));
  const detail = host && l10n.t('Run it on {0}, not on this machine', host);
  const isPrefix = 'prefix' in target;
  const key = isPrefix ? target.prefix : target.key;
  const current = isPrefix ? undefined : await readKey(await connections.reader(target.connectionId), key);
  const value = current && current.value.length <= maxValueInCommand ? current.value : undefined;
  const shell = wayText(configuration) ? 'posix' : shellOf(vscode.env.shell);
  const item = (verb: KeyCommand['verb'], description: string, written?: Uint8Array) => {
    const command = etcdctlForKey({ verb, key, isPrefix, value: written }, configuration, shell);
    return command === undefined ? [] : [{ label: `etcdctl ${verb}`, description, detail, command }];
  };
  const put = value ? item('put', l10n.t('write the current value'), value) : [];
  return [
    ...item('get', l10n.t('read')),
    ...item('watch', l10n.t('show changes as they happen')),
    ...(isPrefix || put.length > 0 ? put : item('put', l10n.t('write the content of a file'))),
    ...item('del', l10n.t('delete')),
  ];
}

/**
 * Adds the MCP server to `.mcp.json` of the workspace, as an edit that the user saves. Without a folder, the entry
 * opens as a new document.
 */
export async function addToAgents(services: AgentServices): Promise<void> {
  const title = l10n.t('Add to Agents');
  const all = services.connections.all.map(({ configuration }) => configuration);
  // Connections with a password are omitted, because the MCP server can neither read the secret storage nor ask for it.
  const usable = all.filter(each => isForAgents(each) && each.username === undefined);
  const chosen = await showQuickPick(
    presentItems([
      usable.some(({ file }) => !file) && {
        label: l10n.t('All Connections'),
        description: l10n.t('except production, until you allow it'),
      },
      ...usable.map(each => ({
        label: shortened(each.name),
        description: each.file ? l10n.t('no access to a cluster') : '',
        each,
      })),
    ]),
    {
      title,
      placeHolder:
        usable.length > 0
          ? l10n.t('Choose what agents can read')
          : l10n.t('Nothing can be offered: open a snapshot, or add a connection without a password'),
    },
  );
  if (!chosen) {
    return;
  }
  const configuration = 'each' in chosen ? chosen.each : undefined;
  // A file is named in the entry itself. A cluster is allowed at its address, which a name in the entry would not do.
  const clusters = (configuration ? [configuration] : usable).filter(each => !each.file);
  if (clusters.length > 0 && !(await askToAllow(clusters))) {
    return;
  }
  const file = await findSettingsFile(services.storageUri.fsPath);
  const args = presentItems([
    await writeLauncher(services.extensionUri.fsPath, services.storageUri.fsPath),
    'mcp',
    ...(configuration ? sourceWords(configuration, true, word => word) : []),
    configuration && !configuration.file && '--allowed-only',
    file && !configuration?.file ? `--settings=${file}` : undefined,
  ]);
  const document = await configurationDocument();
  const text = document.getText();
  const errors: ParseError[] = [];
  const content: unknown = parse(text, errors, { allowEmptyContent: true, allowTrailingComma: true }) ?? {};
  await vscode.window.showTextDocument(document);
  if (errors.length > 0 || !isRecord(content) || !isRecord(content.mcpServers ?? {})) {
    void showWarningMessage(
      l10n.t('Nothing was added: .mcp.json is not valid. Correct it, then run the command again.'),
    );
    return;
  }
  const formattingOptions = { insertSpaces: true, tabSize: 2 };
  const changed = applyEdits(
    text,
    modify(text, ['mcpServers', 'etcdscope'], { command: 'node', args }, { formattingOptions }),
  );
  const edit = new vscode.WorkspaceEdit();
  edit.replace(document.uri, new vscode.Range(0, 0, document.lineCount, 0), changed);
  await vscode.workspace.applyEdit(edit);
  const others = all.filter(each => each.username !== undefined).map(({ name }) => shortened(name));
  const advice = l10n.t(
    'Save this file as .mcp.json to give agents read-only tools for etcd. They never receive values of Secrets.',
  );
  const omitted = l10n.t(
    'These connections have a password, so only the agents of VS Code can use them: {0}.',
    others.join(', '),
  );
  void showInformationMessage(others.length > 0 ? `${advice} ${omitted}` : advice);
  await warnIfNodeIsMissing();
}

async function configurationDocument(): Promise<vscode.TextDocument> {
  const folder = vscode.workspace.workspaceFolders?.find(({ uri }) => uri.scheme === 'file')?.uri;
  const uri = folder && vscode.Uri.joinPath(folder, '.mcp.json');
  return uri
    ? vscode.workspace.openTextDocument(existsSync(uri.fsPath) ? uri : uri.with({ scheme: 'untitled' }))
    : vscode.workspace.openTextDocument({ language: 'json' });
}
