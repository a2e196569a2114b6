import * as vscode from 'vscode';
import { presentItems } from '#core/base/collections';
import { type Disposable, DisposableStore } from '#core/base/disposable';
import { hasCode } from '#core/base/errors';
import { isInRange } from '#core/base/keyRange';
import type { KeyValue } from '#core/base/keyValue';
import { readKey } from '#core/keyspace/readKey';
import type { Connection } from '../../shared/connections/connection';
import type { Services } from '../../shared/services';
import { targetFromUri, uriFromKey } from '../../shared/targets/keyUri';
import { heldValues } from '../../shared/values/heldValues';
import type { DocumentStates, ExternalChange } from '../documentStates';
import type { KeyFileSystem } from '../fileSystem/keyFileSystem';
import { findOpenDocument, isKeyDocument, openDocuments } from '../openDocuments';
import { isLeaseGone } from '../saving/askToReplace';
import type { BaseRevision } from '../saving/baseRevision';
import { watchVisibleKeys } from './visibleKeys';

/**
 * Updates open documents after writes from this window and, while the documents are visible, after writes from other
 * clients.
 */
export function followKeys(services: Services, fileSystem: KeyFileSystem, bases: DocumentStates): Disposable {
  const disposables = new DisposableStore();
  const { connections, keyChanges, log } = services;
  const generations = new Map<string, number | undefined>();
  const checkDocuments = (
    isMeant: (uri: vscode.Uri) => boolean,
    afterDeletion?: (uri: vscode.Uri) => Promise<void>,
  ) => {
    for (const { uri } of openDocuments()) {
      if (targetFromUri(uri).revision === undefined && isMeant(uri)) {
        checkDocument(uri, afterDeletion).catch(error => {
          log.error(uri.path, error);
          if (hasCode(error, 'auth.permissionDenied')) {
            bases.setExternalChange(uri.toString(), { kind: 'denied' });
          }
        });
      }
    }
  };
  const checkDocument = async (uri: vscode.Uri, afterDeletion: ((uri: vscode.Uri) => Promise<void>) | undefined) => {
    const { connectionId, key } = targetFromUri(uri);
    const current = await readKey(await connections.reader(connectionId), key, { keysOnly: true });
    const connection = connections.find(connectionId);
    const earlierExternalChange = bases.detectExternalChange(uri.toString());
    const externalChange = await detectExternalChange(bases.baseOf(uri.toString()), current, connection);
    bases.setExternalChange(uri.toString(), externalChange);
    fileSystem.fireChanges(changesOf(uri, current, externalChange, earlierExternalChange));
    if (!current) {
      await afterDeletion?.(uri);
    }
  };
  disposables.addAll(
    keyChanges.event(({ connectionId, isByOtherClient, ...range }) =>
      checkDocuments(
        uri => uri.authority === connectionId && isInRange(targetFromUri(uri).key, range),
        isByOtherClient ? undefined : closeEditors,
      ),
    ),
    connections.onDidChangeState(({ configuration: { id }, state, generation }) => {
      if (state.kind !== 'connected') {
        return;
      }
      checkDocuments(uri => uri.authority === id);
      if (generations.get(id) !== generation) {
        generations.set(id, generation);
        heldValues.forget(id);
        fileSystem.reload(
          openDocuments().filter(({ uri }) => uri.authority === id && targetFromUri(uri).revision !== undefined),
        );
      }
    }),
  );
  const reopen = (connection: Connection) => reopenUnavailable(fileSystem, connection);
  disposables.addAll(
    connections.onDidChangeState(reopen),
    connections.onDidChangeCondition(reopen),
    watchVisibleKeys(services, (target, isStale) => {
      const id = uriFromKey(target).toString();
      const isMeant = (uri: vscode.Uri) => uri.with({ query: '' }).toString() === id;
      for (const { uri } of openDocuments().filter(document => isMeant(document.uri))) {
        bases.setStale(uri.toString(), isStale && targetFromUri(uri).revision === undefined);
      }
      checkDocuments(isMeant);
    }),
    vscode.workspace.onDidChangeTextDocument(({ document }) => {
      // VS Code does not reload a document with unsaved changes, nor one whose changes are undone.
      if (
        isKeyDocument(document) &&
        !document.isDirty &&
        bases.detectExternalChange(document.uri.toString())?.kind === 'changed'
      ) {
        fileSystem.reload([document]);
      }
    }),
    // If a connection becomes read-only, its documents do as well, but only when VS Code requests their stats.
    connections.onDidChangeList(() =>
      fileSystem.reload(
        openDocuments().filter(({ uri }) => connections.find(uri.authority)?.state.kind === 'connected'),
      ),
    ),
  );
  return disposables;
}

/**
 * Opens the visible tabs again that show an error because the cluster was not available. VS Code itself retries only
 * hidden tabs.
 */
function reopenUnavailable(fileSystem: KeyFileSystem, { configuration: { id }, state, condition }: Connection): void {
  if (state.kind !== 'connected' || condition?.outage) {
    return;
  }
  for (const { activeTab, viewColumn } of vscode.window.tabGroups.all) {
    const uri = activeTab?.input instanceof vscode.TabInputText ? activeTab.input.uri : undefined;
    if (uri?.authority === id && fileSystem.takeUnavailable(uri) && !findOpenDocument(uri.toString())) {
      const options = { viewColumn, preserveFocus: true, preview: activeTab?.isPreview === true };
      void vscode.commands.executeCommand('vscode.open', uri, options);
    }
  }
}

async function detectExternalChange(
  base: BaseRevision | undefined,
  current: KeyValue | undefined,
  connection: Connection | undefined,
): Promise<ExternalChange | undefined> {
  const isRestored = base !== undefined && base.generation !== connection?.generation;
  if (current) {
    // The document already shows this revision, for example because it was saved there.
    const isKnown = current.modRevision === base?.revision && !isRestored;
    return isKnown ? undefined : { kind: 'changed', revision: current.modRevision, isRestored };
  }
  const before = base?.facts?.keyValue;
  if (!before) {
    return undefined;
  }
  const hasLeaseEnded = !isRestored && (await isLeaseGone(connection, before.lease));
  return { kind: hasLeaseEnded ? 'leaseEnded' : 'deleted' };
}

/**
 * Returns the events for VS Code, which marks a document as deleted, or removes the mark, only after the matching
 * event.
 */
function changesOf(
  uri: vscode.Uri,
  current: KeyValue | undefined,
  externalChange: ExternalChange | undefined,
  earlierExternalChange: ExternalChange | undefined,
): readonly vscode.FileChangeEvent[] {
  if (!current) {
    return [{ type: vscode.FileChangeType.Deleted, uri }];
  }
  // A denial can have followed a deletion.
  const mayHaveBeenDeleted = earlierExternalChange !== undefined && earlierExternalChange.kind !== 'changed';
  const isCreated = mayHaveBeenDeleted || (externalChange && current.version === 1n);
  return presentItems([
    isCreated && { type: vscode.FileChangeType.Created, uri },
    externalChange && { type: vscode.FileChangeType.Changed, uri },
  ]);
}

/**
 * Closes the editors of a key that this window deleted, as VS Code does for files. Editors with unsaved changes stay
 * open.
 */
async function closeEditors(uri: vscode.Uri): Promise<void> {
  const tabs = vscode.window.tabGroups.all.flatMap(group => group.tabs);
  const closing = tabs.filter(
    ({ input, isDirty }) => !isDirty && input instanceof vscode.TabInputText && input.uri.toString() === uri.toString(),
  );
  if (closing.length > 0) {
    await vscode.window.tabGroups.close(closing, true);
  }
}
