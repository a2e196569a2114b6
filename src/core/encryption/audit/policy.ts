import { internalRecords, isResourceName } from '../../kubernetes/registryObjects';
import { groupResourceFrom } from '../configuration/encryptionConfiguration';
import {
  type AuditScope,
  type PolicyResult,
  type PolicyRule,
  type ProviderCount,
  type ResourceAudit,
  wasReadWhole,
} from './auditReport';

/**
 * Which resources must be encrypted at rest, and with which providers. Resources are named as in an
 * EncryptionConfiguration: `secrets`, `*.apps`, `*.*`; the most specific name applies. Providers are named as in stored
 * values: `secretbox`, `kms v2`. An empty list permits all of them.
 */
export type EncryptionPolicy = Readonly<Record<string, readonly string[]>>;

/** Compares the counts of an audit with a policy. */
export function policyResult(
  policy: EncryptionPolicy,
  resources: readonly ResourceAudit[],
  scope: AuditScope,
): PolicyResult {
  const rules = Object.entries(policy).map(([resource, providers]): PolicyRule => {
    const own = resources.filter(each => policyRuleFor(each.resource, policy) === resource);
    const counts = own.flatMap(({ byProvider }) => byProvider);
    return {
      resource,
      providers,
      total: own.reduce((sum, { total }) => sum + total, 0),
      violations: counts.reduce((sum, count) => sum + violationsIn(count, providers), 0),
      unproven: counts.reduce((sum, count) => sum + (isPermitted(count, providers) ? unprovenIn(count) : 0), 0),
      isComplete: isKnownName(resource) && wasReadWhole(resource, scope),
      isKnown: isKnownName(resource),
    };
  });
  const isViolated = rules.some(({ violations }) => violations > 0);
  return {
    isMet: !isViolated && rules.every(({ isComplete, unproven }) => isComplete && unproven === 0),
    isViolated,
    rules,
  };
}

function isKnownName(name: string): boolean {
  return name.startsWith('*.') || isResourceName(name);
}

function violationsIn(count: ProviderCount, providers: readonly string[]): number {
  return isPermitted(count, providers) ? (count.invalid ?? 0) : count.count;
}

function unprovenIn({ unreadable = 0, invalid = 0 }: ProviderCount): number {
  return unreadable - invalid;
}

function isPermitted({ provider, version }: ProviderCount, providers: readonly string[]): boolean {
  return (
    provider !== 'plaintext' &&
    provider !== 'corrupted' &&
    (providers.length === 0 || providers.some(name => [provider, `${provider} ${version}`].includes(name)))
  );
}

/**
 * Returns the name of the rule that applies to a resource, in the order in which API servers search an
 * EncryptionConfiguration.
 */
export function policyRuleFor(resource: string, policy: EncryptionPolicy): string | undefined {
  const wildcards = internalRecords.has(resource) ? [] : [`*.${groupResourceFrom(resource).group}`, '*.*'];
  return [resource, ...wildcards].find(name => Object.hasOwn(policy, name));
}
