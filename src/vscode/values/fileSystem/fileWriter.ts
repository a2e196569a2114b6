import * as l10n from '@vscode/l10n';
import { LRUCache } from 'lru-cache';
import type { FileStat } from 'vscode';
import * as vscode from 'vscode';
import { singleWrite } from '#capabilities/keys/shared/undoableWrite';
import { mayBeProduction } from '#capabilities/protection';
import type { ClusterSource } from '#capabilities/source';
import { textToType, typingPrompt } from '#capabilities/typedConfirmation';
import { DisposableOwner } from '#core/base/disposable';
import { hasCode } from '#core/base/errors';
import { unlockValues } from '#core/etcd/valueLock';
import { isEditError } from '#core/formats/editError';
import type { KeyWriter } from '#core/keyspace/keyspaceReader';
import { keyText } from '#core/keyspace/keyText';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import { describeChange } from '#core/values/describeChange';
import { binaryLanguage } from '#manifest/ids';
import { withoutCompanions } from '#report/changeWords';
import { quoted } from '#report/keyInput';
import { firstNames, shortened } from '#report/messageText';
import { grantWriter } from '#sources/protection/admitChange';
import { connectedCluster } from '../../shared/connections/connectedSource';
import { etcdPrefixesOf } from '../../shared/connections/connection';
import { confirmByTyping } from '../../shared/dialogs/confirmation';
import { setStatusBarMessage } from '../../shared/dialogs/dialogs';
import type { Services } from '../../shared/services';
import type { KeyTarget } from '../../shared/targets/keyTarget';
import type { DocumentTarget } from '../../shared/targets/keyUri';
import { confirmedFiles } from '../../shared/values/confirmedFiles';
import { pendingKeys } from '../../shared/values/pendingKeys';
import { requireSameCluster } from '../../shared/writes/confirmChange';
import type { TextOrigin } from '../documentStates';
import { findOpenDocument, openDocuments } from '../openDocuments';
import { renderKey } from '../opening/loadDocument';
import { editDiagnostics } from '../problems/editCheck';
import { AutomaticSaves } from '../saving/automaticSaves';
import { digestOfContent, digestOfText, reportedSize, toBaseRevision } from '../saving/baseRevision';
import type { SaveRequest, SaveResult } from '../saving/saveRequest';
import { explainUnfinishedDeletion } from '../saving/unfinishedDeletion';
import { presentTarget, statOf } from './fileOfKey';
import type { KeyFileSystemParts } from './fileSystemParts';

/** Maximum number of connections that a single save uses. The cluster can be replaced while the user is being asked. */
const maxSaveAttempts = 3;

interface SavedText {
  readonly result: SaveResult;
  readonly content: Uint8Array;
  readonly generation: number | undefined;
  readonly isFromDocument: boolean;
}

export type StoredText = Pick<SavedText, 'result' | 'generation'>;

export interface WriteOptions {
  readonly create: boolean;
  readonly overwrite: boolean;
}

/**
 * Writes files: the text of open documents, and files that other extensions write. This is the one write that is not a
 * `ClusterChange`: saving is the confirmation, and the value is known only after it was merged with the current one.
 */
export class FileWriter extends DisposableOwner {
  private readonly automaticSaves = this.disposables.add(new AutomaticSaves());
  private readonly statsAfterSave = new StatsAfterSave();
  /** Documents being saved that show a different text than their key has. */
  private readonly readAfterSave = new Set<string>();
  /** Documents whose texts are already stored, while VS Code saves them. */
  private readonly stored = new Map<string, StoredText>();

  constructor(
    private readonly services: Services,
    private readonly parts: KeyFileSystemParts,
    reload: (uri: vscode.Uri) => void,
  ) {
    super();
    // VS Code does not reload a document before its save is complete.
    this.disposables.add(
      vscode.workspace.onDidSaveTextDocument(({ uri }) => {
        if (this.readAfterSave.delete(uri.toString())) {
          reload(uri);
        }
      }),
    );
  }

