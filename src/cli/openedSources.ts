import { existsSync } from 'node:fs';
import { access } from 'node:fs/promises';
import { resolve } from 'node:path';
import type { SnapshotFile } from '#capabilities/capability';
import { refuseIfReadOnly, withProtection } from '#capabilities/protection';
import type { Source } from '#capabilities/source';
import { getOrCreate } from '#core/base/collections';
import { EtcdscopeError, hasCode, throwUnless } from '#core/base/errors';
import { isRemoteOrPipe, stdinPath } from '#core/base/remotePath';
import { stateFolder } from '#core/base/stateRecords';
import { type ConnectionConfiguration, withoutPasswordSecret } from '#core/connections/connectionConfiguration';
import type { DumpOptions } from '#core/inspection/keyDump';
import type { KnownConnection } from '#report/errors/knownConnections';
import { describeDoubt, describeUncompared, describeUnknownId } from '#report/protectionTexts';
import { defaultEndpoint } from '#sources/etcdctl/givenCluster';
import { readUser } from '#sources/etcdctl/givenSettings';
import type { TemporaryFolder } from '#sources/files/temporaryFolder';
import { openClusterSource } from '#sources/openCluster';
import type { DigestTiming } from '#sources/openFileSource';
import { rememberClusterId } from '#sources/protection/clusterIds';
import { decideProtection } from '#sources/protection/decideProtection';
import { membershipOf } from '#sources/protection/matchCluster';
import type { PodApprover } from '#sources/tunnels/certificatePod';
import type { RemoteCredentials, RemoteTools } from '#sources/tunnels/openRemote';
import type { SudoPasswords } from '#sources/tunnels/sudoPasswords';
import { hasLoginFor, passwordFor, readGiven, readTimeouts } from './etcdctlOptions';
import { guardBySpelling, type PasswordGuard } from './passwordGuard';
import {
  flagConnection,
  namesCluster,
  readEntries,
  type SourceOptions,
  settingsConnection,
  usesDefaultEndpoint,
} from './sourceOptions';
import { type Terminal, UsageError } from './terminal';

interface ClusterUse {
  /** With `read`, the client refuses every write. Only `change` gives the connection the marks of others. */
  readonly purpose: 'read' | 'plan' | 'change';
  /** True for the cluster that the options name. The password in the options is never sent to a different cluster. */
  readonly isMain: boolean;
  /** True for a connection of the settings. The ID of its cluster is remembered. */
  readonly isSaved?: boolean;
}

/** How the person who runs a command is informed and asked. Agents and completion have none of this. */
interface Person {
  /** Called before the settings of etcdctl are used. */
  readonly reviewSettings?: () => void;
  readonly warn?: (sentence: string) => void;
  readonly podApprover?: PodApprover;
  /** By default, that of a script. */
  readonly guardPassword?: PasswordGuard;
  readonly sudo?: SudoPasswords;
}

/** A source that can be closed before the command ends. */
export type OpenedSource = Source & { close(): Promise<void> };

/** For `named`: the cluster of `--ssh`, `--endpoints` or `--kube-context`. No argument can have this name. */
export const clusterOfOptions = '\0';

/** The clusters and files that a command has opened. */
export class OpenedSources {
  /** The connections that error messages can name. */
  all: readonly KnownConnection[] = [];
  /** Set if the command also reads text files of keys. */
  dumps: DumpOptions | undefined;
  private readonly closers = new Set<() => Promise<void>>();
  private readonly copies = new Map<string, Promise<TemporaryFolder>>();
  private count = 0;

  constructor(
    private readonly options: SourceOptions,
    private readonly terminal: Pick<Terminal, 'askSecret'>,
    private readonly signal: AbortSignal,
    private readonly person: Person = {},
  ) {}

