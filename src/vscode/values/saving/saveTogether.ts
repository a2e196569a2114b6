/** Saves the unsaved documents of one connection in one transaction. */

import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { type ChangeControl, type ClusterChange, noChange, refusedChange } from '#capabilities/clusterChange';
import type { ChangedCluster } from '#capabilities/keys/shared/changedCluster';
import { savedTogether } from '#capabilities/keys/shared/plans';
import { invalidValueLines } from '#capabilities/keys/shared/putCapability';
import { equalBytes, latin1FromBytes } from '#core/base/bytes';
import { isRecord, presentItems } from '#core/base/collections';
import { hasCode, throwUnless } from '#core/base/errors';
import { isEditError } from '#core/formats/editError';
import { type PlannedChange, withCurrentStates } from '#core/writes/changePlan';
import { keyScheme } from '#manifest/ids';
import { errorSentence } from '#report/errors/errorSentences';
import { quoted } from '#report/keyInput';
import { shortened } from '#report/messageText';
import { showInformationMessage, showQuickPick } from '../../shared/dialogs/dialogs';
import type { Services } from '../../shared/services';
import { planAndApply } from '../../shared/writes/confirmAndApply';
import { clusterToChange } from '../../shared/writes/confirmChange';
import { isCurrentDocument, presentTarget } from '../fileSystem/fileOfKey';
import type { KeyFileSystemParts } from '../fileSystem/fileSystemParts';
import type { KeyFileSystem } from '../fileSystem/keyFileSystem';
import { openDocuments } from '../openDocuments';
import { editDiagnostics } from '../problems/editCheck';
import { createSaver } from './createSaver';
import { findDocumentProblems } from './documentProblems';
import type { SaveResult } from './saveRequest';

export interface SavingParts extends Pick<KeyFileSystemParts, 'bases' | 'forms' | 'problems' | 'resumedEdits'> {
  readonly fileSystem: KeyFileSystem;
}

/** A document, and what saving its text would write. */
interface PreparedDocument {
  readonly document: vscode.TextDocument;
  /** That of the text which was read. */
  readonly version: number;
  readonly result: SaveResult;
}

/**
 * Shows the changes of the documents on the page Review Changes. If one of them conflicts, none is written.
 * @param given The URI of one of the documents.
 * @param options With `isAlone` to save only that document.
 */
export async function saveTogether(
  services: Services,
  parts: SavingParts,
  given: unknown,
  options: unknown,
): Promise<void> {
  const connectionId = await chooseUnsavedConnection(services, given);
  if (connectionId === undefined) {
    return;
  }
  const isAlone = isRecord(options) && options.isAlone === true;
  const isChosen = ({ uri }: vscode.TextDocument) =>
    isAlone ? uri.toString() === String(given) : uri.authority === connectionId;
  const cluster = await clusterToChange(services, connectionId);
  let prepared: readonly PreparedDocument[] = [];
  const plan = async ({ signal }: ChangeControl) => {
    const documents = listUnsaved().filter(isChosen);
    const found = await prepareDocuments(services, parts, cluster, documents);
    if ('question' in found) {
      return found;
    }
    prepared = found;
    const changes = found.flatMap(({ result }) => (result.kind === 'written' ? changeOf(result) : []));
    const notes = (await Promise.all(documents.map(describeProblems))).flat();
    return changes.length > 0
      ? savedTogether(cluster, changes, notes, { signal })
      : noChange(l10n.t('There is nothing to write: the cluster already has these values.'));
  };
  const canApply = () => {
    const edited = prepared.find(({ document, version }) => document.version !== version);
    if (edited) {
      const { key } = presentTarget(edited.document.uri);
      void showInformationMessage(l10n.t('Nothing was written: {0} was edited since. Choose Refresh.', quoted(key)));
    }
    return !edited;
  };
  const outcome = await planAndApply(services, cluster, { title: l10n.t('Comparing keys'), plan }, { canApply });
  if (outcome?.level !== 'bad' && outcome?.revisions) {
    await markSaved(parts, cluster, prepared);
  }
}

