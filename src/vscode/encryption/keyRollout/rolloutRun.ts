import {
  checkSecretName,
  maxServers,
  type RolloutFacts,
  type RolloutFile,
  runningServers,
} from '#capabilities/encryption/index';
import { isOutage, throwIfAborted } from '#core/base/errors';
import { fileVersion } from '#core/base/regularFile';
import { auditEncryption } from '#core/encryption/auditEncryption';
import { configuredPrefixes } from '#core/encryption/configuredPrefixes';
import { currentKeyIds } from '#core/encryption/currentKeyIds';
import type { EncryptionConfiguration } from '#core/encryption/encryptionConfiguration';
import { followKeyUse, type KeyUseReport } from '#core/encryption/keyUse';
import { parseEncryptionConfiguration } from '#core/encryption/parseEncryptionConfiguration';
import type { EtcdReader } from '#core/etcd/etcdReader';
import { findRegistries } from '#core/health/findRegistries';
import { oldestRevision } from '#core/keyspace/oldestRevision';
import { liveStore } from '../../shared/connections/connectedSource';
import { Poller } from '../../shared/connections/poller';
import type { Services } from '../../shared/services';
import { readRolloutFile } from './rolloutFile';
import type { Rollout } from './rolloutMemory';

/** Milliseconds between two reads of what a watch does not report: API servers, and the oldest revision. */
const checkInterval = 10_000;
/** Milliseconds between two checks whether the file has changed. */
const fileInterval = 2000;
/** Milliseconds between two updates of the page, so that thousands of writes per second do not keep it busy. */
const updateInterval = 250;

/** Reads what a rollout has reached in one cluster, until it is stopped. */
export class RolloutRun {
  private readonly controller = new AbortController();
  private oldestRevision: bigint | undefined;
  private file: RolloutFile | undefined;
  private report: (() => KeyUseReport) | undefined;
  private ended: unknown;
  private prefixes: readonly Uint8Array[] = [];
  private hasOtherRegistries = false;
  private update: NodeJS.Timeout | undefined;
  private poller: Poller | undefined;
  /** Also runs after an error, which is often one of the file. */
  private filePoller: Poller | undefined;
  private isCounted = false;
  /** The revision of the last write without the new key from an unknown API server. */
  private earlierRevision = 0n;

  constructor(
    private readonly services: Services,
    private readonly connectionId: string,
    /** Changes when there is more to remember for the next window. */
    public rollout: Rollout,
    private readonly onChange: () => void,
    /**
     * Called if the file differs from the one that was read. A new run is necessary, because objects can have become
     * unreadable.
     */
    private readonly onFileChange: () => void,
    /** See `KeyUseReport`. From the run of the previous file, which has just ended. */
    private readonly cleanSince?: bigint,
  ) {}

  /** Why it has ended, or why it cannot count the objects. */
  get error(): unknown {
    return this.ended ?? this.report?.().error;
  }

  /** Undefined until the first objects were counted. */
  get facts(): RolloutFacts | undefined {
    const { file, report, oldestRevision, hasOtherRegistries } = this;
    const { previous, servers = [], checked = [] } = this.rollout;
    return (
      file &&
      report && {
        file,
        use: report(),
        previous,
        servers,
        checked,
        hasOtherRegistries,
        ...(oldestRevision && { oldestRevision }),
      }
    );
  }

  /** Never throws; resolves when it was stopped or an error has ended it. */
  async run(): Promise<void> {
    const { signal } = this.controller;
    try {
      await this.watchFile();
      const { configuration, file } = await readRolloutFile(this.rollout);
      this.file = file;
      this.changed();
      const store = await liveStore(this.services.connections, this.connectionId);
      const { prefixes, registries } = await configuredPrefixes(
        store,
        configuration,
        await findRegistries(store, { signal }),
      );
      throwIfAborted(signal);
      this.prefixes = prefixes;
      this.hasOtherRegistries = !registries.isComplete;
      this.poller = new Poller({
        work: round => this.checkOthers(store, registries.found, round),
        pauseAfter: () => checkInterval,
      });
      this.poller.start();
      await this.follow(store, configuration, registries.found);
    } catch (error) {
      if (!signal.aborted) {
        this.ended = error;
        this.services.log.error(`Following a rollout on ${this.connectionId}`, error);
        this.end();
        this.onChange();
      }
    }
  }

