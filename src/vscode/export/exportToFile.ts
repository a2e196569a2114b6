import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { errorAbout } from '#capabilities/errorAbout';
import { directoryOf, exportCapability } from '#capabilities/export/index';
import { emptyBytes } from '#core/base/bytes';
import { hasCode } from '#core/base/errors';
import { findProject } from '#core/folders/projectFile';
import type { ExportFormat } from '#core/inspection/exportKeys';
import { keyText } from '#core/keyspace/keyText';
import { plainSentence } from '#report/errors/plainSentence';
import { lastSegment } from '#report/keyInput';
import { keysText, numberText, shortened } from '#report/messageText';
import { shownSource } from '../shared/connections/connectedSource';
import { chooseConnection } from '../shared/dialogs/chooseConnection';
import {
  offerCommands,
  showErrorMessage,
  showInformationMessage,
  showQuickPick,
  showWarningMessage,
} from '../shared/dialogs/dialogs';
import { showFileDialog } from '../shared/dialogs/fileDialog';
import { askForFile } from '../shared/dialogs/saveText';
import { runInWindow } from '../shared/runInWindow';
import type { Services } from '../shared/services';
import {
  connectionIdOf,
  givenRows,
  type KeysRow,
  keyRowsOf,
  rangeOfRow,
  readerOfRows,
} from '../shared/targets/selectedRows';
import { describeExportedFolder } from './folders/describeExportedFolder';

interface FormatItem extends vscode.QuickPickItem {
  /** Absent for a folder of files. */
  readonly format?: ExportFormat;
  readonly ending?: string;
  readonly includeSecrets?: boolean;
}

/** Writes the keys of a connection, or of the selected rows, to a file that only its owner can read. */
export async function exportKeys(services: Services, row: unknown, selected: unknown): Promise<void> {
  const { connections, log } = services;
  const title = l10n.t('Export Keys');
  const selectedRows = keyRowsOf(row, givenRows(services, row, selected));
  if (selectedRows.length > 0 && connectionIdOf(selectedRows) === undefined) {
    return;
  }
  const connection = await chooseConnection(services, selectedRows[0] ?? row, { title });
  if (!connection) {
    return;
  }
  const { id: connectionId, name: connectionName } = connection.configuration;
  const chosen = await showQuickPick(formats(), {
    title: `${title}: ${[connectionName, ...namesOf(selectedRows)].map(shortened).join(' · ')}`,
    placeHolder: l10n.t('Choose a format'),
  });
  if (!chosen) {
    return;
  }
  const rows = selectedRows.length > 0 ? selectedRows : [{ connectionId, prefix: emptyBytes }];
  const [only] = rows;
  const wholePrefix = rows.length === 1 && only && 'prefix' in only ? only.prefix : undefined;
  const prefix = wholePrefix ?? emptyBytes;
  const name = (prefix.length > 0 && lastSegment(prefix.subarray(0, -1))) || shortened(connectionName);
  const { format, ending } = chosen;
  const uri =
    ending === undefined
      ? await askForFolder(title, name)
      : await askForFile({ title, name, ending, format: chosen.label });
  if (!uri) {
    return;
  }
  try {
    const shown = await shownSource(connections, connectionId);
    const keys = { ...readerOfRows(shown.reader, rows), ranges: rows.map(rangeOfRow) };
    const path = uri.fsPath;
    const input = format
      ? { toFile: { ...keys, wholePrefix, path, format } }
      : {
          toFolder: path,
          includeSecrets: chosen.includeSecrets,
          project: await findProject(path),
          selected: {
            ...keys,
            prefix: wholePrefix ?? directoryOf(keys.ranges.map(({ key }) => key)),
            onlyKeys: wholePrefix ? undefined : [],
          },
        };
    const { result, gaps, notes } = await runInWindow(services, exportCapability, shown, input, {
      title: l10n.t('Exporting keys'),
    });
    const { count, folder } = result;
    log.info(`Exported ${count} keys of ${connectionId} as ${format ?? 'folder'}`);
    const open = format === undefined ? l10n.t('Open Folder') : l10n.t('Open File');
    const command = format === undefined ? 'revealFileInOS' : 'vscode.open';
    const show = gaps.length > 0 ? showWarningMessage : showInformationMessage;
    const done = folder ? describeExportedFolder(folder) : l10n.t('Exported {0}.', keysText(count));
    await offerCommands(show, [done, ...gaps, ...notes].join(' '), [open, command, uri]);
  } catch (error) {
    if (!hasCode(error, 'key.notFound', 'file.unwritable')) {
      throw errorAbout(error, { connectionId, prefix });
    }
    // Only this sentence has all gaps of the export.
    void showErrorMessage(plainSentence(error, connections));
  }
}

/** Says which keys are exported, because a command of the Command Palette does not show what it is about. */
function namesOf(rows: readonly KeysRow[]): readonly string[] {
  return rows.length > 1
    ? [l10n.t('{0} selected rows', numberText(rows.length))]
    : rows.map(row => keyText('key' in row ? row.key : row.prefix));
}

/** Asks for the name of a folder that does not exist yet. */
async function askForFolder(title: string, name: string): Promise<vscode.Uri | undefined> {
  const [workspace] = vscode.workspace.workspaceFolders ?? [];
  const [folder] = await showFileDialog({
    kind: 'save',
    title,
    saveLabel: l10n.t('Create Folder'),
    ...(workspace && {
      defaultUri: vscode.Uri.joinPath(workspace.uri, name.replaceAll(/[^\w.-]+/g, '-').slice(0, 80)),
    }),
  });
  return folder;
}

function formats(): readonly FormatItem[] {
  return [
    {
      label: 'JSON Lines',
      detail: l10n.t('Every byte, and the time to live of each lease. Choose this format to import the keys later.'),
      format: 'jsonLines',
      ending: 'jsonl',
    },
    {
      label: 'YAML',
      detail: l10n.t('Decoded and decrypted values, to read and to compare.'),
      format: 'yaml',
      ending: 'yaml',
    },
    { label: l10n.t('Folder'), detail: l10n.t('A file for each key, for git. Secrets become placeholders.') },
    {
      label: l10n.t('Folder with Secrets'),
      detail: l10n.t('The same, with all secrets and binary data. Whoever gets the files can read them.'),
      includeSecrets: true,
    },
    {
      label: l10n.t('Script'),
      detail: l10n.t('Commands for bash that write the keys with etcdctl.'),
      format: 'script',
      ending: 'sh',
    },
  ];
}
