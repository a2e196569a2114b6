/** Opens the recordings of real clusters that ship with the extension, for users who have no etcd. */
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { brotliDecompress, gzip } from 'node:zlib';
import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { replacePrivateFile } from '#core/base/partialFiles';
import { readRegularFile, statRegularFile } from '#core/base/regularFile';
import { commands } from '#manifest/commands';
import { sampleFiles, views } from '#manifest/ids';
import { type SnapshotServices, snapshotEntry } from './snapshotEntry';

const maxBytes = 2 ** 20;

export function isSampleSnapshot({ storageUri }: SnapshotServices, path: string): boolean {
  return path === join(storageUri.fsPath, sampleFiles.cluster);
}

/**
 * Opens a sample as a connection.
 * @param kind `incident` for the write-ahead log of a failed rollout; otherwise, the snapshot opens.
 */
export async function openSample(services: SnapshotServices, kind: unknown): Promise<void> {
  const { connections, openSnapshots, extensionUri, storageUri } = services;
  const isIncident = kind === 'incident';
  const name = isIncident ? sampleFiles.incident : sampleFiles.cluster;
  // The file is copied, because the connection outlives an update of the extension, which removes its folder.
  const copy = join(storageUri.fsPath, name);
  const entry = {
    ...snapshotEntry(copy, [], isIncident ? { databases: [], logs: [] } : undefined),
    name: isIncident ? l10n.t('Sample incident') : l10n.t('Sample cluster'),
  };
  const connectionId = entry.id;
  const shipped = await readRegularFile(join(extensionUri.fsPath, 'dist', name.replace(/gz$/, 'br')), maxBytes);
  const bytes = await promisify(gzip)(await promisify(brotliDecompress)(shipped), { level: 1 });
  // An existing copy is not rewritten: a different window can have it open, and would report that it has changed.
  if ((await statRegularFile(copy).catch(() => undefined))?.size !== bytes.length) {
    await mkdir(storageUri.fsPath, { recursive: true });
    await replacePrivateFile(copy, bytes);
  }
  await vscode.commands.executeCommand(`${views.keyspace}.focus`);
  await openSnapshots.add(entry);
  services.selection.choose?.(connectionId);
  await connections.connect(connectionId);
  // Below a connection that is expanded, the new row would be out of sight.
  await vscode.commands.executeCommand(commands.revealInTree, { connectionId }, { preserveFocus: true, isLate: true });
  if (isIncident) {
    await vscode.commands.executeCommand(commands.whatChanged, { connectionId });
  } else {
    await vscode.commands.executeCommand(commands.showSnapshotStatus, { connectionId });
  }
}
