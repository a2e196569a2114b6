import * as vscode from 'vscode';
import { type Disposable, DisposableStore } from '../../core/base/disposable';
import type { CommandId } from '../../manifest/commands';
import { commands } from '../../manifest/commands';
import { keyScheme, rawBytesScheme } from '../../manifest/ids';
import { registerCommand } from '../shared/commandRegistry';
import { registerTabs } from '../shared/panels/registerTabs';
import type { Documents } from './createDocuments';
import type { DocumentServices } from './documentServices';
import { LazyFileSystem } from './fileSystem/lazyFileSystem';

/** Registers the file system and the commands for key documents. Everything else loads with the first document. */
export function register(services: DocumentServices): Disposable {
  const disposables = new DisposableStore();
  let documents: Promise<Documents> | undefined;
  const load = (): Promise<Documents> => {
    documents ??= import('./createDocuments').then(({ createDocuments }) =>
      disposables.add(createDocuments(services, fileSystem)),
    );
    return documents;
  };
  const fileSystem = disposables.add(new LazyFileSystem(async () => (await load()).fileSystem));
  disposables.add(vscode.workspace.registerFileSystemProvider(keyScheme, fileSystem, { isCaseSensitive: true }));

  // A document can be open although no file was read: VS Code restores unsaved changes in the next window.
  const look = ({ languageId, uri }: vscode.TextDocument) => {
    // The others contain secrets, too: an EncryptionConfiguration, and the bytes of a Secret.
    if (uri.scheme === keyScheme || languageId === 'etcd-secret-yaml' || uri.scheme === rawBytesScheme) {
      load().catch(error => services.log.error('Loading what key documents need', error));
    }
  };
  disposables.add(vscode.workspace.onDidOpenTextDocument(look));
  vscode.workspace.textDocuments.forEach(look);

  const add = (id: CommandId, handler: (...args: readonly unknown[]) => unknown) =>
    disposables.add(registerCommand(services, id, handler));
  add(commands.openAs, async target => {
    const [{ openAs }, { forms, fileSystem }] = await Promise.all([import('./opening/openAs'), load()]);
    await openAs({ services, forms, fileSystem }, target);
  });
  add(commands.openAsFolder, async row => (await import('./opening/openAsFolder')).openAsFolder(services, row));
  const createPanels = async () => new (await import('./secrets/secretPanels')).SecretPanels(services);
  disposables.add(
    registerTabs(services, 'secretData', createPanels, { showDecodedData: (panels, target) => panels.show(target) }),
  );
  add(commands.editDecryptedValue, async uri => {
    const [{ editDecryptedValue }, { editing }] = await Promise.all([import('./saving/backupNotice'), load()]);
    await editDecryptedValue(editing, uri);
  });
  add(commands.editEntry, async (target, name) =>
    (await import('./secrets/editEntry')).editEntry(services, (await load()).editing, target, name),
  );
  for (const name of ['showBlame', 'compareField', 'restoreField'] as const) {
    add(commands[name], async (...given) => (await (await load()).blame())[name](given));
  }
  for (const [command, hide] of [
    [commands.showManagedFields, false],
    [commands.hideManagedFields, true],
  ] as const) {
    add(command, async uri => {
      const [{ toggleManagedFields }, { forms, fileSystem }] = await Promise.all([
        import('./opening/objectForms'),
        load(),
      ]);
      toggleManagedFields(forms, fileSystem, { hide, uri });
    });
  }
  return disposables;
}
