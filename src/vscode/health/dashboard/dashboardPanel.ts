import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import {
  type ClusterView,
  clusterView,
  lastKnownView,
  memberText,
  parseThresholds,
  statusJson,
} from '#capabilities/health/index';
import { isSilence } from '#capabilities/silenceText';
import { type Disposable, DisposableStore } from '#core/base/disposable';
import { EtcdscopeError, hasCode } from '#core/base/errors';
import type { EtcdReader } from '#core/etcd/etcdReader';
import { collectMembers } from '#core/health/collectMembers';
import type { ClusterFacts } from '#core/health/healthFacts';
import { thresholdsWith } from '#core/health/thresholds';
import { type CommandId, commands } from '#manifest/commands';
import type { StartData } from '#protocol/contract';
import { dashboard } from '#protocol/dashboard';
import { errorSentence } from '#report/errors/errorSentences';
import { type DashboardView, factLabels, type SampleView } from '#report/membersView';
import { shortened, textLanguage } from '#report/messageText';
import type { Connection } from '../../shared/connections/connection';
import { resumeConnection } from '../../shared/connections/resumeConnection';
import { showErrorMessage } from '../../shared/dialogs/dialogs';
import { documentName } from '../../shared/dialogs/inertText';
import { showPreview } from '../../shared/dialogs/showPreview';
import type { FactStore } from '../../shared/facts/factStore';
import { pageTitle } from '../../shared/panels/pageList';
import { Panel } from '../../shared/panels/panel';
import type { Services } from '../../shared/services';
import { dashboardIntervalSeconds, healthThresholds } from '../../shared/settings';
import { ClusterWatch, type Sample } from './clusterWatch';

/**
 * The deadline for checking the members, in milliseconds. With the default interval, a member that hangs is shown
 * within four seconds.
 */
const deadlineMilliseconds = 2000;

/** Milliseconds during which the answers of several members are collected for one update of the page. */
const togetherMilliseconds = 50;

/** The dashboard of a cluster's members in an editor tab. It checks them while it is visible. */
export class DashboardPanel implements Disposable {
  private readonly disposables = new DisposableStore();
  private readonly panel: Panel<typeof dashboard>;
  private readonly watch: ClusterWatch;
  private showTimer: NodeJS.Timeout | undefined;
  private lastView: DashboardView | undefined;
  /** Samples to send with the next view, so that they are drawn together. */
  private unsent: SampleView[] = [];
  private mayConnect: boolean;

  readonly onDidDispose: (listener: () => void) => Disposable;

  constructor(
    private readonly services: Services,
    private readonly connectionId: string,
    private readonly facts: Pick<FactStore, 'members' | 'addMembers'>,
    restoredTab?: vscode.WebviewPanel,
  ) {
    this.mayConnect = restoredTab === undefined;
    this.watch = this.disposables.add(
      new ClusterWatch({
        collect: sample => this.collect(sample),
        intervalMilliseconds: () => dashboardIntervalSeconds() * 1000,
        latest: () => facts.members(connectionId).latest,
        add: (reading, options) => facts.addMembers(connectionId, reading, options),
      }),
    );
    this.panel = this.disposables.add(
      new Panel(services, {
        name: 'dashboard',
        connectionId,
        title: pageTitle('dashboard', this.connectionName),
        icon: 'dashboard',
        contract: dashboard,
        startData: { language: textLanguage, translations: vscode.l10n.bundle } satisfies StartData,
        kept: () => ({ connectionId }),
        restoredTab,
        handlers: {
          requests: {},
          events: {
            ready: () => this.showAll(),
            refresh: () => this.refresh(),
            openStatus: () => this.inBackground(this.openStatus()),
            checkHealth: () => this.runCommand(commands.runHealthCheck),
            diagnose: () => this.runCommand(commands.diagnose),
            freeSpace: () => this.runCommand(commands.freeSpace),
            moveLeader: () => this.runCommand(commands.moveLeader),
            copyMember: ({ key }) => this.inBackground(this.copyMember(key)),
          },
        },
      }),
    );
    this.onDidDispose = this.panel.onDidDispose;
    this.panel.onDidDispose(() => this.dispose());
    this.panel.onDidChangeVisibility(isVisible => (isVisible ? this.watch.start() : this.watch.stop()));
    this.disposables.add(this.watch.onDidChange(() => this.planShow()));
    this.disposables.add(facts.members(connectionId).onDidSample(sample => this.planSample(sample)));
    this.disposables.add(services.connections.onDidChangeState(connection => this.onConnection(connection)));
    this.watch.start();
  }

  /** True while the members are being checked. */
  get isLooking(): boolean {
    return this.watch.isRunning;
  }

  /** The view that was sent last. */
  get view(): DashboardView | undefined {
    return this.lastView;
  }

