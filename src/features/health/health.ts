import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { healthCapability } from '../../capabilities/health/healthCapability';
import {
  type HealthOutcome,
  hasSameProblems,
  isAnyMemberDown,
  type OutdatedReason,
  takenAtOf,
  verdictOf,
} from '../../capabilities/health/healthOutcome';
import { healthReport, missingReport } from '../../capabilities/health/healthReportView';
import { healthSummary } from '../../capabilities/health/healthSummary';
import { checkViews, type Wording } from '../../capabilities/health/healthView';
import { parseThresholds } from '../../capabilities/health/thresholdSetting';
import { type Disposable, DisposableStore } from '../../core/base/disposable';
import { hasCode, isOutage } from '../../core/base/errors';
import type { ClusterStatus } from '../../host/connections/clusterStatus';
import { type Connection, isLive } from '../../host/connections/connection';
import { FollowedConnections } from '../../host/connections/followedConnections';
import { Poller } from '../../host/connections/poller';
import { chooseConnection, pickConnection } from '../../host/dialogs/chooseConnection';
import { setStatusBarMessage } from '../../host/dialogs/dialogs';
import { withCancellableProgress } from '../../host/dialogs/progress';
import { saveResult } from '../../host/dialogs/saveReport';
import { commandOfAction } from '../../host/ids';
import { selectedTarget } from '../../host/keys/commandTarget';
import { isConnectionTarget } from '../../host/keys/keyTarget';
import { type ReportTab, ReportTabs } from '../../host/panels/reportTabs';
import type { Services } from '../../host/services';
import { healthThresholds } from '../../host/settings';
import { shortened } from '../../report/messageText';
import type { ReportView } from '../../report/reportView';
import { examine } from './examine';
import { type FinishedCheck, HealthChecks } from './healthChecks';
import { healthStatus, healthSubject, unopenedStatus } from './healthStatus';
import { KnownProblems } from './knownProblems';
import { notifyProblems, ThresholdNotice } from './notices';
import { OutdatedReports } from './outdatedReports';
import { Rechecks } from './rechecks';

/** Health checks on demand or at an interval, with their reports, status bar items and exports. */
export class Health implements Disposable {
  private readonly disposables = new DisposableStore();
  private readonly checks: HealthChecks;
  /** Pauses after each round, so that slow checks do not put a constant load on a cluster. */
  private readonly rounds = this.disposables.add(
    new Poller({ work: signal => this.round(signal), pauseAfter: () => this.pause }),
  );
  /** Milliseconds between two rounds. */
  private pause = 0;
  private readonly rechecks: Rechecks;
  private readonly problems = new KnownProblems();
  private readonly notice = new ThresholdNotice();
  private readonly wording: Wording;
  private readonly outdated: OutdatedReports;
  private readonly tabs: ReportTabs<HealthOutcome>;

  constructor(
    private readonly services: Services,
    private readonly status: ClusterStatus,
  ) {
    const { connections } = services;
    this.wording = { connections };
    this.checks = this.disposables.add(
      new HealthChecks((connectionId, signal) =>
        examine(connections, connectionId, {
          changes: this.thresholds(),
          signal,
          previous: this.checks.last(connectionId),
        }),
      ),
    );
    this.tabs = this.disposables.add(
      new ReportTabs<HealthOutcome>(services, {
        panel: 'health',
        icon: 'pulse',
        title: name => l10n.t('Health: {0}', name),
        view: tab => this.view(tab),
        act: (action, tab) => this.act(action, tab),
      }),
    );
    // Notices when a cluster with an open report changes.
    const followed = this.disposables.add(new FollowedConnections(connections));
    this.disposables.add(this.tabs.onDidChangeTabs(ids => followed.set(ids)));
    this.rechecks = this.disposables.add(new Rechecks(connections, id => this.recheck(connections.find(id))));
    this.disposables.add(this.checks.onDidFinish(finished => this.finish(finished)));
    this.disposables.add(connections.onDidChangeList(() => this.forgetChanged()));
    this.disposables.add(
      connections.onDidChangeState(connection => {
        this.tabs.update(connection.configuration.id);
        this.recheck(connection);
      }),
    );
    this.outdated = new OutdatedReports(connections, this.checks, async id => {
      const check = this.checkInBackground(id);
      this.tabs.update(id);
      await check;
    });
    this.disposables.add(
      connections.onDidChangeCondition(({ configuration: { id } }) => {
        this.rechecks.restart(id);
        void this.outdated.replace(id);
      }),
    );
  }

