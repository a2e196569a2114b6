import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { withGaps } from '#capabilities/completeness';
import {
  type AuditButton,
  type AuditRequest,
  auditDocument,
  figuresOf,
  planAudit,
  type SavedVerdict,
} from '#capabilities/encryption/index';
import { isRecord } from '#core/base/collections';
import type { Disposable } from '#core/base/disposable';
import { commands } from '#manifest/commands';
import type { ConnectionConfiguration } from '#report/connectionConfiguration';
import type { Level } from '#report/verdict';
import type { ClusterStatus, ClusterVerdict } from '../../shared/connections/clusterStatus';
import { chooseConnection } from '../../shared/dialogs/chooseConnection';
import { showFileDialog } from '../../shared/dialogs/fileDialog';
import { saveReport } from '../../shared/dialogs/saveReport';
import { ReportTabs } from '../../shared/panels/reportTabs';
import type { Services } from '../../shared/services';
import { createConfiguration } from '../keyRollout/createConfiguration';
import { chooseConfiguration } from './chooseConfiguration';
import { chooseResources } from './chooseResources';
import { auditOf, savedAudit } from './savedAudit';
import { type AuditAnswer, auditedSource, TabAudit } from './tabAudit';
import type { VerdictMemory } from './verdictMemory';

/** The audits of this window, one tab per connection. */
export class Audits implements Disposable {
  readonly tabs: ReportTabs<TabAudit, AuditButton>;

  constructor(
    private readonly services: Services,
    private readonly status: ClusterStatus,
    private readonly verdicts: VerdictMemory,
  ) {
    this.tabs = new ReportTabs<TabAudit, AuditButton>(services, 'encryptionAudit', {
      icon: 'shield',
      view: ({ name, content }) => content.view(name),
      rows: (query, { rows }) => rows.page(query),
      act: (button, { content }, _change, row) => this.act(button, content, row),
      keep: ({ request }) => savedAudit(request),
      restore: (connectionId, kept) => {
        const request = auditOf(kept);
        return request ? new TabAudit(request, this.lastVerdict(connectionId)) : false;
      },
      closed: ({ content }) => content.stop(),
    });
  }

  /**
   * Audits the Secrets, and the resources of the connection's policy and EncryptionConfiguration. The tab has buttons
   * for a different scope.
   */
  async audit(target: unknown): Promise<void> {
    const title = l10n.t('Audit Encryption at Rest');
    const connection = await chooseConnection(this.services, target, { title });
    if (!connection) {
      return;
    }
    const request = await planAudit(await auditedSource(this.services.connections, connection.configuration.id));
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
        this.services.plaintextSecrets.set(connection.id, { count: kept.plaintextSecrets, at: kept.at });
      }
    }
  }

  dispose(): void {
    this.tabs.dispose();
  }

  /**
   * Stops the current audit of the connection and starts a new one, whose progress the tab shows. Does nothing without
   * a request.
   */
  private start(request: AuditRequest | undefined): void {
    const { services, tabs } = this;
    const configuration = request && services.connections.find(request.connectionId)?.configuration;
    if (!configuration) {
      return;
    }
    const { id } = configuration;
    const audit = new TabAudit(request, this.lastVerdict(id));
    const update = () => {
      if (tabs.contentOf(id) !== audit) {
        return;
      }
      tabs.update(id);
      if (audit.answer) {
        this.judged(id, audit.answer);
      }
    };
    tabs.contentOf(id)?.stop();
    void audit.run(services, update).then(update);
    tabs.show(configuration, audit);
  }

  private async act({ id }: AuditButton, audit: TabAudit, row: number | undefined): Promise<unknown> {
    const { services } = this;
    const { request, answer } = audit;
    switch (id) {
      case 'stop':
        return audit.stop();
      case 'again':
        // A restored tab does not know the configuration that was used.
        return this.start(audit.isRestored ? await chooseConfiguration(services, request) : request);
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
      case 'openObject':
      case 'showRawBytes': {
        const key = audit.rows.row(row ?? -1)?.key;
        const command = id === 'openObject' ? commands.openKey : commands.showRawBytes;
        return key && vscode.commands.executeCommand(command, { connectionId: request.connectionId, key });
      }
      case 'export':
        return answer && exportAudit(answer);
    }
  }

  private lastVerdict(connectionId: string): SavedVerdict | undefined {
    const configuration = this.services.connections.find(connectionId)?.configuration;
    return configuration && this.verdicts.get(configuration);
  }

  private judged(connectionId: string, answer: AuditAnswer): void {
    const { report, record, view, plaintextSecrets: found, plaintextByNamespace } = answer.result;
    // Only the verdict of the answer knows the gaps of the source.
    const { level, sentence } = answer.report.verdict;
    const { plaintextSecrets } = this.services;
    // An audit of other resources does not change what is known about the Secrets.
    const kept = {
      level,
      sentence,
      summary: view.verdict.summary,
      at: Date.now(),
      figures: figuresOf(report),
      configurationDigest: record.configuration?.digest,
      plaintextSecrets: found ?? plaintextSecrets.get(connectionId)?.count,
    };
    if (found !== undefined) {
      plaintextSecrets.set(connectionId, { count: found, byNamespace: plaintextByNamespace, at: kept.at });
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
export function exportAudit({ result, gaps, formats }: AuditAnswer): Promise<boolean> {
  const placeHolder = l10n.t('Choose a format: none of them contains secret values');
  const question = { title: l10n.t('Export the Audit'), name: 'encryption-audit', placeHolder };
  // A file has no place for the bars and the list of the tab.
  return saveReport(question, () => withGaps(auditDocument(result), gaps), formats);
}

async function withLog(request: AuditRequest): Promise<AuditRequest | undefined> {
  const [folder] = await showFileDialog({
    kind: 'open',
    title: l10n.t('Choose a copy of the folder member/wal'),
    openLabel: l10n.t('Choose'),
    canSelectFolders: true,
    canSelectFiles: false,
  });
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
    isCritical: level === 'bad',
    isPartial: true,
    icon: icons[level],
    checkedAt: at,
    command: { command: commands.showOverview, title: l10n.t('Open Overview'), arguments: [{ connectionId }] },
  };
}
