/** Code lenses of documents: what happened to the key or the cluster, and a command that shows the data of a Secret. */

import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { hasEncodedData } from '#capabilities/values/shared/documentFormat';
import { presentItems } from '#core/base/collections';
import { type Disposable, DisposableStore } from '#core/base/disposable';
import { type EtcdscopeError, isOutage } from '#core/base/errors';
import { hasDataEntries } from '#core/kubernetes/dataEntries';
import { commands } from '#manifest/commands';
import { keyScheme } from '#manifest/ids';
import { numberText } from '#report/messageText';
import { type Connection, type Connections, isLive, isReadOnly } from '../../shared/connections/connection';
import { FollowedConnections } from '../../shared/connections/followedConnections';
import { targetFromUri } from '../../shared/targets/keyUri';
import { revealCommand } from '../../shared/values/revealedValues';
import type { DocumentStates, ExternalChange } from '../documentStates';
import { findTarget } from '../fileSystem/fileOfKey';
import { urisOf } from '../openDocuments';
import { registerLenses } from './registerLenses';

/** VS Code's own command for a file with unsaved changes. It compares them with the current content of the file. */
const compareWithSaved = 'workbench.files.action.compareWithSaved';

const firstLine = new vscode.Range(0, 0, 0, 0);

/**
 * Returns the external change that the document does not show itself. Without unsaved changes, a newer value replaces
 * the text.
 */
export function unshownExternalChange(
  bases: DocumentStates,
  { uri, isDirty }: vscode.TextDocument,
): ExternalChange | undefined {
  const externalChange = bases.detectExternalChange(uri.toString());
  // Without a base, as after a reload, nothing shows that the key has changed. A save asks.
  return externalChange?.kind === 'changed' && !(isDirty && bases.baseOf(uri.toString())) ? undefined : externalChange;
}

/**
 * Returns why the keys of a connection can currently be neither read nor written. Undefined for a cluster that is
 * available or was disconnected.
 */
export function outageOf(connection: Connection | undefined): EtcdscopeError | undefined {
  const { condition, state } = connection ?? {};
  return condition?.outage ?? (state?.kind === 'failed' && isOutage(state.error) ? state.error : undefined);
}

export function showLenses(connections: Connections, bases: DocumentStates): Disposable {
  return vscode.Disposable.from(
    followVisibleDocuments(connections),
    registerLenses([connections.onDidChangeCondition, connections.onDidChangeState, bases.onDidChange], document => {
      const externalChange = unshownExternalChange(bases, document);
      const outage = outageOf(connections.find(document.uri.authority));
      const isStale = !outage && externalChange?.kind !== 'denied' && bases.isStale(document.uri.toString());
      return presentItems([
        externalChange && new vscode.CodeLens(firstLine, commandForExternalChange(document.uri, externalChange)),
        outage && new vscode.CodeLens(firstLine, commandForOutage(document.uri.authority, outage)),
        isStale && new vscode.CodeLens(firstLine, commandForStaleText(document.uri.authority)),
        ...lensesOfFile(connections, document.uri),
        ...lensesOfRevision(connections, document.uri),
        ...lensesOfData(bases, document),
      ]);
    }),
  );
}

/**
 * Updates the condition of all clusters whose keys are visible, so that users notice an outage before they edit.
 * Includes tabs that show an error instead of a key.
 */
function followVisibleDocuments(connections: Connections): Disposable {
  const disposables = new DisposableStore();
  const followed = disposables.add(new FollowedConnections(connections));
  const follow = () => {
    const uris = vscode.window.tabGroups.all.flatMap(({ activeTab }) => (activeTab ? urisOf(activeTab) : []));
    followed.set(new Set(uris.filter(({ scheme }) => scheme === keyScheme).map(({ authority }) => authority)));
  };
  disposables.add(vscode.window.tabGroups.onDidChangeTabs(follow));
  disposables.add(vscode.window.tabGroups.onDidChangeTabGroups(follow));
  follow();
  return disposables;
}

