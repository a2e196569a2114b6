import * as vscode from 'vscode';
import { type Disposable, DisposableStore } from '#core/base/disposable';
import { settings } from '#manifest/ids';
import { type Connections, etcdPrefixesOf } from '../../shared/connections/connection';
import { onDidChangeSettings } from '../../shared/settings';
import { entryOfKey, messageTypeEntries } from '../../shared/values/messageTypeSettings';
import { watchFile } from '../../shared/watchFile';
import { findTarget } from '../fileSystem/fileOfKey';
import type { KeyFileSystem } from '../fileSystem/keyFileSystem';
import { openDocuments } from '../openDocuments';

/** Reloads the documents of protobuf messages when the file of their type changes. Its imports are not watched. */
export function followMessageTypes(connections: Connections, fileSystem: Pick<KeyFileSystem, 'reload'>): Disposable {
  const reload = (file: string) =>
    fileSystem.reload(
      openDocuments().filter(({ uri }) => {
        const target = findTarget(uri);
        return target && entryOfKey(target.key, etcdPrefixesOf(connections, target.connectionId))?.file === file;
      }),
    );
  const watchAll = () => {
    const all = new DisposableStore();
    for (const file of new Set(messageTypeEntries().map(entry => entry.file))) {
      all.add(watchFile(file, () => reload(file)));
    }
    return all;
  };
  let watchers = watchAll();
  const listener = onDidChangeSettings([settings.protobufTypes], () => {
    watchers.dispose();
    watchers = watchAll();
  });
  return vscode.Disposable.from(listener, { dispose: () => watchers.dispose() });
}
