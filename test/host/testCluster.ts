/** A real cluster that the window is connected to, and helpers for the window's documents. */
import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { bytesFromText } from '#core/base/bytes';
import type { KeyValue } from '#core/base/keyValue';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { extensionId } from '#manifest/ids';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { assertSome, eventually } from '#test/support/eventually';
import { pretendOtherCluster } from '#test/support/otherClusterId';
import { startTcpProxy } from '#test/support/tcpProxy';
import { uriFromKey } from '#vscode/shared/targets/keyUri';
import { setConnections, untilConnected } from './testConnections';

export interface TestCluster {
  readonly etcd: RunningEtcd;
  /** Somebody else: writes behind the window's back. */
  readonly store: EtcdStore;
  /** As they are in the settings. */
  readonly connections: readonly { readonly id: string }[];
  readonly frozenEndpoints: readonly string[];
  put(key: string | Uint8Array, value: string | Uint8Array): ReturnType<EtcdStore['put']>;
  get(key: string | Uint8Array): ReturnType<EtcdStore['get']>;
  stop(): Promise<void>;
}

const bytesOf = (text: string | Uint8Array) => (typeof text === 'string' ? bytesFromText(text) : text);

export const portOf = ({ endpoints: [endpoint = ''] }: RunningEtcd) => Number(new URL(endpoint).port);

/**
 * Starts an etcd and connects the window to it, as `writable`, as `frozen` (read-only) and as `production`. The last
 * two go through proxies, and count as clusters of their own: otherwise, their marks would also apply to the first.
 */
export async function startTestCluster(): Promise<TestCluster> {
  const etcd = await startEtcd();
  const store = await openEtcd({ endpoints: etcd.endpoints });
  const { endpoints } = etcd;
  const proxies = await Promise.all([startTcpProxy(portOf(etcd)), startTcpProxy(portOf(etcd))]);
  const [frozen, production] = proxies.map(({ port }) => [`http://127.0.0.1:${port}`]) as [string[], string[]];
  pretendOtherCluster(frozen);
  pretendOtherCluster(production);
  await vscode.extensions.getExtension(extensionId)?.activate();
  const connections = [
    { id: 'writable', name: 'Writable', endpoints },
    { id: 'frozen', name: 'Frozen', endpoints: frozen, readOnly: true },
    { id: 'production', name: 'Production', endpoints: production, production: true },
  ];
  await setConnections(connections);
  for (const connectionId of ['writable', 'frozen', 'production']) {
    await untilConnected(connectionId);
  }
  return {
    etcd,
    store,
    connections,
    frozenEndpoints: frozen,
    put: (key, value) => store.put(bytesOf(key), bytesOf(value)),
    get: key => store.get(bytesOf(key)),
    stop: async () => {
      await closeEditors();
      await setConnections(undefined);
      store.close();
      await Promise.all(proxies.map(proxy => proxy.close()));
      await etcd.stop();
    },
  };
}

/** Closes all editors, and drops what is unsaved in them. */
export async function closeEditors(): Promise<void> {
  for (const document of vscode.workspace.textDocuments.filter(({ isDirty }) => isDirty)) {
    await vscode.window.showTextDocument(document);
    await vscode.commands.executeCommand('workbench.action.revertAndCloseActiveEditor');
  }
  await vscode.commands.executeCommand('workbench.action.closeAllEditors');
  await vscode.commands.executeCommand('notifications.clearAll');
}

export function uriOf(key: string | Uint8Array, connectionId = 'writable'): vscode.Uri {
  return uriFromKey({ connectionId, key: bytesOf(key) });
}

/** Opens an editor as the user does: a document that is read before its editor opens has no hex dump. */
export async function openEditor(uri: vscode.Uri): Promise<vscode.TextDocument> {
  await vscode.commands.executeCommand('vscode.open', uri, { preview: false });
  const isOpened = () => vscode.window.activeTextEditor?.document.uri.toString() === uri.toString();
  await eventually(`the editor of ${uri}`, isOpened);
  const document = vscode.window.activeTextEditor?.document;
  assert.ok(document);
  return document;
}

/** Replaces the document's text as an edit would, and leaves it unsaved. */
export async function type(document: vscode.TextDocument, text: string): Promise<void> {
  const edit = new vscode.WorkspaceEdit();
  const end = document.lineAt(document.lineCount - 1).range.end;
  edit.replace(document.uri, new vscode.Range(new vscode.Position(0, 0), end), text);
  assert.equal(await vscode.workspace.applyEdit(edit), true);
}

/** The lines above a document, and the names of their commands. */
export async function lensesOf(uri: vscode.Uri): Promise<readonly (vscode.Command | undefined)[]> {
  const lenses = await vscode.commands.executeCommand<vscode.CodeLens[]>('vscode.executeCodeLensProvider', uri, 100);
  return lenses.map(({ command }) => command);
}

export async function untilLens(uri: vscode.Uri, title: RegExp): Promise<vscode.Command> {
  return await eventually(`the lens ${title}`, async () =>
    assertSome(
      (await lensesOf(uri)).filter(command => command !== undefined),
      command => title.test(command.title),
    ),
  );
}

export function valueText(keyValue: KeyValue | undefined): string | undefined {
  return keyValue && Buffer.from(keyValue.value).toString();
}