  /** Returns the stat that VS Code must associate with its own text, see {@link StatsAfterSave}. */
  takeStatAfterSave(uri: vscode.Uri): vscode.FileStat | undefined {
    return this.statsAfterSave.take(uri.toString());
  }

  /** Ends the unsaved changes of a document whose text is stored. Only a save does that, and this one writes nothing. */
  async markSaved(document: vscode.TextDocument, text: StoredText): Promise<void> {
    const id = document.uri.toString();
    this.stored.set(id, text);
    try {
      await document.save();
    } finally {
      this.stored.delete(id);
    }
  }

  /** @throws vscode.FileSystemError, and whatever {@link DocumentSaver.save} throws. */
  async write(uri: vscode.Uri, content: Uint8Array, { create, overwrite }: WriteOptions): Promise<void> {
    const id = uri.toString();
    this.readAfterSave.delete(id);
    const { entry, ...target } = presentTarget(uri);
    if (this.isDescription(uri, content)) {
      throw vscode.FileSystemError.NoPermissions(
        l10n.t('Nothing was written: this text describes a binary value and is not the value itself.'),
      );
    }
    // Must run before the first `await`: after that, the document can have been reloaded and show a different text.
    let origin = this.originOf(id, content);
    const stored = this.stored.get(id);
    if (stored) {
      return this.afterSave(uri, { ...target, entry }, { ...stored, content, isFromDocument: true });
    }
    const document = findOpenDocument(id);
    if (origin && document) {
      this.automaticSaves.refuse(document);
      // After a reload, a save can come before the first read.
      origin = { ...origin, base: origin.base ?? (await this.parts.resumedEdits.resume(document)) };
    }
    const confirmed = await this.confirmOnProduction(target, origin ? 'document' : 'file', confirmedFiles.has(id));
    const { placeholderKey } = this.parts.forms;
    const request = {
      target,
      content,
      entry,
      origin,
      placeholderKey,
      mayCreate: create,
      mayReplace: overwrite || !create,
    };
    const { result, generation } = await this.save(request, confirmed).catch(error => {
      if (origin && isEditError(error)) {
        this.parts.problems.show(uri, editDiagnostics(error.problems));
      }
      if (origin && hasCode(error, 'cancelled')) {
        throw vscode.FileSystemError.Unavailable(
          l10n.t('You canceled the save. Nothing was written; your text is still in the editor.'),
        );
      }
      throw create && !overwrite && hasCode(error, 'key.conflict') ? vscode.FileSystemError.FileExists(uri) : error;
    });
    await this.afterSave(
      uri,
      { ...target, entry },
      { result, content, generation, isFromDocument: origin !== undefined },
    );
  }

  /**
   * The save of a document has its own question, which shows what changes. A name must be typed for a file that is
   * pasted into the Explorer, and for a save to a cluster that could not be identified.
   * @param wasAsked True if a command has asked already.
   * @returns The cluster as the user has confirmed it.
   * @throws vscode.FileSystemError if the user declines, and as `Connections.requireChangeable` and
   * `requireSameCluster`.
   */
  private async confirmOnProduction(
    { connectionId, key }: KeyTarget,
    written: 'document' | 'file',
    wasAsked: boolean,
  ): Promise<ClusterSource> {
    const { connections } = this.services;
    await connections.requireChangeable(connectionId, { isAskedLater: true });
    const cluster = await connectedCluster(connections, connectionId);
    const { configuration } = cluster;
    const expected = textToType(configuration);
    if (expected === undefined || wasAsked || (written === 'document' && !configuration.protectionDoubt)) {
      return cluster;
    }
    const title = l10n.t('Write {0}?', quoted(key));
    if (!(await confirmByTyping({ title, prompt: typingPrompt(configuration, {}), expected }))) {
      throw vscode.FileSystemError.NoPermissions(l10n.t('Canceled. Nothing was changed.'));
    }
    await requireSameCluster(connections, cluster);
    return cluster;
  }