  /** Checks a connection and shows the report. */
  async run(target: unknown): Promise<void> {
    const connectionId = await this.connectionOf(target, l10n.t('Run Health Check'));
    if (connectionId !== undefined) {
      this.present(await this.examine(connectionId));
    }
  }

  /** Shows the last report. Without one, runs a check first. */
  async show(target: unknown): Promise<void> {
    const connectionId = await this.connectionOf(target, l10n.t('Show Health Report'));
    if (connectionId !== undefined) {
      this.present(await this.lastOrNew(connectionId));
    }
  }

  async copySummary(target: unknown): Promise<void> {
    const connectionId = await this.connectionOf(target, l10n.t('Copy Health Summary'));
    if (connectionId !== undefined) {
      await this.copySummaryOf(await this.lastOrNew(connectionId));
    }
  }

  private async copySummaryOf(outcome: HealthOutcome): Promise<void> {
    await vscode.env.clipboard.writeText(healthSummary(outcome, this.wording));
    setStatusBarMessage(l10n.t('The health summary was copied.'), 5000);
  }

  async export(target: unknown): Promise<void> {
    const connectionId = await this.connectionOf(target, l10n.t('Export Health Report'));
    if (connectionId !== undefined) {
      await this.exportOutcome(await this.lastOrNew(connectionId));
    }
  }

  private async exportOutcome(outcome: HealthOutcome): Promise<void> {
    const title = l10n.t('Export the Health Report');
    await saveResult({ title, name: `etcd-health-${outcome.configuration.name}` }, healthCapability, outcome);
  }

  /** Restores a tab of an earlier window. Returns false if its connection no longer exists. */
  restore(tab: vscode.WebviewPanel, kept: unknown): boolean {
    return this.tabs.restore(tab, kept);
  }

  view(tab: ReportTab<HealthOutcome>): ReportView {
    const outcome = this.shownIn(tab);
    const options = { wording: this.wording };
    return outcome ? healthReport(outcome, { ...options, outdated: this.outdatedReason(outcome) }) : missingReport(tab);
  }

  /**
   * Returns the outcome that a tab shows. An open report stays as it is, unless a later check has found different problems. A tab of an
   * earlier window shows the last check, if there is one.
   */
  private shownIn({ connectionId, content }: ReportTab<HealthOutcome>): HealthOutcome | undefined {
    const last = this.checks.last(connectionId);
    return content && last && !hasSameProblems(last, content) ? last : (content ?? last);
  }

  /**
   * Checks all connected clusters at this interval, including those that are connected later; 0 stops it. The first check starts
   * immediately, because few windows stay open for a day.
   */
  repeatEvery(minutes: number): void {
    this.pause = minutes * 60_000;
    if (minutes > 0) {
      this.rounds.restart();
    } else {
      this.rounds.stop();
    }
  }

  dispose(): void {
    this.disposables.dispose();
  }

  private outdatedReason(outcome: HealthOutcome): OutdatedReason | undefined {
    const { id, endpoints } = outcome.configuration;
    const current = this.services.connections.find(id)?.configuration.endpoints;
    if (current && current.join(' ') !== endpoints.join(' ')) {
      return 'reconfigured';
    }
    return outcome.kind === 'examined' ? this.outdated.reasonFor(id) : undefined;
  }

  private async lastOrNew(connectionId: string): Promise<HealthOutcome> {
    return this.checks.last(connectionId) ?? this.examine(connectionId);
  }

  private examine(connectionId: string): Promise<HealthOutcome> {
    const title = l10n.t('Checking the health of {0}', shortened(this.nameOf(connectionId)));
    return withCancellableProgress(title, undefined, (_report, signal) => {
      signal.addEventListener('abort', () => this.checks.stop(connectionId));
      return this.checks.run(connectionId);
    });
  }

  /** Checks the connected clusters one after the other, because no user is waiting for the results. */
  private async round(signal: AbortSignal): Promise<void> {
    for (const connection of this.services.connections.all) {
      const { id } = connection.configuration;
      // The result of a running check is shown by the command that started it.
      if (signal.aborted || this.checks.isRunning(id)) {
        continue;
      }
      if (isLive(connection)) {
        await this.checkInBackground(id);
      } else {
        this.noteFailure(connection);
      }
    }
  }

