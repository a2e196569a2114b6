import { posix } from 'node:path';
import * as l10n from '@vscode/l10n';
import { EtcdscopeError, throwIfAborted } from '../../../core/base/errors';
import { isRecord } from '../../../core/base/isRecord';
import { list, type Shape, type ShapeType, text } from '../../../core/base/shape';
import type { AuditReport } from '../../../core/encryption/audit/auditReport';
import { type EncryptionPolicy, policyRuleFor } from '../../../core/encryption/audit/policy';
import { policyPrefixes } from '../../../core/encryption/audit/policyPrefixes';
import { findRegistries } from '../../../core/health/kubernetes/findRegistries';
import { keyText } from '../../../core/keyspace/keyText';
import type { Registries } from '../../../core/kubernetes/registryPath';
import { csvFromRows } from '../../../report/writers/dataFormats';
import { authorOfReport } from '../../../report/writers/reportAuthor';
import { type Capability, type DataFormat, field, inputOf, jsonFormat } from '../../capability';
import { currentStore } from '../../source';
import { isOfKine } from '../../sourceFacts';
import { isCorruptedSnapshot } from '../../sourceGaps';
import { readConfiguration } from '../atRest/readConfiguration';
import { type AuditedCluster, auditDocument } from './auditDocument';
import { AuditRun } from './auditRun';
import { viewOfReport } from './viewOfReport';

/** The resources that must be encrypted, each with the permitted providers: `{ "secrets": ["kms v2"] }`. */
const isPolicy: Shape<EncryptionPolicy> = (value): value is EncryptionPolicy =>
  isRecord(value) && Object.keys(value).length > 0 && Object.values(value).every(list(text(), 100));

const input = inputOf({
  policy: field.json(
    l10n.t(
      'The resources that must be encrypted, each with the permitted providers: {0}. Default: Secrets, with any.',
      '{"secrets":["kms v2"]}',
    ),
    isPolicy,
  ),
  etcdPrefixes: field.texts(
    l10n.t('The --etcd-prefix of an API server, such as /registry. Without it, they are searched for.'),
  ),
});

export const auditFormats: readonly DataFormat<AuditedCluster>[] = [
  { ending: 'csv', description: l10n.t('one line per listed object'), write: csvOfExport },
  jsonFormat(l10n.t('the whole report with every listed object'), jsonOfExport),
];

export interface CheckedAudit extends AuditedCluster {
  /** `violatedEarlier`: by older revisions, which whoever has the database can read. `unproven`: not everything could be checked. */
  readonly outcome: 'met' | 'violated' | 'violatedEarlier' | 'unproven';
}

/** The tab in VS Code uses `AuditRun` directly: it shows the objects while they are read, and can ask KMS plugins. */
export const auditCapability: Capability<'keyspace', ShapeType<typeof input>, CheckedAudit> = {
  title: l10n.t('Audit Encryption at Rest'),
  description: l10n.t('Checks whether the Kubernetes objects that a policy names are encrypted at rest.'),
  needs: 'keyspace',
  effect: 'reads',
  input,
  run: async (source, given, { signal, progress }) => {
    const connection = source.configuration;
    // Only the cluster itself can search its older revisions.
    const reader = currentStore(source) ?? source.reader;
    const { name, endpoints, file, encryptionConfigurationFile: configurationFile } = connection;
    const { policy = connection.encryptionPolicy ?? { secrets: [] }, etcdPrefixes } = given;
    const configuration =
      configurationFile === undefined ? undefined : await readConfiguration(configurationFile, reader);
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
    const view = viewOfReport(report, {
      isExpected,
      hasConfiguration: configuration !== undefined,
      isFile: file !== undefined,
      isKine: isOfKine(source),
    });
    const { rows } = audit;
    return {
      record: {
        connection: name,
        source: file ? [file.path] : endpoints,
        isSnapshot: file !== undefined,
        prefixes,
        startedAt,
        endedAt: new Date(),
        author: authorOfReport(),
        tool: 'etcdscope',
        ...(configurationFile !== undefined &&
          digest !== undefined && { configuration: { path: configurationFile, digest } }),
      },
      view,
      report,
      rows: rows.all(),
      omitted: rows.omitted,
      outcome: outcomeOf(report, policy, isCorruptedSnapshot(source)),
    };
  },
  report: audit => {
    const view = auditDocument(audit);
    return { ...view, facts: [...view.facts, outcomeText(audit.outcome)] };
  },
  fails: ({ outcome }) => outcome !== 'met',
  formats: auditFormats,
};

function outcomeOf(
  { policy: result, earlier }: AuditReport,
  policy: EncryptionPolicy,
  isCorrupted: boolean,
): CheckedAudit['outcome'] {
  if (result?.isViolated) {
    return 'violated';
  }
  if (earlier?.resources.some(({ resource }) => policyRuleFor(resource, policy) !== undefined)) {
    return 'violatedEarlier';
  }
  return result?.isMet && !earlier?.problem && !isCorrupted ? 'met' : 'unproven';
}

function outcomeText(outcome: CheckedAudit['outcome']): string {
  return {
    met: l10n.t('The policy is met.'),
    violated: l10n.t('The policy is not met.'),
    violatedEarlier: l10n.t('The policy is not met: older revisions can still be read in plaintext.'),
    unproven: l10n.t('No violation was found, but not everything could be checked.'),
  }[outcome];
}

/** Cleans the prefixes as API servers do (k8s.io/apiserver, pkg/storage/etcd3/store.go). */
function registriesFrom(prefixes: readonly string[]): Registries {
  const found = prefixes.map(prefix => posix.join('/', prefix).replace(/\/$/, ''));
  // A key belongs to the first prefix that it has, and one prefix can be inside a different one.
  return { found: found.sort((a, b) => b.length - a.length), isComplete: true };
}

const csvColumns = ['key', 'resource', 'namespace', 'name', 'state', 'atRest', 'type'] as const;

/** Returns the audit as CSV, one line per object. */
export function csvOfExport({ rows }: AuditedCluster): string {
  const lines = rows.map(row => csvColumns.map(column => (column === 'key' ? keyText(row.key) : row[column])));
  return csvFromRows([csvColumns, ...lines]);
}

/** Returns the fields of the audit in JSON: the report from `core` with keys as text, and the listed objects. */
export function jsonOfExport({ record, view, report, rows, omitted }: AuditedCluster): object {
  return { name: record.connection, ...record, verdict: view.verdict, report, objects: rows, omittedObjects: omitted };
}
