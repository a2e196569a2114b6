import { stat } from 'node:fs/promises';
import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import type { AnswerOf } from '#capabilities/answer';
import { snapshotStatusCapability } from '#capabilities/backups/index';
import { fileOverview } from '#capabilities/health/shared/fileOverview';
import type { Opened } from '#capabilities/runCapability';
import { throwUnless } from '#core/base/errors';
import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import { commands } from '#manifest/commands';
import type { PlainButton } from '#report/buttons';
import { shortened } from '#report/messageText';
import { connectedSource } from '../shared/connections/connectedSource';
import type { Connection } from '../shared/connections/connection';
import type { ReportKind } from '../shared/panels/reportTabs';
import { runInWindow } from '../shared/runInWindow';
import { isSampleSnapshot } from './sampleCluster';
import { chooseSnapshot, open } from './snapshotCommands';
import { type SnapshotServices, snapshotEntry } from './snapshotEntry';

interface FileStatus {
  readonly answer: AnswerOf<typeof snapshotStatusCapability>;
  readonly modifiedAt: number | undefined;
}

/**
 * Reads a complete snapshot file and shows its Overview. The file is that of a row or of the Explorer, or the one that
 * the user picks.
 */
export async function statusReportKind(
  services: SnapshotServices,
): Promise<ReportKind<FileStatus, PlainButton<'incident'>>> {
  const results = await services.facts();
  return {
    icon: 'archive',
    title: snapshotStatusCapability.title,
    exported: {
      title: l10n.t('Export the Snapshot Status'),
      suffix: 'status',
      formats: ({ answer }) => answer.formats,
    },
    view: ({ connectionId, content: { answer, modifiedAt } }) => {
      const configuration = services.connections.find(connectionId)?.configuration;
      const kept = configuration ? results.kept(configuration) : {};
      const { report, result } = answer;
      const known = { ...result, modifiedAt, kept, now: Date.now() };
      if (isSampleSnapshot(services, result.subject.path)) {
        // The time of its file is that of a copy.
        const brief = { ...report, facts: [result.subject.name], sections: [] };
        return {
          ...fileOverview(brief, { ...known, modifiedAt: undefined }),
          verdictActions: [{ id: 'incident', label: l10n.t('See a Recorded Incident'), isPrimary: true }],
        };
      }
      return result.subject.kine ? report : fileOverview(report, known);
    },
    run: async target => {
      const configuration = (await chosen(services, target))?.configuration;
      if (!configuration) {
        return undefined;
      }
      const file = await openFile(services, configuration);
      const title = l10n.t("Reading all of '{0}'", shortened(configuration.name));
      const answer = await runInWindow(services, snapshotStatusCapability, file, {}, { title });
      const modifiedAt = (await stat(answer.result.subject.path).catch(() => undefined))?.mtimeMs;
      return { configuration, content: { answer, modifiedAt } };
    },
    act: ({ id }) => vscode.commands.executeCommand(commands.openSample, id),
  };
}

async function chosen(services: SnapshotServices, target: unknown): Promise<Connection | undefined> {
  if (target instanceof vscode.Uri) {
    await open(services, target, undefined);
    return services.connections.find(snapshotEntry(target.fsPath, []).id);
  }
  return chooseSnapshot(services, target, snapshotStatusCapability.title);
}

/** A file without a key bucket cannot be opened as a source, but its status can still be read. */
async function openFile(
  { connections }: SnapshotServices,
  configuration: ConnectionConfiguration,
): Promise<Opened<'snapshot'>> {
  try {
    return await connectedSource(connections, configuration.id);
  } catch (error) {
    throwUnless(error, 'snapshot.noKeyBucket');
    return { configuration, databasePath: configuration.file?.path ?? '' };
  }
}
