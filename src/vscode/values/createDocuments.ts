import * as vscode from 'vscode';
import { type Disposable, DisposableStore } from '#core/base/disposable';
import { flag } from '#core/base/shape';
import { keyScheme, settings } from '#manifest/ids';
import type { Services } from '../shared/services';
import { onDidChangeSettings } from '../shared/settings';
import { pendingKeys } from '../shared/values/pendingKeys';
import { type Blame, createBlame } from './blame/createBlame';
import { DocumentStates } from './documentStates';
import { assistEditing } from './editing/assistEditing';
import { KeyFileSystem } from './fileSystem/keyFileSystem';
import { PairedReads } from './fileSystem/pairedReads';
import { followReloads } from './followReloads';
import { certificateHover } from './marks/certificateHover';
import { keepDocumentContexts } from './marks/documentContexts';
import { followKeys } from './marks/documentFollower';
import { showLenses } from './marks/documentLenses';
import { nameClusterOfTabs, showDocumentStatus } from './marks/documentStatus';
import { followMessageTypes } from './marks/followMessageTypes';
import { showLeaseStatus } from './marks/leaseStatus';
import { markProtection } from './marks/protectionMarks';
import { onDidCloseEditors, openDocuments, trackDocumentStates } from './openDocuments';
import { documentSymbols, setDocumentLanguages } from './opening/documentLanguage';
import { loadDocument } from './opening/loadDocument';
import { ObjectForms } from './opening/objectForms';
import { EditCheck } from './problems/editCheck';
import { EditProblems } from './problems/editProblems';
import { showStoredProblems } from './problems/showProblems';
import { warnAboutMissingObjects } from './references/missingReferences';
import { provideReferences } from './references/referenceProviders';
import { showUsers } from './references/showUsers';
import { type EditingParts, explainBackups } from './saving/backupNotice';
import { completeNewObjects } from './saving/completeNewObjects';
import { createSaver } from './saving/createSaver';
import { followValidation } from './saving/documentProblems';
import { EditPermissions } from './saving/editPermissions';
import { explainMissingPermission } from './saving/missingPermission';
import { ResumedEdits } from './saving/resumeEdits';
import { SavedBases } from './saving/savedBases';
import type { SavingParts } from './saving/saveTogether';
import { HiddenEdits } from './secrets/hiddenEdits';
import { followRevealedValues } from './secrets/revealValues';

/** The file system for keys, and everything that its open documents require. */
export interface Documents extends Disposable {
  readonly fileSystem: KeyFileSystem;
  readonly forms: ObjectForms;
  readonly editing: EditingParts;
  readonly saving: SavingParts;
  readonly blame: Blame;
}

/** The settings that affect the text of documents. Those without unsaved changes are reloaded. */
const textSettings = [settings.kubernetesLanguage, settings.kubernetesHideManagedFields, settings.protobufTypes];

/** @param changes Notifies VS Code of changed files. */
export function createDocuments(
  services: Services,
  changes: { fireChanges(changes: vscode.FileChangeEvent[]): void },
): Documents {
  const { atRest, connections, log, storage } = services;
  const disposables = new DisposableStore();
  const bases = disposables.add(new DocumentStates());
  const problems = disposables.add(new EditProblems());
  const permissions = disposables.add(new EditPermissions(connections));
  const notice = storage.value('knowsBackups', flag);
  const forms = new ObjectForms(disposables.add(new HiddenEdits(storage, bases)).placeholderKey);
  const reads = disposables.add(
    new PairedReads(uri => loadDocument(vscode.Uri.parse(uri, true), { connections, atRest, forms })),
  );
  const resumedEdits = disposables.add(
    new ResumedEdits({ atRest, connections, forms, log }, bases, new SavedBases(storage)),
  );
  const fileSystem = disposables.add(
    new KeyFileSystem(services, {
      bases,
      changes,
      forms,
      permissions,
      problems,
      reads,
      resumedEdits,
      saver: createSaver(services),
    }),
  );

  disposables.addAll(
    followReloads(bases),
    followValidation(),
    trackDocumentStates(bases),
    onDidCloseEditors(uri => {
      pendingKeys.delete(uri.toString());
      forms.forget(uri);
      permissions.forget(uri);
    }),
    completeNewObjects(connections, bases, forms),
    followKeys(services, fileSystem, bases),
    onDidChangeSettings(textSettings, () => fileSystem.reload(openDocuments())),
    followMessageTypes(connections, fileSystem),
    atRest.onDidChange(connectionId =>
      fileSystem.reload(openDocuments().filter(({ uri }) => uri.authority === connectionId)),
    ),
    setDocumentLanguages(bases, error => log.error('Setting the language of a document', error)),
    showDocumentStatus(services, bases),
    showLeaseStatus(services, bases),
    nameClusterOfTabs(connections),
    keepDocumentContexts(bases, permissions),
    showLenses(connections, bases),
    explainMissingPermission(connections, bases),
    markProtection(bases, permissions),
    explainBackups(notice),
    showStoredProblems(bases),
    followRevealedValues(fileSystem),
    provideReferences(services),
    assistEditing(services, bases),
    new EditCheck({ atRest, connections, log, bases, problems }),
    vscode.languages.registerDocumentSymbolProvider(
      // VS Code has its own outline for JSON.
      ['yaml', 'etcd-yaml', 'etcd-json', 'etcd-secret-yaml', 'etcd-secret-json'].map(language => ({
        scheme: keyScheme,
        language,
      })),
      { provideDocumentSymbols: documentSymbols },
    ),
    vscode.languages.registerHoverProvider({ scheme: keyScheme }, { provideHover: certificateHover }),
    showUsers(services),
    warnAboutMissingObjects(services),
  );
  const blame = disposables.add(createBlame(services, bases));
  const editing = { bases, fileSystem, notice, entryNotice: storage.value('knowsEntries', flag), permissions };
  const saving = { bases, fileSystem, forms, problems, resumedEdits };
  return { fileSystem, forms, editing, saving, blame, dispose: () => disposables.dispose() };
}
