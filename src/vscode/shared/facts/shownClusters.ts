import { SecretsWatch } from '#capabilities/encryption/shared/secretsWatch';
import type { Source } from '#capabilities/source';
import { type Disposable, DisposableOwner } from '#core/base/disposable';
import { hasCode, isOutage } from '#core/base/errors';
import { isCluster } from '#core/connections/connectionConfiguration';
import { collectMembers } from '#core/health/collectMembers';
import { quotaConcern } from '#core/health/spaceConcern';
import { settings } from '#manifest/ids';
import type { Connection, Connections } from '../connections/connection';
import { FollowedConnections } from '../connections/followedConnections';
import { Poller } from '../connections/poller';
import type { Log } from '../log';
import { openTabs } from '../panels/openTabs';
import type { Selection } from '../selection';
import { onDidChangeSettings, showsRowDetails } from '../settings';
import { maintenanceEnds } from '../writes/maintenanceEnds';
import type { FactStore } from './factStore';

/** Milliseconds before a cluster is searched for Kubernetes again, if that has failed or if it has none. */
const searchPause = 10_000;

/** The services that exist before the facts do. */
export interface WindowParts {
  readonly connections: Connections;
  readonly selection: Selection;
  readonly log: Log;
}

/**
 * Keeps the members and the Secrets of a cluster current while the etcd view or the tab of the cluster is visible, and reads
 * the members once after maintenance. It never connects, and never runs a health check or an audit.
 */
export class ShownClusters extends DisposableOwner {
  private readonly followed: FollowedConnections;
  private readonly secrets = new Map<string, FollowedSecrets>();

  constructor(
    private readonly services: WindowParts,
    private readonly facts: FactStore,
  ) {
    super();
    const { connections, selection } = services;
    this.followed = this.disposables.add(new FollowedConnections(connections));
    const update = () => this.update();
    this.disposables.addAll(
      selection.onDidChange(update),
      connections.onDidChangeList(update),
      connections.onDidChangeState(update),
      connections.onDidChangeCondition(update),
      onDidChangeSettings([settings.rowDetails], update),
      maintenanceEnds.event(id => void this.readMembers(id)),
      facts.onDidChange(() => this.followMembers()),
      facts.onDidChange(id => this.secrets.get(id)?.noteChecks()),
    );
    update();
  }

  private update(): void {
    const { connections } = this.services;
    const clusters = connections.all.filter(isCluster);
    this.followMembers();

    for (const [id, secrets] of this.secrets) {
      if (connections.find(id)?.source?.store !== secrets.source.store) {
        this.disposables.delete(secrets);
        this.secrets.delete(id);
      }
    }
    for (const connection of clusters) {
      this.followSecrets(connection);
    }
  }

  private followMembers(): void {
    const { connections, selection } = this.services;
    const followed = connections.all.filter(each => isCluster(each) && isFollowed(each, selection, this.facts));
    this.followed.set(new Set(followed.map(({ configuration }) => configuration.id)));
  }

  /** Unlike a poll, it also reads the metrics, which have the compaction. Never rejects. */
  private async readMembers(id: string): Promise<void> {
    const { connections, log } = this.services;
    const store = connections.find(id)?.source?.store;
    try {
      const reading = store && (await collectMembers(store, { isLinearizableEnough: true }));
      if (reading && connections.find(id)?.source?.store === store) {
        this.facts.addMembers(id, reading);
      }
    } catch (error) {
      log.error(`Reading the members of ${id}`, error);
    }
  }

  private followSecrets(connection: Connection): void {
    const { configuration, source } = connection;
    // Without details, the user has asked that no value is read in the background.
    const isWanted = isShown(connection, this.services.selection) && showsRowDetails();
    if (isWanted && source && !this.secrets.has(configuration.id)) {
      const secrets = new FollowedSecrets(source, this.facts, this.services.log);
      this.secrets.set(configuration.id, this.disposables.add(secrets));
    }
    this.secrets.get(configuration.id)?.setWanted(isWanted);
  }
}

