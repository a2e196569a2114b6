import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { type AuditRecord, figuresOf } from '../../capabilities/encryptionAudit/auditDocument';
import { type AuditRequest, AuditRun, type AuditState } from '../../capabilities/encryptionAudit/auditRun';
import type { KeptVerdict, Verdict } from '../../capabilities/encryptionAudit/keptVerdict';
import { viewOfReport } from '../../capabilities/encryptionAudit/viewOfReport';
import { type Disposable, DisposableStore } from '../../core/base/disposable';
import { Emitter } from '../../core/base/emitter';
import { showErrorMessage } from '../../host/dialogs/dialogs';
import { commands, extensionId } from '../../host/ids';
import type { KeyTarget } from '../../host/keys/keyTarget';
import { Panel } from '../../host/panels/panel';
import type { Services } from '../../host/services';
import type { StartData } from '../../protocol/contract';
import { encryptionAudit } from '../../protocol/encryptionAudit';
import { type AuditView, type FindingAction, maxRows } from '../../report/auditView';
import { errorSentence } from '../../report/errors/errorSentences';
import { etcdctlCommand } from '../../report/etcdctlCommand';
import { numberText, textLanguage } from '../../report/numberText';
import { dateTimeText } from '../../report/timeText';
import { authorOfReport } from '../../report/writers/reportAuthor';
import { auditInputs, chooseConfiguration } from './chooseConfiguration';
import { chooseResources } from './chooseResources';
import { exportReport } from './exportReport';
import { earlierVerdict, keptAudit } from './keptAudit';

/** An audit that is restored after a reload of the window. */
export interface RestoredAudit {
  readonly tab: vscode.WebviewPanel;
  readonly verdict: KeptVerdict | undefined;
}

/** The result of an audit. */
export type Judgement = Verdict & Pick<KeptVerdict, 'plaintextSecrets' | 'figures' | 'configurationDigest'>;

/** The audit of one connection in an editor tab. It runs the audit and shows its progress and report. */
export class AuditPanel implements Disposable {
  private readonly disposables = new DisposableStore();
  private readonly verdicts = this.disposables.add(new Emitter<Judgement>());
  private readonly panel: Panel<typeof encryptionAudit>;
  private run: AuditRun | undefined;
  private endedAt: Date | undefined;
  private previous: KeptVerdict | undefined;

  readonly onDidDispose: (listener: () => void) => Disposable;
  /** Fires when an audit is complete. */
  readonly onDidJudge = this.verdicts.event;

  constructor(
    private readonly services: Services,
    private request: AuditRequest,
    private readonly restored?: RestoredAudit,
    /** Returns what is known of the last audit of this connection. */
    private readonly lastVerdict: () => KeptVerdict | undefined = () => undefined,
  ) {
    this.panel = this.disposables.add(
      new Panel(services, {
        name: 'encryptionAudit',
        title: l10n.t('Encryption: {0}', this.connectionName),
        icon: 'shield',
        contract: encryptionAudit,
        startData: { language: textLanguage, translations: vscode.l10n.bundle } satisfies StartData,
        kept: () => keptAudit(this.request),
        restoredTab: restored?.tab,
        handlers: {
          requests: {
            rows: query => this.run?.rows.page({ ...query, limit: Math.min(query.limit, maxRows) }) ?? noRows,
            exportReport: async () => ({ isSaved: await this.export() }),
          },
          events: {
            ready: () => this.showAll(),
            stop: () => this.run?.stop(),
            // A restored tab does not know the configuration that was used.
            runAgain: () =>
              this.run
                ? void this.start(this.request)
                : this.ask(() => chooseConfiguration(this.services, this.request)),
            chooseResources: () => this.ask(() => chooseResources(this.services, this.request)),
            chooseConfiguration: () => this.ask(() => chooseConfiguration(this.services, this.request)),
            openKey: ({ id }) => this.execute(commands.openKey, id),
            showRawBytes: ({ id }) => this.execute(commands.showRawBytes, id),
            copy: ({ text }) => void vscode.env.clipboard.writeText(text),
            act: ({ action }) => this.act(action),
          },
        },
      }),
    );
    this.onDidDispose = this.panel.onDidDispose;
    this.panel.onDidDispose(() => this.dispose());
  }

