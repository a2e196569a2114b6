import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { type Status, snapshotStatusCapability } from '../../capabilities/snapshotStatus/snapshotStatusCapability';
import { statusActions } from '../../capabilities/snapshotStatus/statusReport';
import { hasCode } from '../../core/base/errors';
import type { Connection } from '../../host/connections/connection';
import { withCancellableProgress } from '../../host/dialogs/progress';
import { saveText } from '../../host/dialogs/saveText';
import { commands } from '../../host/ids';
import type { ConnectionTarget } from '../../host/keys/keyTarget';
import { type ResultTab, ResultTabs } from '../../host/panels/resultTabs';
import { shortened } from '../../report/messageText';
import type { ReportView } from '../../report/reportView';
import { markdownOfReport } from '../../report/writers/reportMarkdown';
import { chooseSnapshot, open } from './snapshotCommands';
import { type SnapshotServices, snapshotEntry } from './snapshotEntry';

/** The status of snapshot files, one tab per file. */
export class SnapshotStatus extends ResultTabs<Status> {
  constructor(private readonly entries: SnapshotServices) {
    super(entries, {
      panel: 'snapshotStatus',
      icon: 'archive',
      title: snapshotStatusCapability.title,
      tabTitle: name => l10n.t('Status: {0}', name),
    });
  }

  /**
   * Reads a complete snapshot file and shows its status. The file is that of a row or of the Explorer, or the one that the user
   * picks. Returns what the tab shows; undefined if the user picked none.
   */
  async show(target: unknown): Promise<ReportView | undefined> {
    const { entries } = this;
    const snapshot = await chosen(entries, target);
    return snapshot && this.showResult(snapshot.configuration, await readStatus(entries, snapshot));
  }

  protected viewOf(status: Status): ReportView {
    return snapshotStatusCapability.report(status);
  }

  protected again(target: ConnectionTarget): Promise<unknown> {
    return this.show(target);
  }

  protected async act(action: string, { connectionId, content, name }: ResultTab<Status>): Promise<undefined> {
    if (action === statusActions.audit) {
      await vscode.commands.executeCommand(commands.auditEncryption, { connectionId });
    } else {
      const title = l10n.t('Export the Snapshot Status');
      const question = { title, name: `${name}-status`, ending: 'md', format: 'Markdown' };
      await saveText(question, () => markdownOfReport(this.viewOf(content)));
    }
  }
}

async function chosen(services: SnapshotServices, target: unknown): Promise<Connection | undefined> {
  if (target instanceof vscode.Uri) {
    await open(services, target, undefined);
    return services.connections.find(snapshotEntry(target.fsPath, []).id);
  }
  return chooseSnapshot(services, target, snapshotStatusCapability.title);
}

/** Reads a complete snapshot file, with progress. */
export async function readStatus(services: SnapshotServices, snapshot: Connection): Promise<Status> {
  const { configuration, state } = snapshot;
  const isChanged = state.kind === 'connected' && state.snapshot?.change !== undefined;
  const source = { configuration, databasePath: await databaseOf(services, snapshot), isChanged };
  const title = l10n.t("Reading all of '{0}'", shortened(configuration.name));
  return withCancellableProgress(title, undefined, (report, signal) =>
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
async function databaseOf({ connections }: SnapshotServices, { configuration }: Connection): Promise<string> {
  const path = configuration.snapshot?.path ?? '';
  try {
    await connections.connect(configuration.id);
  } catch (error) {
    if (hasCode(error, 'snapshot.noKeyBucket')) {
      return path;
    }
    throw error;
  }
  const state = connections.find(configuration.id)?.state;
  return (state?.kind === 'connected' && state.snapshot?.databasePath) || path;
}