  /**
   * Opens what the options name: files, a connection of VS Code, the cluster that etcdctl would use, or else the member
   * of this machine.
   */
  async main(isReadOnly: boolean, digest?: DigestTiming): Promise<Source> {
    const { connection = [], snapshot = [], wal = [] } = this.options;
    const files = [...wal, ...snapshot];
    if (connection.length + Math.min(1, files.length) + Number(namesCluster(this.options)) > 1) {
      throw new UsageError('Give only one source: the options of a cluster, --connection, or --snapshot and --wal.');
    }
    if (files.length > 0) {
      return this.files(files, digest);
    }
    this.person.reviewSettings?.();
    const [name] = connection;
    const use: ClusterUse = { purpose: isReadOnly ? 'read' : 'change', isMain: true };
    if (name !== undefined) {
      return this.cluster(await settingsConnection(name, this.options), { ...use, isSaved: true });
    }
    return usesDefaultEndpoint(this.options)
      ? this.defaultCluster(use)
      : this.cluster(await flagConnection(this.options, this.signal), use);
  }

  /** Opens the default endpoint of etcdctl, or else the member of this machine. */
  private async defaultCluster(use: ClusterUse): Promise<Source> {
    const { username } = readUser(readGiven(this.options));
    // The files come first: etcd logs every connection without its certificates, and a diagnosis reads that log.
    const { findLocalConnection } = await import('#sources/diagnostics/index');
    // A container without a shell cannot be probed, but it can dial.
    const found = await findLocalConnection(this.signal).catch(error => void throwUnless(error, 'file.unreadable'));
    const local = found &&
      mayUseInstead(found, username, use.purpose === 'read') && { id: 'cluster', username, ...found };
    if (local && local.endpoints[0] === `https://${defaultEndpoint}`) {
      try {
        return await this.cluster(local, use);
      } catch (error) {
        // The member is stopped, and a different etcd has its port.
        throwUnless(error, 'connection.tlsToPlaintext');
      }
    }
    const given = await flagConnection(this.options, this.signal);
    try {
      return await this.cluster(given, use);
    } catch (error) {
      const isMissed = hasCode(error, 'connection.refused', 'tls.unknownAuthority', 'tls.wrongHost');
      if (!local || !isMissed) {
        throw error;
      }
      return this.cluster(local, use);
    }
  }

  /**
   * Opens what an input field of the type `source` names. Several files are one write-ahead log, with snapshots and
   * logs that complete it.
   */
  async named([name = '', ...others]: readonly string[]): Promise<Source> {
    if (name === clusterOfOptions || /^https?:\/\//.test(name)) {
      const options = name === clusterOfOptions ? this.options : { ...this.options, endpoints: name, discoverySrv: '' };
      this.person.reviewSettings?.();
      return this.cluster(await flagConnection(options, this.signal), {
        purpose: 'read',
        isMain: name === clusterOfOptions,
      });
    }
    return others.length > 0 ||
      name === stdinPath ||
      existsSync(name) ||
      /[\\/]|\.(db|gz|tar|tgz|zip|jsonl?|ya?ml)$/.test(name)
      ? this.files([name, ...others])
      : this.cluster(await settingsConnection(name, this.options), { purpose: 'read', isMain: false, isSaved: true });
  }

