import { stat } from 'node:fs/promises';
import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { type Status, snapshotStatusCapability, statusActions } from '../../capabilities/backups';
import { fileOverview } from '../../capabilities/health/overview/fileOverview';
import { throwUnless } from '../../core/base/errors';
import { commands } from '../../manifest/commands';
import { shortened } from '../../report/messageText';
import type { Connection } from '../shared/connections/connection';
import { withCancellableProgress } from '../shared/dialogs/dialogs';
import type { ReportKind } from '../shared/panels/reportTabs';
import { runTask } from '../shared/panels/runTask';
import { isSampleSnapshot } from './sampleCluster';
import { chooseSnapshot, open } from './snapshotCommands';
import { type SnapshotServices, snapshotEntry } from './snapshotEntry';

interface FileStatus extends Status {
  readonly modifiedAt: number | undefined;
}

/** Reads a complete snapshot file and shows its Overview. The file is that of a row or of the Explorer, or the one that the user picks. */
export async function statusReportKind(services: SnapshotServices): Promise<ReportKind<FileStatus>> {
  const results = await services.clusterStatus();
  return {
    icon: 'archive',
    title: snapshotStatusCapability.title,
    tabTitle: name => l10n.t('Overview: {0}', name),
    exported: { title: l10n.t('Export the Snapshot Status'), suffix: 'status' },
    view: ({ connectionId, content }) => {
      const configuration = services.connections.find(connectionId)?.configuration;
      const kept = configuration ? results.kept(configuration) : {};
      const status = snapshotStatusCapability.report(content);
      const known = { ...content, kept, now: Date.now() };
      if (isSampleSnapshot(services, content.subject.path)) {
        // The time of its file is that of a copy.
        const verdictActions = [{ id: 'incident', label: l10n.t('See a Recorded Incident'), isPrimary: true }];
        return {
          ...fileOverview(
            { ...status, facts: [content.subject.name], sections: [] },
            { ...known, modifiedAt: undefined },
          ),
          verdictActions,
        };
      }
      return content.subject.kine ? status : fileOverview(status, known);
    },
    run: async target => {
      const snapshot = await chosen(services, target);
      if (!snapshot) {
        return undefined;
      }
      const status = await readStatus(services, snapshot);
      const modifiedAt = (await stat(status.subject.path).catch(() => undefined))?.mtimeMs;
      return { configuration: snapshot.configuration, content: { ...status, modifiedAt } };
    },
    act: (action, tab) =>
      action === 'incident'
        ? vscode.commands.executeCommand(commands.openSample, action)
        : runTask(action === statusActions.audit ? 'auditEncryption' : action, tab.connectionId, 'file'),
  };
}

async function chosen(services: SnapshotServices, target: unknown): Promise<Connection | undefined> {
  if (target instanceof vscode.Uri) {
    await open(services, target, undefined);
    return services.connections.find(snapshotEntry(target.fsPath, []).id);
  }
  return chooseSnapshot(services, target, snapshotStatusCapability.title);
}

/** Reads a complete snapshot file, with progress. */
async function readStatus(services: SnapshotServices, snapshot: Connection): Promise<Status> {
  const { configuration } = snapshot;
  const isChanged = snapshot.source?.kind === 'snapshot' && snapshot.source.integrity.change !== undefined;
  const databasePath = await readDatabase(services, snapshot);
  const opened = services.connections.find(configuration.id)?.source;
  const source = {
    configuration,
    databasePath,
    isChanged,
    kine: opened?.kind === 'snapshot' ? opened.file.kine : undefined,
  };
  const title = l10n.t("Reading all of '{0}'", shortened(configuration.name));
  return withCancellableProgress(title, (report, signal) =>
    snapshotStatusCapability.run(
      source,
      {},
      { signal, progress: share => report({ share, step: l10n.t('Checking…') }) },
    ),
  );
}

/**
 * Returns the path of the database to read. A compressed file is only unpacked when it is opened. A file without a key bucket
 * cannot be opened, but its status can still be read.
 */
async function readDatabase({ connections }: SnapshotServices, { configuration }: Connection): Promise<string> {
  const path = configuration.file?.path ?? '';
  try {
    await connections.connect(configuration.id);
  } catch (error) {
    throwUnless(error, 'snapshot.noKeyBucket');
    return path;
  }
  return connections.find(configuration.id)?.source?.file?.path ?? path;
}
