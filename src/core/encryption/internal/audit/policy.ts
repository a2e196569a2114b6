import { isResourceName } from '../../../kubernetes/registryObjects';
import {
  type AuditScope,
  type EncryptionPolicy,
  type PolicyResult,
  type PolicyRule,
  type ProviderCount,
  policyRuleFor,
  type ResourceAudit,
  wasReadWhole,
} from '../../auditReport';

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
