import { bytesFromText, latin1FromBytes } from '../../../base/bytes';
import { hasCode } from '../../../base/errors';
import type { KeyValue } from '../../../base/keyValue';
import { hasPrefixAt } from '../../../values/atRestLabel';
import type { EncryptionConfiguration, ResourceKey } from '../../encryptionConfiguration';
import { candidatesFor, type KmsCandidate, keysOfResource } from '../../keyCandidates';
import type { KmsDecrypt } from '../../kmsDecrypt';
import type { OpenResult } from '../envelope/ciphers';
import { readEncryptedObject } from '../envelope/encryptedObject';
import { openKms } from '../envelope/openKms';
import type { Verification } from './classTally';

export interface PluginSampleOptions {
  readonly configuration: EncryptionConfiguration;
  readonly kmsDecrypt: KmsDecrypt;
  readonly verify: Verification;
  readonly describeKey: (key: Uint8Array) => ResourceKey | undefined;
}

/** The number of values to decrypt per resource, plugin and key ID. */
const sampleSize = 32;
/** The maximum number of such combinations. Key IDs come from the cluster and are untrusted. */
const maxClasses = 10_000;
/** The number of failed calls after which a plugin is not called again. Each can last until its deadline. */
const maxFailures = 3;

/**
 * The reasons of `encryption.kmsFailed` that are a response of the plugin. All others mean that the plugin could not be
 * reached.
 */
const refusalReasons: ReadonlySet<unknown> = new Set(['answer', 'badKeyLength']);
/** The number of refusals after which a plugin is not called again. */
const maxRefusals = 20;
/**
 * The number of refusals of one data key after which all values that need it count as refused. A single refusal can be
 * due to a rate limit.
 */
const refusalsForAll = 3;

/** A value to decrypt, the plugin for it, and its data key. */
interface Sampled {
  readonly keyValue: KeyValue;
  readonly candidate: KmsCandidate;
  /** Identical for all values that need the same data key. */
  readonly source: string;
}

const kmsPrefix = bytesFromText('k8s:enc:kms:');

/**
 * Decrypts a limited number of values through KMS plugins to verify their keys. An unreachable plugin proves nothing. A
 * refusal proves that the API server cannot read the value either.
 */
export class PluginSample {
  private readonly opened = new Map<string, number>();
  /** The number of refusals by data key. */
  private readonly refusals = new Map<string, number>();
  /** The numbers of failed calls and of refusals by plugin. */
  private readonly failures = new Map<string, number>();
  private readonly refusalsOf = new Map<string, number>();

  constructor(private readonly options: PluginSampleOptions) {}

  /**
   * Returns the results for those values of a page that were tried.
   * @throws EtcdscopeError `cancelled`.
   */
  async open(page: readonly KeyValue[], signal?: AbortSignal): Promise<ReadonlyMap<KeyValue, OpenResult>> {
    const results = new Map<KeyValue, OpenResult>();
    for (const keyValue of page) {
      const sampled = hasPrefixAt(keyValue.value, 0, keyValue.value.length, kmsPrefix)
        ? this.sampleOf(keyValue)
        : undefined;
      const result = sampled && (await this.tryOpen(sampled, signal));
      if (result) {
        results.set(keyValue, result);
      }
    }
    return results;
  }

  /** Returns undefined for values that are not part of the sample. */
  private sampleOf(keyValue: KeyValue): Sampled | undefined {
    const { key, value } = keyValue;
    const { configuration, describeKey, verify } = this.options;
    const resource = describeKey(key);
    const { candidates } = keysOfResource(configuration, resource);
    const [candidate] = candidatesFor(candidates, value).filter(({ kind }) => kind === 'kms') as KmsCandidate[];
    if (!candidate) {
      return undefined;
    }
    const { keyId, source } = dataKeyOf(candidate, value);
    const id = `${candidate.name} ${resource?.resource}.${resource?.group} ${keyId}`;
    const count = this.opened.get(id) ?? 0;
    if (count > 0 || this.opened.size < maxClasses) {
      this.opened.set(id, count + 1);
    }
    const isWanted = verify === 'all' || count < sampleSize || this.refusalsOf.has(candidate.name);
    return isWanted ? { keyValue, candidate, source } : undefined;
  }

  private async tryOpen(
    { keyValue: { key: etcdKey, value }, candidate: { name, provider, prefix }, source }: Sampled,
    signal: AbortSignal | undefined,
  ): Promise<OpenResult | undefined> {
    if (countOf(this.refusals, source) >= refusalsForAll) {
      return { failure: 'refused' };
    }
    const isGivenUp = countOf(this.failures, name) >= maxFailures || countOf(this.refusalsOf, name) >= maxRefusals;
    if (isGivenUp) {
      return undefined;
    }
    try {
      return await openKms({ provider, value, start: prefix.length, etcdKey }, this.options.kmsDecrypt, signal);
    } catch (error) {
      if (hasCode(error, 'cancelled')) {
        throw error;
      }
      if (hasCode(error, 'encryption.kmsFailed') && refusalReasons.has(error.facts.reason)) {
        this.refusals.set(source, countOf(this.refusals, source) + 1);
        this.refusalsOf.set(name, countOf(this.refusalsOf, name) + 1);
        return { failure: 'refused' };
      }
      if (hasCode(error, 'encryption.malformed')) {
        // The value is malformed, so the plugin was not called.
        return { failure: 'badLength' };
      }
      this.failures.set(name, countOf(this.failures, name) + 1);
      return undefined;
    }
  }
}

function countOf(counts: ReadonlyMap<string, number>, name: string): number {
  return counts.get(name) ?? 0;
}

/**
 * Returns the plugin's key ID and the encrypted data key. Since Kubernetes 1.29, an API server uses one data key for
 * all its writes.
 */
function dataKeyOf({ name, version, prefix }: KmsCandidate, value: Uint8Array): { keyId: string; source: string } {
  if (version === 'v1') {
    const length = (value[prefix.length] ?? 0) * 256 + (value[prefix.length + 1] ?? 0);
    const start = prefix.length + 2;
    return { keyId: '', source: `${name} ${latin1FromBytes(value.subarray(start, start + length))}` };
  }
  const { keyId, encryptedDekSource, annotations } = readEncryptedObject(value, prefix.length).object;
  // Plugins can use the annotations to decrypt.
  const notes = [...annotations].map(([note, content]) => `${note}=${latin1FromBytes(content)}`).join(' ');
  return { keyId, source: `${name} ${keyId} ${latin1FromBytes(encryptedDekSource)} ${notes}` };
}
