/** The result of an audit of encryption at rest. */

import { textFromBytes } from '../base/bytes';
import type { ErrorCode } from '../base/errors';
import { registryPrefixes } from '../kubernetes/registryPath';
import { groupResourceFrom } from './encryptionConfiguration';
import type { LoggedPlaintext } from './internal/audit/loggedPlaintext';

export interface PolicyRule {
  readonly resource: string;
  readonly providers: readonly string[];
  /** Objects to which the rule applies. */
  readonly total: number;
  /** Objects that are plaintext, invalid, or encrypted with a different provider. */
  readonly violations: number;
  /**
   * Objects that are labeled with a permitted provider, but cannot be decrypted with the configuration or the KMS
   * plugin of the audit. If the API servers use a different one, these objects are intact.
   */
  readonly unproven: number;
  /**
   * Whether all objects of the resource were audited, as far as keys can prove it. False for a resource that does not
   * exist.
   */
  readonly isComplete: boolean;
  /** False for a name that matches no resource, such as `deployments` instead of `deployments.apps`. */
  readonly isKnown: boolean;
  /** Set if the policy lacks this rule, but the EncryptionConfiguration encrypts the resource. */
  readonly isFromConfiguration?: true;
}

export interface PolicyResult {
  /** True if all rules were checked completely, without a violation. */
  readonly isMet: boolean;
  /** True if there is a violation. If neither is true, not everything could be checked. */
  readonly isViolated: boolean;
  readonly rules: readonly PolicyRule[];
}

/** Represents all resources, keys or namespaces beyond a limit. */
export const otherEntriesName = '*';

/**
 * `plaintext` if the value is not encrypted, `corrupted` if it is not a valid object, otherwise the provider's name in
 * the value: `aescbc`, `kms`, …; empty if the name is unreadable.
 */
export type AtRestProvider = string;

export type UnreadableReason =
  /** Labeled as encrypted, but the label is not followed by ciphertext. */
  | 'notEncrypted'
  /** Cannot be decoded as an object: neither as protobuf nor as JSON, YAML or CBOR. */
  | 'corrupted'
  /** The plugin refused to decrypt it. */
  | 'refused'
  /** The envelope does not have the layout of its provider. */
  | 'malformed'
  /** The configuration has no key with that name for the resource. */
  | 'noKey'
  /**
   * The configuration has a key with that name, but it does not decrypt the value: the secret is different, the bytes
   * were changed, or the value was copied from a different etcd key.
   */
  | 'wrongKey'
  /** Encrypted, but the configuration does not cover the resource. */
  | 'notCovered'
  /** Plaintext, but the resource's providers do not include `identity`. */
  | 'noIdentity';

/**
 * What shows that an object is unreadable: the value itself, the EncryptionConfiguration that was chosen for the audit,
 * or the KMS plugin that was asked. If the API servers use a different configuration or plugin, the object can be
 * intact.
 */
export type UnreadableEvidence = 'value' | 'configuration' | 'plugin';

/**
 * The evidence of each reason, the most urgent first. Texts depend on it: no other evidence than the value permits
 * advice to replace it.
 */
export const unreadableEvidence: Readonly<Record<UnreadableReason, UnreadableEvidence>> = {
  notEncrypted: 'value',
  corrupted: 'value',
  malformed: 'value',
  noKey: 'configuration',
  wrongKey: 'configuration',
  refused: 'plugin',
  notCovered: 'configuration',
  noIdentity: 'configuration',
};

/** One object, as a row of a table. */
export interface AuditedObject {
  readonly key: Uint8Array;
  readonly resource: string;
  readonly namespace?: string;
  readonly name?: string;
  readonly provider: AtRestProvider;
  readonly version?: string;
  readonly keyName?: string;
  /** Only for KMS v2. */
  readonly keyId?: string;
  /** The type of a Secret whose value was readable: `Opaque`, `kubernetes.io/dockerconfigjson`, … */
  readonly secretType?: string;
  /** Size of the value in bytes. */
  readonly size: number;
  readonly modRevision: bigint;
  /**
   * Whether the value is not encrypted with the provider and key that the API server currently writes with. For KMS v2,
   * also true for earlier keys of the plugin, if the plugin was asked. Only with a configuration.
   */
  readonly isStale?: boolean;
  /**
   * Why the API server cannot read the object. Without a configuration, only problems that are detectable without a
   * key.
   */
  readonly unreadable?: UnreadableReason;
}

export interface ProviderCount {
  readonly provider: AtRestProvider;
  readonly version?: string;
  readonly keyName?: string;
  readonly count: number;
  /** Size of all values. */
  readonly bytes: number;
  /**
   * Only with a configuration, like the two fields below. For plaintext: objects that would be encrypted with their
   * next write.
   */
  readonly stale?: number;
  /** Stale objects that are encrypted and readable: they only have to be rewritten. */
  readonly merelyStale?: number;
  /** Absent without a configuration, unless there are any. */
  readonly unreadable?: number;
  /** Unreadable values that are invalid themselves, whatever the configuration is. Absent if there are none. */
  readonly invalid?: number;
  /**
   * Values that were decrypted to prove that the configuration's key is correct. Only if the configuration has the key.
   */
  readonly verified?: number;
  /** Only for KMS v2: counts by the plugin's key ID, highest count first. */
  readonly keyIds?: readonly { readonly keyId: string; readonly count: number; readonly newestModRevision: bigint }[];
}

