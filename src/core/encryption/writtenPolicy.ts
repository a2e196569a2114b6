/** The form of an encryption policy in the settings. Activation reads it, so it imports nothing of the audit. */

/** A policy as a user writes it. `"secrets": false` excludes the Secrets. */
export type WrittenPolicy = Readonly<Record<string, readonly string[] | false>>;

/** Returns true for a rule of a {@link WrittenPolicy}. Only Secrets can be excluded, because only they are implied. */
export function isPolicyRule(resource: string, rule: unknown): rule is WrittenPolicy[string] {
  if (rule === false) {
    return resource === 'secrets';
  }
  return Array.isArray(rule) && rule.every(provider => typeof provider === 'string');
}
