/** What History and Why can read if the cluster does not have the keys or the revisions that they need. */
import { homedir } from 'node:os';
import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { OutputFile } from '#capabilities/outputFile';
import { areSameClusters } from '#capabilities/sameCluster';
import type { Source } from '#capabilities/source';
import { prefixRange } from '#core/base/keyRange';
import { sshHosts } from '#core/connections/connectionConfiguration';
import { isReadable, readablePrefixes } from '#core/keyspace/readableKeyspace';
import { commands } from '#manifest/commands';
import { shortened } from '#report/messageText';
import { fetchLog } from '#sources/tunnels/fetchLog';
import { onFirstHost } from '#sources/tunnels/severalHosts';
import { otherFiles, readableParts } from '../shared/connections/connectedSource';
import { programTools } from '../shared/connections/remotePrompts';
import { withCancellableProgress } from '../shared/dialogs/dialogs';
import { askForFile } from '../shared/dialogs/saveText';
import type { Services } from '../shared/services';

const maxPrefixes = 100;

/** Returns the open snapshots and write-ahead logs that are from a cluster. */
export async function findFilesOfCluster({ connections }: Services, cluster: Source): Promise<readonly Source[]> {
  const files = cluster.store ? otherFiles(connections, cluster.configuration.id) : [];
  const areSame = await Promise.all(files.map(file => areSameClusters(file, cluster)));
  return files.filter((_, index) => areSame[index]);
}

/**
 * Returns the first part of a prefix that the user can read, because a history reads a single range. Returns undefined
 * if the user can read all of the prefix, or nothing of it.
 */
export async function findReadablePart({ connections }: Services, id: string, prefix: Uint8Array) {
  const range = prefixRange(prefix);
  const parts = await readableParts(connections, id);
  if (!parts || isReadable(range, parts)) {
    return undefined;
  }
  return readablePrefixes(range, parts, maxPrefixes).find(({ rangeEnd }) => rangeEnd)?.key;
}

/** Copies the write-ahead log through ssh and opens it. Returns the id of its connection, unless the user cancels. */
export async function fetchAndOpenLog(
  { connections, log }: Services,
  connectionId: string,
): Promise<string | undefined> {
  const { ssh, name = '' } = connections.find(connectionId)?.configuration ?? {};
  const file = await askForFile({
    title: l10n.t('Save the Write-Ahead Log, Which Contains Every Secret'),
    name: `${name}-member`,
    ending: 'tgz',
    format: l10n.t('Archives'),
    // Not the workspace, so that it does not end up in a repository.
    folder: vscode.Uri.file(homedir()),
  });
  if (!file) {
    return undefined;
  }
  await OutputFile.prepare(file.fsPath, 'archive');
  await onFirstHost(sshHosts({ ssh }), host =>
    withCancellableProgress(l10n.t('Fetching the write-ahead log from {0}', shortened(host)), (_report, signal) =>
      fetchLog(host, file.fsPath, programTools(log), signal),
    ),
  );
  await vscode.commands.executeCommand(commands.openSnapshot, file);
  return connections.all.find(({ configuration }) => configuration.file?.path === file.fsPath)?.configuration.id;
}
