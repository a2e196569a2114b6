import { Emitter } from '../../../core/base/emitter';
import { hasCode } from '../../../core/base/errors';
import { type AuditOptions, type AuditProgress, auditEncryption } from '../../../core/encryption/audit/auditEncryption';
import type { AuditedObject, AuditReport } from '../../../core/encryption/audit/auditReport';
import {
  configurationDigest,
  type EncryptionConfiguration,
} from '../../../core/encryption/configuration/encryptionConfiguration';
import type { KeyspaceReader } from '../../../core/keyspace/keyspaceReader';
import { keyText } from '../../../core/keyspace/keyText';
import { describeRegistryKey, type EtcdPrefixes, type Registries } from '../../../core/kubernetes/registryPath';
import { atRestText, expectationOf, type IsExpected, stateOf } from './atRestState';
import { AuditRows } from './auditRows';

/** The scope of an audit, and the configuration to compare with. */
export interface AuditRequest {
  readonly connectionId: string;
  readonly prefixes: readonly Uint8Array[];
  /** Where API servers keep their objects. By default, below the usual prefixes. */
  readonly registries?: Registries;
  /** Read again for each run and not cached, because it contains keys. */
  readonly configurationFile?: string;
  /** If true, every object is decrypted instead of a sample. */
  readonly decryptsAll?: boolean;
  /** If true, reads a snapshot that is saved for the audit, which shows free pages too. */
  readonly includesFiles?: boolean;
  /** The copy of a write-ahead log. */
  readonly logFolder?: string;
}

export type AuditState =
  | { readonly phase: 'running'; readonly progress?: { readonly done: number; readonly total: number } }
  | {
      readonly phase: 'done';
      readonly report: AuditReport;
      readonly isExpected: IsExpected;
      readonly startedAt: Date;
      readonly seconds: number;
      /** Identifies the configuration without revealing its keys. */
      readonly configurationDigest: string | undefined;
      /** Only those below the usual prefixes, such as `/registry`. Undefined if the audit did not include them. */
      readonly plaintextSecrets: number | undefined;
      /** An address of each member, the leader last. Empty if unknown. */
      readonly members: readonly string[];
    }
  | { readonly phase: 'cancelled' }
  | { readonly phase: 'failed'; readonly error: unknown };

/** What an audit requires. Loaded when it starts. */
export interface AuditInputs {
  readonly reader: KeyspaceReader;
  readonly configuration?: EncryptionConfiguration;
  readonly options: Pick<
    AuditOptions,
    'registries' | 'kmsDecrypt' | 'kmsKeyId' | 'policy' | 'isFreshCopy' | 'logFolder'
  >;
  /** Returns an address of each member, the leader last. */
  readonly members?: () => Promise<readonly string[]>;
  /** Called when the audit has ended. */
  readonly close?: () => Promise<void>;
}

/** Milliseconds between two progress reports. */
const progressInterval = 100;

/** One audit from start to end, and its objects. */
export class AuditRun {
  readonly rows = new AuditRows();
  private readonly controller = new AbortController();
  private readonly changes = new Emitter<AuditState>();
  private current: AuditState = { phase: 'running' };

  readonly onDidChange = this.changes.event;

  constructor(private readonly openInputs: (signal: AbortSignal) => Promise<AuditInputs>) {}

  get state(): AuditState {
    return this.current;
  }

  stop(): void {
    this.controller.abort();
  }

  /** Runs the audit. Never throws: errors are part of the returned state. */
  async run({ prefixes, decryptsAll = false }: AuditRequest): Promise<AuditState> {
    const { signal } = this.controller;
    const startedAt = new Date();
    const start = performance.now();
    let inputs: AuditInputs | undefined;
    try {
      inputs = await this.openInputs(signal);
      const { reader, configuration, options } = inputs;
      const isExpected = expectationOf(configuration);
      let plaintextSecrets = prefixes.some(prefix => isOfSecrets(prefix, reader.etcdPrefixes)) ? 0 : undefined;
      const report = await auditEncryption(reader, {
        ...options,
        prefixes,
        verify: decryptsAll ? 'all' : 'sample',
        configuration,
        onProgress: this.createProgress(),
        onObjects: objects => {
          for (const object of objects) {
            if (
              plaintextSecrets !== undefined &&
              object.provider === 'plaintext' &&
              isOfSecrets(object.key, reader.etcdPrefixes)
            ) {
              plaintextSecrets++;
            }
            this.rows.add(rowOf(object, { isExpected, hasConfiguration: configuration !== undefined }));
          }
        },
        signal,
      });
      const seconds = (performance.now() - start) / 1000;
      // Only the commands of this finding name the members.
      const isNamed = report.findings.some(({ code }) => code === 'earlierPlaintext');
      const members = (isNamed && (await inputs.members?.().catch(() => []))) || [];
      this.rows.markLabelled(unprovenIn(report));
      this.set({
        phase: 'done',
        report,
        isExpected,
        startedAt,
        seconds,
        configurationDigest: configuration && configurationDigest(configuration),
        plaintextSecrets,
        members,
      });
    } catch (error) {
      this.set(signal.aborted || hasCode(error, 'cancelled') ? { phase: 'cancelled' } : { phase: 'failed', error });
    } finally {
      await inputs?.close?.();
    }
    return this.current;
  }

  private createProgress(): (progress: AuditProgress) => void {
    let last = Number.NEGATIVE_INFINITY;
    return ({ audited, total }) => {
      const now = performance.now();
      if (now - last >= progressInterval) {
        last = now;
        this.set({ phase: 'running', progress: { done: audited, total } });
      }
    };
  }

  private set(state: AuditState): void {
    this.current = state;
    this.changes.fire(state);
  }
}

/** Returns the KMS providers by resource of which no value could be decrypted, because their plugin did not respond. */
function unprovenIn({ resources }: AuditReport): ReadonlySet<string> {
  return new Set(
    resources.flatMap(({ resource, byProvider }) =>
      byProvider
        .filter(({ provider, verified = 0 }) => provider === 'kms' && verified === 0)
        .map(count => `${resource} ${atRestText(count)}`),
    ),
  );
}

function isOfSecrets(keyOrPrefix: Uint8Array, etcdPrefixes: EtcdPrefixes): boolean {
  return describeRegistryKey(keyOrPrefix, etcdPrefixes)?.what === 'secret';
}

function rowOf(object: AuditedObject, context: Parameters<typeof stateOf>[1]): Parameters<AuditRows['add']>[0] {
  const { key, resource, namespace = '', name, secretType = '' } = object;
  return {
    key,
    resource,
    namespace,
    name: name ?? keyText(key),
    atRest: atRestText(object),
    state: stateOf(object, context),
    type: secretType,
  };
}
