import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { listFormats } from '#capabilities/answer';
import {
  decideVerdict,
  type HealthOutcome,
  healthCapability,
  healthSummary,
  isOfOutage,
  parseThresholds,
  takenAtOf,
  type Wording,
} from '#capabilities/health/index';
import { DisposableOwner } from '#core/base/disposable';
import { hasCode, isOutage } from '#core/base/errors';
import { shortened } from '#report/messageText';
import { type Connection, isLive } from '../shared/connections/connection';
import { Poller } from '../shared/connections/poller';
import { setStatusBarMessage, withCancellableProgress } from '../shared/dialogs/dialogs';
import { saveReport } from '../shared/dialogs/saveReport';
import type { FactStore } from '../shared/facts/factStore';
import { createWindowHost } from '../shared/runInWindow';
import type { Services } from '../shared/services';
import { healthThresholds } from '../shared/settings';
import { examine } from './examine';
import { type Examine, HealthChecks } from './healthChecks';
import { KnownProblems } from './knownProblems';
import { notifyProblems, ThresholdNotice } from './notices';

/** Milliseconds after which a light check is repeated for somebody who wants to see it. */
const maxGlanceAge = 60_000;

/**
 * Runs health checks when the user asks for them or has set an interval, and exports them. Their results are in the
 * `FactStore`, which keeps them current without a new check.
 */
export class Health extends DisposableOwner {
  private readonly checks: HealthChecks;
  /** Pauses after each round, so that slow checks do not put a constant load on a cluster. */
  private readonly rounds = this.disposables.add(
    new Poller({ work: signal => this.round(signal), pauseAfter: () => this.pause }),
  );
  /** Milliseconds between two rounds. */
  private pause = 0;
  private readonly checkedIds = new Set<string>();
  private readonly problems = new KnownProblems();
  private readonly notice = new ThresholdNotice();
  private readonly wording: Wording;
  /**
   * The connections that the user has had checked. All their checks are full ones: a light one would forget that the
   * data differs.
   */
  private readonly fullyChecked = new Set<string>();

  constructor(
    private readonly services: Services,
    private readonly facts: FactStore,
  ) {
    super();
    const { connections } = services;
    this.wording = { connections };
    const check: Examine = (connectionId, signal) => {
      const { health: previous, lastReport: earlier } = facts.lastCheck(connectionId);
      const isLight = !this.fullyChecked.has(connectionId);
      const host = createWindowHost(services, signal);
      return examine(connections, connectionId, { changes: this.thresholds(), host, isLight, previous, earlier });
    };
    this.checks = this.disposables.add(new HealthChecks(check, outcome => this.finish(outcome)));
    this.disposables.addAll(
      connections.onDidChangeList(() => this.forgetChanged()),
      connections.onDidChangeState(connection => {
        if (this.rounds.isRunning && !this.checks.isRunning(connection.configuration.id)) {
          void this.checkIfLive(connection);
        }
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

  /**
   * Checks a connected cluster whose page the user has opened, unless its last check is recent or complete. Never
   * connects, and never rejects.
   */
  async glance(connectionId: string): Promise<void> {
    const connection = this.services.connections.find(connectionId);
    const { health: last } = this.facts.lastCheck(connectionId);
    const isRecent = last && Date.now() - takenAtOf(last) < maxGlanceAge;
    const isKnown = last && !isOfOutage(last) && (isRecent || this.fullyChecked.has(connectionId));
    if (connection && !isKnown) {
      await this.checkIfLive(connection);
    }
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

  /** Returns the check that the page shows, or runs the first one. */
  private async lastOrNew(connectionId: string): Promise<HealthOutcome> {
    const connection = this.services.connections.find(connectionId);
    return (connection && this.facts.knowledge(connection).health) ?? this.examine(connectionId);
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

  private async checkIfLive(connection: Connection): Promise<void> {
    const { configuration, state } = connection;
    if (isLive(connection)) {
      await this.checkInBackground(configuration.id);
    } else if (state.kind === 'failed' && isOutage(state.error)) {
      // Without a notification: nobody may need all clusters right now.
      this.finish({ kind: 'unreached', configuration, error: state.error, takenAt: Date.now() });
    }
  }

  /** Runs a check that the user did not ask for. Never rejects. */
  private async checkInBackground(id: string): Promise<void> {
    if (this.rounds.isRunning) {
      this.fullyChecked.add(id);
    }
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

  private finish(outcome: HealthOutcome): void {
    const { id } = outcome.configuration;
    this.checkedIds.add(id);
    this.problems.learn(id, outcome);
    this.facts.addHealth(outcome);
    this.services.log.info(`Health of ${id}: ${decideVerdict(outcome)}`);
  }

  private thresholds(): ReturnType<typeof parseThresholds>['changes'] {
    const { changes, problems } = parseThresholds(healthThresholds());
    this.notice.update(problems);
    return changes;
  }

  /** Starts anew with the connections that were removed or have new endpoints or hosts, whose results are gone. */
  private forgetChanged(): void {
    for (const id of this.checkedIds) {
      if (!this.services.connections.find(id) || !this.facts.lastCheck(id).health) {
        this.checks.stop(id);
        this.checkedIds.delete(id);
        this.fullyChecked.delete(id);
        this.problems.forget(id);
      }
    }
  }
}
