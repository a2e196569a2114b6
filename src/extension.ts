import * as vscode from 'vscode';
import { type Disposable, DisposableStore } from '#core/base/disposable';
import { leaveProcessorFree } from '#core/base/processors';
import { setLanguage } from '#report/messageText';
import { register as registerAccess } from '#vscode/access/register';
import { register as registerAgents } from '#vscode/agents/register';
import { register as registerBackups } from '#vscode/backups/register';
import { register as registerBrowse } from '#vscode/browse/register';
import { register as registerConnections } from '#vscode/connections/register';
import { register as registerDiagnosis } from '#vscode/diagnosis/register';
import { register as registerEncryption } from '#vscode/encryption/register';
import { register as registerExport } from '#vscode/export/register';
import { register as registerHealth } from '#vscode/health/register';
import { register as registerHistory } from '#vscode/history/register';
import { register as registerKeys } from '#vscode/keys/register';
import { register as registerMaintenance } from '#vscode/maintenance/register';
import { register as registerRecovery } from '#vscode/recovery/register';
import { register as registerSearch } from '#vscode/search/register';
import { createAtRestValues } from '#vscode/shared/atRest/createAtRestValues';
import { onFirstUse } from '#vscode/shared/commandRegistry';
import { createConnections } from '#vscode/shared/connections/createConnections';
import { EditorStorage } from '#vscode/shared/editorStorage';
import { Log } from '#vscode/shared/log';
import { restoreTabs } from '#vscode/shared/panels/registerTabs';
import { Selection } from '#vscode/shared/selection';
import type { Services } from '#vscode/shared/services';
import { registerMissingDocuments } from '#vscode/shared/targets/keyUri';
import { createKeyChanges } from '#vscode/shared/writes/keyChanges';
import { register as registerTasks } from '#vscode/tasks/register';
import { register as registerValues } from '#vscode/values/register';
import { register as registerWatch } from '#vscode/watch/register';

/**
 * Creates the services that all subjects share, then registers the subjects. Everything is disposed with the window.
 */
export function activate(context: vscode.ExtensionContext): void {
  if (vscode.l10n.bundle) {
    setLanguage(vscode.env.language, vscode.l10n.bundle);
  }
  leaveProcessorFree();
  const disposables = new DisposableStore();
  context.subscriptions.push(disposables);
  const own = <T extends Disposable>(item: T): T => disposables.add(item);

  const log = own(new Log());
  const storage = new EditorStorage(context);
  const connectionServices = own(createConnections(log, storage, context));
  const { connections, openSnapshots } = connectionServices;
  const keyChanges = own(createKeyChanges());
  const atRest = own(createAtRestValues({ connections, log }));
  own(registerMissingDocuments());
  const { globalStorageUri: storageUri } = context;
  const later = import('#vscode/shared/afterActivation');
  const recentWrites = later.then(part => new part.RecentWrites());
  const journal = later.then(part => own(new part.Journal(connections, storage)));
  const selection = new Selection();
  const facts = own(
    onFirstUse(async () => {
      const { WindowFacts } = await import('#vscode/shared/facts/windowFacts');
      return new WindowFacts({ connections, selection, log }, storage);
    }),
  );
  const services: Services = {
    extensionUri: context.extensionUri,
    log,
    storage,
    connections,
    facts: facts.get,
    journal: () => journal,
    keyChanges,
    atRest,
    recentWrites: () => recentWrites,
    selection,
  };

  own(registerConnections({ ...connectionServices, ...services }));
  own(registerBrowse(services));
  own(registerValues(services));
  own(registerTasks(services, context.extension.packageJSON.contributes.commands));
  own(registerKeys(services));
  own(registerSearch(services));
  own(registerEncryption(services));
  own(registerHistory(services));
  own(registerWatch(services));
  own(registerBackups({ ...connectionServices, ...services, openSnapshots, storageUri }));
  own(registerRecovery(services));
  own(registerExport(services));
  own(registerDiagnosis(services));
  own(registerMaintenance(services));
  own(registerAccess(services));
  own(registerHealth(services));
  own(registerAgents({ ...services, storageUri }));
  own(restoreTabs(services));
  void later.then(part => own(part.followWorkspace(services, connectionServices.connectionSettings)));
  later
    .then(part => part.cleanUp(log, storageUri.fsPath, context.extensionPath))
    .catch(error => log.error('Cleaning up after earlier windows', error));
}
