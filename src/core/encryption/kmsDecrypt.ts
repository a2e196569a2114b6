/** What etcdscope asks a KMS plugin in order to decrypt a value. */
import type { KmsProvider } from './encryptionConfiguration';

/** A request to a KMS plugin, with the fields of `DecryptRequest` (k8s.io/kms, apis/v1beta1 and apis/v2). */
export interface KmsDecryptRequest {
  readonly plugin: KmsProvider;
  /** The data key or seed, as encrypted by the plugin. */
  readonly ciphertext: Uint8Array;
  /** Only for v2. */
  readonly keyId?: string;
  readonly annotations?: ReadonlyMap<string, Uint8Array>;
  readonly signal?: AbortSignal;
}

/**
 * Asks the plugin to decrypt a data key or seed. Many objects share one, so an implementation can cache recent results.
 * Throws if the plugin does not respond.
 */
export type KmsDecrypt = (request: KmsDecryptRequest) => Promise<Uint8Array>;

/**
 * Asks a KMS v2 plugin for the ID of its current key (`StatusResponse.key_id`). Throws if the plugin does not respond.
 */
export type KmsKeyId = (plugin: KmsProvider, options?: { readonly signal?: AbortSignal }) => Promise<string>;