function isShown({ configuration: { id } }: Connection, { isViewVisible }: Selection): boolean {
  return (
    isViewVisible || [...openTabs].some(tab => tab.connectionId === id && tab.hasStrip && tab.webviewPanel.visible)
  );
}

/** Returns true if the members of a cluster are polled. */
export function isFollowed(connection: Connection, selection: Selection, facts: FactStore): boolean {
  const { condition, configuration, state } = connection;
  const { latest } = facts.members(configuration.id);
  const lacksSpace = state.kind === 'connected' && latest !== undefined && quotaConcern(latest) !== undefined;
  // The status bar shows a problem also while nothing else does, and must notice its end.
  const hasProblem = Boolean(
    condition?.outage ?? condition?.alarm ?? condition?.cutOff ?? condition?.unreachable.length,
  );
  return hasProblem || lacksSpace || isShown(connection, selection);
}

/** The watch of the Secrets on one open connection. */
class FollowedSecrets implements Disposable {
  private readonly watch: SecretsWatch;
  private readonly search = new Poller({ work: signal => this.start(signal), pauseAfter: () => searchPause });
  private isWanted = false;
  private lastCheck: unknown;
  /** Undefined until the first search has ended. */
  private registries: readonly string[] | undefined;

  constructor(
    readonly source: Source,
    private readonly facts: FactStore,
    private readonly log: Log,
  ) {
    const { id } = source.configuration;
    this.watch = new SecretsWatch({
      reader: source.reader,
      store: source.store,
      lastCheck: () => facts.checkedSecrets(id),
      auditedRevision: () => {
        const audit = facts.kept(source.configuration).encryption;
        const isClean = audit?.plaintextSecrets === 0 && !audit.isOutdated;
        return isClean && audit.revision !== undefined ? BigInt(audit.revision) : undefined;
      },
      onReading: reading => facts.addSecrets(id, reading),
    });
  }

  setWanted(isWanted: boolean): void {
    if (isWanted && !this.isWanted) {
      this.search.start();
    } else if (!isWanted && this.isWanted) {
      this.search.stop();
      this.watch.stop();
    }
    this.isWanted = isWanted;
  }

  /** Includes the API servers that a check has found, and the values that it has read. */
  noteChecks(): void {
    const { id } = this.source.configuration;
    if (this.isWanted && this.registries && this.facts.registries(id).some(each => !this.registries?.includes(each))) {
      this.follow(this.registries);
    }
    const lastCheck = this.facts.checkedSecrets(id);
    if (lastCheck !== this.lastCheck) {
      this.lastCheck = lastCheck;
      this.watch.update();
    }
  }

  dispose(): void {
    this.search.dispose();
    this.watch.dispose();
    // The last reading must not stay live.
    const { id } = this.source.configuration;
    const reading = this.facts.secrets(id);
    if (reading?.isLive) {
      this.facts.addSecrets(id, { ...reading, isLive: false, at: this.watch.confirmedAt ?? reading.at });
    }
  }

  private follow(found: readonly string[]): void {
    this.registries = [...new Set([...this.facts.registries(this.source.configuration.id), ...found])];
    if (this.registries.length > 0) {
      this.search.stop();
      this.watch.follow(this.registries);
    }
  }

  private async start(signal: AbortSignal): Promise<void> {
    try {
      const { listUsedRegistries } = await import('#capabilities/knownRegistries');
      const registries = await listUsedRegistries(this.source.reader);
      if (!signal.aborted) {
        this.follow(registries);
      }
    } catch (error) {
      if (!isOutage(error) && !signal.aborted) {
        this.search.stop();
        if (!hasCode(error, 'cancelled', 'connection.closed', 'auth.permissionDenied')) {
          this.log.error('Looking for Secrets', error);
        }
      }
    }
  }
}
