import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import type { ApplyContext } from '../../../capabilities/clusterChange';
import {
  type MadePlan,
  maxPlanAge,
  type OperationState,
  type OperationTexts,
  operationActions,
  stepView,
} from '../../../capabilities/maintenance';
import { textToType, typingPrompt } from '../../../capabilities/typedConfirmation';
import type { Disposable } from '../../../core/base/disposable';
import { EtcdscopeError } from '../../../core/base/errors';
import type { EtcdReader, EtcdStore } from '../../../core/etcd';
import type { Plan, StepReport } from '../../../core/operations';
import { interruptedRun } from '../../../core/operations/runJournal';
import { runPlan } from '../../../core/operations/runPlan';
import { commands } from '../../../manifest/commands';
import type { Button } from '../../../report/buttons';
import type { ConnectionConfiguration } from '../../../report/connectionConfiguration';
import { errorSentence } from '../../../report/errors/errorSentences';
import { shortened } from '../../../report/messageText';
import { connectedCluster, liveStore } from '../../shared/connections/connectedSource';
import { showInformationMessage, showWarningMessage, withCancellableProgress } from '../../shared/dialogs/dialogs';
import type { PanelName } from '../../shared/panels/pageList';
import { type ReportTab, ReportTabs } from '../../shared/panels/reportTabs';
import type { Services } from '../../shared/services';
import { askToApply } from '../../shared/writes/clusterChanges';

/** What distinguishes one kind of guided operation from the others. */
export interface Operation<P extends Plan> extends OperationTexts<P> {
  readonly panel: PanelName;
  readonly icon: string;
  /** The title of the tab for a connection of this name. */
  readonly title: (name: string) => string;
  /** Called for the actions that only this operation has, and to check the cluster again. */
  readonly act: (action: string, tab: Pick<ReportTab<void>, 'connectionId' | 'name'>) => unknown;
}

type MakePlan<P extends Plan> = (store: EtcdReader, signal: AbortSignal) => Promise<MadePlan<P>>;

/** Shows plans in tabs, one per connection, and carries them out there. */
export class OperationTabs<P extends Plan> implements Disposable {
  private readonly tabs: ReportTabs<void, Button>;
  /** By connection ID. Each state replaces the one before. */
  private readonly states = new Map<string, OperationState<P>>();
  private readonly stops = new Map<string, AbortController>();

  constructor(
    private readonly services: Services,
    private readonly operation: Operation<P>,
  ) {
    const { panel, icon, title } = operation;
    this.tabs = new ReportTabs<void, Button>(services, panel, {
      icon,
      tabTitle: title,
      exported: { title: l10n.t('Export the Log'), suffix: panel },
      view: ({ connectionId, name }) => operation.view(this.states.get(connectionId), name),
      act: ({ id: action }, tab) => this.act(action, tab),
      restore: () => undefined,
    });
  }

  /** Returns true while a plan for the cluster of this connection is being carried out. */
  isRunning(connectionId: string): boolean {
    return this.stops.has(connectionId);
  }

  stateOf(connectionId: string): OperationState<P> | undefined {
    return this.states.get(connectionId);
  }

  /**
   * Shows a new plan in the tab of a connection; if one is being carried out, its progress.
   * @param progress The text to show while the plan is being made.
   */
  async plan(
    { id, name }: Pick<ConnectionConfiguration, 'id' | 'name'>,
    progress: string,
    make: MakePlan<P>,
  ): Promise<void> {
    if (!this.isRunning(id)) {
      await this.prepare(id, progress, make);
    }
    this.show({ id, name });
  }

  /** Shows the tab of a connection. */
  show(connection: Pick<ConnectionConfiguration, 'id' | 'name'>): void {
    this.tabs.show(connection, undefined, this.states.get(connection.id)?.takenAt);
  }

  /** Restores a tab of an earlier window. Returns false if its connection no longer exists. */
  restore(tab: vscode.WebviewPanel, kept: unknown): boolean {
    return this.tabs.restore(tab, kept);
  }

  dispose(): void {
    for (const stop of this.stops.values()) {
      stop.abort();
    }
    this.tabs.dispose();
  }

  private async prepare(connectionId: string, progress: string, make: MakePlan<P>): Promise<void> {
    const { connections } = this.services;
    const store = await liveStore(connections, connectionId);
    const made = await withCancellableProgress(progress, (_report, signal) => make(store, signal));
    const interrupted = await interruptedRun(made.plan.clusterId);
    if (this.isRunning(connectionId)) {
      // It was started in the meantime, and its progress must stay visible.
      return;
    }
    this.states.set(connectionId, {
      ...made,
      generation: connections.find(connectionId)?.generation,
      isReadOnly: store.isReadOnly,
      phase: 'planned',
      steps: [],
      ...(interrupted && { interrupted }),
    });
  }

