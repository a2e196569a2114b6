import { randomUUID } from 'node:crypto';
import { basename, dirname } from 'node:path';
import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { loadHealth } from '../../core/lazy';
import { readFormat } from '../../core/snapshot/archive/unpacking';
import type { Connection } from '../../host/connections/connection';
import { storesKubernetes } from '../../host/connections/knownRegistries';
import { liveStore } from '../../host/connections/liveStore';
import { areDifferentClusters } from '../../host/connections/sameCluster';
import { readableReader } from '../../host/connections/shownKeyspace';
import { showInputBox, showQuickPick } from '../../host/dialogs/dialogs';
import { withCancellableProgress } from '../../host/dialogs/progress';
import { saveText } from '../../host/dialogs/saveText';
import { commands } from '../../host/ids';
import type { ConnectionTarget } from '../../host/keys/keyTarget';
import { type ResultTab, ResultTabs } from '../../host/panels/resultTabs';
import { shortened } from '../../report/messageText';
import type { ReportView } from '../../report/reportView';
import { markdownOfReport } from '../../report/writers/reportMarkdown';
import { type DamagedCluster, type RestorePlan, restoreActions, restorePlanView } from './restorePlanView';
import { type RestoreSystem, usualDataDirectory } from './restoreSteps';
import { chooseSnapshot } from './snapshotCommands';
import type { SnapshotServices } from './snapshotEntry';
import { readStatus } from './snapshotStatus';

/** Makes checklists for restoring a cluster from a snapshot, one tab per file. Restores nothing itself. */
export class RestorePlans extends ResultTabs<RestorePlan> {
  constructor(private readonly entries: SnapshotServices) {
    super(entries, {
      panel: 'restorePlan',
      icon: 'archive',
      title: l10n.t('Restore Plan'),
      tabTitle: name => l10n.t('Restore Plan: {0}', name),
    });
  }

  async show(target: unknown): Promise<void> {
    const title = l10n.t('Restore Plan');
    const snapshot = await chooseSnapshot(this.entries, target, title);
    const system = snapshot && (await chooseSystem(title));
    if (!snapshot || !system) {
      return;
    }
    const dataDirectory = system === 'systemd' ? await askDataDirectory(title) : usualDataDirectory;
    const chosen = dataDirectory && (await this.chooseCluster(title));
    if (!chosen) {
      return;
    }
    const cluster = chosen.connection && (await this.examine(chosen.connection, snapshot.configuration.id));
    const { id: connectionId, snapshot: file } = snapshot.configuration;
    const reader = await readableReader(this.services.connections, connectionId);
    const { format, content: packed } = await readFormat(file?.path ?? '');
    const compression = packed === 'tar' ? packed : format === 'gzip' || format === 'zip' ? format : undefined;
    const { state } = snapshot;
    const database = state.kind === 'connected' ? state.snapshot?.databasePath : undefined;
    const content: RestorePlan = {
      system,
      dataDirectory,
      folder: dirname(file?.path ?? ''),
      fileName: basename(file?.path ?? ''),
      ...(compression && { compression, isOfMember: /snap[\\/]db$/.test(database ?? '') }),
      description: (await readStatus(this.entries, snapshot)).description,
      hasKubernetes: (await storesKubernetes(reader)) === true,
      ...(cluster && { cluster }),
      token: `restore-${randomUUID().slice(0, 8)}`,
    };
    this.showResult(snapshot.configuration, content);
  }

  protected viewOf(plan: RestorePlan, name: string): ReportView {
    return restorePlanView(plan, name);
  }

  protected again(target: ConnectionTarget): Promise<unknown> {
    return this.show(target);
  }

  protected async act(action: string, { connectionId, content, name }: ResultTab<RestorePlan>): Promise<undefined> {
    if (action === restoreActions.compare) {
      await vscode.commands.executeCommand(commands.compareWith, { connectionId });
    } else {
      const question = {
        title: l10n.t('Export the Restore Plan'),
        name: `${name}-restore`,
        ending: 'md',
        format: 'Markdown',
      };
      await saveText(question, () => markdownOfReport(this.viewOf(content, name)));
    }
  }

  /** Returns an empty object if no member answers any more, and undefined if the user closes the question. */
  private async chooseCluster(title: string): Promise<{ readonly connection?: Connection } | undefined> {
    const live = this.services.connections.all.filter(({ configuration }) => configuration.snapshot === undefined);
    const items = [
      ...live.map(connection => ({
        label: shortened(connection.configuration.name),
        description: l10n.t('reads its members and its revision'),
        connection,
      })),
      {
        label: l10n.t('No Member Is Reachable'),
        description: l10n.t('uses the members that are listed in the snapshot'),
        connection: undefined,
      },
    ];
    const placeHolder = l10n.t('Choose the cluster that is to be restored');
    const chosen = await showQuickPick(items, { title, placeHolder });
    return chosen && (chosen.connection ? { connection: chosen.connection } : {});
  }

  private async examine({ configuration }: Connection, snapshotId: string): Promise<DamagedCluster> {
    const { connections } = this.services;
    const store = await liveStore(connections, configuration.id);
    const facts = await withCancellableProgress(
      l10n.t("Checking the members of '{0}'", shortened(configuration.name)),
      undefined,
      async (_report, signal) => (await loadHealth()).collectMembers(store, { signal, isBrief: true }),
    );
    const revisions = facts.members.map(({ status }) => status.value?.header.revision ?? 0n);
    return {
      name: configuration.name,
      revision: revisions.reduce((highest, next) => (next > highest ? next : highest), 0n),
      hasQuorum: facts.quorum?.isProven ?? false,
      isOther: await areDifferentClusters(await connections.reader(snapshotId), store),
      members: facts.members
        .filter(({ isLearner }) => !isLearner)
        .map(({ name, id, peerUrls }) => ({ name: name || id.toString(16), peerUrls })),
    };
  }
}

/** Units and distributions use different ones. A member that finds no data there starts an empty cluster. */
function askDataDirectory(title: string): Thenable<string | undefined> {
  return showInputBox({
    title,
    prompt: l10n.t(
      'The data directory of the members. Run this on one of them to see it: systemctl show etcd -p ExecStart -p Environment -p EnvironmentFiles',
    ),
    value: usualDataDirectory,
    validateInput: text =>
      /^\/[\w./-]*\w$/.test(text) ? undefined : l10n.t('Enter an absolute path, such as /var/lib/etcd/default.'),
  });
}

async function chooseSystem(title: string): Promise<RestoreSystem | undefined> {
  const items: readonly (vscode.QuickPickItem & { readonly system: RestoreSystem })[] = [
    { label: 'kubeadm', description: l10n.t('etcd in static pods'), system: 'kubeadm' },
    {
      label: l10n.t('systemd Service'),
      description: l10n.t('etcd installed on the machines themselves'),
      system: 'systemd',
    },
    { label: 'k3s', system: 'k3s' },
    { label: 'RKE2', system: 'rke2' },
    { label: 'OpenShift', system: 'openshift' },
    { label: 'Talos', system: 'talos' },
  ];
  return (await showQuickPick(items, { title, placeHolder: l10n.t('Choose what runs etcd') }))?.system;
}