  /**
   * Saves through the current connection. If the cluster was replaced, tries again through the new connection, where
   * the saver asks before it overwrites anything. This applies only to the text of a document: other writes do not ask
   * the user, so they fail.
   */
  private async save(request: SaveRequest, confirmed: ClusterSource): Promise<StoredText> {
    const { connections } = this.services;
    const { connectionId } = request.target;
    const { saver } = this.parts;
    for (let attempt = 1; ; attempt++) {
      // If the cluster is replaced after this point, the writer fails.
      const cluster = await connectedCluster(connections, connectionId);
      const { store, generation } = cluster;
      try {
        const writer = this.writerAfterQuestions(cluster, mayBeProduction(confirmed.configuration));
        return { result: await saver.save({ ...request, generation }, store, writer), generation };
      } catch (error) {
        if (!hasCode(error, 'cluster.replaced') || !request.origin || attempt === maxSaveAttempts) {
          throw error;
        }
      }
    }
  }

  /** Returns a writer that passes the gate with its first write, because the questions of a save can take minutes. */
  private writerAfterQuestions(cluster: ClusterSource, isConfirmedForProduction: boolean): Pick<KeyWriter, 'put'> {
    const request = { readEntries: async () => this.services.connections.entries, isConfirmedForProduction };
    let granted: Promise<KeyWriter> | undefined;
    return {
      put: async (...args) => {
        // The saver has reviewed the value.
        granted ??= grantWriter(cluster, request).then(unlockValues);
        return (await granted).put(...args);
      },
    };
  }

  /** Returns true for the text of an open hex dump, which Save As would write to a different key. */
  private isDescription(uri: vscode.Uri, content: Uint8Array): boolean {
    const { bases } = this.parts;
    const dumps = openDocuments().filter(
      document =>
        document.uri.toString() !== uri.toString() &&
        bases.shownBy(document.uri.toString())?.facts?.language === binaryLanguage,
    );
    const digest = dumps.length > 0 && digestOfContent(content);
    return dumps.some(dump => digestOfText(dump.getText()) === digest);
  }

  /**
   * Returns the origin of a text from an editor; undefined for any other content. Other extensions write files without
   * an editor, and VS Code does not report the caller.
   */
  private originOf(id: string, content: Uint8Array): TextOrigin | undefined {
    const { bases } = this.parts;
    const document = findOpenDocument(id);
    const digest = digestOfContent(content);
    const isShown = document !== undefined && (document.isDirty || digestOfText(document.getText()) === digest);
    return isShown ? { ...bases.takeOrigin(id), isEdited: document.isDirty } : bases.takeOvertaken(id, digest);
  }