  /** Runs a new check if the last verdict may be outdated, or if there is none yet and checks are repeated. */
  private recheck(connection: Connection | undefined): void {
    const id = connection?.configuration.id ?? '';
    if (!connection || this.checks.isRunning(id) || !(this.checks.last(id) || this.rounds.isRunning)) {
      return;
    }
    if (isLive(connection)) {
      void this.checkInBackground(id);
    } else {
      this.noteFailure(connection);
    }
  }

  /** Shows in the status bar that a cluster cannot be checked. Without a notification: nobody may need all clusters right now. */
  private noteFailure({ configuration, state }: Connection): void {
    if (state.kind !== 'failed') {
      return;
    }
    if (isOutage(state.error)) {
      const { id } = configuration;
      this.checks.take(id, { kind: 'unreached', configuration, error: state.error, takenAt: Date.now() });
    } else {
      this.status.set(configuration.id, unopenedStatus({ configuration }, state.error, this.wording));
    }
  }

  /** Runs a check that the user did not ask for. Never rejects. */
  private async checkInBackground(id: string): Promise<void> {
    try {
      const outcome = await this.checks.run(id);
      if (this.rounds.isRunning) {
        notifyProblems(outcome, this.problems.take(id), this.wording);
      }
    } catch (error) {
      if (!hasCode(error, 'cancelled')) {
        this.services.log.error(`Health check of ${id}`, error);
      }
    }
  }

  private finish({ connectionId, outcome }: FinishedCheck): void {
    const views = outcome.kind === 'examined' ? checkViews(outcome, this.wording) : [];
    this.problems.learn(connectionId, outcome);
    this.status.set(connectionId, healthStatus(outcome, views, this.wording));
    this.rechecks.plan(connectionId, verdictOf(outcome), isAnyMemberDown(outcome));
    this.outdated.delete(connectionId);
    // An open report then shows what was found now.
    this.tabs.update(connectionId);
    this.services.log.info(`Health of ${connectionId}: ${verdictOf(outcome)}`);
  }

  private thresholds(): ReturnType<typeof parseThresholds>['changes'] {
    const { changes, problems } = parseThresholds(healthThresholds());
    this.notice.update(problems);
    return changes;
  }

  /** Forgets the results of connections that were removed or have new endpoints. */
  private forgetChanged(): void {
    const { connections } = this.services;
    for (const { configuration } of this.checks.outcomes) {
      const now = connections.find(configuration.id)?.configuration.endpoints;
      if (now === undefined || now.join(' ') !== configuration.endpoints.join(' ')) {
        this.checks.forget(configuration.id);
        this.status.delete(configuration.id, healthSubject());
        this.rechecks.forget(configuration.id);
        this.problems.forget(configuration.id);
        this.outdated.delete(configuration.id);
        this.tabs.update(configuration.id);
      }
    }
  }

  /**
   * Returns the connection id for a command: that of the row that it was called on; otherwise that of the active report or the
   * selected row. If they differ, or if there is none, the user picks one. Undefined if the user closed the list.
   */
  private async connectionOf(target: unknown, title: string): Promise<string | undefined> {
    if (isConnectionTarget(target)) {
      return target.connectionId;
    }
    const question = {
      title,
      applies: ({ configuration }: Connection) => configuration.snapshot === undefined,
    };
    const { active } = this.tabs;
    const selected = selectedTarget(this.services)?.connectionId;
    if (active !== undefined && selected !== undefined && active !== selected) {
      // A report about the wrong cluster would be easy to miss.
      return (await pickConnection(this.services.connections, question))?.configuration.id;
    }
    return active ?? (await chooseConnection(this.services, undefined, question))?.configuration.id;
  }

  /** Runs an action of a report, which is about what the report shows. */
  private act(action: string, tab: ReportTab<HealthOutcome>): unknown {
    const { connectionId } = tab;
    const shown = this.shownIn(tab);
    if (shown && action === 'copyHealthSummary') {
      return this.copySummaryOf(shown);
    }
    if (shown && action === 'exportHealthReport') {
      return this.exportOutcome(shown);
    }
    // A restore plan is about a file, which the user chooses.
    return vscode.commands.executeCommand(
      commandOfAction(action),
      ...(action === 'planRestore' ? [] : [{ connectionId }]),
    );
  }

  private present(outcome: HealthOutcome): void {
    const { id: connectionId, name } = outcome.configuration;
    this.tabs.show({ connectionId, name, takenAt: takenAtOf(outcome), content: outcome });
  }

  private nameOf(connectionId: string): string {
    return this.services.connections.find(connectionId)?.configuration.name ?? connectionId;
  }
}
