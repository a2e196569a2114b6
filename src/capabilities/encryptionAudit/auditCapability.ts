import { posix } from 'node:path';
import * as l10n from '@vscode/l10n';
import { EtcdscopeError } from '../../core/base/errors';
import { isRecord } from '../../core/base/isRecord';
import { throwIfAborted } from '../../core/base/limiter';
import { readRegularFile } from '../../core/base/regularFile';
import { list, optional, record, type Shape, type ShapeType, text } from '../../core/base/shape';
import type { EncryptionPolicy } from '../../core/encryption';
import { policyPrefixes } from '../../core/encryption/audit/policyPrefixes';
import { findRegistries } from '../../core/health/kubernetes/findRegistries';
import type { Registries } from '../../core/kubernetes/registryPath';
import { loadEncryption } from '../../core/lazy';
import { authorOfReport } from '../../report/writers/reportAuthor';
import type { Capability } from '../capability';
import { type AuditedCluster, auditDocument } from './auditDocument';
import { AuditRun } from './auditRun';
import { csvOfExport, jsonOfExport } from './exportFormats';
import { viewOfReport } from './viewOfReport';

/** In bytes. A real EncryptionConfiguration has a few thousand. */
export const maxConfiguration = 4 * 1024 * 1024;

/** The resources that must be encrypted, each with the permitted providers: `{ "secrets": ["kms v2"] }`. */
export const isPolicy: Shape<EncryptionPolicy> = (value): value is EncryptionPolicy =>
  isRecord(value) && Object.keys(value).length > 0 && Object.values(value).every(list(text(), 100));

const input = record({
  policy: isPolicy,
  /** The path of the EncryptionConfiguration of the API servers. */
  configurationFile: optional(text()),
  /** The `--etcd-prefix` of each API server. Without it, they are searched for. */
  etcdPrefixes: optional(list(text(), 10_000)),
});

/** The tab in VS Code uses `AuditRun` directly: it shows the objects while they are read, and can ask KMS plugins. */
export const auditCapability: Capability<'keyspace', ShapeType<typeof input>, AuditedCluster> = {
  name: 'audit-encryption',
  title: l10n.t('Audit Encryption at Rest'),
  description: l10n.t('Checks whether the Kubernetes objects that a policy names are encrypted at rest.'),
  needs: 'keyspace',
  effect: 'reads',
  input,
  run: async (
    { configuration: { name, endpoints, snapshot }, reader },
    { policy, configurationFile, etcdPrefixes },
    { signal, progress },
  ) => {
    const configuration = configurationFile === undefined ? undefined : await configurationIn(configurationFile);
    const candidates = etcdPrefixes ? registriesFrom(etcdPrefixes) : await findRegistries(reader);
    const { prefixes, registries } = await policyPrefixes(reader, policy, candidates);
    const audit = new AuditRun(async () => ({
      reader,
      ...(configuration && { configuration }),
      options: { policy, registries },
    }));
    audit.onDidChange(state => {
      if (state.phase === 'running' && state.progress) {
        progress?.(state.progress.done / Math.max(1, state.progress.total));
      }
    });
    throwIfAborted(signal);
    const stop = () => audit.stop();
    signal?.addEventListener('abort', stop);
    const state = await audit.run({ connectionId: '', prefixes, registries });
    signal?.removeEventListener('abort', stop);
    if (state.phase !== 'done') {
      throw state.phase === 'failed' ? state.error : new EtcdscopeError('cancelled');
    }
    const { report, isExpected, startedAt, configurationDigest: digest } = state;
    const drawn = viewOfReport(report, { isExpected, hasConfiguration: configuration !== undefined });
    const { rows } = audit;
    return {
      record: {
        connection: name,
        source: snapshot ? [snapshot.path] : endpoints,
        isSnapshot: snapshot !== undefined,
        prefixes,
        startedAt,
        endedAt: new Date(),
        author: authorOfReport(),
        tool: 'etcdscope',
        ...(configurationFile !== undefined &&
          digest !== undefined && { configuration: { path: configurationFile, digest } }),
      },
      view: { ...drawn, phase: 'done', name, facts: [], objects: rows },
      report,
      rows: rows.all(),
      omitted: rows.omitted,
    };
  },
  report: auditDocument,
  formats: [
    { ending: 'csv', description: l10n.t('one line per listed object'), write: csvOfExport },
    { ending: 'json', description: l10n.t('the whole report with every listed object'), write: jsonOfExport },
  ],
};

/** @throws EtcdscopeError `file.unreadable`; ConfigurationError. */
export async function configurationIn(path: string) {
  const { parseEncryptionConfiguration } = await loadEncryption();
  return parseEncryptionConfiguration((await readRegularFile(path, maxConfiguration)).toString());
}

/** Cleans the prefixes as API servers do (k8s.io/apiserver, pkg/storage/etcd3/store.go). */
function registriesFrom(prefixes: readonly string[]): Registries {
  const found = prefixes.map(prefix => posix.join('/', prefix).replace(/\/$/, ''));
  // A key belongs to the first prefix that it has, and one prefix can be inside a different one.
  return { found: found.sort((a, b) => b.length - a.length), isComplete: true };
}
