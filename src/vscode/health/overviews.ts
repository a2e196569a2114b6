import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import {
  healthPage,
  isOfOutage,
  type OverviewButton,
  type OverviewKnowledge,
  overviewView,
} from '#capabilities/health/index';
import { isRecord } from '#core/base/collections';
import { type Disposable, DisposableOwner } from '#core/base/disposable';
import { isCluster, sourceKind } from '#core/connections/connectionConfiguration';
import { commands } from '#manifest/commands';
import { about } from '#report/buttons';
import type { ReportView } from '#report/reportView';
import { sentencesOf } from '#report/sentences';
import type { Connection } from '../shared/connections/connection';
import { resumeConnection } from '../shared/connections/resumeConnection';
import { chooseConnection } from '../shared/dialogs/chooseConnection';
import type { WindowFacts } from '../shared/facts/windowFacts';
import { type ReportKind, type ReportTab, ReportTabs } from '../shared/panels/reportTabs';
import type { Services } from '../shared/services';
import type { RecentWrites } from '../shared/writes/recentWrites';
import { pickCluster } from './allClusters';
import { Health } from './health';
import { LiveMembers } from './liveMembers';

/** The number of the user's changes that are listed. */
const maxChanges = 3;

/** The Overview tabs of clusters. A tab stores no content: it shows what is currently known about its cluster. */
export class Overviews extends DisposableOwner {
  readonly tabs: ReportTabs<undefined, OverviewButton>;
  /** The answers to Run Health Check. */
  readonly healthTabs: ReportTabs<undefined, OverviewButton>;
  private readonly live: LiveMembers;
  readonly health: Health;

  constructor(
    private readonly services: Services,
    private readonly facts: WindowFacts,
    private readonly writes: RecentWrites,
  ) {
    super();
    const { connections } = services;
    const own = <T extends Disposable>(item: T) => this.disposables.add(item);
    this.health = own(new Health(services, facts));
    const both: Pick<ReportKind<undefined, OverviewButton>, 'restore' | 'act' | 'closesWithConnection'> = {
      restore: connectionId => {
        // A failure is not reported here, because the page shows it.
        resumeConnection(connections, connectionId).catch(() => undefined);
        return undefined;
      },
      act: (action, tab) => this.act(action, tab),
      closesWithConnection: true,
    };
    this.tabs = own(
      new ReportTabs<undefined, OverviewButton>(services, 'health', {
        ...both,
        icon: 'home',
        view: tab => overviewView(this.knowledgeOf(tab)),
        shown: connectionId => this.read(connectionId),
      }),
    );
    this.healthTabs = own(
      new ReportTabs<undefined, OverviewButton>(services, 'healthCheck', {
        ...both,
        icon: 'home',
        view: tab => this.healthView(tab),
        shown: connectionId => this.read(connectionId),
      }),
    );
    const isShown = (id: string) => this.tabs.isVisible(id) || this.healthTabs.isVisible(id);
    const update = (id: string) => {
      this.tabs.update(id);
      this.healthTabs.update(id);
    };
    this.live = own(new LiveMembers(services, facts, { isShown, changed: update }));
    own(facts.onDidChange(update));
    own(writes.onDidChange(() => connections.all.map(({ configuration }) => update(configuration.id))));
    own(connections.onDidChangeState(({ configuration: { id } }) => isShown(id) && this.read(id)));
    own(
      connections.onDidChangeCondition(({ configuration: { id }, condition }) => {
        // A check during an outage has read no keys, so the page is still waiting for its first one.
        const { health } = facts.lastCheck(id);
        if (isShown(id) && !condition?.outage && health && isOfOutage(health)) {
          this.read(id);
        }
      }),
    );
  }

  /**
   * Shows the Overview of a cluster or a file immediately, and connects if necessary.
   * @param target With `isUnasked`, the tab does not take the focus, and the caller must connect.
   */
  async show(target: unknown): Promise<void> {
    const connection = await chooseConnection(this.services, target, { title: l10n.t('Open Overview') });
    if (!connection) {
      return;
    }
    const { configuration, state } = connection;
    const connectionId = configuration.id;
    if (!isCluster(connection)) {
      const command = sourceKind(connection) === 'snapshot' ? commands.showSnapshotStatus : commands.showDeletedKeys;
      await vscode.commands.executeCommand(command, { connectionId });
      return;
    }
    const isUnasked = isRecord(target) && target.isUnasked === true;
    this.tabs.show(configuration, undefined, Date.now(), isUnasked);
    this.read(connectionId);
    if (state.kind === 'disconnected' && !isUnasked) {
      // A failure is not reported here, because the Overview shows it.
      await this.services.connections.connect(connectionId).catch(() => undefined);
    }
  }

  /** Runs a full health check, and shows its result. Returns what it shows. */
  async check(target: unknown): Promise<ReportView<OverviewButton> | undefined> {
    const question = { title: l10n.t('Run Health Check'), applies: isCluster };
    const configuration = (await chooseConnection(this.services, target, question))?.configuration;
    if (!configuration) {
      return undefined;
    }
    await this.health.examine(configuration.id);
    return this.healthView(this.healthTabs.show(configuration, undefined));
  }

  private healthView(tab: ReportTab<undefined>): ReportView<OverviewButton> {
    const known = this.knowledgeOf(tab);
    // Without a result, as after a reload, the headline of the Overview says why.
    return known.health ? healthPage(known.health, known) : { ...overviewView(known), sections: [] };
  }

  /** Lists all clusters, and shows the Overview of the one that the user picks. */
  async showAll(): Promise<void> {
    const connectionId = await pickCluster(this.facts.status, id => this.health.glance(id));
    if (connectionId !== undefined) {
      await this.show({ connectionId });
    }
  }

  private read(connectionId: string): void {
    this.live.readNow(connectionId);
    void this.health.glance(connectionId);
  }

  private knowledgeOf({ connectionId, name }: ReportTab<undefined>): OverviewKnowledge {
    // The tab closes with its connection, but can be drawn once more before that.
    const connection = this.services.connections.find(connectionId) ?? {
      configuration: { id: connectionId, name, endpoints: [] },
      state: { kind: 'disconnected' },
    };
    return {
      ...this.facts.knowledge(connection),
      firstAnswers: this.live.firstAnswers(connectionId),
      changes: this.changesOf(connection).map(({ write, at, id }) => ({
        // Later sentences are about that moment, such as a check that was running.
        sentence: sentencesOf(write.sentence)[0] ?? '',
        at,
        firstKey: write.applied?.[1] && write.applied[0]?.change.key,
        id,
      })),
    };
  }

  /** Returns the writes that can be undone, which excludes those from before a restore of the cluster. */
  private changesOf(connection: Connection | undefined): ReturnType<RecentWrites['of']> {
    const all = connection ? this.writes.of(connection.configuration.id) : [];
    return all.filter(({ write }) => write.generation === connection?.generation).slice(0, maxChanges);
  }

  private act(button: OverviewButton, { connectionId }: ReportTab<undefined>): unknown {
    const connection = this.services.connections.find(connectionId);
    switch (button.id) {
      case 'undo': {
        const change = this.changesOf(connection).find(({ id }) => id === button[about]);
        return change && vscode.commands.executeCommand(commands.undoLastChange, change.write);
      }
      case 'refresh':
        return this.health.examine(connectionId);
      case 'showHealth':
        return connection && this.healthTabs.show(connection.configuration, undefined);
      case 'exportHealthReport':
        return this.health.export(connectionId);
      case 'copyHealthSummary':
        return this.health.copySummary(connectionId);
    }
  }
}
