import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { listFormats } from '../../../capabilities/answer';
import {
  type AuditAction,
  type AuditedCluster,
  type AuditRequest,
  AuditRun,
  type AuditState,
  auditDocument,
  auditFormats,
  figuresOf,
  type SavedVerdict,
} from '../../../capabilities/encryption';
import type { Disposable } from '../../../core/base/disposable';
import { isRecord } from '../../../core/base/isRecord';
import { policyPrefixes } from '../../../core/encryption/audit/policyPrefixes';
import { findRegistries } from '../../../core/health/kubernetes/findRegistries';
import { commands } from '../../../manifest/commands';
import type { Button } from '../../../report/buttons';
import type { ConnectionConfiguration } from '../../../report/connectionConfiguration';
import type { Level } from '../../../report/verdict';
import type { ClusterStatus, ClusterVerdict } from '../../shared/connections/clusterStatus';
import { chooseConnection } from '../../shared/dialogs/chooseConnection';
import { saveReport } from '../../shared/dialogs/saveReport';
import { ReportTabs } from '../../shared/panels/reportTabs';
import type { Services } from '../../shared/services';
import { createConfiguration } from '../keyRollout/createConfiguration';
import { auditedReader, auditInputs, chooseConfiguration } from './chooseConfiguration';
import { chooseResources } from './chooseResources';
import { auditOf, savedAudit } from './savedAudit';
import { auditedCluster, type TabAudit, viewOfAudit } from './tabAudit';
import type { VerdictMemory } from './verdictMemory';

/** The audits of this window, one tab per connection. */
export class Audits implements Disposable {
  readonly tabs: ReportTabs<TabAudit, Button>;

  constructor(
    private readonly services: Services,
    private readonly status: ClusterStatus,
    private readonly verdicts: VerdictMemory,
  ) {
    this.tabs = new ReportTabs<TabAudit, Button>(services, 'encryptionAudit', {
      icon: 'shield',
      tabTitle: name => l10n.t('Encryption: {0}', name),
      view: tab => viewOfAudit(services, tab),
      rows: (query, { run }) => run?.rows.page(query),
      act: ({ id }, { content }, _change, row) => this.act(id as AuditAction, content, row),
      keep: ({ request }) => savedAudit(request),
      restore: (connectionId, kept) => {
        const request = auditOf(kept);
        return request ? { request, previous: this.lastVerdict(connectionId) } : false;
      },
      closed: ({ content }) => content.run?.stop(),
    });
  }

  /** Audits the Secrets and the resources of the connection's policy. The tab has buttons for a different scope. */
  async audit(target: unknown): Promise<void> {
    const title = l10n.t('Audit Encryption at Rest');
    const connection = await chooseConnection(this.services, target, { title });
    if (!connection) {
      return;
    }
    const {
      id: connectionId,
      encryptionPolicy,
      encryptionConfigurationFile: configurationFile,
    } = connection.configuration;
    const reader = await auditedReader(this.services.connections, connectionId);
    const scope = await policyPrefixes(reader, { secrets: [], ...encryptionPolicy }, await findRegistries(reader));
    const request = { connectionId, configurationFile, ...scope };
    // That of a key rollout, for example. It is only offered, because any extension can call the command.
    const offered = isRecord(target) && typeof target.configurationFile === 'string' ? target.configurationFile : '';
    this.start(
      offered ? await chooseConfiguration(this.services, { ...request, configurationFile: offered }) : request,
    );
  }

  /** Shows the result of an earlier window in the status bar. */
  showSaved(connection: ConnectionConfiguration): void {
    const kept = this.verdicts.get(connection);
    if (kept && !this.status.has(connection.id, auditSubject())) {
      this.status.set(connection.id, auditStatus(connection.id, kept));
      if (kept.plaintextSecrets !== undefined) {
        this.services.plaintextSecrets.set(connection.id, kept.plaintextSecrets);
      }
    }
  }

  dispose(): void {
    this.tabs.dispose();
  }

  /** Stops the current audit of the connection and starts a new one, whose progress the tab shows. Does nothing without a request. */
  private start(request: AuditRequest | undefined): void {
    const { services, tabs } = this;
    const configuration = request && services.connections.find(request.connectionId)?.configuration;
    if (!configuration) {
      return;
    }
    const { id } = configuration;
    const run = new AuditRun(signal => auditInputs(services, request, signal));
    const audit = { request, run, previous: this.lastVerdict(id) };
    run.onDidChange(state => {
      if (tabs.contentOf(id) !== audit) {
        return;
      }
      tabs.update(id);
      if (state.phase === 'failed') {
        services.log.error(`Auditing ${id}`, state.error);
      } else if (state.phase === 'done') {
        this.judged(audit, state);
      }
    });
    tabs.contentOf(id)?.run?.stop();
    tabs.show(configuration, audit);
    void run.run(request);
  }

