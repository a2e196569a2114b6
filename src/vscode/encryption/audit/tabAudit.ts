import { join } from 'node:path';
import * as vscode from 'vscode';
import type { Answer } from '#capabilities/answer';
import {
  type AuditButton,
  type AuditInput,
  type AuditRequest,
  AuditRows,
  auditCapability,
  type CheckedAudit,
  type SavedVerdict,
  type UnfinishedAudit,
  unfinishedView,
} from '#capabilities/encryption/index';
import { runCapability } from '#capabilities/runCapability';
import type { Source } from '#capabilities/source';
import { hasCode } from '#core/base/errors';
import type { AuditProgress } from '#core/encryption/auditEncryption';
import type { EtcdReader } from '#core/etcd/etcdReader';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { saveSnapshot } from '#core/operations/saveSnapshot';
import { openSnapshot } from '#core/snapshot/openSnapshot';
import { extensionId } from '#manifest/ids';
import { errorSentence } from '#report/errors/errorSentences';
import type { ReportView } from '#report/reportView';
import { temporaryFolder } from '#sources/files/temporaryFolder';
import { connectedSource, liveStore, shownSource } from '../../shared/connections/connectedSource';
import type { Connections } from '../../shared/connections/connection';
import { createWindowHost } from '../../shared/runInWindow';
import type { Services } from '../../shared/services';

export type AuditAnswer = Answer<AuditInput, CheckedAudit, AuditButton>;

type AuditState = UnfinishedAudit | { readonly phase: 'done'; readonly answer: AuditAnswer };

/** Milliseconds between two progress reports. */
const progressInterval = 100;

/** The audit that a tab shows. One that never runs is that of an earlier window. */
export class TabAudit {
  readonly rows = new AuditRows();
  private readonly controller = new AbortController();
  private state: AuditState;

  /** @param previous The result of the last audit of this connection. */
  constructor(
    readonly request: AuditRequest,
    private readonly previous?: SavedVerdict,
  ) {
    this.state = { phase: 'restored', previous };
  }

  get isRestored(): boolean {
    return this.state.phase === 'restored';
  }

  /** Undefined until the audit is complete. */
  get answer(): AuditAnswer | undefined {
    return this.state.phase === 'done' ? this.state.answer : undefined;
  }

  /** @param name That of the connection. */
  view(name: string): ReportView<AuditButton> {
    const { state, request, rows } = this;
    if (state.phase === 'done') {
      return state.answer.report;
    }
    return unfinishedView(state, { name, configurationFile: request.configurationFile, rows });
  }

  stop(): void {
    this.controller.abort();
  }

  /**
   * Runs the audit. Never rejects: the view shows an error.
   * @param onProgress Called when the view has changed, except at the start and at the end.
   */
  async run(services: Services, onProgress: () => void): Promise<void> {
    let reportedAt = Number.NEGATIVE_INFINITY;
    this.state = { phase: 'running' };
    try {
      const answer = await this.read(services, progress => {
        if (performance.now() - reportedAt >= progressInterval) {
          reportedAt = performance.now();
          this.state = { phase: 'running', progress };
          onProgress();
        }
      });
      this.state = { phase: 'done', answer };
    } catch (error) {
      if (this.controller.signal.aborted || hasCode(error, 'cancelled')) {
        this.state = { phase: 'stopped' };
        return;
      }
      services.log.error(`Auditing ${this.request.connectionId}`, error);
      this.state = { phase: 'failed', reason: errorSentence(error, services.connections) };
    }
  }

  private async read(services: Services, onProgress: (progress: AuditProgress) => void): Promise<AuditAnswer> {
    const { request, previous, rows } = this;
    const { connectionId } = request;
    const { connections, atRest } = services;
    const { signal } = this.controller;
    const tool = `etcdscope ${vscode.extensions.getExtension(extensionId)?.packageJSON.version}`;
    const source = await auditedSource(connections, connectionId);
    const plugins = { kmsDecrypt: atRest.kmsDecrypt(connectionId), kmsKeyId: atRest.kmsKeyId(connectionId) };
    const host = createWindowHost(services, signal);
    const audit = (copy?: KeyspaceReader) =>
      runCapability(auditCapability, source, { request, copy, plugins, previous, tool, rows, onProgress }, host);
    if (request.includesFiles) {
      return withTemporarySnapshot(await liveStore(connections, connectionId), signal, audit);
    }
    return audit();
  }
}

/** Returns the current keys of a cluster, and those of a file at the revision that the tree shows. */
export function auditedSource(connections: Connections, connectionId: string): Promise<Source> {
  const isFile = connections.find(connectionId)?.configuration.file !== undefined;
  return isFile ? shownSource(connections, connectionId) : connectedSource(connections, connectionId);
}

/**
 * Saves a snapshot of a live cluster in a temporary folder, passes it to `read`, and deletes it.
 * @throws EtcdscopeError the errors of saving and opening a snapshot; `cancelled`.
 */
async function withTemporarySnapshot<T>(
  store: EtcdReader,
  signal: AbortSignal,
  read: (snapshot: KeyspaceReader) => Promise<T>,
): Promise<T> {
  const folder = await temporaryFolder();
  try {
    const { path } = await saveSnapshot(store, join(folder.path, 'snapshot.db'), { signal });
    const snapshot = await openSnapshot(path, { signal });
    return await read(snapshot).finally(() => snapshot.close());
  } finally {
    await folder.remove();
  }
}
