import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { errorAbout } from '#capabilities/errorAbout';
import {
  binaryValueChange,
  changedKeyText,
  readIfUnchanged,
  recoveryNote,
  replacedValueText,
  type ValueFile,
  valueFileQuestion,
} from '#capabilities/keys/index';
import type { ChangedCluster } from '#capabilities/keys/shared/changedCluster';
import { maxValueFileBytes } from '#capabilities/keys/shared/changedCluster';
import { mayBeProduction } from '#capabilities/protection';
import { outdatedTextSentences, withResourceVersionLine } from '#capabilities/values/shared/resourceVersion';
import { equalBytes, textFromBytes } from '#core/base/bytes';
import type { KeyValue } from '#core/base/keyValue';
import { keyText } from '#core/keyspace/keyText';
import { shortened } from '#report/messageText';
import { tooLargeSentence } from '#report/tooLargeSentence';
import { requireWriteAccess } from '../shared/connections/writePermissions';
import { setStatusBarMessage, showInformationMessage, showQuickPick } from '../shared/dialogs/dialogs';
import { showFileDialog } from '../shared/dialogs/fileDialog';
import { writeChosenFile } from '../shared/dialogs/saveText';
import type { Services } from '../shared/services';
import { uriFromKey } from '../shared/targets/keyUri';
import { confirmedFiles } from '../shared/values/confirmedFiles';
import { confirmAndApply } from '../shared/writes/confirmAndApply';
import { clusterToChange, confirmed, requireSameCluster } from '../shared/writes/confirmChange';
import { existingKey, givenKey } from './givenKey';

/** Milliseconds. */
const statusTime = 2000;

/**
 * Copies the value of a key as its document shows it: a Kubernetes object as YAML, other text as it is. The values of
 * Secrets are not hidden.
 */
export async function copyValue(_services: Services, row: unknown): Promise<void> {
  const target = givenKey(row);
  if (target) {
    const { revision } = target;
    const bytes = await vscode.workspace.fs.readFile(uriFromKey(target, { revision, isExport: true }));
    const text = textFromBytes(bytes);
    await vscode.env.clipboard.writeText(text ?? Buffer.from(bytes).toString('base64'));
    setStatusBarMessage(text === undefined ? l10n.t('Value copied as base64') : l10n.t('Value copied'), statusTime);
  }
}

/** Writes the value of a key to a file: as it is stored, or as its document shows it. */
export async function saveValue({ connections }: Services, row: unknown): Promise<void> {
  const target = givenKey(row);
  if (!target) {
    return;
  }
  const { revision } = target;
  const title = l10n.t('Save Value to File');
  const reader = await connections.reader(target.connectionId);
  const stored = await existingKey(reader, target);
  const shown = await vscode.workspace.fs.readFile(uriFromKey(target, { revision, isExport: true }));
  const formats = [
    {
      label: l10n.t('As in the Editor'),
      description: l10n.t('decoded text'),
      bytes: withResourceVersionLine(shown, stored, reader.etcdPrefixes),
    },
    { label: l10n.t('As Stored'), description: l10n.t('every byte, for etcdctl put'), bytes: stored.value },
  ];
  const format = equalBytes(stored.value, shown)
    ? formats[1]
    : await showQuickPick(formats, { title, placeHolder: l10n.t('Choose a format') });
  if (!format) {
    return;
  }
  const folder = vscode.workspace.workspaceFolders?.find(({ uri }) => uri.scheme === 'file')?.uri;
  // The last segment alone is often the same for many keys, such as `config`.
  const name =
    keyText(target.key)
      .split('/')
      .slice(-2)
      .join('-')
      .replaceAll(/[^\w.-]+/g, '-') || 'value';
  const [file] = await showFileDialog({
    kind: 'save',
    title,
    ...(folder && { defaultUri: vscode.Uri.joinPath(folder, name) }),
    allowsOtherMachines: true,
  });
  if (file) {
    await writeChosenFile(file, format.bytes);
    void showInformationMessage(l10n.t('Saved {0}.', shortened(file.fsPath)));
  }
}

/**
 * Replaces the value of a key with the content of a file, after a question. A Kubernetes object is encoded as when its
 * document is saved.
 */
export async function loadValue(services: Services, row: unknown): Promise<void> {
  const target = givenKey(row);
  if (!target) {
    return;
  }
  try {
    // Fails before the user chooses a file.
    await requireWriteAccess(services.connections, target.connectionId, [{ key: target.key }]);
    const file = await chooseValueFile();
    if (!file) {
      return;
    }
    const cluster = await clusterToChange(services, target.connectionId);
    const shown = await existingKey(cluster.store, target);
    if (textFromBytes(file.bytes)?.includes('\0') === false) {
      await loadText(services, cluster, shown, file);
    } else {
      await confirmAndApply(services, cluster, await binaryValueChange(cluster, shown, file));
    }
  } catch (error) {
    throw errorAbout(error, target);
  }
}

async function chooseValueFile(): Promise<ValueFile | undefined> {
  const title = l10n.t('Load Value from File');
  const [uri] = await showFileDialog({
    kind: 'open',
    title,
    openLabel: l10n.t('Load Value'),
    allowsOtherMachines: true,
  });
  if (!uri) {
    return undefined;
  }
  const { size } = await vscode.workspace.fs.stat(uri);
  if (size > maxValueFileBytes) {
    // An error would be explained as one of the connection, which has nothing to do with it.
    void showInformationMessage(tooLargeSentence(shortened(uri.fsPath), maxValueFileBytes, 'value'));
    return undefined;
  }
  return { path: uri.fsPath, bytes: await vscode.workspace.fs.readFile(uri) };
}

/** Saves a text as the document of the key: encoded as an object, and encrypted, if the key is. */
async function loadText(services: Services, cluster: ChangedCluster, shown: KeyValue, file: ValueFile): Promise<void> {
  const { key } = shown;
  const connectionId = cluster.configuration.id;
  const outdated = await outdatedTextSentences(cluster.store, { key, text: file.bytes, current: shown }, {});
  if (outdated.length > 0) {
    void showInformationMessage(outdated.join(' '));
    return;
  }
  if (!(await confirmed(valueFileQuestion(cluster, key, file)))) {
    return;
  }
  const current = await requireSameCluster(services.connections, cluster);
  if (!(await readIfUnchanged({ ...cluster, ...current }, shown))) {
    void showInformationMessage(changedKeyText(key));
    return;
  }
  const id = uriFromKey({ connectionId, key }).toString();
  const save = async () => {
    // If the connection has become production during the question, the file system asks for its name.
    if (mayBeProduction(cluster.configuration)) {
      confirmedFiles.add(id);
    }
    try {
      await vscode.workspace.fs.writeFile(uriFromKey({ connectionId, key }), file.bytes);
    } finally {
      confirmedFiles.delete(id);
    }
    return [key];
  };
  const note = await recoveryNote([shown], cluster.etcdPrefixes);
  await (await services.recentWrites()).join(connectionId, save, () => replacedValueText(key), note);
}
