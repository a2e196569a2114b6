import { basename } from 'node:path';
import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { textFromBytes } from '#core/base/bytes';
import { yieldIfDue } from '#core/base/eventLoop';
import { measureMessageFit } from '#core/formats/messageFit';
import type { MessageSchemaFile } from '#core/formats/messageType';
import { matchesMessagePrefix, messageTypeDescriptor, messageTypeRegistry } from '#core/formats/messageType';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import { shortened } from '#report/messageText';
import { showInformationMessage, showInputBox, showQuickPick } from '../../shared/dialogs/dialogs';
import { showFileDialog } from '../../shared/dialogs/fileDialog';
import {
  entryOfKey,
  loadSchemaFile,
  messageTypeEntries,
  setMessageType,
} from '../../shared/values/messageTypeSettings';

/** Maximum number of `.proto` files of the workspace to offer. */
const maxOffered = 200;

/**
 * Asks for the type of a protobuf value and for the keys that have it, and writes both to the settings. Returns false
 * if the user cancels.
 * @param content the value, unpacked.
 * @throws EtcdscopeError `file.unreadable`.
 */
export async function pickMessageType(
  key: Uint8Array,
  content: Uint8Array,
  etcdPrefixes: EtcdPrefixes,
): Promise<boolean> {
  const title = l10n.t('Open as Protobuf Message');
  const file = await pickFile(title);
  const message = file && (await pickMessage(title, file, await loadSchemaFile(file), content));
  const prefix = message ? await askPrefix(title, key, message, etcdPrefixes) : undefined;
  if (!file || !message || prefix === undefined) {
    return false;
  }
  await setMessageType({ prefix, file, message });
  return true;
}

async function pickFile(title: string): Promise<string | undefined> {
  const inWorkspace = await Promise.all(
    // Folders of keys cannot be searched.
    (vscode.workspace.workspaceFolders ?? [])
      .filter(({ uri }) => uri.scheme === 'file' && vscode.workspace.isTrusted)
      .map(folder =>
        vscode.workspace.findFiles(new vscode.RelativePattern(folder, '**/*.proto'), '**/node_modules/**', maxOffered),
      ),
  );
  const files = new Set([
    ...messageTypeEntries().map(({ file }) => file),
    ...inWorkspace.flatMap(uris => uris.map(({ fsPath }) => fsPath).sort()),
  ]);
  const other = {
    label: l10n.t('Choose a File…'),
    iconPath: new vscode.ThemeIcon('folder-opened'),
    alwaysShow: true,
    file: undefined,
  };
  const items = [...files].map(file => ({
    label: basename(file),
    description: vscode.workspace.asRelativePath(file),
    iconPath: new vscode.ThemeIcon('file'),
    file,
  }));
  const placeHolder = l10n.t('Choose the .proto file or the descriptor set that defines the message');
  const picked =
    items.length === 0
      ? other
      : await showQuickPick([...items, other], { title, placeHolder, matchOnDescription: true });
  if (picked !== other) {
    return picked?.file;
  }
  const [uri] = await showFileDialog({ kind: 'open', title: placeHolder, openLabel: l10n.t('Choose') });
  return uri?.fsPath;
}

/** Lists the types that can be right, those that describe the whole value first. */
async function pickMessage(
  title: string,
  file: string,
  { schema, messageNames, missingImports }: MessageSchemaFile,
  content: Uint8Array,
): Promise<string | undefined> {
  const items: (vscode.QuickPickItem & { readonly isWhole: boolean })[] = [];
  for (const name of messageNames) {
    await yieldIfDue();
    const { kind } = measureMessageFit(content, messageTypeDescriptor({ name, schema }), messageTypeRegistry(schema));
    if (kind !== 'none') {
      const isWhole = kind === 'whole';
      const description = isWhole ? l10n.t('has all fields of this value') : l10n.t('lacks fields of this value');
      items.push({ label: name, description, isWhole });
    }
  }
  const [missing] = missingImports;
  const imports = missing === undefined ? '' : ` ${l10n.t("The import '{0}' was not found.", shortened(missing))}`;
  if (items.length === 0) {
    void showInformationMessage(l10n.t('No message in {0} matches this value.', shortened(basename(file))) + imports);
    return undefined;
  }
  items.sort((a, b) => Number(b.isWhole) - Number(a.isWhole));
  const placeHolder = l10n.t('Choose the type of the value.') + (items[0]?.isWhole ? '' : imports);
  return (await showQuickPick(items, { title, placeHolder }))?.label;
}

function askPrefix(
  title: string,
  key: Uint8Array,
  message: string,
  etcdPrefixes: EtcdPrefixes,
): Thenable<string | undefined> {
  const text = textFromBytes(key) ?? '';
  // An entry with a longer prefix would still apply.
  const current = entryOfKey(key, etcdPrefixes)?.prefix;
  return showInputBox({
    title,
    value: current ?? (text.slice(0, text.lastIndexOf('/') + 1) || text),
    prompt: l10n.t(
      'The prefix of the keys whose values are {0}, on all connections. A * between slashes matches any name.',
      message,
    ),
    validateInput: prefix => {
      if (!matchesMessagePrefix(key, prefix)) {
        return l10n.t('The key must begin with the prefix.');
      }
      if (current !== undefined && prefix.length < current.length) {
        return l10n.t("The longer prefix '{0}' has a type already. Keep it, or make it longer.", shortened(current));
      }
      return undefined;
    },
  });
}
