import * as vscode from 'vscode';
import { RecentMap } from './core/base/collections';
import { type Disposable, DisposableStore } from './core/base/disposable';
import { setLanguage } from './report/numberText';
import { register as registerAgents } from './vscode/agents/register';
import { register as registerSnapshot } from './vscode/backups/register';
import { register as registerBackupSchedule } from './vscode/backups/schedule/register';
import { register as registerKeyspace } from './vscode/browse/register';
import { register as registerConnections } from './vscode/connections/register';
import { register as registerEncryptionAudit } from './vscode/encryption/audit/register';
import { register as registerKeyRollout } from './vscode/encryption/keyRollout/register';
import { register as registerManifests } from './vscode/export/register';
import { register as registerDashboard } from './vscode/health/dashboard/register';
import { register as registerHealth } from './vscode/health/register';
import { register as registerHistory } from './vscode/history/register';
import { register as registerWhatChanged } from './vscode/history/whatChanged/register';
import { register as registerLeases } from './vscode/keys/leases/register';
import { register as registerKeys } from './vscode/keys/register';
import { register as registerOperations } from './vscode/maintenance/operations/register';
import { register as registerInspection } from './vscode/maintenance/register';
import { register as registerCompare } from './vscode/recovery/compare/register';
import { register as registerWriteAheadLog } from './vscode/recovery/wal/register';
import { createAtRestValues } from './vscode/shared/atRest/createAtRestValues';
import { PlaintextSecrets } from './vscode/shared/atRest/plaintextSecrets';
import { createConnections } from './vscode/shared/connections/createConnections';
import { Log } from './vscode/shared/log';
import { restoreTabs } from './vscode/shared/panels/registerTabs';
import type { Services } from './vscode/shared/services';
import { registerMissingDocuments } from './vscode/shared/targets/keyUri';
import { HeldValues } from './vscode/shared/values/heldValues';
import { createKeyChanges } from './vscode/shared/writes/keyChanges';
import { register as registerTasks } from './vscode/tasks/register';
import { register as registerReferences } from './vscode/values/references/register';
import { register as registerDocuments } from './vscode/values/register';
import { register as registerWatch } from './vscode/watch/register';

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
  const incidents = import('./vscode/shared/incidentJournal').then(part =>
    own(new part.IncidentJournal(connections, context.globalState)),
  );
  const services: Services = {
    extensionUri: context.extensionUri,
    log,
    connections,
    clusterStatus: () => {
      clusterStatus ??= import('./vscode/shared/connections/clusterStatus').then(part =>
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
      recentWrites ??= import('./vscode/shared/writes/recentWrites').then(part => new part.RecentWrites());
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
  own(registerWhatChanged(services));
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
  void import('./vscode/shared/earlierWindows')
    .then(part => part.cleanUp(log, context.globalStorageUri.fsPath, context.extensionPath))
    .catch(error => log.error('Cleaning up after earlier windows', error));
  void import('./vscode/keys/unfinishedChanges').then(part => own(part.followUnfinishedChanges(services)));
}
