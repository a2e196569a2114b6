import type { Disposable } from '#core/base/disposable';
import type { Event } from '#core/base/emitter';
import type { ConnectionKey } from '#core/connections/connectionConfiguration';
import type { ProviderCheck } from '#core/encryption/keyCandidates';
import type { KmsDecrypt, KmsKeyId } from '#core/encryption/kmsDecrypt';
import type { AtRestNames } from '#core/kubernetes/decodedValue';

/** How a value was encrypted, according to the names in front of it. */
export type Encryption = AtRestNames;

/** Whether an encrypted value could be decrypted, and how it is encrypted. */
export type Protection =
  | (Encryption & {
      readonly kind: 'opened';
      /** True if an authentication tag proved the key and the content. AES-CBC has none. */
      readonly isAuthenticated: boolean;
      /** True if the API server would now encrypt the value with a different key, or store it as plaintext. */
      readonly isStale: boolean;
      /** True if the API server would now store the value as plaintext. */
      readonly writesPlain: boolean;
      /** True if it is known how the API server would encrypt a new value. */
      readonly canSeal: boolean;
    })
  | (Encryption & {
      readonly kind: 'locked';
      /**
       * Why the value cannot be decrypted; absent if the connection has neither a configuration nor a plugin with that
       * name.
       */
      readonly error?: unknown;
    });

export interface OpenedValue {
  /** What the API server would decode: decrypted and unpacked. For a locked value, the value as it is stored. */
  readonly plaintext: Uint8Array;
  /** Set if it is stored as a compressed object, also inside its encryption. */
  readonly isCompressed?: true;
  /** Absent if the value is not encrypted. */
  readonly protection?: Protection;
}

export interface SealedValue {
  /** The bytes to store. */
  readonly value: Uint8Array;
  /** Absent if the value is stored without encryption. */
  readonly encryption?: Encryption;
}

export interface OpenOptions {
  readonly signal?: AbortSignal;
  /**
   * For callers that open many values: the number of plugin calls that remain. Cached answers cost no call. With a
   * budget, the configuration may be up to one second old.
   */
  readonly budget?: { pluginCalls: number };
}

export interface SealOptions {
  readonly signal?: AbortSignal;
  /**
   * How the existing value is encrypted. This proves that the key belongs to an API server, even under a custom prefix.
   */
  readonly replaces?: Encryption;
  /** Encrypts with the key of `replaces`, instead of the one that the API server would use. */
  readonly keepsKey?: boolean;
}

/** Decrypts and encrypts values with the configuration file and the plugins from the settings of their connections. */
export interface AtRestValues extends Disposable {
  /** Fires with the id of a connection whose values may now be decrypted differently. */
  readonly onDidChange: Event<string>;

  /** Decrypts a value. If that fails, `protection` contains the reason. @throws EtcdscopeError `cancelled`. */
  open(target: ConnectionKey, value: Uint8Array, options?: OpenOptions): Promise<OpenedValue>;

  /**
   * Returns what the API server would store under a key. Without a configuration, and for keys that do not belong to an
   * API server, that is the value itself.
   * @throws EtcdscopeError the errors of reading the configuration and of encrypting.
   */
  seal(target: ConnectionKey, plaintext: Uint8Array, options?: SealOptions): Promise<SealedValue>;

  /**
   * Returns undefined without a readable configuration. Unlike `open`, the check accepts only what an API server would
   * try.
   */
  providerCheck?(connectionId: string): Promise<ProviderCheck | undefined>;

  /**
   * Returns a function that decrypts with a connection's plugins. @throws EtcdscopeError `encryption.kmsRequired` if a
   * plugin is not in the settings.
   */
  kmsDecrypt(connectionId: string): KmsDecrypt;

  /**
   * Returns a function that asks a connection's plugins for their current key ids. @throws EtcdscopeError as {@link
   * AtRestValues.kmsDecrypt} does.
   */
  kmsKeyId(connectionId: string): KmsKeyId;
}

export type AtRest = Pick<AtRestValues, 'open' | 'seal' | 'providerCheck'>;