export interface NamespaceCount {
  /** Empty for objects without a namespace. */
  readonly namespace: string;
  readonly total: number;
  readonly plaintext: number;
  /** Plaintext objects that the API server cannot read; also included in `unreadable`. */
  readonly unreadablePlaintext?: number;
  /** As in {@link ProviderCount}. */
  readonly stale?: number;
  readonly merelyStale?: number;
  readonly unreadable?: number;
}

export interface SecretTypeCount {
  readonly type: string;
  /** Objects whose type was readable: encrypted ones only if they were decrypted. */
  readonly total: number;
  readonly plaintext: number;
}

export interface ResourceAudit {
  /** For example `secrets` or `widgets.lab.example.com`; the audited prefix for keys that belong to no API server. */
  readonly resource: string;
  readonly total: number;
  /** Highest count first. */
  readonly byProvider: readonly ProviderCount[];
  readonly namespaces: readonly NamespaceCount[];
  readonly secretTypes?: readonly SecretTypeCount[];
  /**
   * The entry of the configuration that covers the resource, such as `secrets` or `*.*`. Absent if none does, or
   * without a configuration.
   */
  readonly coveredBy?: string;
}

/** Plaintext of objects that have since been encrypted or deleted. Compaction and defragmentation remove it. */
export interface EarlierPlaintext {
  /** Why it could not be counted: an error code, or `notReadable` for a source that contains only current values. */
  readonly problem?: ErrorCode | 'notReadable';
  /** The audited revision. */
  readonly revision?: bigint;
  /** The revision of the last compaction, or 0n if there was none. */
  readonly compactRevision?: bigint;
  /** False if the server could not confirm that the count is complete (etcd before 3.4.31 and 3.5.13). */
  readonly isConfirmed?: boolean;
  /** Set if the source is a snapshot that was saved for the audit, so that the cluster can still be compacted. */
  readonly isFreshCopy?: boolean;
  /** The first keys with values in plaintext, including those whose current value is plaintext. */
  readonly keys?: readonly Uint8Array[];
  /** Whether free pages of the database file were read as well. */
  readonly includesFreePages?: boolean;
  /** Free pages with content that is no longer readable. They can contain parts of older values. */
  readonly fragments?: number;
  /** Resources with such plaintext. `freed`: values that are only in free pages. */
  readonly resources: readonly { readonly resource: string; readonly revisions: number; readonly freed: number }[];
}

export type AuditSeverity = 'critical' | 'warning' | 'notice';

export type AuditFindingCode =
  /** Objects that do not meet the policy; fact `providers`: those that it permits. */
  | 'policyViolated'
  /**
   * A resource of the policy or the configuration of which not all objects were audited; facts `isKnown`: false if
   * there is no such resource; `isFound`: false if it has no objects.
   */
  | 'policyNotChecked'
  /**
   * Plaintext objects; fact `nextWrite`: how the API server would store them now: `encrypted`, `plaintext`,
   * `notCovered`, or `unknown` without a configuration.
   */
  | 'plaintextObjects'
  /**
   * Older revisions in plaintext, of objects that are now encrypted or deleted; facts `freed`: how many are only in
   * free pages, `revision`: a compaction at this revision removes them, `isFile`: whether a snapshot file was audited.
   */
  | 'earlierPlaintext'
  /** The audited file is incomplete: objects can be missing. */
  | 'incompleteSource'
  /** The search for API servers ended early, so that there can be more of them. */
  | 'otherRegistries'
  /**
   * The free pages and write-ahead logs of a live cluster were not checked, because they are not accessible through its
   * API.
   */
  | 'filesNotChecked'
  /**
   * The audit read a snapshot of one member; fact `hasLog`: and its write-ahead log. Other members have their own
   * files.
   */
  | 'otherFilesNotChecked'
  /** Plaintext in a write-ahead log. */
  | 'loggedPlaintext'
  /** Readable encrypted objects that have not been rewritten since the first provider or key was changed. */
  | 'staleObjects'
  /** Encrypted objects that become plaintext with their next write, because `identity` is first. */
  | 'becomePlaintext'
  /**
   * Objects that are encrypted with the first provider, a KMS v2 plugin, but with an earlier key of it; fact `keyId`:
   * the ID of the current key.
   */
  | 'earlierKeyId'
  /** Objects that an API server can probably not read; fact `reason`, see {@link unreadableEvidence}. */
  | 'unreadableObjects'
  /** Values with a `k8s:enc:` provider that etcdscope does not know. */
  | 'unknownProvider'
  /** New writes are stored as plaintext. */
  | 'identityFirst'
  /** A resource that often contains secrets, but is not covered by the configuration. */
  | 'notCovered'
  /** A key that encrypts no objects; fact `isProven`: whether all resources that can use it were audited. */
  | 'unusedKey'
  /** A key that encrypts objects but is missing from the configuration. */
  | 'missingKey'
  /**
   * Objects with several key IDs of one plugin, which did not report its current one. Those with earlier IDs have not
   * been rewritten since.
   */
  | 'severalKeyIds'
  /**
   * A key that is printed in the documentation of Kubernetes; fact `isInUse`: whether it encrypts an audited object, or
   * new writes.
   */
  | 'publishedKey'
  /** AES-CBC does not detect changed bytes. */
  | 'aescbcUnauthenticated'
  /** AES-GCM with random nonces requires a new key every 200,000 writes. */
  | 'aesgcmRotation'
  /** An AES key with less than 256 bits; fact `bits`. */
  | 'shortKey'
  /** Deprecated since Kubernetes 1.28, off by default since 1.29. */
  | 'kmsV1';