  private async afterSave(
    uri: vscode.Uri,
    target: DocumentTarget,
    { result, content, generation, isFromDocument }: SavedText,
  ): Promise<void> {
    const id = uri.toString();
    const { bases, forms, problems, reads } = this.parts;
    reads.forget(id);
    pendingKeys.delete(id);
    problems.clear(uri);
    if (result.kind === 'outdated') {
      // VS Code associates the next stat with its own text. If that stat were the newer one, it would not load the
      // newer text.
      this.statsAfterSave.put(id, statOf(bases.baseOf(id)));
      this.readAfterSave.add(id);
      return;
    }
    const document = await renderKey(target.connectionId, result.keyValue, forms.formOf(uri), this.services, target);
    const { rendered } = document;
    // Comments, quotes and the order of fields are not part of an object. Bytes that the user wrote as hexadecimal can
    // be text.
    const isOtherwise = digestOfContent(rendered.content) !== digestOfContent(content);
    if (isFromDocument) {
      // The editor keeps the text that it wrote, even if the value is rendered differently from now on.
      const written = rendered.form || isOtherwise ? content : rendered.content;
      const { form } = rendered;
      const shown = form && isOtherwise ? { ...rendered, form: { ...form, isTyped: true } } : rendered;
      const baseRevision = {
        ...toBaseRevision({ ...document, rendered: shown, generation }),
        // The user can continue to type before the document is reloaded. The next save must not revert what was merged.
        textValue: isOtherwise ? result.textValue : undefined,
        // At the same revision, VS Code reloads only if the size differs. A merged `replicas: 3` is as long as
        // `replicas: 2`.
        size: reportedSize(rendered) + Number(isOtherwise),
        digest: digestOfContent(written),
      };
      bases.wasSaved(id, baseRevision);
      if (rendered.protection) {
        // The save may have encrypted a new or plaintext value. Keep it editable, because the user is editing it.
        this.parts.permissions.allow(uri);
      }
      this.statsAfterSave.put(id, statOf(baseRevision));
    }
    if (result.kind === 'written') {
      const { modRevision, value } = result.keyValue;
      this.services.log.info(
        `Wrote ${keyText(target.key)} on ${target.connectionId}: ${value.length} bytes, revision ${modRevision}`,
      );
      this.services.keyChanges.fire({ connectionId: target.connectionId, key: target.key });
      const write = {
        connectionId: target.connectionId,
        generation,
        sentence: savedSentence(
          target.key,
          result.before?.value,
          value,
          etcdPrefixesOf(this.services.connections, target.connectionId),
        ),
        ...singleWrite(target.key, { before: result.before, value, revision: modRevision }),
      };
      (await this.services.recentWrites()).add(write);
      if (isFromDocument) {
        void this.services.journal().then(journal => journal.did(target.connectionId, write.sentence));
      }
      // Controllers write to objects all the time, so only for other values is a merge worth a message.
      if (isFromDocument && isOtherwise && result.textValue && !rendered.form) {
        setStatusBarMessage(l10n.t('Saved, and merged with the changes of another client'), mergedMessageTime);
      }
      if (isFromDocument && result.before) {
        // The save is complete before the user answers.
        void explainUnfinishedDeletion(this.services, { before: result.before, saved: result.keyValue, write });
      }
    }
    if (isFromDocument && isOtherwise) {
      this.readAfterSave.add(id);
    }
  }
}

/** Milliseconds within which VS Code requests the stat of a file that it has just written. */
const timeToAsk = 5000;

/** Maximum number of stats. There are never more pending at the same time. */
const maxStats = 100;

/**
 * After a save, VS Code requests a stat and associates it with its own text. If that stat already described a newer
 * value from a different client, VS Code would never load that value. So the first stat after a save describes what was
 * saved.
 */
class StatsAfterSave {
  private readonly stats = new LRUCache<string, { readonly stat: FileStat; readonly until: number }>({ max: maxStats });

  put(uri: string, stat: FileStat): void {
    this.stats.set(uri, { stat, until: Date.now() + timeToAsk });
  }

  take(uri: string): FileStat | undefined {
    const found = this.stats.get(uri);
    this.stats.delete(uri);
    return found && found.until > Date.now() ? found.stat : undefined;
  }
}

/** Milliseconds. */
const mergedMessageTime = 8000;

/** The number of fields that a message names. */
const maxNamedFields = 3;

/**
 * Names the changed fields, so that Undo can say what it takes back. It has no values, because the journal stores it.
 */
function savedSentence(
  key: Uint8Array,
  before: Uint8Array | undefined,
  after: Uint8Array,
  etcdPrefixes: EtcdPrefixes,
): string {
  const described = describeChange({ key, before, after }, etcdPrefixes, { hidesValues: true });
  const change = withoutCompanions(described.change);
  const paths = change.what === 'fields' ? [...new Set(change.fields.map(({ path }) => path))].filter(Boolean) : [];
  return paths.length === 0
    ? l10n.t('Saved {0}.', quoted(key))
    : l10n.t('Saved {0} in {1}.', firstNames(paths, maxNamedFields, shortened), quoted(key));
}
