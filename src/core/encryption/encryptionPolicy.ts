/** Which resources must be encrypted, and where their objects are stored. */

import { bytesFromText } from '../base/bytes';
import type { KeyspaceReader } from '../keyspace/keyspaceReader';
import type { Registries } from '../kubernetes/registryPath';
import { findResources, registriesWithKeys, secretsPrefixes } from './auditableResources';
import { wasFullyAudited } from './auditReport';
import { groupResourceFrom, isNeverEncrypted } from './encryptionConfiguration';
import type { WrittenPolicy } from './writtenPolicy';

/**
 * Which resources must be encrypted at rest, and with which providers. Resources are named as in an
 * EncryptionConfiguration: `secrets`, `*.apps`, `*.*`; the most specific name applies. Providers are named as in stored
 * values: `secretbox`, `kms v2`. An empty list permits all of them.
 */
export type EncryptionPolicy = Readonly<Record<string, readonly string[]>>;

/** Returns the rules to judge by. Secrets must be encrypted, whatever else a policy names, unless it excludes them. */
export function resolvePolicy(written: WrittenPolicy = {}): EncryptionPolicy {
  const rules = Object.entries(written).flatMap(([name, providers]) => (providers ? [[name, providers] as const] : []));
  const policy = Object.fromEntries(rules);
  return written.secrets === false || policyRuleFor('secrets', policy) ? policy : { secrets: [], ...policy };
}

/**
 * Returns the name of the rule that applies to a resource, in the order in which API servers search an
 * EncryptionConfiguration.
 */
export function policyRuleFor(resource: string, policy: EncryptionPolicy): string | undefined {
  const wildcards = isNeverEncrypted(resource) ? [] : [`*.${groupResourceFrom(resource).group}`, '*.*'];
  return [resource, ...wildcards].find(name => Object.hasOwn(policy, name));
}

/**
 * Returns the prefixes of everything that a policy is about, and the registries below which there are objects.
 * @throws Any error of the reader.
 */
export async function policyPrefixes(
  reader: KeyspaceReader,
  policy: EncryptionPolicy,
  candidates: Registries,
): Promise<{ readonly prefixes: readonly Uint8Array[]; readonly registries: Registries }> {
  const used = await registriesWithKeys(reader, candidates.found);
  const registries = used.length > 0 ? { ...candidates, found: used } : candidates;
  // The place of Secrets is known without a listing.
  const hasOthers = Object.keys(policy).some(name => name !== 'secrets');
  const resources = hasOthers ? (await findResources(reader, registries)).resources : [];
  const { found } = registries;
  const named = resources.filter(({ name }) => policyRuleFor(name, policy) !== undefined);
  const secrets = Object.hasOwn(policy, 'secrets') ? secretsPrefixes(found) : [];
  const others = named.filter(({ name }) => name !== 'secrets').map(({ prefix }) => prefix);
  const prefixes = [...secrets, ...others];
  // For wildcards, and for names that do not tell the directory, only reading everything is a proof.
  const scope = { prefixes, registries: new Set(found), isComplete: true };
  const isProof = Object.keys(policy).every(name => wasFullyAudited(name, scope));
  return { prefixes: isProof ? prefixes : found.map(registry => bytesFromText(`${registry}/`)), registries };
}
