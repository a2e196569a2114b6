import { findAuditChange } from '#capabilities/encryption/shared/auditChange';
import { chooseReading, type SecretsReading } from '#capabilities/encryption/shared/secretsReading';
import {
  type ClusterKnowledge,
  findSecretsReading,
  type HealthOutcome,
  parseThresholds,
  updateHealth,
} from '#capabilities/health/shared/clusterKnowledge';
import {
  type ResultsOfCluster,
  resultsOf,
  type SavedCheck,
  type SavedSubject,
  type StoredResult,
  storedResult,
  withResult,
} from '#capabilities/health/shared/savedResults';
import { DisposableOwner } from '#core/base/disposable';
import { Emitter } from '#core/base/emitter';
import { hasCode } from '#core/base/errors';
import { type ConnectionConfiguration, isCluster, placeOf } from '#core/connections/connectionConfiguration';
import { judgeClusterCondition } from '#core/health/clusterCondition';
import type { ClusterFacts } from '#core/health/healthFacts';
import type { HealthReport } from '#core/health/healthReport';
import { type AuthenticationReading, asksForUser, withNewerAuthentication } from '#core/health/newerFacts';
import { errorSummary, failureSentence } from '#report/errors/errorSentences';
import { type Connection, type Connections, isKine } from '../connections/connection';
import type { EditorStorage, Stored } from '../editorStorage';
import { healthThresholds } from '../settings';
import { MemberReadings, type ReadingOptions } from './memberReadings';

interface Entry {
  /** The address and the generation of the connection. With different ones, the readings are of a different cluster. */
  readonly identity: string;
  readonly members: MemberReadings;
  authentication?: AuthenticationReading;
  secrets?: SecretsReading;
  /** The last audit or health check that knows of every Secret whether it is in plaintext. */
  checkedSecrets?: SecretsReading;
  registries?: readonly string[];
  health?: HealthOutcome;
  /** The report of the last health check that has reached the cluster. */
  lastReport?: HealthReport;
}

/**
 * What this window knows about each cluster. Whoever reads something adds it here, and the tree, the pages and the status
 * bar draw from here, so that they cannot disagree. The store itself reads nothing.
 */
export class FactStore extends DisposableOwner {
  private readonly changes = this.disposables.add(new Emitter<string>());
  private readonly entries = new Map<string, Entry>();
  private readonly results: Stored<readonly StoredResult[]>;

  /** Fires with the id of a connection whose facts or state have changed. */
  readonly onDidChange = this.changes.event;

  constructor(
    private readonly connections: Connections,
    storage: EditorStorage,
  ) {
    super();
    this.results = storage.list('keptResults', storedResult, ['connection', 'subject']);
    const announce = ({ configuration }: Connection) => this.changes.fire(configuration.id);
    this.disposables.addAll(
      connections.onDidChangeState(connection => {
        this.noteSignIn(connection);
        announce(connection);
      }),
      connections.onDidChangeCondition(announce),
      connections.onDidChangeList(() => {
        for (const id of [...this.entries.keys()].filter(each => !connections.find(each))) {
          this.entries.delete(id);
        }
        connections.all.map(announce);
      }),
      connections.onDidReadMembers(({ connectionId, facts }) => {
        this.takeMembers(connectionId, facts);
        this.changes.fire(connectionId);
      }),
    );
  }

  /** Returns everything that is known about a connection, with the newest reading of each subject. */
  knowledge(connection: Connection): ClusterKnowledge {
    const { configuration, state, condition } = connection;
    const { connections } = this;
    const { members, secrets } = this.entry(configuration.id);
    const health = this.checkWithAuthentication(configuration.id);
    const readings = {
      health,
      live: members.latest,
      lastReached: members.lastReached,
      secrets,
      kept: this.kept(configuration),
    };
    const { changes: thresholds } = parseThresholds(healthThresholds());
    return {
      ...readings,
      ...updateHealth(readings, thresholds),
      ...(health?.kind === 'examined' && state.kind !== 'connected' && { outdated: 'disconnected' }),
      name: configuration.name,
      state: describeState(connection),
      failure:
        state.kind === 'failed'
          ? { sentence: failureSentence(state.error, connections), summary: errorSummary(state.error) }
          : undefined,
      condition,
      thresholds,
      wording: { connections },
      now: Date.now(),
    };
  }

  members(connectionId: string): MemberReadings {
    return this.entry(connectionId).members;
  }

  /** Takes a reading that has asked all members. Returns the latest one. */
  addMembers(connectionId: string, reading: ClusterFacts, options?: ReadingOptions): ClusterFacts {
    const facts = this.takeMembers(connectionId, reading, options);
    const condition = judgeClusterCondition(facts);
    if (!condition.outage) {
      this.connections.updateCondition(connectionId, condition, facts.takenAt);
    } else if (!this.connections.find(connectionId)?.condition?.outage) {
      // An outage stops editors and watches, so the connection first waits whether it outlasts an election.
      void this.connections.check(connectionId);
    }
    this.changes.fire(connectionId);
    return facts;
  }

  /** Takes whether authentication is enabled at this moment. */
  addAuthentication(connectionId: string, isEnabled: boolean): void {
    this.entry(connectionId).authentication = { isEnabled, at: Date.now() };
    this.changes.fire(connectionId);
  }

  secrets(connectionId: string): SecretsReading | undefined {
    return this.entry(connectionId).secrets;
  }