  reveal(): void {
    this.panel.reveal();
  }

  dispose(): void {
    clearTimeout(this.showTimer);
    this.disposables.dispose();
  }

  private get connectionName(): string {
    const { connectionId } = this;
    return shortened(this.services.connections.find(connectionId)?.configuration.name ?? connectionId);
  }

  private async collect(sample: Sample): Promise<ClusterFacts> {
    const store = await this.store();
    return collectMembers(store, { ...sample, isLinearizableEnough: true, isCompared: true, deadlineMilliseconds });
  }

  /**
   * Returns the store of the connection. Connects when a tab is opened and when the user refreshes it. A connection
   * that the user has disconnected stays disconnected.
   */
  private async store(): Promise<EtcdReader> {
    const { connections } = this.services;
    const { connectionId } = this;
    if (this.mayConnect) {
      this.mayConnect = false;
      await connections.connect(connectionId);
    } else {
      await resumeConnection(connections, connectionId);
    }
    const { state, source } = connections.find(connectionId) ?? {};
    if (source?.store) {
      return source.store;
    }
    if (state?.kind === 'failed') {
      throw state.error;
    }
    throw new EtcdscopeError('connection.closed', { connectionId });
  }

  private refresh(): void {
    this.mayConnect = true;
    this.watch.readNow();
  }

  private onConnection({ configuration, state }: Connection): void {
    if (configuration.id === this.connectionId && state.kind !== 'connecting' && this.panel.isVisible) {
      this.watch.readNow();
    }
  }

  private showAll(): void {
    this.lastView = undefined;
    // The history that is sent below contains them.
    this.unsent = [];
    this.show();
    this.panel.post('history', this.facts.members(this.connectionId).history.view);
  }

  private planSample(sample: SampleView): void {
    // A hidden page asks for the whole history when it appears again.
    if (this.panel.isVisible) {
      this.unsent.push(sample);
      this.planShow();
    }
  }

  private planShow(): void {
    this.showTimer ??= setTimeout(() => {
      this.showTimer = undefined;
      this.show();
    }, togetherMilliseconds);
  }

  private show(): void {
    const { state } = this.watch;
    this.lastView = {
      phase:
        state.phase === 'failed' && hasCode(state.error, 'cancelled', 'connection.closed') ? 'closed' : state.phase,
      connectionId: this.connectionId,
      name: this.connectionName,
      isWritable: this.services.connections.find(this.connectionId)?.configuration.readOnly !== true,
      ...this.clusterView(),
    };
    this.panel.post('view', this.lastView);
    for (const sample of this.unsent) {
      this.panel.post('sample', sample);
    }
    this.unsent = [];
  }

  private clusterView(): ClusterView {
    const { state } = this.watch;
    const { leaderChanges, known, history, lastReached } = this.facts.members(this.connectionId);
    const context = {
      connections: this.services.connections,
      now: state.phase === 'live' ? state.facts.takenAt : Date.now(),
      thresholds: thresholdsWith(parseThresholds(healthThresholds()).changes),
    };
    const options = {
      leaderChanges,
      intervalSeconds: dashboardIntervalSeconds(),
      known,
      history: history.view,
      lastReached,
    };
    if (state.phase === 'live') {
      return clusterView(state.facts, options, context);
    }
    if (state.phase === 'failed' && options.lastReached && isSilence(state.error)) {
      return lastKnownView(options.lastReached, undefined, options, context);
    }
    const problem = state.phase === 'failed' ? this.failureSentence(state.error) : undefined;
    return { facts: [], tiles: [], members: [], metricsNotes: [], ...(problem !== undefined && { problem }) };
  }

  private failureSentence(error: unknown): string {
    return hasCode(error, 'cancelled', 'connection.closed')
      ? l10n.t("'{0}' is not connected. Refresh connects it.", this.connectionName)
      : errorSentence(error, this.services.connections);
  }

  private async openStatus(): Promise<void> {
    const { state } = this.watch;
    if (state.phase === 'live') {
      await showPreview(statusJson(state.facts), `${l10n.t('{0} status', documentName(this.connectionName))}.json`);
    }
  }

  private runCommand(command: CommandId): void {
    const run = () => vscode.commands.executeCommand(command, { connectionId: this.connectionId });
    this.inBackground(this.panel.tab.hosting(run));
  }

  private async copyMember(key: string): Promise<void> {
    const member = this.lastView?.members.find(each => each.key === key);
    if (member) {
      await vscode.env.clipboard.writeText(memberText(member, factLabels(l10n)));
    }
  }

  private inBackground(work: Thenable<void>): void {
    work.then(undefined, (error: unknown) => {
      this.services.log.error('The member dashboard', error);
      void showErrorMessage(errorSentence(error, this.services.connections));
    });
  }
}