function listUnsaved(): readonly vscode.TextDocument[] {
  return openDocuments().filter(({ isDirty, uri }) => isDirty && isCurrentDocument(uri));
}

async function chooseUnsavedConnection({ connections }: Services, given: unknown): Promise<string | undefined> {
  const ids = [...new Set(listUnsaved().map(({ uri }) => uri.authority))];
  const uri = given instanceof vscode.Uri ? given : vscode.window.activeTextEditor?.document.uri;
  const own = uri?.scheme === keyScheme ? ids.find(id => id === uri.authority) : undefined;
  if (ids.length === 0) {
    void showInformationMessage(l10n.t('No key has unsaved changes. Edit the keys first, and do not save them.'));
  }
  if (own !== undefined || ids.length < 2) {
    return own ?? ids[0];
  }
  const items = ids.map(id => ({ id, label: shortened(connections.find(id)?.configuration.name ?? id) }));
  return (await showQuickPick(items, { title: l10n.t('Save Together') }))?.id;
}

/** Returns what each document would write, or the refusal that names the first one that cannot be saved. */
async function prepareDocuments(
  services: Services,
  { bases, forms, problems, resumedEdits }: SavingParts,
  { store, generation }: ChangedCluster,
  documents: readonly vscode.TextDocument[],
): Promise<readonly PreparedDocument[] | ClusterChange> {
  // A conflict is settled by saving that document alone, which shows both changes.
  const saver = createSaver(services, { askToReplace: async () => false });
  const keys = new Set<string>();
  const prepared: PreparedDocument[] = [];
  for (const document of documents) {
    const { uri, version, encoding } = document;
    const { entry, ...target } = presentTarget(uri);
    const refuse = (reason: string) =>
      refusedChange(l10n.t('Nothing was written, because of {0}.', quoted(target.key)), reason);
    if (keys.has(latin1FromBytes(target.key))) {
      return refuse(l10n.t('Two of its documents have changes. Save one of them first.'));
    }
    keys.add(latin1FromBytes(target.key));
    const content = await vscode.workspace.encode(document.getText(), { encoding });
    const origin = { base: bases.baseOf(uri.toString()) ?? (await resumedEdits.resume(document)), isEdited: true };
    const request = { target, content, entry, origin, generation, placeholderKey: forms.placeholderKey };
    try {
      prepared.push({
        document,
        version,
        result: await saver.prepare({ ...request, mayCreate: true, mayReplace: true }, store),
      });
    } catch (error) {
      throwUnless(error, 'key.conflict', 'cancelled', 'edit.invalid');
      if (isEditError(error)) {
        problems.show(uri, editDiagnostics(error.problems));
        return refuse(presentItems(invalidValueLines(error, undefined)).join(' '));
      }
      return refuse(
        hasCode(error, 'edit.invalid')
          ? errorSentence(error, services.connections)
          : l10n.t('It conflicts with a change of another client, or needs an answer. Save or revert it alone first.'),
      );
    }
  }
  return prepared;
}

function changeOf({
  keyValue: { key, value, lease },
  before,
}: Exclude<SaveResult, { readonly kind: 'outdated' }>): PlannedChange {
  return { key, value, lease, before };
}

async function describeProblems(document: vscode.TextDocument): Promise<readonly string[]> {
  const { key } = presentTarget(document.uri);
  return (await findDocumentProblems(document)).map(problem => `⚠ ${quoted(key)}: ${problem}`);
}

/** Documents that were unticked, completely or in part, and those that were edited since, keep their unsaved changes. */
async function markSaved(
  { fileSystem }: SavingParts,
  { store, generation }: ChangedCluster,
  prepared: readonly PreparedDocument[],
): Promise<void> {
  const saves = prepared.flatMap(({ result, ...rest }) =>
    result.kind === 'outdated' ? [] : { ...rest, ...result, key: result.keyValue.key },
  );
  for await (const [{ document, version, keyValue, textValue }, current] of withCurrentStates(store, saves, {})) {
    if (current && document.version === version && equalBytes(current.value, keyValue.value)) {
      await fileSystem.markSaved(document, { result: { kind: 'same', keyValue: current, textValue }, generation });
    }
  }
}