  async files(paths: readonly string[], digest?: DigestTiming): Promise<OpenedSource> {
    const { openFileSource, looksLikeDump, looksLikeLog, openDump, withPath } = await import('#sources/openFileSource');
    const { wal = [] } = this.options;
    const areLogs = await Promise.all(paths.map(async path => wal.includes(path) || looksLikeLog(resolve(path))));
    const logs = paths.filter((_, at) => areLogs[at]);
    const databases = paths.filter((_, at) => !areLogs[at]);
    if (logs.length === 0 && databases.length > 1) {
      throw new UsageError('Give one snapshot. Several can only complete a write-ahead log.');
    }
    for (const path of [...logs.slice(1), ...(logs.length > 0 ? databases : [])]) {
      // VS Code continues without a file that is gone. Here, its name has a typo.
      await access(await this.localPath(path)).catch((error: NodeJS.ErrnoException) => {
        throw new EtcdscopeError('file.unreadable', { path, reason: error.code });
      });
    }
    const name = logs.shift() ?? databases.shift() ?? '';
    const local = await this.localPath(name);
    const opening =
      this.dumps && paths.length === 1 && (await looksLikeDump(local))
        ? openDump(local, this.dumps)
        : openFileSource(local, {
            signal: this.signal,
            digest,
            logs: await Promise.all(logs.map(path => this.localPath(path))),
            databases: await Promise.all(databases.map(path => this.localPath(path))),
          });
    const opened = await opening.catch(error =>
      Promise.reject(isRemoteOrPipe(name) ? withPath(error, name === stdinPath ? 'stdin' : name) : error),
    );
    return this.own({
      ...opened,
      configuration: this.register({ ...opened.configuration, id: `file-${++this.count}`, name }),
    });
  }

  /**
   * Returns the one file of a command without reading its keys; undefined if it is no plain database, or if there are
   * other sources.
   */
  async plainSnapshot(files: readonly string[]): Promise<SnapshotFile | undefined> {
    const { connection = [], snapshot = [], wal = [] } = this.options;
    const [name, ...others] = [...files, ...snapshot];
    if (
      name === undefined ||
      isRemoteOrPipe(name) ||
      others.length + connection.length + wal.length > 0 ||
      namesCluster(this.options)
    ) {
      return undefined;
    }
    const { describePlainSnapshot } = await import('#sources/openFileSource');
    const file = await describePlainSnapshot(resolve(name));
    return (
      file && { ...file, configuration: this.register({ ...file.configuration, id: `file-${++this.count}`, name }) }
    );
  }

  /** Returns the absolute path of a file. A pipe, or a file of a host, is copied once. */
  async localPath(location: string): Promise<string> {
    if (!isRemoteOrPipe(location)) {
      return resolve(location);
    }
    if (location === stdinPath && process.stdin.isTTY) {
      throw new UsageError('- reads a backup from a pipe, but the input is a terminal.');
    }
    const { fetchFile } = await import('#sources/backups/index');
    return (
      await getOrCreate(this.copies, location, () => fetchFile(location, { sudo: this.person.sudo }, this.signal))
    ).path;
  }

