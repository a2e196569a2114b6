import * as l10n from '@vscode/l10n';
import type * as vscode from 'vscode';
import type { AuditRequest } from '../../capabilities/encryptionAudit/auditRun';
import type { KeptVerdict } from '../../capabilities/encryptionAudit/keptVerdict';
import { type Disposable, DisposableStore } from '../../core/base/disposable';
import { isRecord } from '../../core/base/isRecord';
import { secretsPrefixes } from '../../core/encryption/audit/storedResources';
import type { ClusterStatus } from '../../host/connections/clusterStatus';
import { chooseConnection } from '../../host/dialogs/chooseConnection';
import { isConnectionTarget } from '../../host/keys/keyTarget';
import type { Services } from '../../host/services';
import { AuditPanel, type Judgement, type RestoredAudit } from './auditPanel';
import { auditStatus } from './auditStatus';
import { chooseConfiguration } from './chooseConfiguration';
import { chooseResources } from './chooseResources';
import { auditOf } from './keptAudit';
import type { VerdictMemory } from './verdictMemory';

/** The audits of this window, one tab per connection. */
export class Audits implements Disposable {
  private readonly disposables = new DisposableStore();
  private readonly panels = new Map<string, AuditPanel>();

  constructor(
    private readonly services: Services,
    private readonly status: ClusterStatus,
    private readonly verdicts: VerdictMemory | undefined,
  ) {}

  /** Asks for the scope of an audit, and runs it in a separate tab. */
  async audit(target: unknown): Promise<void> {
    const title = l10n.t('Audit Encryption at Rest');
    const connection = await chooseConnection(this.services, target, { title });
    if (!connection) {
      return;
    }
    const connectionId = connection.configuration.id;
    const chosen = await chooseResources(this.services, { connectionId, prefixes: secretsPrefixes() });
    // That of a key rollout, for example. It is only offered, because any extension can call the command.
    const offered = isRecord(target) && typeof target.configurationFile === 'string' ? target.configurationFile : '';
    const request =
      chosen &&
      (await chooseConfiguration(this.services, { ...chosen, ...(offered && { configurationFile: offered }) }));
    if (request) {
      // Not awaited: the command is complete, and the panel shows the progress.
      void this.open(request).start(request);
    }
  }

  /** Shows the tab of a connection's last audit. If the tab was closed, starts a new audit. */
  async show(target: unknown): Promise<void> {
    const panel = isConnectionTarget(target) ? this.panels.get(target.connectionId) : undefined;
    if (panel) {
      panel.reveal();
    } else {
      await this.audit(target);
    }
  }

  /** Restores a tab of an earlier window, without running the audit again. Returns false if its connection no longer exists. */
  restore(tab: vscode.WebviewPanel, kept: unknown): boolean {
    const request = auditOf(kept);
    const configuration = request && this.services.connections.find(request.connectionId)?.configuration;
    if (!configuration) {
      return false;
    }
    const existing = this.panels.get(request.connectionId);
    if (existing) {
      tab.dispose();
      existing.reveal();
    } else {
      this.create(request, { tab, verdict: this.verdicts?.get(configuration) });
    }
    return true;
  }

  dispose(): void {
    this.disposables.dispose();
  }

  private open(request: AuditRequest): AuditPanel {
    const existing = this.panels.get(request.connectionId);
    existing?.reveal();
    return existing ?? this.create(request);
  }

  private create(request: AuditRequest, restored?: RestoredAudit): AuditPanel {
    const { connectionId } = request;
    const panel = this.disposables.add(
      new AuditPanel(this.services, request, restored, () => this.lastVerdict(connectionId)),
    );
    this.panels.set(connectionId, panel);
    panel.onDidJudge(verdict => this.judged(connectionId, verdict));
    panel.onDidDispose(() => {
      this.panels.delete(connectionId);
      this.disposables.delete(panel);
    });
    return panel;
  }

  private lastVerdict(connectionId: string): KeptVerdict | undefined {
    const configuration = this.services.connections.find(connectionId)?.configuration;
    return configuration && this.verdicts?.get(configuration);
  }

  private judged(
    connectionId: string,
    { level, sentence, summary, figures, configurationDigest, plaintextSecrets: found }: Judgement,
  ): void {
    const { plaintextSecrets } = this.services;
    // An audit of other resources does not change what is known about the Secrets.
    const kept = {
      level,
      sentence,
      summary,
      at: Date.now(),
      ...(figures && { figures }),
      configurationDigest,
      plaintextSecrets: found ?? plaintextSecrets.get(connectionId),
    };
    if (found !== undefined) {
      plaintextSecrets.set(connectionId, found);
    }
    this.status.set(connectionId, auditStatus(connectionId, kept));
    const configuration = this.services.connections.find(connectionId)?.configuration;
    if (configuration) {
      this.verdicts
        ?.keep(configuration, kept)
        .catch((error: unknown) => this.services.log.error('Keeping the verdict of an audit', error));
    }
  }
}