  /**
   * Returns how many objects an API server could not read with a different file. Decrypts all of them, except those of
   * a plugin that does not respond.
   * @throws EtcdscopeError the errors of reading; `cancelled`.
   */
  async unreadableWith(text: string, signal: AbortSignal): Promise<number> {
    const { atRest, connections } = this.services;
    const { unreadable = 0 } = await auditEncryption(await liveStore(connections, this.connectionId), {
      configuration: parseEncryptionConfiguration(text),
      prefixes: this.prefixes,
      verify: 'all',
      kmsDecrypt: atRest.kmsDecrypt(this.connectionId),
      includesOlderRevisions: false,
      signal,
    });
    return unreadable;
  }

  stop(): void {
    this.end();
    this.filePoller?.dispose();
  }

  private end(): void {
    this.controller.abort();
    this.poller?.dispose();
    clearTimeout(this.update);
  }

  private async watchFile(): Promise<void> {
    const { path } = this.rollout;
    const version = await fileVersion(path);
    this.controller.signal.throwIfAborted();
    this.filePoller = new Poller({
      work: async round => {
        if ((await fileVersion(path)) !== version && !round.aborted) {
          this.onFileChange();
        }
      },
      pauseAfter: () => fileInterval,
    });
    this.filePoller.start();
  }

  private async follow(
    store: EtcdReader,
    configuration: EncryptionConfiguration,
    registries: readonly string[],
  ): Promise<void> {
    const { signal } = this.controller;
    const keyIds = await currentKeyIds(configuration, this.services.atRest.kmsKeyId(this.connectionId), signal);
    await followKeyUse(store, {
      configuration,
      newKeys: this.file?.newKeys ?? [],
      prefixes: this.prefixes,
      registries,
      keyIds,
      checkSecretName,
      cleanSince: this.cleanSince,
      signal,
      onChange: report => {
        this.report = report;
        if (!this.isCounted && report().state === 'live') {
          this.isCounted = true;
          // The oldest revision is only read from then on.
          this.poller?.restart();
        }
        this.changed();
      },
    });
  }

  /** Reads what the watch does not report. Never throws. */
  private async checkOthers(store: EtcdReader, registries: readonly string[], signal: AbortSignal): Promise<void> {
    try {
      const running = await runningServers(store, registries, signal);
      const { servers = [] } = this.rollout;
      if (running.some(server => !servers.includes(server))) {
        const all = [...new Set([...servers, ...running])].sort().slice(0, maxServers);
        this.rollout = { ...this.rollout, servers: all };
      }
      const { cleanSince } = this.report?.() ?? {};
      const [registry] = registries;
      if (registry !== undefined && cleanSince !== undefined && (this.oldestRevision ?? 0n) < cleanSince) {
        const key = Buffer.from(`${registry}/secrets/`);
        const { revision } = await store.range({ key, countOnly: true }, { signal });
        this.oldestRevision = await oldestRevision(store, key, revision, { signal });
      }
      this.changed();
    } catch (error) {
      // During an outage, the watch reports it.
      if (!signal.aborted && !isOutage(error)) {
        this.services.log.error(`Checking the API servers of ${this.connectionId}`, error);
      }
    }
  }

  /**
   * Remembers which API servers use the new key. After a write without it from an unknown one, all have to prove it
   * again.
   */
  private noteChecks(): void {
    const { earlierWrite, servers = [] } = this.report?.() ?? {};
    const { revision = 0n } = earlierWrite ?? {};
    const before = revision > this.earlierRevision ? [] : (this.rollout.checked ?? []);
    this.earlierRevision = revision;
    const proven = servers.filter(each => each.isNew && each.revision > revision).map(({ server }) => server);
    const refuted = servers.filter(({ isNew }) => !isNew).map(({ server }) => server);
    const checked = [...new Set([...before, ...proven])]
      .filter(server => !refuted.includes(server))
      .slice(0, maxServers);
    if (checked.join() !== (this.rollout.checked ?? []).join()) {
      this.rollout = { ...this.rollout, checked };
    }
  }

  private changed(): void {
    this.update ??= setTimeout(() => {
      this.update = undefined;
      this.noteChecks();
      this.onChange();
    }, updateInterval);
  }
}
