import * as vscode from 'vscode';
import { RecentMap } from './core/base/collections';
import { type Disposable, DisposableStore } from './core/base/disposable';
import { register as registerAgents } from './features/agents/register';
import { register as registerBackupSchedule } from './features/backupSchedule/register';
import { register as registerCompare } from './features/compare/register';
import { register as registerConnections } from './features/connections/register';
import { register as registerDashboard } from './features/dashboard/register';
import { register as registerDocuments } from './features/documents/register';
import { register as registerEncryptionAudit } from './features/encryptionAudit/register';
import { register as registerHealth } from './features/health/register';
import { register as registerHistory } from './features/history/register';
import { register as registerInspection } from './features/inspection/register';
import { register as registerKeyRollout } from './features/keyRollout/register';
import { register as registerKeys } from './features/keys/register';
import { register as registerKeyspace } from './features/keyspace/register';
import { register as registerLeases } from './features/leases/register';
import { register as registerManifests } from './features/manifests/register';
import { register as registerOperations } from './features/operations/register';
import { register as registerReferences } from './features/references/register';
import { register as registerSnapshot } from './features/snapshot/register';
import { register as registerStory } from './features/story/register';
import { register as registerTasks } from './features/tasks/register';
import { register as registerWatch } from './features/watch/register';
import { register as registerWriteAheadLog } from './features/writeAheadLog/register';
import { createAtRestValues } from './host/atRest/createAtRestValues';
import { PlaintextSecrets } from './host/atRest/plaintextSecrets';
import { createConnections } from './host/connections/createConnections';
import { HeldValues } from './host/keys/heldValues';
import { createKeyChanges } from './host/keys/keyChanges';
import { registerMissingDocuments } from './host/keys/keyUri';
import { Log } from './host/log';
import { restoreTabs } from './host/panels/registerTabs';
import type { Services } from './host/services';
import { setLanguage } from './report/numberText';

/** The maximum number of new keys that are not saved yet. Each belongs to an open editor, and is removed when that closes. */
const maxPendingKeys = 200;

/** Creates the services that all features share, then registers the features. Everything is disposed with the window. */
export function activate(context: vscode.ExtensionContext): void {
  if (vscode.l10n.bundle) {
    setLanguage(vscode.env.language, vscode.l10n.bundle);
  }
  const disposables = new DisposableStore();
  context.subscriptions.push(disposables);
  const own = <T extends Disposable>(item: T): T => disposables.add(item);

  const log = own(new Log());
  const connectionServices = own(createConnections(log, context));
  const { connections, openSnapshots } = connectionServices;
  const keyChanges = own(createKeyChanges());
  const atRest = own(createAtRestValues({ connections, log }));
  own(registerMissingDocuments());
  let recentWrites: ReturnType<Services['recentWrites']> | undefined;
  let clusterStatus: ReturnType<Services['clusterStatus']> | undefined;
  const incidents = import('./host/incidentJournal').then(part =>
    own(new part.IncidentJournal(connections, context.globalState)),
  );
  const services: Services = {
    extensionUri: context.extensionUri,
    log,
    connections,
    clusterStatus: () => {
      clusterStatus ??= import('./host/connections/clusterStatus').then(part =>
        own(new part.ClusterStatus(connections, context.globalState)),
      );
      return clusterStatus;
    },
    incidents: () => incidents,
    keyChanges,
    atRest,
    plaintextSecrets: new PlaintextSecrets(),
    heldValues: new HeldValues(),
    recentWrites: () => {
      recentWrites ??= import('./host/keys/recentWrites').then(part => new part.RecentWrites());
      return recentWrites;
    },
    pendingKeys: new RecentMap(maxPendingKeys),
    selection: { targets: () => [] },
  };

  own(registerConnections({ ...connectionServices, ...services, memory: context.globalState }));
  own(registerKeyspace(services));
  own(registerDocuments({ ...services, memory: context.globalState, storageUri: context.globalStorageUri }));
  own(registerReferences(services));
  own(registerTasks(services, context.extension.packageJSON.contributes.commands));
  own(registerKeys(services));
  own(registerLeases(services));
  own(registerEncryptionAudit({ ...services, memory: context.globalState }));
  own(registerKeyRollout({ ...services, memory: context.globalState }));
  own(registerHistory(services));
  own(registerWatch(services));
  own(registerStory(services));
  own(registerOperations(services));
  own(
    registerSnapshot({ ...services, openSnapshots, memory: context.globalState, storageUri: context.globalStorageUri }),
  );
  own(registerWriteAheadLog(services));
  own(registerBackupSchedule(services));
  own(registerManifests(services));
  own(registerCompare(services));
  own(registerInspection(services));
  own(registerDashboard(services));
  own(registerHealth(services));
  own(registerAgents({ ...services, storageUri: context.globalStorageUri }));
  own(restoreTabs(services));
  void import('./host/earlierWindows')
    .then(part => part.cleanUp(log, context.globalStorageUri.fsPath, context.extensionPath))
    .catch(error => log.error('Cleaning up after earlier windows', error));
  void import('./features/keys/unfinishedChanges').then(part => own(part.followUnfinishedChanges(services)));
}
