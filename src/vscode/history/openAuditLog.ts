import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { shortened } from '#report/messageText';
import { openAuditLog as auditLogIn } from '#sources/diagnostics/index';
import { setAuditLogs } from '../shared/connections/auditLogSettings';
import { chooseConnection } from '../shared/dialogs/chooseConnection';
import { showInformationMessage, withCancellableProgress } from '../shared/dialogs/dialogs';
import { checkOnThisMachine, showFileDialog } from '../shared/dialogs/fileDialog';
import type { Services } from '../shared/services';

/**
 * Gives a connection its audit logs, in place of earlier ones. Returns false if the user closes a question.
 * @param given A connection, or a file in the Explorer.
 */
export async function openAuditLog(services: Services, given: unknown): Promise<boolean> {
  const title = l10n.t('Open Audit Log');
  const file = given instanceof vscode.Uri ? given : undefined;
  const connection = await chooseConnection(services, file ? undefined : given, { title });
  if (!connection) {
    return false;
  }
  const files = file ? [file] : await showFileDialog({ kind: 'open', title, canSelectMany: true });
  if (files.length === 0 || !checkOnThisMachine(files)) {
    return false;
  }
  const paths = files.map(({ fsPath }) => fsPath);
  // A wrong file is reported now, and not with each later question.
  await withCancellableProgress(title, (_report, signal) => auditLogIn(paths, signal).read(() => false, { signal }));
  const { id, name } = connection.configuration;
  setAuditLogs(id, paths);
  void showInformationMessage(l10n.t("History and blame of '{0}' now name users.", shortened(name)));
  return true;
}