  private async act(action: AuditAction, audit: TabAudit, row: number | undefined): Promise<unknown> {
    const { services } = this;
    const { request, run } = audit;
    const { connectionId } = request;
    switch (action) {
      case 'stop':
        return run?.stop();
      case 'again':
        // A restored tab does not know the configuration that was used.
        return this.start(run ? request : await chooseConfiguration(services, request));
      case 'chooseResources':
        return this.start(await chooseResources(services, request));
      case 'chooseConfiguration':
        return this.start(await chooseConfiguration(services, request));
      case 'decryptAll':
        return this.start({ ...request, decryptsAll: true });
      case 'auditFiles':
        return this.start({ ...request, includesFiles: true });
      case 'includeLog':
        return this.start(await withLog(request));
      case 'createConfiguration':
        return createConfiguration(this.services);
      case 'openRow':
      case 'showRawBytes': {
        const key = run?.rows.row(row ?? -1)?.key;
        return (
          key &&
          vscode.commands.executeCommand(action === 'openRow' ? commands.openKey : commands.showRawBytes, {
            connectionId,
            key,
          })
        );
      }
      case 'export': {
        const result = auditedCluster(services, audit);
        const store = services.connections.find(connectionId)?.source?.store;
        // The report can be exported while no member answers.
        const status = await store?.status().catch(() => undefined);
        const clusterId = status?.header.clusterId.toString(16);
        return result && exportAudit({ ...result, record: { ...result.record, clusterId } });
      }
    }
  }

  private lastVerdict(connectionId: string): SavedVerdict | undefined {
    const configuration = this.services.connections.find(connectionId)?.configuration;
    return configuration && this.verdicts.get(configuration);
  }

  private judged(
    audit: TabAudit,
    { report, configurationDigest, plaintextSecrets: found }: Extract<AuditState, { phase: 'done' }>,
  ): void {
    const { connectionId } = audit.request;
    const { verdict } = auditedCluster(this.services, audit)?.view ?? {};
    if (!verdict) {
      return;
    }
    const { level, sentence, summary } = verdict;
    const { plaintextSecrets } = this.services;
    // An audit of other resources does not change what is known about the Secrets.
    const kept = {
      level,
      sentence,
      summary,
      at: Date.now(),
      figures: figuresOf(report),
      configurationDigest,
      plaintextSecrets: found ?? plaintextSecrets.get(connectionId),
    };
    if (found !== undefined) {
      plaintextSecrets.set(connectionId, found);
    }
    this.status.set(connectionId, auditStatus(connectionId, kept));
    const configuration = this.services.connections.find(connectionId)?.configuration;
    if (configuration) {
      // A good result for other resources says nothing about the Secrets.
      if (found !== undefined || level !== 'good') {
        this.status.keep(configuration, 'encryption', kept, kept.at);
      }
      this.verdicts
        .keep(configuration, kept)
        .catch((error: unknown) => this.services.log.error('Keeping the verdict of an audit', error));
    }
  }
}

/** Asks for a format and a file, writes the report and opens it. Returns true if it was written. */
export function exportAudit(audit: AuditedCluster): Promise<boolean> {
  const placeHolder = l10n.t('Choose a format: none of them contains secret values');
  return saveReport(
    { title: l10n.t('Export the Audit'), name: 'encryption-audit', placeHolder },
    // An audit of the tab can lack a policy, and so the outcome that the capability reports.
    () => auditDocument(audit),
    listFormats({ formats: auditFormats }, audit),
  );
}

async function withLog(request: AuditRequest): Promise<AuditRequest | undefined> {
  const [folder] =
    (await vscode.window.showOpenDialog({
      title: l10n.t('Choose a copy of the folder member/wal'),
      openLabel: l10n.t('Choose'),
      canSelectFolders: true,
      canSelectFiles: false,
    })) ?? [];
  return folder && { ...request, logFolder: folder.fsPath };
}

const icons: Readonly<Record<Level, string>> = {
  good: 'shield',
  information: 'info',
  warning: 'warning',
  bad: 'warning',
};

/** The subject of audits in the status of a cluster. */
const auditSubject = () => l10n.t('Encryption at rest');

/** Returns the result of an audit for the status bar. */
function auditStatus(connectionId: string, { level, sentence, summary, at }: SavedVerdict): ClusterVerdict {
  return {
    subject: auditSubject(),
    summary,
    problems: level === 'warning' || level === 'bad' ? [sentence] : [],
    hasPlaintext: level === 'bad',
    isOutage: false,
    isPartial: true,
    icon: icons[level],
    checkedAt: at,
    command: { command: commands.showOverview, title: l10n.t('Open Overview'), arguments: [{ connectionId }] },
  };
}