  private async act(action: string, tab: ReportTab<void>): Promise<void> {
    const { connectionId, name } = tab;
    switch (action) {
      case operationActions.run:
        return this.run(connectionId, name);
      case operationActions.cancel:
        this.stops.get(connectionId)?.abort();
        return this.change(connectionId, { isCancelling: true });
      case operationActions.saveSnapshot:
        return vscode.commands.executeCommand(commands.saveSnapshot, { connectionId });
      default:
        await this.operation.act(action, tab);
    }
  }

  private async run(connectionId: string, name: string): Promise<void> {
    const state = this.states.get(connectionId);
    const connection = this.services.connections.find(connectionId);
    if (!state || this.isRunning(connectionId) || (await this.renewedIfOld(state, connectionId, name))) {
      return;
    }
    const { confirmLabel, message, warning } = this.operation.question(state.plan, shortened(name));
    const steps = state.plan.steps.map(
      (step, index) => `${index + 1}. ${stepView(step, undefined, state.plan).title.join('')}`,
    );
    const start =
      connection &&
      (await askToApply(
        this.services,
        {
          question: message,
          confirmLabel,
          consequences: [],
          mustType: textToType(connection.configuration),
          typingPrompt: typingPrompt(connection.configuration, {}),
          apply: async ({ writer }: ApplyContext) =>
            writer(await connectedCluster(this.services.connections, connectionId)),
        },
        { intro: warning ? [...steps, '', warning] : steps },
      ));
    if (!start) {
      return;
    }
    const store = await start({});
    if (this.services.connections.find(connectionId)?.generation !== state.generation) {
      throw new EtcdscopeError('cluster.replaced', { connectionId });
    }
    // It can have been planned again, or started from a second question, in the meantime.
    const isCurrent = () => !this.isRunning(connectionId) && this.states.get(connectionId) === state;
    if (isCurrent() && !(await this.renewedIfOld(state, connectionId, name)) && isCurrent()) {
      await this.carryOut(store, state.plan, connectionId);
    }
  }

  /** Returns true if the plan was too old, and was made again. */
  private async renewedIfOld({ takenAt }: OperationState<P>, connectionId: string, name: string): Promise<boolean> {
    if (Date.now() - takenAt <= maxPlanAge) {
      return false;
    }
    await this.operation.act(operationActions.again, { connectionId, name });
    void showInformationMessage(
      l10n.t('The plan was older than 10 minutes, so it was made again. Check it before you carry it out.'),
    );
    return true;
  }

  private async carryOut(store: EtcdStore, plan: P, connectionId: string): Promise<void> {
    const stop = new AbortController();
    this.stops.set(connectionId, stop);
    const steps: StepReport[] = [];
    this.change(connectionId, { phase: 'running', steps, isCancelling: false });
    try {
      const report = await runPlan(store, plan, {
        signal: stop.signal,
        onEvent: event => {
          const { index, state, report: step } = event;
          void this.services.journal().then(journal => journal.ranStep(connectionId, plan, event));
          steps[index] = step;
          if (state === 'ended') {
            this.services.log.info(`${this.operation.panel}: ${step.step.kind} ${step.outcome}`);
          }
          this.change(connectionId, { steps: [...steps] });
        },
      });
      const { reason } = report;
      if (reason) {
        this.services.log.error(this.operation.panel, reason);
      }
      this.change(connectionId, {
        phase: 'ended',
        report,
        steps: report.steps,
        ...(reason && { reason: this.sentence(reason, connectionId) }),
      });
      void this.announce(connectionId);
    } catch (error) {
      this.change(connectionId, { phase: 'planned', steps: [] });
      throw error;
    } finally {
      this.stops.delete(connectionId);
    }
  }

  /** Says how a run has ended whose tab was closed in the middle. */
  private async announce(connectionId: string): Promise<void> {
    const name = this.services.connections.find(connectionId)?.configuration.name;
    if (name === undefined || this.tabs.isOpen(connectionId)) {
      return;
    }
    const { title, verdict } = this.operation.view(this.states.get(connectionId), name);
    const showMessage = verdict.level === 'good' ? showInformationMessage : showWarningMessage;
    const show = l10n.t('Show Result');
    const text = l10n.t("{0} in '{1}': {2}", title, shortened(name), verdict.sentence);
    if ((await showMessage(text, show)) === show) {
      this.show({ id: connectionId, name });
    }
  }

  /** Other connections can have the same endpoint. */
  private sentence({ code, facts }: EtcdscopeError, connectionId: string): string {
    return errorSentence(new EtcdscopeError(code, { ...facts, connectionId }), this.services.connections);
  }

  private change(connectionId: string, change: Partial<OperationState<P>>): void {
    const state = this.states.get(connectionId);
    if (state) {
      this.states.set(connectionId, { ...state, ...change });
      this.tabs.update(connectionId);
    }
  }
}
