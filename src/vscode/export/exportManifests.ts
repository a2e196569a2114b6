import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import type { AnswerOf } from '#capabilities/answer';
import { errorAbout } from '#capabilities/errorAbout';
import { headerOf, manifestsCapability, omissionLines } from '#capabilities/export/index';
import { emptyBytes } from '#core/base/bytes';
import type { ManifestList } from '#core/kubernetes/manifests';
import { lastSegment } from '#report/keyInput';
import { numberText, shortened } from '#report/messageText';
import { shownSource } from '../shared/connections/connectedSource';
import { chooseConnection } from '../shared/dialogs/chooseConnection';
import { showInformationMessage, showWarningMessage } from '../shared/dialogs/dialogs';
import { askForFile, writeChosenFile } from '../shared/dialogs/saveText';
import { runInWindow } from '../shared/runInWindow';
import type { Services } from '../shared/services';
import {
  type ConnectionTarget,
  findKeyOrPrefix,
  isConnectionTarget,
  isKeysTarget,
  isKeyTarget,
  isPrefixTarget,
} from '../shared/targets/keyTarget';
import { connectionIdOf, givenRows, keyRowsOf } from '../shared/targets/selectedRows';

/**
 * Exports Kubernetes objects as a YAML file for `kubectl apply`: those of the selected rows, of a namespace, or those
 * that another feature lists. This is how to restore objects through the API server, which validates them and makes
 * what belongs to them.
 */
export async function exportManifests(services: Services, given: unknown, selected: unknown): Promise<void> {
  const title = l10n.t('Export as YAML for kubectl apply');
  const all = givenRows(services, given, selected);
  const target = [given, all[0]].find(isConnectionTarget) ?? (await chosenTarget(services, title));
  const rows = keyRowsOf(given, all);
  if (!target || (rows.length > 1 && connectionIdOf(rows) === undefined)) {
    return;
  }
  const targets = rows.length > 1 ? rows : [target];
  try {
    await save(services, target, title, await collect(services, target.connectionId, targets));
  } catch (error) {
    const { connectionId } = target;
    throw errorAbout(
      error,
      isKeyTarget(target) || isPrefixTarget(target) ? target : { connectionId, prefix: emptyBytes },
    );
  }
}

async function chosenTarget(services: Services, title: string): Promise<ConnectionTarget | undefined> {
  const connection = await chooseConnection(services, undefined, { title });
  return connection && { connectionId: connection.configuration.id };
}

type Manifests = AnswerOf<typeof manifestsCapability>;

async function collect(
  services: Services,
  connectionId: string,
  selected: readonly ConnectionTarget[],
): Promise<Manifests> {
  const targets = selected.map(target =>
    isKeysTarget(target) || isKeyTarget(target) || isPrefixTarget(target) ? target : { prefix: emptyBytes },
  );
  const source = await shownSource(services.connections, connectionId);
  const input = { targets, held: selected.find(isKeysTarget)?.held };
  return runInWindow(services, manifestsCapability, source, input, { title: l10n.t('Reading objects') });
}

async function save(
  services: Services,
  target: ConnectionTarget,
  title: string,
  { result, gaps }: Manifests,
): Promise<void> {
  const { list, withoutValue } = result;
  const omitted = omissionLines(list.omitted);
  if (list.count === 0) {
    const nothing = l10n.t('There are no Kubernetes objects to export here.');
    void showInformationMessage([nothing, ...omitted].join(' '));
    return;
  }
  const secrets = await choiceOfSecrets(list);
  if (!secrets) {
    return;
  }
  const uri = await askForFile({
    title,
    name: nameOf(services, target),
    ending: 'yaml',
    format: 'YAML',
    allowsOtherMachines: true,
  });
  if (!uri) {
    return;
  }
  const connection = services.connections.find(target.connectionId);
  const header = headerOf(list, {
    connection: connection?.configuration.name ?? target.connectionId,
    revision: connection?.browsedRevision,
    hasSecrets: secrets === 'included',
    withoutValue,
    gaps,
  });
  const bytes = Buffer.from(header + list.text({ withoutSecrets: secrets === 'leftOut' }));
  if (gaps.length > 0) {
    void showWarningMessage(gaps.join(' '));
  }
  await writeChosenFile(uri, bytes, 'manifests', gaps);
  // Unlike an extension, VS Code itself can open a file of more than 50 MB.
  await vscode.commands.executeCommand('vscode.open', uri, { preview: true });
}

/**
 * Secrets are readable in the file, so the user decides about them. Returns undefined if the user closes the question.
 */
async function choiceOfSecrets({ count, secrets }: ManifestList): Promise<'included' | 'leftOut' | undefined> {
  if (secrets === 0) {
    return 'included';
  }
  const include = l10n.t('Include Secrets');
  const leaveOut = l10n.t('Leave Out Secrets');
  const message =
    secrets === 1
      ? l10n.t('Include 1 Secret in the file?')
      : l10n.t('Include {0} Secrets in the file?', numberText(secrets));
  const detail = l10n.t(
    'Everyone who can read the file can read them: base64 is not encryption. Delete the file when you no longer need it.',
  );
  const choices = secrets < count ? [leaveOut, include] : [include];
  const chosen = await showWarningMessage(message, { modal: true, detail }, ...choices);
  if (chosen === include) {
    return 'included';
  }
  return chosen === leaveOut ? 'leftOut' : undefined;
}

function nameOf({ connections }: Services, target: ConnectionTarget): string {
  const bytes = findKeyOrPrefix(target) ?? emptyBytes;
  const name = bytes.length === 0 ? undefined : lastSegment(bytes);
  return shortened(name || (connections.find(target.connectionId)?.configuration.name ?? 'objects'));
}
