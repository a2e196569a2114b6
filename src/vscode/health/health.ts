import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { listFormats } from '#capabilities/answer';
import {
  type ClusterKnowledge,
  checkViews,
  decideVerdict,
  type HealthOutcome,
  healthCapability,
  healthSummary,
  isAnyMemberDown,
  keysReadAt,
  parseThresholds,
  recountedAudit,
  type Wording,
} from '#capabilities/health/index';
import { DisposableOwner } from '#core/base/disposable';
import { Emitter } from '#core/base/emitter';
import { hasCode, isOutage } from '#core/base/errors';
import type { HealthReport } from '#core/health/healthReport';
import { placeOf } from '#report/connectionConfiguration';
import { shortened } from '#report/messageText';
import type { ClusterStatus } from '../shared/connections/clusterStatus';
import { type Connection, isLive } from '../shared/connections/connection';
import { Poller } from '../shared/connections/poller';
import { setStatusBarMessage, withCancellableProgress } from '../shared/dialogs/dialogs';
import { saveReport } from '../shared/dialogs/saveReport';
import { createWindowHost } from '../shared/runInWindow';
import type { Services } from '../shared/services';
import { healthThresholds } from '../shared/settings';
import { examine } from './examine';
import { type CheckScope, type FinishedCheck, HealthChecks } from './healthChecks';
import { healthStatus, healthSubject, unopenedStatus } from './healthStatus';
import { KnownProblems } from './knownProblems';
import { notifyProblems, ThresholdNotice } from './notices';
import { OutdatedReports } from './outdatedReports';
import { Rechecks } from './rechecks';

/** Milliseconds after which a light check is repeated for somebody who wants to see it. */
const maxGlanceAge = 60_000;

/** Health checks on demand or at an interval, with their results for the status bar, and their exports. */
export class Health extends DisposableOwner {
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
  /**
   * The connections that the user has had checked. All their checks are full ones: a light one would forget that the
   * data differs.
   */
  private readonly fullyChecked = new Set<string>();
  /**
   * The last report of each connection. It outlasts an outage, but says nothing about a cluster that was restored
   * since.
   */
  private readonly reports = new Map<
    string,
    { readonly report: HealthReport; readonly generation: number | undefined }
  >();
  private readonly changes = this.disposables.add(new Emitter<string>());

  /** Fires with the id of a connection when {@link latest} may have changed. */
  readonly onDidChange = this.changes.event;

  constructor(
    private readonly services: Services,
    private readonly status: ClusterStatus,
  ) {
    super();
    const { connections } = services;
    this.wording = { connections };
    this.checks = this.disposables.add(
      new HealthChecks((connectionId, signal, scope) =>
        examine(connections, connectionId, {
          changes: this.thresholds(),
          host: createWindowHost(services, signal),
          isLight: !this.fullyChecked.has(connectionId),
          keepsKeys: scope === 'members',
          previous: this.checks.last(connectionId),
          earlier: this.lastReport(connectionId),
        }),
      ),
    );
    this.rechecks = this.disposables.add(
      new Rechecks(connections, id => this.recheck(connections.find(id), 'members')),
    );
    this.outdated = new OutdatedReports(connections, this.checks, async id => {
      const check = this.checkInBackground(id);
      this.changes.fire(id);
      await check;
    });
    this.disposables.addAll(
      this.checks.onDidFinish(finished => this.finish(finished)),
      connections.onDidChangeList(() => this.forgetChanged()),
      connections.onDidChangeState(connection => {
        this.changes.fire(connection.configuration.id);
        this.recheck(connection);
      }),
      connections.onDidChangeCondition(({ configuration: { id } }) => {
        this.rechecks.restart(id);
        void this.outdated.replace(id);
      }),
    );
  }

  /** Runs a full check with progress. Connects first if necessary. */
  examine(connectionId: string): Promise<HealthOutcome> {
    const name = this.services.connections.find(connectionId)?.configuration.name ?? connectionId;
    const title = l10n.t('Checking the health of {0}', shortened(name));
    if (!this.fullyChecked.has(connectionId)) {
      this.checks.stop(connectionId);
      this.fullyChecked.add(connectionId);
    }
    return withCancellableProgress(title, (_report, signal) => {
      signal.addEventListener('abort', () => this.checks.stop(connectionId));
      return this.checks.run(connectionId);
    });
  }

  /** Checks a connected cluster, unless its last check is recent or complete. Never connects, and never rejects. */
  async glance(connectionId: string): Promise<void> {
    const connection = this.services.connections.find(connectionId);
    const last = this.checks.last(connectionId);
    // Repeated checks skip the keys, so a finding about them would outlast its repair.
    const hasSkippedKeys = last?.kind === 'examined' && last.facts.keysReadAt !== undefined;
    const isFull = this.fullyChecked.has(connectionId) && !hasSkippedKeys;
    const isKnown = last && (isFull || Date.now() - keysReadAt(last) < maxGlanceAge);
    if (connection && !isKnown) {
      await this.checkIfLive(connection);
    }
  }

