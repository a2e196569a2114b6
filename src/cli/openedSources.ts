import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import type { Source } from '../capabilities/source';
import { hasCode } from '../core/base/errors';
import type { ConnectionConfiguration } from '../report/connectionConfiguration';
import type { KnownConnection } from '../report/errors/knownConnections';
import { openClusterSource } from '../sources/openCluster';
import {
  flagConnection,
  namesCluster,
  passwordFor,
  type SourceOptions,
  settingsConnection,
  timeoutOf,
  withKnownMarks,
} from './sourceOptions';
import { type Terminal, UsageError } from './terminal';

interface ClusterUse {
  /** Makes the client refuse every write. */
  readonly isReadOnly: boolean;
  /** True for the cluster that the options name. The password in the options is never sent to a different cluster. */
  readonly isMain: boolean;
}

/** The clusters and files that a command has opened. */
export class OpenedSources {
  /** The connections that error messages can name. */
  readonly all: KnownConnection[] = [];
  private readonly closers: (() => unknown)[] = [];

  constructor(
    private readonly options: SourceOptions,
    private readonly terminal: Pick<Terminal, 'askSecret'>,
    private readonly signal: AbortSignal,
  ) {}

  /** Opens what the options name: files, a connection of VS Code, or the cluster that etcdctl would use. */
  async main(isReadOnly: boolean): Promise<Source> {
    const { connection = [], snapshot = [], wal = [] } = this.options;
    const files = [...wal, ...snapshot];
    if (connection.length + Math.min(1, files.length) + Number(namesCluster(this.options)) > 1) {
      throw new UsageError('Give only one source: the options of a cluster, --connection, or --snapshot and --wal.');
    }
    if (files.length > 0) {
      return this.files(files);
    }
    const [name] = connection;
    if (name !== undefined) {
      return this.cluster(await settingsConnection(name, this.options), { isReadOnly, isMain: true });
    }
    const given = await flagConnection(this.options, this.signal);
    return this.cluster(isReadOnly ? given : await withKnownMarks(given, this.options), { isReadOnly, isMain: true });
  }

  /** Opens what an input field of the type `source` names. Several files are one write-ahead log, with snapshots and logs that complete it. */
  async named([name = '', ...others]: readonly string[]): Promise<Source> {
    return others.length > 0 || existsSync(name) || /[\\/]|\.(db|gz|tar|tgz|zip)$/.test(name)
      ? this.files([name, ...others])
      : this.cluster(await settingsConnection(name, this.options), { isReadOnly: true, isMain: false });
  }

  async files(paths: readonly string[]): Promise<Source> {
    const { openFileSource, looksLikeLog } = await import('../sources/openFileSource');
    const { wal = [] } = this.options;
    const areLogs = await Promise.all(paths.map(async path => wal.includes(path) || looksLikeLog(resolve(path))));
    const [logs, databases] = [true, false].map(isLog => paths.filter((_, at) => areLogs[at] === isLog)) as [
      string[],
      string[],
    ];
    if (logs.length === 0 && databases.length > 1) {
      throw new UsageError('Give one snapshot. Several can only complete a write-ahead log.');
    }
    const name = logs.shift() ?? databases.shift() ?? '';
    const opened = await openFileSource(resolve(name), {
      signal: this.signal,
      logs: logs.map(path => resolve(path)),
      databases: databases.map(path => resolve(path)),
    });
    this.closers.push(() => opened.close());
    return { ...opened, configuration: this.known({ ...opened.configuration, id: `file-${this.all.length}`, name }) };
  }

  async cluster(given: ConnectionConfiguration, { isReadOnly, isMain }: ClusterUse): Promise<Source> {
    const configuration = this.known(given);
    const { name, kubectl } = configuration;
    const username = kubectl?.passwordFrom === undefined ? configuration.username : undefined;
    const password =
      username &&
      ((isMain ? passwordFor(configuration, this.options) : undefined) ??
        (await this.terminal.askSecret(`Password of ${username} on ${name}:`)));
    if (username && password === undefined) {
      const advice = isMain ? 'Set ETCDCTL_PASSWORD.' : 'ETCDCTL_PASSWORD applies only to a single --connection.';
      throw new UsageError(`'${name}' requires the password of ${username}. ${advice}`);
    }
    const open = (passphrase: string | undefined) =>
      openClusterSource(
        isReadOnly ? { ...configuration, readOnly: true } : configuration,
        { password, passphrase },
        { signal: this.signal, callTimeoutSeconds: timeoutOf(this.options) },
      );
    const opened = await open(process.env.ETCDSCOPE_KEY_PASSPHRASE).catch(async (error: unknown) => {
      const passphrase =
        hasCode(error, 'tls.badPassphrase') && (await this.terminal.askSecret('Passphrase of the key:'));
      if (!passphrase) {
        throw error;
      }
      return open(passphrase);
    });
    this.closers.push(() => opened.close());
    return { ...opened, configuration };
  }

  /** Closes all sources, and deletes the files that were unpacked for them. */
  async close(): Promise<void> {
    await Promise.all(this.closers.splice(0).map(close => close()));
  }

  private known(given: ConnectionConfiguration): ConnectionConfiguration {
    const { encryptionConfiguration: file } = this.options;
    const configuration = file === undefined ? given : { ...given, encryptionConfigurationFile: resolve(file) };
    this.all.push({ configuration });
    return configuration;
  }
}
