import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { isPartlyReadable } from '#capabilities/sourceGaps';
import { isObjectKey } from '#capabilities/values/shared/documentFormat';
import { type Disposable, DisposableStore } from '#core/base/disposable';
import { throwIfUnexpected } from '#core/base/errors';
import { kubernetesSource } from '#manifest/ids';
import { shortenedKey } from '#report/keyInput';
import { shortened } from '#report/messageText';
import { etcdPrefixesOf } from '../../shared/connections/connection';
import { readerIfAvailable } from '../../shared/connections/readerIfAvailable';
import type { Services } from '../../shared/services';
import { findTarget } from '../fileSystem/fileOfKey';
import { parse } from './documentReferences';
import { lookUpReferences } from './lookUpReferences';

/**
 * The pause after the last change before the visible documents are checked, in milliseconds. The validation of an edit
 * uses the same thread, and runs first.
 */
const restTime = 1000;

/**
 * Warns about the references of visible objects to objects that do not exist. Reads only their keys, and never
 * connects.
 */
export function warnAboutMissingObjects(services: Services): Disposable {
  const disposables = new DisposableStore();
  const collection = disposables.add(vscode.languages.createDiagnosticCollection('etcd.references'));
  let timer: NodeJS.Timeout | undefined;
  let rounds = 0;
  const check = async (round: number) => {
    for (const { document } of vscode.window.visibleTextEditors) {
      const found = await missingIn(services, document);
      if (round === rounds && !document.isClosed) {
        collection.set(document.uri, found.length > 0 ? found : undefined);
      }
    }
  };
  const schedule = () => {
    const round = ++rounds;
    clearTimeout(timer);
    timer = setTimeout(() => check(round).catch(error => services.log.error('Looking up references', error)), restTime);
  };
  disposables.add(vscode.window.onDidChangeVisibleTextEditors(schedule));
  disposables.add(vscode.workspace.onDidChangeTextDocument(({ document }) => findTarget(document.uri) && schedule()));
  disposables.add(vscode.workspace.onDidCloseTextDocument(({ uri }) => collection.delete(uri)));
  disposables.add(services.keyChanges.event(schedule));
  disposables.add(services.connections.onDidChangeState(schedule));
  disposables.add({
    dispose: () => {
      rounds++;
      clearTimeout(timer);
    },
  });
  schedule();
  return disposables;
}

async function missingIn(services: Services, document: vscode.TextDocument): Promise<readonly vscode.Diagnostic[]> {
  const target = document.uri.query === '' ? findTarget(document.uri) : undefined;
  const reader = readerIfAvailable(services.connections.find(document.uri.authority));
  if (!target || !isObjectKey(target.key, etcdPrefixesOf(services.connections, document.uri.authority)) || !reader) {
    return [];
  }
  const { expected = [] } = (await parse(document, target, reader.etcdPrefixes)) ?? {};
  const found = await lookUpReferences(reader, expected).catch(error => {
    throwIfUnexpected(error);
    return [];
  });
  // If not all keys can be read, a key that was not found may still exist.
  if (reader.isIncomplete || isPartlyReadable(services.connections.find(target.connectionId)?.source)) {
    return [];
  }
  return expected.flatMap(({ kind, name, keys: [key], start, end }, index) => {
    if (!key || !found[index] || found[index].key) {
      return [];
    }
    const names = { kind: shortened(kind), name: shortened(name), key: shortenedKey(key) };
    const diagnostic = new vscode.Diagnostic(
      new vscode.Range(document.positionAt(start), document.positionAt(end)),
      l10n.t("{kind} '{name}' does not exist: there is no key {key}.", names),
      vscode.DiagnosticSeverity.Warning,
    );
    diagnostic.code = 'missingObject';
    diagnostic.source = kubernetesSource;
    return [diagnostic];
  });
}
