import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { questionOf } from '../../capabilities/clusterChange';
import { valueCodec } from '../../capabilities/encryption/atRest/connectionCodec';
import { errorAbout } from '../../capabilities/errorAbout';
import { recoveryNote } from '../../capabilities/keys';
import { maxValueFileBytes } from '../../capabilities/keys/changedCluster';
import { bypassLine, connectionLine, plaintextRefusal } from '../../capabilities/keys/changeLines';
import { singleWrite } from '../../capabilities/keys/undoableWrite';
import { reviewWrite } from '../../capabilities/values/reviewWrite';
import { equalBytes, textFromBytes } from '../../core/base/bytes';
import { EtcdscopeError } from '../../core/base/errors';
import { keyText } from '../../core/keyspace/keyText';
import { readKey } from '../../core/keyspace/readKey';
import { isStatusUpdate, writeIgnoringStatus } from '../../core/writes/concurrentChanges';
import { withIdentities } from '../../core/writes/restoration/identities';
import { expectedState } from '../../core/writes/writeAttempts';
import { quoted } from '../../report/keyInput';
import { shortened } from '../../report/messageText';
import { connectedSource } from '../shared/connections/connectedSource';
import { etcdPrefixesOf } from '../shared/connections/connection';
import { requireWriter } from '../shared/connections/writePermissions';
import {
  setStatusBarMessage,
  showInformationMessage,
  showQuickPick,
  showWarningMessage,
} from '../shared/dialogs/dialogs';
import { writeChosenFile } from '../shared/dialogs/saveText';
import type { Services } from '../shared/services';
import type { KeyTarget } from '../shared/targets/keyTarget';
import { uriFromKey } from '../shared/targets/keyUri';
import { confirmed } from '../shared/writes/clusterChanges';
import { confirmHazards } from '../shared/writes/confirmHazards';
import { confirmObjection } from '../shared/writes/confirmObjection';
import { existingKey, givenKey } from './givenKey';

/** Milliseconds. */
const statusTime = 2000;