  /** Returns the prefixes of all API servers that a reading or the last audit has found. */
  registries(connectionId: string): readonly string[] {
    const configuration = this.connections.find(connectionId)?.configuration;
    return (
      this.entry(connectionId).registries ?? (configuration && this.kept(configuration).encryption?.registries) ?? []
    );
  }

  checkedSecrets(connectionId: string): SecretsReading | undefined {
    return this.entry(connectionId).checkedSecrets;
  }

  addSecrets(connectionId: string, reading: SecretsReading): void {
    const entry = this.entry(connectionId);
    const isNarrower = (each: SecretsReading) =>
      this.registries(connectionId).some(known => !each.registries.includes(known));
    if (reading.source === 'watch' && isNarrower(reading)) {
      // A check searches for API servers more thoroughly. The watch includes them with its next reading.
      return;
    }
    entry.registries = [...new Set([...this.registries(connectionId), ...reading.registries])];
    const known = entry.secrets?.source === 'watch' && isNarrower(entry.secrets) ? undefined : entry.secrets;
    entry.secrets = chooseReading(known, reading);
    const isNewest = reading.revision >= (entry.checkedSecrets?.revision ?? 0n);
    if (reading.source !== 'watch' && reading.plaintextKeys && isNewest) {
      entry.checkedSecrets = reading;
    }
    const configuration = this.connections.find(connectionId)?.configuration;
    const audit = configuration && this.kept(configuration).encryption;
    const change = audit ? findAuditChange(audit, entry.secrets) : 'none';
    if (configuration && (change === 'plaintext' || change === 'verdict')) {
      this.outdateAudit(configuration);
    }
    this.changes.fire(connectionId);
  }

  /** The mark is saved, so that the audit does not return with the next window. */
  private outdateAudit(configuration: ConnectionConfiguration): void {
    const audit = this.kept(configuration).encryption;
    if (audit && !audit.isOutdated) {
      this.keep(configuration, 'encryption', { ...audit, isOutdated: true }, audit.at);
    }
  }

  /** Returns the last health check as it was made, and the last one that has reached the cluster. */
  lastCheck(connectionId: string): Pick<Entry, 'health' | 'lastReport'> {
    return this.entry(connectionId);
  }

  addHealth(outcome: HealthOutcome): void {
    const { id } = outcome.configuration;
    const configuration = this.connections.find(id)?.configuration;
    if (!configuration || placeOf(configuration) !== placeOf(outcome.configuration)) {
      return;
    }
    const entry = this.entry(id);
    entry.health = outcome;
    if (outcome.kind === 'examined') {
      entry.lastReport = outcome.report;
    }
    const secrets = findSecretsReading(outcome);
    if (secrets) {
      this.addSecrets(id, secrets);
    }
    if (outcome.kind === 'examined' && !outcome.facts.kine) {
      this.addMembers(id, outcome.facts, { isCompared: true });
    }
    this.changes.fire(id);
  }

  /** Returns the saved results of a connection, also those of earlier windows. */
  kept(configuration: ConnectionConfiguration): ResultsOfCluster {
    return resultsOf(this.results.read(), configuration);
  }

  /** Saves a result for this window and for later ones. `at` is its time in milliseconds since 1970. */
  keep(
    configuration: ConnectionConfiguration,
    subject: SavedSubject,
    result: Omit<SavedCheck, 'at'>,
    at = Date.now(),
  ): void {
    const stored = withResult(this.results.read(), configuration, subject, { ...result, at });
    // If it cannot be written, the next window says that this was not checked.
    this.results.write(stored).then(undefined, () => undefined);
    this.changes.fire(configuration.id);
  }

  private takeMembers(connectionId: string, reading: ClusterFacts, options?: ReadingOptions): ClusterFacts {
    const entry = this.entry(connectionId);
    if (asksForUser(reading)) {
      entry.authentication = { isEnabled: true, at: reading.takenAt };
    }
    return entry.members.add(reading, options);
  }

  /** An attempt to connect can show whether authentication is enabled. */
  private noteSignIn({ configuration: { id }, state, source }: Connection): void {
    if (source?.store?.memberAccess.hasCredentials) {
      this.addAuthentication(id, !source.store.isAuthenticationDisabled);
    } else if (state.kind === 'failed' && hasCode(state.error, 'auth.required')) {
      this.addAuthentication(id, true);
    }
  }

  private checkWithAuthentication(connectionId: string): HealthOutcome | undefined {
    const { health, authentication } = this.entry(connectionId);
    return health?.kind === 'examined' && authentication
      ? { ...health, facts: withNewerAuthentication(health.facts, authentication) }
      : health;
  }

  private entry(connectionId: string): Entry {
    const connection = this.connections.find(connectionId);
    const identity = connection ? `${connection.generation} ${placeOf(connection.configuration)}` : '';
    const known = this.entries.get(connectionId);
    if (known?.identity === identity) {
      return known;
    }
    // An open page keeps listening to the same readings.
    known?.members.clear();
    const entry = { identity, members: known?.members ?? new MemberReadings() };
    this.entries.set(connectionId, entry);
    if (known && connection) {
      // A cluster that was restored can have plaintext again, at revisions below that of the audit.
      this.outdateAudit(connection.configuration);
    }
    return entry;
  }
}

function describeState(connection: Connection): ClusterKnowledge['state'] {
  if (connection.state.kind !== 'connected') {
    return connection.state.kind;
  }
  if (!isCluster(connection)) {
    return 'file';
  }
  return isKine(connection) ? 'kine' : 'connected';
}
