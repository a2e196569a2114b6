import type { AuditView } from './auditView';

export type Verdict = AuditView['verdict'];

/** The result of an audit in the status bar. It contains counts, but no names of audited objects. */
export interface SavedVerdict extends Pick<Verdict, 'level' | 'sentence' | 'summary'> {
  /** Milliseconds since 1970. */
  readonly at: number;
  /** How many Secrets are plaintext. Absent if no audit included them. */
  readonly plaintextSecrets?: number | undefined;
  /** The result by resource, for comparison with the next audit. */
  readonly figures?: readonly AuditFigure[];
  /** Identifies the EncryptionConfiguration that was compared with. */
  readonly configurationDigest?: string | undefined;
}

/** The number of objects of a resource that are stored with one provider and key. */
export type AuditFigure = readonly [resource: string, atRest: string, count: number];