  reveal(): void {
    this.panel.reveal();
  }

  /** Stops the current audit and starts a new one. Never throws; resolves when the new audit has ended for any reason. */
  async start(request: AuditRequest): Promise<void> {
    this.run?.stop();
    this.request = request;
    this.previous = this.lastVerdict();
    const run = new AuditRun(signal => auditInputs(this.services, request, signal));
    this.run = run;
    run.onDidChange(state => {
      if (run !== this.run) {
        return;
      }
      if (state.phase === 'running') {
        this.panel.post('progress', state.progress ?? noProgress);
      } else {
        this.end();
      }
    });
    this.showAll();
    await run.run(request);
  }

  dispose(): void {
    this.run?.stop();
    this.run = undefined;
    this.disposables.dispose();
  }

  private get connectionName(): string {
    const { connectionId } = this.request;
    return this.services.connections.find(connectionId)?.configuration.name ?? connectionId;
  }

  private end(): void {
    this.endedAt = new Date();
    if (this.run?.state.phase === 'failed') {
      this.services.log.error(`Auditing ${this.request.connectionId}`, this.run.state.error);
    }
    this.showAll();
    const { verdict } = this.view();
    const state = this.run?.state;
    if (verdict && state?.phase === 'done') {
      this.verdicts.fire({
        ...verdict,
        plaintextSecrets: state.plaintextSecrets,
        figures: figuresOf(state.report),
        configurationDigest: state.configurationDigest,
      });
    }
  }

  private showAll(): void {
    this.panel.keep();
    this.panel.post('view', this.view());
  }

  private view(): AuditView {
    const state = this.run?.state ?? { phase: 'cancelled' as const };
    const { configurationFile } = this.request;
    const empty = { resources: [], findings: [], namespaces: [], types: [] };
    const frame = {
      phase: state.phase,
      name: this.connectionName,
      facts: this.facts(),
      ...(configurationFile !== undefined && {
        configuration: l10n.t('compared with {0}', configurationFile),
      }),
      objects: { listed: this.run?.rows.listed ?? 0, omitted: this.run?.rows.omitted ?? 0 },
    };
    switch (state.phase) {
      case 'running':
        return { ...frame, ...empty, progress: state.progress ?? noProgress };
      case 'cancelled':
        return { ...frame, ...empty, verdict: this.run ? stopped() : this.earlierVerdict() };
      case 'failed': {
        const sentence = errorSentence(state.error, this.services.connections);
        const detail = l10n.t('The audit has no result.');
        return { ...frame, ...empty, verdict: { level: 'warning', sentence, summary: '', detail } };
      }
      case 'done': {
        const hasConfiguration = configurationFile !== undefined;
        const { report, isExpected, members } = state;
        const connection = this.services.connections.find(this.request.connectionId)?.configuration;
        const etcdctl =
          connection &&
          ((args: readonly string[], member?: string) =>
            etcdctlCommand(args, connection, member === undefined ? undefined : [member]));
        return {
          ...frame,
          ...viewOfReport(report, { isExpected, hasConfiguration, etcdctl, members }),
        };
      }
    }
  }

  private earlierVerdict(): Verdict {
    return earlierVerdict(this.restored?.verdict);
  }

