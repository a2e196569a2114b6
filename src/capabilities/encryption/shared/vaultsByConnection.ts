import { getOrCreate } from '#core/base/collections';
import { type Disposable, DisposableStore } from '#core/base/disposable';
import type { Event } from '#core/base/emitter';
import { EtcdscopeError, hasCode, throwIfUnexpected } from '#core/base/errors';
import type { ConnectionConfiguration, ConnectionKey } from '#core/connections/connectionConfiguration';
import { withFirstKey } from '#core/encryption/createEncryptionConfiguration';
import { decryptAtRest } from '#core/encryption/decryptAtRest';
import { sealAtRest } from '#core/encryption/encryptAtRest';
import {
  type EncryptionConfiguration,
  type GroupResource,
  providerHasKey,
  providersOf,
} from '#core/encryption/encryptionConfiguration';
import { candidatesFor, keysOfResource, type ProviderCheck } from '#core/encryption/keyCandidates';
import type { KmsDecrypt, KmsKeyId } from '#core/encryption/kmsDecrypt';
import { parseAtRest } from '#core/encryption/parseAtRest';
import { describeStoredKey } from '#core/kubernetes/registryObjects';
import { describeRegistryKey, type EtcdPrefixes, type RegistryKey } from '#core/kubernetes/registryPath';
import { isEncryptedAtRest } from '#core/values/atRestLabel';
import { decompressObject, isCompressedObject } from '#core/values/compressedStorage';
import type { KnownConnection } from '#report/errors/knownConnections';
import type { Source } from '../../source';
import type { AtRestValues, Encryption, OpenedValue, OpenOptions, SealedValue, SealOptions } from './atRestValues';
import { ConnectionVault } from './connectionVault';

export interface VaultServices {
  readonly connections: {
    find(id: string): (Omit<KnownConnection, 'source'> & { readonly source?: Partial<Source> }) | undefined;
    readonly onDidChangeState: Event<KnownConnection>;
    readonly onDidChangeList: Event<void>;
  };
  readonly log: { info(message: string): void };
  /** Reports the creation, change and removal of a file, until the returned object is disposed. */
  watchFile(path: string, changed: () => void): Disposable;
}

/**
 * The vaults of all connections that have had encrypted values. Keys and cached answers are removed when the connection
 * closes.
 */
export class ConnectionVaults implements Omit<AtRestValues, 'onDidChange'>, Disposable {
  private readonly disposables = new DisposableStore();
  private readonly vaults = new Map<string, ConnectionVault>();

  /**
   * @param changed called for connections whose file has changed, or whose settings name a different file or plugin.
   */
  constructor(
    private readonly services: VaultServices,
    private readonly changed: (connectionId: string) => void,
  ) {
    const { connections } = services;
    this.disposables.addAll(
      connections.onDidChangeState(({ configuration: { id }, source }) => {
        if (!source) {
          this.drop(id);
        }
      }),
      connections.onDidChangeList(() => {
        for (const [id, vault] of [...this.vaults]) {
          const configuration = connections.find(id)?.configuration;
          if (!configuration || !vault.isOf(configuration)) {
            this.drop(id);
            if (configuration) {
              this.changed(id);
            }
          }
        }
      }),
    );
  }

  async open(
    { connectionId, key }: ConnectionKey,
    value: Uint8Array,
    { signal, budget }: OpenOptions = {},
  ): Promise<OpenedValue> {
    if (!isEncryptedAtRest(value)) {
      return isCompressedObject(value)
        ? { plaintext: decompressObject(value), isCompressed: true }
        : { plaintext: value };
    }
    const { provider = '', version = '', keyName = '' } = parseAtRest(value) ?? {};
    const encryption = { provider, version, keyName };
    const vault = this.vaultOf(connectionId);
    const etcdPrefixes = this.services.connections.find(connectionId)?.etcdPrefixes;
    try {
      const found = await vault?.configuration(budget !== undefined);
      if (!vault || !found) {
        return { plaintext: value, protection: { kind: 'locked', ...encryption } };
      }
      const resource = resourceOf(key, etcdPrefixes) ?? storedResourceOf(key, etcdPrefixes);
      const opened = await decryptAtRest(key, value, found, { kmsDecrypt: vault.kmsDecrypt(budget), resource, signal });
      const { plaintext, isCompressed, authenticated, looksStored, isStale, writesPlain } = opened;
      const used = { provider: opened.provider, version: opened.version, keyName: opened.keyName };
      if (!authenticated && !looksStored) {
        // With AES-CBC, a wrong key occasionally appears to be correct, but the result is not an object.
        throw new EtcdscopeError('encryption.decryptionFailed', { ...used, reason: 'noObject' });
      }
      const canSeal = vault.hasFile && resourceToSeal(key, found, used, etcdPrefixes) !== undefined;
      return {
        plaintext,
        ...(isCompressed && { isCompressed }),
        protection: { kind: 'opened', ...used, isAuthenticated: authenticated, isStale, writesPlain, canSeal },
      };
    } catch (error) {
      if (hasCode(error, 'cancelled')) {
        throw error;
      }
      const isUnconfigured = hasCode(error, 'encryption.keyMissing') && vault?.hasFile === false;
      return { plaintext: value, protection: { kind: 'locked', ...encryption, ...(!isUnconfigured && { error }) } };
    }
  }

