import { Emitter } from '#core/base/emitter';

/** The Secrets that an audit has found in plaintext. */
export interface PlaintextFindings {
  readonly count: number;
  /** Absent for the audit of an earlier window. */
  readonly byNamespace?: ReadonlyMap<string, number> | undefined;
  /** Milliseconds since 1970. */
  readonly at: number;
}

/** What the last audit of each connection has found. */
export class PlaintextSecrets {
  /** It has one entry for each connection that the user has audited. */
  private readonly findings = new Map<string, PlaintextFindings>();
  private readonly changes = new Emitter<string>();

  /** Fires with the id of a connection. */
  readonly onDidChange = this.changes.event;

  /** Returns undefined if no audit of the connection included its Secrets. */
  get(connectionId: string): PlaintextFindings | undefined {
    return this.findings.get(connectionId);
  }

  set(connectionId: string, findings: PlaintextFindings): void {
    this.findings.set(connectionId, findings);
    this.changes.fire(connectionId);
  }
}