  private facts(): readonly string[] {
    const state = this.run?.state;
    if (state?.phase !== 'done') {
      return [];
    }
    const { revision, moves } = state.report;
    return [
      moves === 0
        ? l10n.t('revision {0}', numberText(revision))
        : l10n.t('up to revision {0}: earlier ones were compacted during the audit', numberText(revision)),
      ...(this.endedAt ? [dateTimeText(this.endedAt, textLanguage)] : []),
      state.seconds < 1
        ? l10n.t('{0} ms', numberText(Math.round(state.seconds * 1000)))
        : l10n.t('{0} s', state.seconds.toFixed(1)),
    ];
  }

  /** Asks the user for changes, and audits again with them. Cancelling changes nothing. */
  private ask(question: () => Promise<AuditRequest | undefined>): void {
    const run = async () => {
      const request = await question();
      if (request) {
        await this.start(request);
      }
    };
    run().catch((error: unknown) => this.showFailure(error));
  }

  private act(action: FindingAction): void {
    if (action === 'chooseConfiguration') {
      this.ask(() => chooseConfiguration(this.services, this.request));
    } else if (action === 'createConfiguration') {
      void vscode.commands.executeCommand(commands.createEncryptionConfiguration);
    } else if (action === 'includeLog') {
      this.ask(() => this.withLog());
    } else {
      const change = action === 'decryptAll' ? { decryptsAll: true } : { includesFiles: true };
      void this.start({ ...this.request, ...change });
    }
  }

  private async withLog(): Promise<AuditRequest | undefined> {
    const [folder] =
      (await vscode.window.showOpenDialog({
        title: l10n.t('Choose a copy of the folder member/wal'),
        openLabel: l10n.t('Choose'),
        canSelectFolders: true,
        canSelectFiles: false,
      })) ?? [];
    return folder && { ...this.request, logFolder: folder.fsPath };
  }

  private execute(command: string, id: number): void {
    const row = this.run?.rows.row(id);
    if (row) {
      const target: KeyTarget = { connectionId: this.request.connectionId, key: row.key };
      void vscode.commands.executeCommand(command, target);
    }
  }

  private async export(): Promise<boolean> {
    const run = this.run;
    if (run?.state.phase !== 'done') {
      return false;
    }
    return exportReport({
      record: await this.record(run.state),
      view: this.view(),
      report: run.state.report,
      rows: run.rows.all(),
      omitted: run.rows.omitted,
    });
  }

  private async record({
    startedAt,
    configurationDigest: digest,
  }: Extract<AuditState, { phase: 'done' }>): Promise<AuditRecord> {
    const { connectionId, configurationFile: path, prefixes } = this.request;
    const connection = this.services.connections.find(connectionId);
    const { store, snapshot } = connection?.state.kind === 'connected' ? connection.state : {};
    // The report can be exported while no member answers.
    const status = await store?.status().catch(() => undefined);
    const file = connection?.configuration.snapshot?.path;
    return {
      connection: this.connectionName,
      source: file === undefined ? (connection?.configuration.endpoints ?? []) : [file],
      isSnapshot: file !== undefined,
      ...(this.request.includesFiles && { isFreshCopy: true }),
      ...(status && { clusterId: status.header.clusterId.toString(16) }),
      prefixes,
      startedAt,
      endedAt: this.endedAt ?? new Date(),
      author: authorOfReport(),
      ...(snapshot && { fileSize: snapshot.store.fileSize }),
      tool: `etcdscope ${vscode.extensions.getExtension(extensionId)?.packageJSON.version}`,
      ...(path !== undefined && digest !== undefined && { configuration: { path, digest } }),
      ...(this.previous && { previous: this.previous }),
    };
  }

  private showFailure(error: unknown): void {
    this.services.log.error('The encryption audit', error);
    void showErrorMessage(errorSentence(error, this.services.connections));
  }
}

const noRows = { total: 0, rows: [] };
const noProgress = { done: 0, total: 0 };

function stopped(): NonNullable<AuditView['verdict']> {
  return {
    level: 'information',
    sentence: l10n.t('The audit was stopped.'),
    summary: '',
    detail: l10n.t('Partial results are listed below. They are not a verdict.'),
  };
}
