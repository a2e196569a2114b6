import {
  type AuditScope,
  type PolicyResult,
  type PolicyRule,
  type ProviderCount,
  type ResourceAudit,
  wasFullyAudited,
} from '../../auditReport';
import { canonicalName } from '../../encryptionConfiguration';
import { type EncryptionPolicy, policyRuleFor } from '../../encryptionPolicy';

export interface PolicyFacts {
  readonly resources: readonly ResourceAudit[];
  readonly scope: AuditScope;
  /** The names that the EncryptionConfiguration encrypts. */
  readonly encryptedNames: readonly string[];
  /** The names of the policy and of the configuration that match no resource. */
  readonly unmatchedNames: ReadonlySet<string>;
  /** Those of the configuration whose whole API group is absent from the cluster. */
  readonly absentNames: ReadonlySet<string>;
  /** True if a key that anyone can have is in use. What it encrypts is as good as plaintext. */
  readonly usesPublishedKey: boolean;
}

/**
 * Compares the counts of an audit with a policy. What the EncryptionConfiguration encrypts must be encrypted too, with
 * any provider unless the policy has a rule for it.
 */
export function policyResult(policy: EncryptionPolicy, facts: PolicyFacts): PolicyResult {
  const { resources, encryptedNames } = facts;
  const ofPolicy = Object.entries(policy).map(([name, providers]) => {
    const own = resources.filter(({ resource }) => policyRuleFor(resource, policy) === name);
    return checkRule(name, providers, own, facts);
  });
  const hasNoRule = (name: string) => policyRuleFor(name, policy) === undefined;
  const ofConfiguration = encryptedNames.filter(hasNoRule).map((name): PolicyRule => {
    const own = resources.filter(
      ({ resource, coveredBy = '' }) => canonicalName(coveredBy) === name && hasNoRule(resource),
    );
    return { ...checkRule(name, [], own, facts), isFromConfiguration: true };
  });
  const rules = [...ofPolicy, ...ofConfiguration];
  const isViolated = facts.usesPublishedKey || rules.some(({ violations }) => violations > 0);
  // Several clusters can share a configuration, which then names resources that only some of them have.
  const required = [...ofPolicy, ...ofConfiguration.filter(({ resource }) => !facts.absentNames.has(resource))];
  const isProven = required.length > 0 && required.every(({ isComplete, unproven }) => isComplete && unproven === 0);
  return { isMet: !isViolated && isProven, isViolated, rules };
}

function checkRule(
  resource: string,
  providers: readonly string[],
  own: readonly ResourceAudit[],
  { scope, unmatchedNames }: PolicyFacts,
): PolicyRule {
  const counts = own.flatMap(({ byProvider }) => byProvider);
  const isKnown = !unmatchedNames.has(resource);
  return {
    resource,
    providers,
    total: own.reduce((sum, { total }) => sum + total, 0),
    violations: counts.reduce((sum, count) => sum + violationsIn(count, providers), 0),
    unproven: counts.reduce((sum, count) => sum + (isPermitted(count, providers) ? unprovenIn(count) : 0), 0),
    isComplete: isKnown && wasFullyAudited(resource, scope),
    isKnown,
  };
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