  async cluster(named: ConnectionConfiguration, { purpose, isMain, isSaved }: ClusterUse): Promise<OpenedSource> {
    const { tlsServerName: serverName } = this.options;
    // A user who gives the password may have no right to read the Secret.
    const chosen = isMain && hasLoginFor(named, this.options) ? withoutPasswordSecret(named) : named;
    const given = {
      ...chosen,
      ...(isMain && serverName && { tls: { ...chosen.tls, serverName } }),
      ...(isMain && this.options.isProduction && { production: true }),
    };
    const { name, kubectl } = given;
    const username = kubectl?.passwordFrom === undefined ? given.username : undefined;
    if (given.username !== undefined) {
      await (this.person.guardPassword ?? guardBySpelling)(given, given.username);
    }
    const password =
      username &&
      ((isMain ? passwordFor(given, this.options) : undefined) ??
        (await this.terminal.askSecret(`Password of ${username} on ${name}:`)));
    if (username && password === undefined) {
      const advice = isMain ? 'Set ETCDCTL_PASSWORD.' : 'ETCDCTL_PASSWORD applies only to a single --connection.';
      throw new UsageError(`'${name}' requires the password of ${username}. ${advice}`);
    }
    let passphrase = process.env.ETCDSCOPE_KEY_PASSPHRASE;
    const programs = { keeper: keepInMemory(), podApprover: this.person.podApprover, sudo: this.person.sudo };
    const open = async (wanted: ConnectionConfiguration) => {
      const configuration = this.register(wanted);
      const opened = await openClusterSource(
        configuration,
        { password, passphrase },
        { signal: this.signal, ...readTimeouts(this.options), isReadOnly: purpose === 'read', programs },
      );
      return this.own({ ...opened, configuration });
    };
    const entries = purpose === 'change' ? await readEntries(this.options) : [];
    const first = await open(given).catch(async (error: unknown) => {
      passphrase = hasCode(error, 'tls.badPassphrase')
        ? await this.terminal.askSecret('Passphrase of the key:')
        : undefined;
      if (!passphrase) {
        throw error;
      }
      return open(given);
    });
    if (isSaved && !(await rememberClusterId(given, first.store)) && (given.readOnly || given.production)) {
      this.person.warn?.(
        `The cluster ID of '${name}' could not be saved in ${stateFolder()}, so other commands can miss its marks at a different address. Set XDG_STATE_HOME to a folder that you can write to.`,
      );
    }
    const protection = await decideProtection(given, entries, membershipOf(first.store, this.signal));
    // It gets the name of the connection that protects it, which is the one to type.
    const marked = { ...withProtection(given, protection), name: protection.marks?.protectedBy ?? name };
    if (protection.uncompared.length > 0) {
      this.person.warn?.(describeUncompared(protection.uncompared));
    }
    if (protection.withoutId) {
      this.person.warn?.(describeUnknownId(protection.withoutId));
    }
    if (protection.doubt) {
      refuseIfReadOnly(marked);
      this.person.warn?.(describeDoubt(protection.doubt));
    }
    if (!protection.marks?.readOnly) {
      return { ...first, configuration: this.register(marked) };
    }
    // The client itself refuses writes only if it is opened as read-only.
    await first.close();
    return open(marked);
  }

  /** Closes all sources, and deletes the files that were unpacked for them. */
  async close(): Promise<void> {
    try {
      await Promise.all([...this.closers].map(close => close()));
    } finally {
      await Promise.allSettled([...this.copies.values()].map(async copy => (await copy).remove()));
    }
  }

  private own<Kind extends Source>(source: Kind & { close(): unknown }): Kind & { close(): Promise<void> } {
    const close = async () => {
      if (this.closers.delete(close)) {
        await source.close();
      }
    };
    this.closers.add(close);
    return { ...source, close };
  }

  /** Adds the global options to a connection, and remembers it for the texts of errors. */
  private register(given: ConnectionConfiguration): ConnectionConfiguration {
    const { encryptionConfiguration: file, metricsEndpoints } = this.options;
    const configuration =
      (file ?? metricsEndpoints) === undefined
        ? given
        : {
            ...given,
            ...(file !== undefined && { encryptionConfigurationFile: resolve(file) }),
            ...(metricsEndpoints !== undefined && { metricsEndpoints: metricsEndpoints.split(',') }),
          };
    // A connection that is opened again replaces its entry.
    this.all = [...this.all.filter(each => each.configuration.id !== given.id), { configuration }];
    return configuration;
  }
}

/** Returns a keeper that asks nothing. With it, a cluster that is opened twice has its credentials read only once. */
function keepInMemory(): NonNullable<RemoteTools['keeper']> {
  let kept: RemoteCredentials | undefined;
  return {
    stored: async () => kept,
    store: async credentials => {
      kept = credentials;
    },
    mayRead: async () => true,
    askForCopies: async () => false,
  };
}

/**
 * A password goes only to a member that its CA vouches for, and a change to no other address than the one that the user
 * expects.
 */
function mayUseInstead(
  { endpoints: [endpoint = ''], tls }: Pick<ConnectionConfiguration, 'endpoints' | 'tls'>,
  username: string | undefined,
  isReadOnly: boolean,
): boolean {
  return (!username || tls?.caFile !== undefined) && (isReadOnly || endpoint.endsWith(`//${defaultEndpoint}`));
}