  /** Returns the outcome of the last check, and why it may be outdated. */
  latest(connectionId: string): Pick<ClusterKnowledge, 'health' | 'outdated'> {
    const health = this.checks.last(connectionId);
    return { health, outdated: health?.kind === 'examined' ? this.outdated.reasonFor(connectionId) : undefined };
  }

  async copySummary(connectionId: string): Promise<void> {
    await vscode.env.clipboard.writeText(healthSummary(await this.lastOrNew(connectionId), this.wording));
    setStatusBarMessage(l10n.t('The health summary was copied.'), 5000);
  }

  async export(connectionId: string): Promise<void> {
    const outcome = await this.lastOrNew(connectionId);
    const title = l10n.t('Export the Health Report');
    const question = { title, name: `etcd-health-${outcome.configuration.name}` };
    // A cluster that could not be reached has an outcome, but no answer of a run.
    await saveReport(question, () => healthCapability.report(outcome), listFormats(healthCapability, outcome));
  }

  /**
   * Checks all connected clusters at this interval, including those that are connected later; 0 stops it. The first
   * check starts immediately, because few windows stay open for a day.
   */
  repeatEvery(minutes: number): void {
    this.pause = minutes * 60_000;
    if (minutes > 0) {
      this.rounds.restart();
    } else {
      this.rounds.stop();
    }
  }

  private lastReport(connectionId: string): HealthReport | undefined {
    const last = this.reports.get(connectionId);
    return last?.generation === this.services.connections.find(connectionId)?.generation ? last?.report : undefined;
  }

  private async lastOrNew(connectionId: string): Promise<HealthOutcome> {
    return this.checks.last(connectionId) ?? this.examine(connectionId);
  }

  /** Checks the connected clusters one after the other, because no user is waiting for the results. */
  private async round(signal: AbortSignal): Promise<void> {
    for (const connection of this.services.connections.all) {
      // The result of a running check is shown by the command that started it.
      if (!signal.aborted && !this.checks.isRunning(connection.configuration.id)) {
        await this.checkIfLive(connection);
      }
    }
  }

  /** Runs a new check if the last verdict may be outdated, or if there is none yet and checks are repeated. */
  recheck(connection: Connection | undefined, scope?: CheckScope): void {
    const id = connection?.configuration.id ?? '';
    if (connection && !this.checks.isRunning(id) && (this.checks.last(id) || this.rounds.isRunning)) {
      void this.checkIfLive(connection, scope);
    }
  }

  private async checkIfLive(connection: Connection, scope?: CheckScope): Promise<void> {
    if (isLive(connection)) {
      await this.checkInBackground(connection.configuration.id, scope);
    } else {
      this.noteFailure(connection);
    }
  }

  /**
   * Shows in the status bar that a cluster cannot be checked. Without a notification: nobody may need all clusters
   * right now.
   */
  private noteFailure({ configuration, state }: Connection): void {
    if (state.kind !== 'failed') {
      return;
    }
    const { id } = configuration;
    if (isOutage(state.error)) {
      this.checks.take(id, { kind: 'unreached', configuration, error: state.error, takenAt: Date.now() });
    } else {
      this.status.set(id, unopenedStatus(id, state.error, this.wording));
    }
  }

  /** Runs a check that the user did not ask for. Never rejects. */
  private async checkInBackground(id: string, scope?: CheckScope): Promise<void> {
    if (this.rounds.isRunning) {
      this.fullyChecked.add(id);
    }
    try {
      const outcome = await this.checks.run(id, scope);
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
    if (outcome.kind === 'examined') {
      const { generation } = this.services.connections.find(connectionId) ?? {};
      this.reports.set(connectionId, { report: outcome.report, generation });
    }
    const recounted = recountedAudit(this.status.kept(outcome.configuration), outcome);
    if (recounted) {
      this.status.keep(outcome.configuration, 'encryption', recounted, recounted.at);
    }
    this.status.set(connectionId, healthStatus(outcome, views, this.wording));
    this.rechecks.plan(connectionId, decideVerdict(outcome), isAnyMemberDown(outcome));
    this.outdated.delete(connectionId);
    this.changes.fire(connectionId);
    this.services.log.info(`Health of ${connectionId}: ${decideVerdict(outcome)}`);
  }

  thresholds(): ReturnType<typeof parseThresholds>['changes'] {
    const { changes, problems } = parseThresholds(healthThresholds());
    this.notice.update(problems);
    return changes;
  }

  /** Forgets the results of connections that were removed or have new endpoints or hosts. */
  private forgetChanged(): void {
    const { connections } = this.services;
    for (const { configuration } of this.checks.outcomes) {
      const now = connections.find(configuration.id)?.configuration;
      if (now === undefined || placeOf(now) !== placeOf(configuration)) {
        this.checks.forget(configuration.id);
        this.reports.delete(configuration.id);
        this.fullyChecked.delete(configuration.id);
        this.status.delete(configuration.id, healthSubject());
        this.rechecks.forget(configuration.id);
        this.problems.forget(configuration.id);
        this.outdated.delete(configuration.id);
        this.changes.fire(configuration.id);
      }
    }
  }
}