/** Copies the value of a key as its document shows it: a Kubernetes object as YAML, other text as it is. */
export async function copyValue(_services: Services, row: unknown): Promise<void> {
  const target = givenKey(row);
  if (target) {
    const { revision } = target;
    const bytes = await vscode.workspace.fs.readFile(uriFromKey(target, { revision }));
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
  const stored = await existingKey(await connections.reader(target.connectionId), target);
  const shown = await vscode.workspace.fs.readFile(uriFromKey(target, { revision }));
  const formats = [
    { label: l10n.t('As in the Editor'), description: l10n.t('decoded text'), bytes: shown },
    { label: l10n.t('As Stored'), description: l10n.t('every byte, for etcdctl put'), bytes: stored.value },
  ];
  const format = equalBytes(stored.value, shown)
    ? formats[1]
    : await showQuickPick(formats, { title, placeHolder: l10n.t('Choose a format') });
  const folder = vscode.workspace.workspaceFolders?.find(({ uri }) => uri.scheme === 'file')?.uri;
  // The last segment alone is often the same for many keys, such as `config`.
  const name =
    keyText(target.key)
      .split('/')
      .slice(-2)
      .join('-')
      .replaceAll(/[^\w.-]+/g, '-') || 'value';
  const file =
    format &&
    (await vscode.window.showSaveDialog({ title, ...(folder && { defaultUri: vscode.Uri.joinPath(folder, name) }) }));
  if (file) {
    await writeChosenFile(file, format.bytes);
    void showInformationMessage(l10n.t('Saved {0}.', shortened(file.fsPath)));
  }
}

/** Replaces the value of a key with the content of a file, after a question. A Kubernetes object is encoded as when its document is saved. */
export async function loadValue(services: Services, row: unknown): Promise<void> {
  const { connections, recentWrites } = services;
  const target = givenKey(row);
  if (!target) {
    return;
  }
  const { connectionId } = target;
  try {
    // Fails before the user chooses a file.
    await requireWriter(connections, connectionId, [{ key: target.key }]);
    const title = l10n.t('Load Value from File');
    const [file] = (await vscode.window.showOpenDialog({ title, openLabel: l10n.t('Load Value') })) ?? [];
    const configuration = connections.find(connectionId)?.configuration;
    if (!file || !configuration) {
      return;
    }
    const reader = await connections.reader(connectionId);
    const before = await existingKey(reader, target);
    const { size } = await vscode.workspace.fs.stat(file);
    if (size > maxValueFileBytes) {
      throw new EtcdscopeError('request.tooLarge', { bytes: size, limit: maxValueFileBytes });
    }
    const question = questionOf(configuration, {
      question: l10n.t('Replace the value of {0} with the content of this file?', quoted(target.key)),
      confirmLabel: l10n.t('Replace'),
      lines: [shortened(file.fsPath), connectionLine(configuration), bypassLine([target], reader.etcdPrefixes)],
      extent: { existingKeys: 1 },
    });
    if (await confirmed(question)) {
      const bytes = await vscode.workspace.fs.readFile(file);
      const now = await readKey(reader, target.key);
      const hasNewStatus = now && (await isStatusUpdate(valueCodec(services, connectionId), before, now));
      if (now?.modRevision !== before.modRevision && !hasNewStatus) {
        void showInformationMessage(
          l10n.t('Nothing was written: {0} was changed in the meantime.', quoted(target.key)),
        );
        return;
      }
      await (await recentWrites()).join(
        connectionId,
        async () => {
          await writeValue(services, target, bytes);
          return [target.key];
        },
        () => l10n.t('Replaced the value of {0}.', quoted(target.key)),
        await recoveryNote([before], reader.etcdPrefixes),
      );
    }
  } catch (error) {
    throw errorAbout(error, target);
  }
}

/**
 * Text is written as that of a document: encoded as an object, and encrypted, if the key is. Other bytes are written as they are, except that
 * an object keeps its uid, and that plaintext never replaces an encrypted value.
 */
async function writeValue(services: Services, target: KeyTarget, bytes: Uint8Array): Promise<void> {
  const { atRest, connections, keyChanges, recentWrites } = services;
  const { connectionId, key } = target;
  if (textFromBytes(bytes)?.includes('\0') === false) {
    await vscode.workspace.fs.writeFile(uriFromKey(target), bytes);
    return;
  }
  const before = await existingKey(await connections.reader(connectionId), target);
  const { lease, value: expectedValue } = before;
  const options = { codec: valueCodec(services, connectionId), keepsUids: true };
  const [change] = await withIdentities(
    [{ key, value: bytes, lease, before }],
    etcdPrefixesOf(connections, connectionId),
    options,
  );
  const loaded = change?.value ?? expectedValue;
  const {
    configuration,
    wholeReader: reader,
    etcdPrefixes,
    generation,
  } = await connectedSource(connections, connectionId);
  const [edited, stored] = [await atRest.open(target, loaded), await atRest.open(target, expectedValue)];
  // A value that was saved to a file can be loaded again without the key that decrypts it.
  if (edited.protection?.kind === 'locked') {
    await confirmHazards(services, connectionId, [{ key, value: loaded, before }]);
  } else {
    const values = { edited: edited.plaintext, stored: stored.plaintext };
    const review = await reviewWrite({ atRest, reader }, target, values, etcdPrefixes);
    await confirmObjection(configuration, key, review, etcdPrefixes);
  }
  const replaces = edited.protection ? undefined : stored.protection;
  const sealed = replaces && (await atRest.seal(target, loaded, { replaces, keepsKey: true }));
  if (sealed && !sealed.encryption) {
    void showWarningMessage(plaintextRefusal(key));
    throw new EtcdscopeError('cancelled');
  }
  const value = sealed?.value ?? loaded;
  const writer = await connections.writer(connectionId);
  const written = await writeIgnoringStatus({ reader, codec: options.codec }, before, state =>
    writer.put(key, value, expectedState(state)),
  );
  keyChanges.fire({ connectionId, key });
  (await recentWrites()).add({ connectionId, generation, sentence: '', ...singleWrite(key, { ...written, value }) });
}
