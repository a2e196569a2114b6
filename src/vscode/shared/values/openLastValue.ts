import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { liveHistory } from '#core/keyspace/liveHistory';
import { readKeyAtRevision } from '#core/keyspace/readKey';
import { commands } from '#manifest/commands';
import { quoted, shortenedKey } from '#report/keyInput';
import { shortened } from '#report/messageText';
import { connectedSource } from '../connections/connectedSource';
import type { Connections } from '../connections/connection';
import { offerCommands, showInformationMessage, withCancellableProgress } from '../dialogs/dialogs';
import { nameOfDocument } from '../targets/documentTitle';
import type { KeyTarget } from '../targets/keyTarget';
import { uriFromKey } from '../targets/keyUri';

/**
 * Opens the last value of a deleted key, read-only. Says why if there is none.
 * @throws EtcdscopeError whatever connecting and reading throw.
 */
export async function openLastValue(
  connections: Connections,
  target: KeyTarget,
  options: vscode.TextDocumentShowOptions,
): Promise<void> {
  const last = await findLastValue(connections, target);
  if (last) {
    const label = last.revision === undefined ? undefined : l10n.t('{0} (deleted)', nameOfDocument({ key: last.key }));
    await vscode.commands.executeCommand('vscode.open', uriFromKey(last, last), options, label);
  }
}

/**
 * Returns a deleted key with the revision of its last value, or without one if it exists again. Says why if there is none.
 * @throws EtcdscopeError whatever connecting and reading throw.
 */
export async function findLastValue(
  connections: Connections,
  { connectionId, key }: KeyTarget,
): Promise<KeyTarget | undefined> {
  const { store, configuration } = await connectedSource(connections, connectionId);
  const title = l10n.t('Looking for the last value of {0}', quoted(key));
  const history =
    store && (await withCancellableProgress(title, (_report, signal) => liveHistory(store, key, { signal })));
  const last = history?.revisions.findLast(({ type }) => type === 'put');
  const target = { connectionId, key };
  if (!last) {
    const names = { key: shortenedKey(key), name: shortened(configuration.name) };
    const isCompacted =
      store && (await readKeyAtRevision(store, key, { revision: 1n, keysOnly: true })) === 'compacted';
    const message = isCompacted
      ? l10n.t(
          "'{key}' does not exist in '{name}'. No value was found in its recent history, and the older history is compacted. A backup can have one.",
          names,
        )
      : l10n.t("'{key}' does not exist in '{name}'", names);
    void offerCommands(showInformationMessage, message, [l10n.t('Show History'), commands.showHistory, target]);
    return undefined;
  }
  // The key can have been created again since it was found to be deleted.
  return last === history?.revisions.at(-1) ? target : { ...target, revision: last.readRevision };
}
