/** What an audit reads, and by which policy it is judged. */

import { posix } from 'node:path';
import { equalBytes } from '#core/base/bytes';
import { presentItems } from '#core/base/collections';
import { wasFullyAudited } from '#core/encryption/auditReport';
import { type EncryptionConfiguration, listEncryptedNames } from '#core/encryption/encryptionConfiguration';
import { type EncryptionPolicy, policyPrefixes, policyRuleFor, resolvePolicy } from '#core/encryption/encryptionPolicy';
import { findRegistries } from '#core/health/findRegistries';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { type Registries, registryPrefixes } from '#core/kubernetes/registryPath';
import { currentStore, type Source } from '../../source';

/** The scope of an audit, and the configuration to compare with. */
export interface AuditRequest {
  readonly connectionId: string;
  readonly prefixes: readonly Uint8Array[];
  /** Where API servers keep their objects. By default, below the usual prefixes. */
  readonly registries?: Registries;
  /** Read again for each run and not cached, because it contains keys. */
  readonly configurationFile?: string;
  /** If true, a KMS plugin decrypts every object instead of a sample. */
  readonly decryptsAll?: boolean;
  /** If true, reads a snapshot that is saved for the audit, which shows free pages too. */
  readonly includesFiles?: boolean;
  /** The copy of a write-ahead log. */
  readonly logFolder?: string;
}

/** Returns the store of a live cluster, because only that can search its older revisions. */
export function auditedReader(source: Source): KeyspaceReader {
  return currentStore(source) ?? source.reader;
}

/**
 * Returns the audit of the resources of a policy; by default, of that of the connection.
 * @param etcdPrefixes Those of the API servers. Without them, they are searched for.
 * @throws any error of the source.
 */
export async function planAudit(
  source: Source,
  policy?: EncryptionPolicy,
  etcdPrefixes?: readonly string[],
): Promise<AuditRequest> {
  const { id, encryptionPolicy, encryptionConfigurationFile } = source.configuration;
  const reader = auditedReader(source);
  const candidates = etcdPrefixes ? registriesFrom(etcdPrefixes) : await findRegistries(reader);
  const scope = await policyPrefixes(reader, policy ?? resolvePolicy(encryptionPolicy), candidates);
  return { connectionId: id, configurationFile: encryptionConfigurationFile, ...scope };
}

/**
 * Returns a request that also reads the Secrets if the policy covers them, and everything that a configuration encrypts.
 * @throws any error of the reader.
 */
export async function includeRequiredResources(
  reader: KeyspaceReader,
  request: AuditRequest,
  policy: EncryptionPolicy,
  configuration: EncryptionConfiguration | undefined,
): Promise<AuditRequest> {
  const { prefixes, registries = { found: registryPrefixes, isComplete: true } } = request;
  const scope = { prefixes, registries: new Set(registries.found), isComplete: true };
  const required = presentItems([
    policyRuleFor('secrets', policy) !== undefined && 'secrets',
    ...listEncryptedNames(configuration),
  ]);
  const missing = required.filter(name => !wasFullyAudited(name, scope));
  if (missing.length === 0) {
    return request;
  }
  const needed = await policyPrefixes(reader, Object.fromEntries(missing.map(name => [name, []])), registries);
  const added = needed.prefixes.filter(prefix => !prefixes.some(each => equalBytes(each, prefix)));
  return { ...request, prefixes: [...prefixes, ...added], registries: needed.registries };
}

/** Cleans the prefixes as API servers do (k8s.io/apiserver, pkg/storage/etcd3/store.go). */
function registriesFrom(prefixes: readonly string[]): Registries {
  const found = prefixes.map(prefix => posix.join('/', prefix).replace(/\/$/, ''));
  // A key belongs to the first prefix that it has, and one prefix can be inside a different one.
  return { found: found.sort((a, b) => b.length - a.length), isComplete: true };
}