export interface AuditFinding {
  readonly code: AuditFindingCode;
  readonly severity: AuditSeverity;
  readonly resource?: string;
  readonly provider?: string;
  readonly version?: string;
  readonly keyName?: string;
  /** The number of all affected objects. */
  readonly count?: number;
  readonly facts?: Readonly<Record<string, string | number | boolean>>;
  /** The first affected objects, in key order. */
  readonly examples: readonly AuditedObject[];
}

export interface AuditVerdict {
  readonly status: 'empty' | 'encrypted' | 'mixed' | 'plaintext';
  /** The highest severity of the findings; `ok` if there are only notices. */
  readonly severity: 'ok' | 'warning' | 'critical';
}

/** The result of `auditEncryption`. `total`, `plaintext`, `stale` and `unreadable` are numbers of objects. */
export interface AuditReport {
  /** The revision at which the values were read. */
  readonly revision: bigint;
  /**
   * How often the revision was compacted during the audit, which then continued at the current revision. 0 means that
   * the report describes a single revision.
   */
  readonly moves: number;
  /** Set if the source is an incomplete file, so that objects can be missing. */
  readonly isIncomplete?: true;
  readonly total: number;
  readonly plaintext: number;
  /** Only with a configuration. */
  readonly stale?: number;
  readonly unreadable?: number;
  /** Absent if no audited resource is encrypted. */
  readonly earlier?: EarlierPlaintext;
  /** In the order of their first keys. */
  readonly resources: readonly ResourceAudit[];
  /** Only if a copy of a write-ahead log was searched. */
  readonly logged?: LoggedPlaintext;
  /** Only with a policy. */
  readonly policy?: PolicyResult;
  /** Highest severity first. */
  readonly findings: readonly AuditFinding[];
  readonly verdict: AuditVerdict;
}

/** The prefixes that were audited, and the API servers' prefixes below which there were keys. */
export interface AuditScope {
  readonly prefixes: readonly Uint8Array[];
  readonly registries: ReadonlySet<string>;
  /** False if there can be objects anywhere that the audit did not see. */
  readonly isComplete: boolean;
}

/**
 * Resources of the core group whose keys do not contain their name (k8s.io/kubernetes,
 * default_storage_factory_builder.go).
 */
const otherDirectories: readonly string[] = ['replicationcontrollers', 'endpoints', 'services', 'nodes'];

/**
 * Returns the registry prefix of a key.
 * @param registries By default the usual ones.
 */
export function registryOf(key: Uint8Array, registries = registryPrefixes): string | undefined {
  const text = textFromBytes(key);
  return registries.find(prefix => text?.startsWith(`${prefix}/`));
}

/**
 * Returns true if every object that the configuration calls `text` was read, as far as keys can prove it. For
 * wildcards, and for resources whose directory does not follow from their name, that requires reading the whole
 * registry.
 */
export function wasFullyAudited(text: string, { prefixes, registries, isComplete }: AuditScope): boolean {
  const { resource, group } = groupResourceFrom(text);
  const directory = resource !== '*' && deriveDirectory(resource, group);
  return (
    isComplete &&
    registries.size > 0 &&
    [...registries].every(registry => {
      const whole = `${registry}/${directory || ''}`;
      return prefixes.some(prefix => {
        const read = textFromBytes(prefix);
        return read !== undefined && whole.startsWith(read);
      });
    })
  );
}

/** Returns the directory of a resource in the registry; empty if it does not follow from the name. */
function deriveDirectory(resource: string, group: string): string {
  const isCore = group === '' && !otherDirectories.includes(resource);
  if (isCore) {
    return `${resource}/`;
  }
  // Keys contain the groups of custom resources, but not those of Kubernetes itself.
  const isCustom = group.includes('.') && !group.endsWith('.k8s.io');
  return isCustom ? `${group}/${resource}/` : '';
}
