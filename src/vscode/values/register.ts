import * as vscode from 'vscode';
import type { Disposable } from '#core/base/disposable';
import { commands } from '#manifest/commands';
import { keyScheme, rawBytesScheme } from '#manifest/ids';
import { onFirstUse, registerCommand, registerCommands } from '../shared/commandRegistry';
import { registerTabs } from '../shared/panels/registerTabs';
import type { Services } from '../shared/services';
import { LazyFileSystem } from './fileSystem/lazyFileSystem';

const load = () => import('.');

/** Registers the file system and the commands for key documents. Everything else loads with the first document. */
export function register(services: Services): Disposable {
  const documents = onFirstUse(async () => (await load()).createDocuments(services, files));
  const files: LazyFileSystem = new LazyFileSystem(async () => (await documents.get()).fileSystem);

  // A document can be open although no file was read: VS Code restores unsaved changes in the next window.
  const look = ({ uri }: vscode.TextDocument) => {
    // The raw bytes of a Secret are hidden again when their tab closes.
    if (uri.scheme === keyScheme || uri.scheme === rawBytesScheme) {
      documents.get().catch(error => services.log.error('Loading what key documents need', error));
    }
  };
  vscode.workspace.textDocuments.forEach(look);

  return vscode.Disposable.from(
    documents,
    vscode.workspace.registerFileSystemProvider(keyScheme, files, { isCaseSensitive: true }),
    files,
    vscode.workspace.onDidOpenTextDocument(look),
    registerCommand(services, commands.openAs, async target =>
      (await load()).openAs(services, await documents.get(), target),
    ),
    registerTabs(services, 'secretData', async () => new (await load()).SecretPanels(services), {
      showDecodedData: (panels, target) => panels.show(target),
    }),
    registerCommand(services, commands.saveTogether, async (uri, options) =>
      (await load()).saveTogether(services, (await documents.get()).saving, uri, options),
    ),
    registerCommand(services, commands.revealValues, async uri => (await load()).setRevealed(true, uri)),
    registerCommand(services, commands.hideValues, async uri => (await load()).setRevealed(false, uri)),
    registerCommand(services, commands.editDecryptedValue, async uri =>
      (await load()).editDecryptedValue((await documents.get()).editing, uri),
    ),
    registerCommand(services, commands.editEntry, async (target, name) =>
      (await load()).editEntry(services, (await documents.get()).editing, target, name),
    ),
    registerCommands(services, ['showBlame', 'compareField', 'restoreField'], async (name, ...given) =>
      (await documents.get()).blame[name](given),
    ),
    registerCommand(services, commands.toggleManagedFields, async uri =>
      (await load()).toggleManagedFields(await documents.get(), uri),
    ),
  );
}
