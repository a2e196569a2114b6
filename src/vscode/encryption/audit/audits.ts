import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { withGaps } from '#capabilities/completeness';
import {
  type AuditButton,
  type AuditRequest,
  auditDocument,
  planAudit,
  readingOfAudit,
  type SavedVerdict,
  summarizeAudit,
  withCurrentSecrets,
} from '#capabilities/encryption/index';
import { isRecord } from '#core/base/collections';
import type { Disposable } from '#core/base/disposable';
import { commands } from '#manifest/commands';
import type { ReportView } from '#report/reportView';
import { unconfirmed } from '#report/verdict';
import { chooseConnection } from '../../shared/dialogs/chooseConnection';
import { showFileDialog } from '../../shared/dialogs/fileDialog';
import { saveReport } from '../../shared/dialogs/saveReport';
import type { FactStore } from '../../shared/facts/factStore';
import { type ReportTab, ReportTabs } from '../../shared/panels/reportTabs';
import type { Services } from '../../shared/services';
import { createConfiguration } from '../keyRollout/createConfiguration';
import { chooseConfiguration } from './chooseConfiguration';
import { chooseResources } from './chooseResources';
import { auditOf, savedAudit } from './savedAudit';
import { type AuditAnswer, auditedSource, TabAudit } from './tabAudit';

/** The audits of this window, one tab per connection. */
export class Audits implements Disposable {
  readonly tabs: ReportTabs<TabAudit, AuditButton>;
  private readonly following: Disposable;

  constructor(
    private readonly services: Services,
    private readonly facts: FactStore,
  ) {
    this.tabs = new ReportTabs<TabAudit, AuditButton>(services, 'encryptionAudit', {
      icon: 'shield',
      view: tab => this.view(tab),
      rows: (query, { rows }) => rows.page(query),
      act: (button, { content }, _change, row) => this.act(button, content, row),
      keep: ({ request }) => savedAudit(request),
      restore: (connectionId, kept) => {
        const request = auditOf(kept);
        return request ? new TabAudit(request, this.lastVerdict(connectionId)) : false;
      },
      closed: ({ content }) => content.stop(),
    });
    this.following = facts.onDidChange(id => this.tabs.update(id));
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

  dispose(): void {
    this.following.dispose();
    this.tabs.dispose();
  }

  private view({ connectionId, name, content: audit }: ReportTab<TabAudit>): ReportView<AuditButton> {
    const { answer } = audit;
    const view = audit.view(name);
    const secrets = this.facts.secrets(connectionId);
    const last = this.lastVerdict(connectionId);
    const own = answer && summarizeAudit(answer.result, answer.report.verdict);
    // The saved copy of an audit knows whether a write has outdated it.
    const saved = audit.isRestored || last?.at === own?.at ? last : own;
    const current = saved ? withCurrentSecrets(view, saved, secrets, answer?.result) : view;
    if (answer && this.services.connections.find(connectionId)?.state.kind === 'disconnected') {
      const notice = [l10n.t('The connection was closed after this audit.')];
      return { ...current, verdict: unconfirmed(current.verdict), notice };
    }
    return current;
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
      if (audit.answer) {
        this.keep(id, audit.answer);
      }
      tabs.update(id);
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
    return configuration && this.facts.kept(configuration).encryption;
  }

  private keep(connectionId: string, { result, report }: AuditAnswer): void {
    const configuration = this.services.connections.find(connectionId)?.configuration;
    const saved = summarizeAudit(result, report.verdict);
    const isProblem = saved.level === 'bad' || saved.level === 'warning';
    const secrets = readingOfAudit(result);
    // A good result for other resources says nothing about the Secrets.
    const replacesLast = secrets !== undefined || this.lastVerdict(connectionId)?.plaintextSecrets === undefined;
    if (configuration && (isProblem || replacesLast)) {
      this.facts.keep(configuration, 'encryption', saved, saved.at);
    }
    if (secrets) {
      this.facts.addSecrets(connectionId, secrets);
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