function commandForExternalChange(uri: vscode.Uri, externalChange: ExternalChange): vscode.Command {
  if (externalChange.kind === 'changed') {
    const revision = numberText(externalChange.revision);
    return {
      title: externalChange.isRestored
        ? l10n.t('$(warning)\u00a0Cluster restored or replaced · Compare')
        : l10n.t('$(warning)\u00a0Changed in the meantime · Compare'),
      tooltip: externalChange.isRestored
        ? l10n.t(
            'The cluster was restored from a backup or replaced, or the address of the connection was edited. The key is at revision {0} now. Click to compare your text with the current value.',
            revision,
          )
        : l10n.t('The key was changed at revision {0}. Click to compare your text with the current value.', revision),
      command: compareWithSaved,
      arguments: [uri],
    };
  }
  const { connectionId, key } = targetFromUri(uri);
  if (externalChange.kind === 'denied') {
    return {
      title: l10n.t('$(warning)\u00a0Permission denied · may be outdated · Show Access'),
      tooltip: l10n.t('You may no longer read this key. The text is the last one that could be read.'),
      command: commands.showAccess,
      arguments: [{ connectionId }],
    };
  }
  return {
    title:
      externalChange.kind === 'leaseEnded'
        ? l10n.t('$(warning)\u00a0Deleted; its lease has ended · Show History')
        : l10n.t('$(warning)\u00a0Deleted · Restore…'),
    tooltip:
      externalChange.kind === 'leaseEnded'
        ? l10n.t('The key no longer exists, and its lease has expired or was revoked')
        : l10n.t('The key no longer exists'),
    command: externalChange.kind === 'leaseEnded' ? commands.showHistory : commands.restoreFrom,
    arguments: [{ connectionId, key }],
  };
}

function commandForOutage(connectionId: string, { facts }: EtcdscopeError): vscode.Command {
  return {
    title: facts.isQuorumLost
      ? l10n.t('$(error)\u00a0Quorum lost, value may be outdated · Show Members')
      : l10n.t('$(error)\u00a0Cluster not reachable · Show Members'),
    tooltip: l10n.t('Changes cannot be saved. They stay in the editor: save them when the cluster is available again.'),
    command: commands.showDashboard,
    arguments: [{ connectionId }],
  };
}

function commandForStaleText(connectionId: string): vscode.Command {
  const title = l10n.t('$(warning)\u00a0No confirmation from etcd, value may be outdated · Show Members');
  return { title, command: commands.showDashboard, arguments: [{ connectionId }] };
}

/**
 * Marks a document that can be taken for one of a connected cluster. A narrow window hides the entry in the status bar.
 */
function lensesOfFile(connections: Connections, uri: vscode.Uri): readonly vscode.CodeLens[] {
  const title = `$(archive)\u00a0${l10n.t('From a file, not from the live cluster')}`;
  return connections.find(uri.authority)?.configuration.file && connections.all.some(({ source }) => source?.store)
    ? [new vscode.CodeLens(firstLine, { title, command: commands.revealInTree, arguments: [uri] })]
    : [];
}

/** Offers to restore an earlier value of a cluster, such as the last one of a deleted key. */
function lensesOfRevision(connections: Connections, uri: vscode.Uri): readonly vscode.CodeLens[] {
  const { revision, entry } = findTarget(uri) ?? {};
  const connection = connections.find(uri.authority);
  if (revision === undefined || entry || !connection || !isLive(connection) || isReadOnly(connection)) {
    return [];
  }
  const title = l10n.t('$(history)\u00a0Revision {0}, read-only · Restore…', numberText(revision));
  return [new vscode.CodeLens(firstLine, { title, command: commands.restoreRevision, arguments: [uri] })];
}

/**
 * Returns the code lenses above the data of a Secret or a ConfigMap, which reveal it, show it decoded and open one
 * entry.
 */
function lensesOfData(bases: DocumentStates, document: vscode.TextDocument): readonly vscode.CodeLens[] {
  const { uri } = document;
  const facts = bases.shownBy(uri.toString())?.facts;
  const isItself = facts?.keyValue !== undefined && hasDataEntries(facts) && uri.query === '';
  const data = isItself ? /^(?: {2,4}"(?:data|binaryData)"|data|binaryData):/m.exec(document.getText()) : null;
  const range = data ? document.lineAt(document.positionAt(data.index)).range : firstLine;
  const lens = (title: string, command: string) => new vscode.CodeLens(range, { title, command, arguments: [uri] });
  return presentItems([
    facts?.secretValues && new vscode.CodeLens(range, revealCommand(uri, facts.secretValues === 'hidden')),
    data !== null && facts && hasEncodedData(facts) && lens(l10n.t('Show Decoded Data'), commands.showDecodedData),
    data !== null && facts?.form && lens(l10n.t('Edit Entry…'), commands.editEntry),
  ]);
}
