import { getOrCreate } from '#core/base/collections';
import type { Disposable } from '#core/base/disposable';
import { EtcdscopeError } from '#core/base/errors';
import { fullPath } from '#core/base/regularFile';
import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import type { KmsEncrypt } from '#core/encryption/encryptAtRest';
import type { EncryptionConfiguration, KmsProvider } from '#core/encryption/encryptionConfiguration';
import type { KmsDecrypt, KmsKeyId } from '#core/encryption/kmsDecrypt';
import type { KmsPlugin } from '#core/etcd/kmsPlugin';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import type { OpenOptions } from './atRestValues';
import { configurationVersion, openKeyFile, readKeyFile } from './readConfiguration';

interface KeptConfiguration {
  readonly configuration: EncryptionConfiguration;
  readonly version: string;
  /** When the file was last found to have this version. */
  checkedAt: number;
  timer: NodeJS.Timeout;
}

/** Milliseconds without use after which the keys of a file are removed from memory. */
const timeKept = 60_000;
/** Milliseconds during which the file is not checked again for callers that open many values. */
const timeUnchecked = 1000;
/** Maximum duration of a plugin call in milliseconds, whatever the configuration says. */
const maxTimeout = 30_000;

/** The keys of one connection, which are in memory only while they are in use, and its plugins. */
export class ConnectionVault implements Disposable {
  private readonly plugins = new Map<string, Promise<KmsPlugin>>();
  private kept: KeptConfiguration | undefined;
  private watcher: Disposable | undefined;
  private isDisposed = false;

  /**
   * @param watch reports changes of a file, given by its full path, until the returned object is disposed.
   * @param now returns milliseconds of a monotonic clock.
   * @param findReader returns the keyspace in which a token finds its configuration.
   */
  constructor(
    private readonly connection: ConnectionConfiguration,
    private readonly watch: (path: string) => Disposable,
    private readonly now: () => number = () => performance.now(),
    private readonly findReader?: () => KeyspaceReader | undefined,
  ) {}

  /** False if there are only plugins: they can decrypt values, but nothing defines how to encrypt them. */
  get hasFile(): boolean {
    return this.connection.encryptionConfigurationFile !== undefined;
  }

  /** Returns true if a connection still has the same file and plugins. */
  isOf(connection: ConnectionConfiguration): boolean {
    const named = ({ encryptionConfigurationFile = '', kmsPlugins = {} }: ConnectionConfiguration) =>
      JSON.stringify([encryptionConfigurationFile, kmsPlugins]);
    return named(connection) === named(this.connection);
  }

  /**
   * Returns the current configuration in the file. Without a file, returns only the plugins, or undefined if there are
   * none.
   * @param isForMany allows a configuration that is up to one second old, so that the file is not checked for each of
   *   many values.
   * @throws EtcdscopeError `file.unreadable`; ConfigurationError.
   */
  async configuration(isForMany = false): Promise<EncryptionConfiguration | undefined> {
    const { encryptionConfigurationFile: file, kmsPlugins = {} } = this.connection;
    if (file === undefined) {
      const providers = Object.keys(kmsPlugins).map(pluginAlone);
      return providers.length === 0 ? undefined : { entries: [{ resources: ['*.*'], providers }] };
    }
    this.watcher ??= this.isDisposed ? undefined : this.watch(fullPath(file));
    if (isForMany && this.kept && this.now() - this.kept.checkedAt < timeUnchecked) {
      this.kept.timer.refresh();
      return this.kept.configuration;
    }
    const version = await configurationVersion(file);
    const { kept } = this;
    if (kept?.version === version) {
      kept.checkedAt = this.now();
      kept.timer.refresh();
      return kept.configuration;
    }
    this.forgetKeys();
    const keyFile = await readKeyFile(file);
    const configuration = await openKeyFile(keyFile, this.findReader?.());
    if (!this.isDisposed) {
      const timer = setTimeout(() => this.forgetKeys(), timeKept).unref();
      // k3s rotates its keys without changing the token.
      this.kept = { configuration, version: keyFile.kind === 'token' ? '' : version, checkedAt: this.now(), timer };
    }
    return configuration;
  }

  /** Ensures that the file is checked before the next value is opened. */
  lookAgain(): void {
    if (this.kept) {
      this.kept.checkedAt = Number.NEGATIVE_INFINITY;
    }
  }

  /** Returns a function that calls the plugins from the settings. */
  kmsDecrypt(budget?: OpenOptions['budget']): KmsDecrypt {
    return async ({ plugin, ciphertext, keyId = '', annotations = new Map(), signal }) => {
      const socket = await this.plugin(plugin);
      const request = { ciphertext, keyId, annotations };
      if (budget && !socket.knows(request)) {
        if (budget.pluginCalls <= 0) {
          throw notCalled(plugin);
        }
        budget.pluginCalls--;
      }
      return socket.decrypt(request, { signal });
    };
  }

  readonly kmsEncrypt: KmsEncrypt = async (provider, seed, options) =>
    (await this.plugin(provider)).encrypt(seed, options);

  readonly kmsKeyId: KmsKeyId = async (provider, options) =>
    (await (await this.plugin(provider)).status(options)).keyId;

  dispose(): void {
    this.isDisposed = true;
    this.forgetKeys();
    this.watcher?.dispose();
    for (const plugin of this.plugins.values()) {
      plugin.then(
        open => open.close(),
        () => undefined,
      );
    }
    this.plugins.clear();
  }

  private plugin(provider: KmsProvider): Promise<KmsPlugin> {
    const { name, version, timeoutMilliseconds } = provider;
    const socket = this.connection.kmsPlugins?.[name];
    if (socket === undefined || version === 'v1' || this.isDisposed) {
      throw notCalled(provider);
    }
    return getOrCreate(this.plugins, name, () =>
      import('#core/etcd/kmsPlugin').then(({ openKmsPlugin }) =>
        openKmsPlugin({
          name,
          socket: fullPath(socket.replace(/^unix:\/\//, '')),
          timeoutMilliseconds: Math.min(maxTimeout, timeoutMilliseconds),
        }),
      ),
    );
  }

  private forgetKeys(): void {
    clearTimeout(this.kept?.timer);
    this.kept = undefined;
  }
}

/**
 * Returns a plugin as an EncryptionConfiguration would define it (k8s.io/apiserver, apis/apiserver/v1/defaults.go has a
 * timeout of 3 s per call).
 */
function pluginAlone(name: string): KmsProvider {
  return { kind: 'kms', version: 'v2', name, endpoint: '', timeoutMilliseconds: 3000 };
}

function notCalled({ name: keyName, version, endpoint }: KmsProvider): EtcdscopeError {
  return new EtcdscopeError('encryption.kmsRequired', {
    provider: 'kms',
    version,
    keyName,
    ...(endpoint !== '' && { socket: endpoint }),
  });
}
