/** What an audit of encryption at rest shows, as data. None of it contains a secret value. */

import type { Level, Verdict } from '#report/verdict';

/**
 * How an object is stored in etcd. `labelled`: the value begins like an encrypted one, but cannot be decrypted without
 * a configuration. `plaintext`: the value should be encrypted, but is not. `plain`: the value is not expected to be
 * encrypted.
 */
export const atRestStates = ['encrypted', 'labelled', 'stale', 'unreadable', 'plaintext', 'plain'] as const;
export type AtRestState = (typeof atRestStates)[number];

export interface Segment {
  /** Provider, version and key, for example `aescbc v1 · key-a`, or a description of plaintext. */
  readonly label: string;
  readonly provider: string;
  readonly state: AtRestState;
  readonly count: number;
}

export interface ResourceView {
  readonly name: string;
  readonly segments: readonly Segment[];
}

/** The actions that a finding can offer. */
export type FindingAction = 'createConfiguration' | 'chooseConfiguration' | 'decryptAll' | 'auditFiles' | 'includeLog';

export interface FindingView {
  readonly level: Level;
  readonly title: string;
  readonly explanation: string;
  /** The names of the first affected objects. */
  readonly objects?: string;
  /** Each command has its own Copy button. */
  readonly commands: readonly string[];
  readonly actions: readonly FindingAction[];
  /** The state of the affected rows in the table. */
  readonly state?: AtRestState;
}

export interface GroupView {
  readonly name: string;
  readonly counts: Readonly<Record<AtRestState, number>>;
  readonly total: number;
}

export interface AuditView {
  readonly verdict: Verdict & { readonly summary: string; readonly actions?: readonly FindingAction[] };
  readonly resources: readonly ResourceView[];
  readonly findings: readonly FindingView[];
  readonly namespaces: readonly GroupView[];
  readonly types: readonly GroupView[];
}

/** The result of an audit that is kept for later windows. It contains counts, but no names of audited objects. */
export interface SavedVerdict extends Pick<AuditView['verdict'], 'level' | 'sentence'> {
  /** The sentence in a few words. */
  readonly summary?: string | undefined;
  /** When the audit began, in milliseconds since 1970. */
  readonly at: number;
  /** The audited revision, in decimal digits. */
  readonly revision?: string | undefined;
  /** How many Secrets are plaintext. Absent if the audit did not include them. */
  readonly plaintextSecrets?: number | undefined;
  /** See `SecretsReading`. */
  readonly registries?: readonly string[] | undefined;
  /** The resources other than Secrets that have a problem, as a list for a sentence. */
  readonly otherProblems?: string | undefined;
  /** The result by resource, for comparison with the next audit. */
  readonly figures?: readonly AuditFigure[] | undefined;
  /** Identifies the EncryptionConfiguration that was compared with. */
  readonly configurationDigest?: string | undefined;
  /** True if a later reading has shown that it no longer applies. Only a new audit ends that. */
  readonly isOutdated?: boolean | undefined;
}

/** The number of objects of a resource that are stored with one provider and key. */
export type AuditFigure = readonly [resource: string, atRest: string, count: number];
