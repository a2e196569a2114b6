/** The commands that export, import and group connections. */

import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { isRecord, presentItems } from '#core/base/collections';
import { readTextFile } from '#core/base/textFile';
import { isCluster } from '#core/connections/connectionConfiguration';
import { views } from '#manifest/ids';
import { numberText, shortened } from '#report/messageText';
import { connectionsFileText, maxImported, planImport } from '#sources/settings/connectionsFile';
import { showInformationMessage, showInputBox, showQuickPick, showWarningMessage } from '../shared/dialogs/dialogs';
import { showFileDialog } from '../shared/dialogs/fileDialog';
import { saveText } from '../shared/dialogs/saveText';
import { showPreview } from '../shared/dialogs/showPreview';
import { askInDialog } from '../shared/writes/confirmChange';
import { chosenConnection } from './connectionCommands';
import type { ConnectionFeatureServices } from './connectionServices';
import { importQuestion } from './importQuestion';

const maxFileBytes = 1024 * 1024;

/**
 * Saves connections to a file.
 * @param target The row of a group, to export only its connections.
 */
export async function exportConnections(services: ConnectionFeatureServices, target: unknown): Promise<void> {
  const group = isRecord(target) && typeof target.group === 'string' ? target.group : undefined;
  const { connections } = services.connectionSettings.read();
  await saveText(
    { title: l10n.t('Export Connections'), name: group ?? 'etcd-connections', ending: 'json', format: 'JSON' },
    () => connectionsFileText(connections.filter(each => group === undefined || each.group === group)),
  );
}

/** @param given The settings of a workspace. Without it, the user chooses a file. */
export async function importConnections(
  { connectionSettings }: ConnectionFeatureServices,
  given?: unknown,
): Promise<void> {
  const title = l10n.t('Import Connections');
  const [file] =
    given instanceof vscode.Uri ? [given] : await showFileDialog({ kind: 'open', title, filters: { JSON: ['json'] } });
  if (!file) {
    return;
  }
  const text = await readTextFile(file.fsPath, maxFileBytes);
  const planNow = () => planImport(text, connectionSettings.read().connections);
  const plan = planNow();
  if (!plan) {
    const sentence = l10n.t(
      'Nothing was imported: this is not a file of Export Connections…, or it has more than {0} connections.',
      numberText(maxImported),
    );
    void showWarningMessage(sentence);
    return;
  }
  const question = importQuestion(plan);
  if (plan.added.length === 0) {
    const reasons = question.consequences.slice(1).map(({ title: reason, items }) => `${reason}: ${items?.join()}.`);
    void showInformationMessage([question.question, ...reasons].join(' '));
    return;
  }
  const show = l10n.t('Show Changes');
  let answer = await askInDialog(question, {}, [show]);
  if (answer === show) {
    await showPreview(connectionsFileText(plan.added), title);
    // A dialog would cover the editor.
    answer = await showInformationMessage(question.question, question.confirmLabel);
  }
  if (answer !== question.confirmLabel) {
    return;
  }
  if (JSON.stringify(planNow()) !== JSON.stringify(plan)) {
    void showWarningMessage(l10n.t('Nothing was imported: your connections have changed in the meantime.'));
    return;
  }
  for (const fields of plan.added) {
    await connectionSettings.add(fields);
  }
  await vscode.commands.executeCommand(`${views.keyspace}.focus`);
}

export async function moveToGroup(services: ConnectionFeatureServices, target: unknown): Promise<void> {
  const { connections, connectionSettings } = services;
  const connection = await chosenConnection(services, target, {
    title: l10n.t('Move to Group'),
    applies: isCluster,
  });
  if (!connection) {
    return;
  }
  const { id, name, group: current } = connection.configuration;
  const title = l10n.t('Move {0} to a Group', shortened(name));
  const groups = new Set(connections.all.flatMap(({ configuration }) => configuration.group ?? []));
  const choice = await showQuickPick<vscode.QuickPickItem & { readonly group?: string }>(
    presentItems([
      ...[...groups].filter(group => group !== current).map(group => ({ label: shortened(group), group })),
      { label: l10n.t('New Group…') },
      current !== undefined && { label: l10n.t('No Group'), group: '' },
    ]),
    { title },
  );
  const group = choice && (choice.group ?? (await showInputBox({ title, prompt: l10n.t('The name of the group') })));
  if (group !== undefined) {
    await connectionSettings.update(id, { group: group.trim() || undefined });
  }
}
