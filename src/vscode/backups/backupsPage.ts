import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import type { AnswerOf } from '#capabilities/answer';
import {
  type BackupsButton,
  backupFolder,
  checkBackupsCapability,
  findNewest,
  keysFolder,
} from '#capabilities/backups/index';
import { throwIfUnexpected } from '#core/base/errors';
import { type ConnectionConfiguration, isCluster, sshHosts } from '#core/connections/connectionConfiguration';
import { commands } from '#manifest/commands';
import { about } from '#report/buttons';
import { errorSentence } from '#report/errors/errorSentences';
import { shortened } from '#report/messageText';
import { fetchFile, openBackupAccess } from '#sources/backups/index';
import { isBackupLocation } from '#sources/settings/connectionEntry';
import { connectedServer } from '../shared/connections/connectedSource';
import { programTools } from '../shared/connections/remotePrompts';
import { chooseConnection } from '../shared/dialogs/chooseConnection';
import { showInputBox, withCancellableProgress } from '../shared/dialogs/dialogs';
import type { ReportKind } from '../shared/panels/reportTabs';
import { runInWindow } from '../shared/runInWindow';
import type { SnapshotServices } from './snapshotEntry';

const { title } = checkBackupsCapability;

type CheckedBackups = AnswerOf<typeof checkBackupsCapability>;

/**
 * Lists the backups of a cluster, from the location in its connection or from its own records, and checks the newest.
 */
export function backupsPage(services: SnapshotServices): ReportKind<CheckedBackups, BackupsButton> {
  return {
    title,
    icon: 'archive',
    exported: { title, suffix: 'backups', formats: answer => answer.formats },
    closesWithConnection: true,
    view: ({ content }) => content.report,
    run: async target => {
      const configuration = (await chooseConnection(services, target, { title, applies: isCluster }))?.configuration;
      return configuration && { configuration, content: await check(services, configuration) };
    },
    act: async (button, { connectionId }, change) => {
      const configuration = services.connections.find(connectionId)?.configuration;
      if (button.id === 'openBackup') {
        await openBackup(services, button[about]);
      } else if (configuration && button.id === 'drill') {
        change(await check(services, configuration, true));
      } else if (configuration) {
        const changed = await askForLocation(services, configuration, button.id === 'setPki' ? 'backupPki' : 'backups');
        if (changed) {
          change(await check(services, changed));
        }
      }
    },
  };
}

async function check(
  services: SnapshotServices,
  connection: ConnectionConfiguration,
  drill = false,
): Promise<CheckedBackups> {
  const { connections, log } = services;
  const locations = connection.backups ? [connection.backups] : [];
  // Backups are needed most when the cluster is down.
  const cluster = await connectedServer(connections, connection.id).catch((error: unknown) => {
    throwIfUnexpected(error, 'cancelled');
    return errorSentence(error, connections);
  });
  const source = { locations, connection, cluster, access: openBackupAccess(programTools(log)) };
  const progress = { title: l10n.t("Checking the backups of '{0}'", shortened(connection.name)) };
  const answer = await runInWindow(services, checkBackupsCapability, source, { drill }, progress);
  if (connection.backups) {
    (await services.facts()).keep(connection, 'backupCheck', {
      ...answer.report.verdict,
      summary: findNewest(answer.result)?.name,
    });
  }
  return answer;
}

/** Saves the answer in the connection, and returns that; undefined if the user cancels. */
async function askForLocation(
  { connectionSettings }: SnapshotServices,
  connection: ConnectionConfiguration,
  name: 'backups' | 'backupPki',
): Promise<ConnectionConfiguration | undefined> {
  const { prompt, usual } = {
    backups: {
      prompt: l10n.t('The folder of the backups, on this machine or as HOST:/PATH for ssh.'),
      usual: backupFolder,
    },
    backupPki: { prompt: checkBackupsCapability.input.fields.pki?.description, usual: keysFolder },
  }[name];
  const [host] = sshHosts(connection);
  const answer = await showInputBox({
    title,
    prompt,
    value: connection[name] ?? (host ? `${host}:${usual}` : usual),
    validateInput: text =>
      text === '' || isBackupLocation(text) ? undefined : l10n.t('Enter an absolute path, or HOST:/PATH.'),
  });
  if (answer === undefined) {
    return undefined;
  }
  await connectionSettings.update(connection.id, { [name]: answer || undefined });
  return { ...connection, [name]: answer || undefined };
}

/** The copy of a file of a host is deleted when its row or the window is closed. */
async function openBackup(services: SnapshotServices, location: string): Promise<void> {
  const { openSnapshots, log } = services;
  const file = await withCancellableProgress(l10n.t("Copying '{0}'", shortened(location)), (_report, signal) =>
    fetchFile(location, programTools(log), signal),
  );
  await vscode.commands.executeCommand(commands.openSnapshot, vscode.Uri.file(file.path));
  const closing = openSnapshots.onDidChange(() => {
    if (!openSnapshots.configurations.some(each => each.file?.path === file.path)) {
      closing.dispose();
      file.remove().catch(error => log.error('Deleting the copy of a backup', error));
    }
  });
}