  async seal(
    { connectionId, key }: ConnectionKey,
    plaintext: Uint8Array,
    { signal, replaces, keepsKey = false }: SealOptions = {},
  ): Promise<SealedValue> {
    const etcdPrefixes = this.services.connections.find(connectionId)?.etcdPrefixes;
    const isOfObject = replaces !== undefined || resourceOf(key, etcdPrefixes) !== undefined;
    const vault = this.vaultOf(connectionId);
    const found = isOfObject ? await vault?.configuration() : undefined;
    const resource = found && resourceToSeal(key, found, replaces, etcdPrefixes);
    if (!resource || !vault?.hasFile) {
      return { value: plaintext };
    }
    const configuration = keepsKey && replaces ? withFirstKey(found, replaces) : found;
    const sealed = await sealAtRest(key, plaintext, configuration, { resource, kmsEncrypt: vault.kmsEncrypt, signal });
    const { value, provider, version, keyName } = sealed;
    return provider === 'identity' ? { value } : { value, encryption: { provider, version, keyName } };
  }

  async providerCheck(connectionId: string): Promise<ProviderCheck | undefined> {
    const vault = this.vaultOf(connectionId);
    // `open` reports why a file cannot be read.
    const found = vault?.hasFile && (await vault.configuration().catch(error => throwIfUnexpected(error)));
    if (!found) {
      return undefined;
    }
    const etcdPrefixes = this.services.connections.find(connectionId)?.etcdPrefixes;
    return (key, value) => {
      const resource = resourceOf(key, etcdPrefixes);
      if (!resource) {
        return true;
      }
      const { candidates, hasIdentity } = keysOfResource(found, resource);
      return isEncryptedAtRest(value) ? candidatesFor(candidates, value).length > 0 : hasIdentity;
    };
  }

  kmsDecrypt(connectionId: string): KmsDecrypt {
    return async request => this.knownVault(connectionId).kmsDecrypt()(request);
  }

  kmsKeyId(connectionId: string): KmsKeyId {
    return async (plugin, options) => this.knownVault(connectionId).kmsKeyId(plugin, options);
  }

  dispose(): void {
    this.disposables.dispose();
    for (const id of [...this.vaults.keys()]) {
      this.drop(id);
    }
  }

  private knownVault(connectionId: string): ConnectionVault {
    const vault = this.vaultOf(connectionId);
    if (!vault) {
      throw new EtcdscopeError('configuration.invalid', { reason: 'unknownConnection', connectionId });
    }
    return vault;
  }

  private vaultOf(connectionId: string): ConnectionVault | undefined {
    const configuration = this.services.connections.find(connectionId)?.configuration;
    if (!configuration) {
      return this.vaults.get(connectionId);
    }
    const watch = (path: string) => this.services.watchFile(path, () => this.fileChanged(configuration));
    const findReader = () => this.services.connections.find(connectionId)?.source?.wholeReader;
    return getOrCreate(
      this.vaults,
      connectionId,
      () => new ConnectionVault(configuration, watch, undefined, findReader),
    );
  }

  private fileChanged({ id }: ConnectionConfiguration): void {
    this.vaults.get(id)?.lookAgain();
    this.services.log.info(`The EncryptionConfiguration of ${id} has changed`);
    this.changed(id);
  }

  private drop(id: string): void {
    this.vaults.get(id)?.dispose();
    this.vaults.delete(id);
  }
}

/** Returns the resource that the API server stores under a key; undefined if the key does not belong to an object. */
function resourceOf(key: Uint8Array, etcdPrefixes: EtcdPrefixes): GroupResource | undefined {
  return groupResourceOf(describeRegistryKey(key, etcdPrefixes));
}

/** Like {@link resourceOf}, for keys that an API server is known to have written, under any prefix. */
function storedResourceOf(key: Uint8Array, etcdPrefixes: EtcdPrefixes): GroupResource | undefined {
  return groupResourceOf(describeStoredKey(key, etcdPrefixes));
}

function groupResourceOf(described: RegistryKey | undefined): GroupResource | undefined {
  return described?.name === undefined ? undefined : { resource: described.resource, group: described.group ?? '' };
}

/**
 * Returns the resource that determines how the API server would encrypt a value. Under a custom prefix, the key alone
 * proves nothing: the configuration must contain, for the same resource, the provider and key that the stored value is
 * encrypted with.
 */
function resourceToSeal(
  key: Uint8Array,
  configuration: EncryptionConfiguration,
  replaces: Encryption | undefined,
  etcdPrefixes: EtcdPrefixes,
): GroupResource | undefined {
  const own = resourceOf(key, etcdPrefixes);
  const stored = own || !replaces ? undefined : storedResourceOf(key, etcdPrefixes);
  if (!stored || !replaces) {
    return own;
  }
  const { providers = [] } = providersOf(configuration, stored) ?? {};
  const isRead = providers.some(
    provider => provider.kind === replaces.provider && providerHasKey(provider, replaces.keyName),
  );
  return isRead ? stored : undefined;
}
