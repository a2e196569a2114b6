import * as l10n from '@vscode/l10n';
import { isRecord } from '#core/base/collections';
import type { Shape, ShapeType } from '#core/base/shape';
import type { AuditOptions, AuditProgress } from '#core/encryption/auditEncryption';
import type { AuditReport } from '#core/encryption/auditReport';
import {
  configurationDigest,
  type EncryptionConfiguration,
  encryptsResource,
} from '#core/encryption/encryptionConfiguration';
import { type EncryptionPolicy, policyRuleFor, resolvePolicy } from '#core/encryption/encryptionPolicy';
import { isPolicyRule, type WrittenPolicy } from '#core/encryption/writtenPolicy';
import { collectMembers } from '#core/health/collectMembers';
import { settleAsFact } from '#core/health/fact';
import { needsSshToItsNode } from '#core/health/quorum';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { keyText } from '#core/keyspace/keyText';
import { etcdctlCommand } from '#report/etcdctlCommand';
import { csvFromRows } from '#report/writers/dataFormats';
import { authorOfReport } from '#report/writers/reportAuthor';
import { type Capability, field, inputOf, jsonFormat, type RunContext } from '../../capability';
import type { Source } from '../../source';
import { isOfKine } from '../../sourceFacts';
import { isCorruptedSnapshot } from '../../sourceGaps';
import { readConfiguration } from '../shared/readConfiguration';
import { type AuditedCluster, type AuditOutcome, auditDocument } from './auditDocument';
import { type AuditedObjects, auditObjects } from './auditObjects';
import { AuditRows } from './auditRows';
import { type AuditRequest, auditedReader, includeRequiredResources, planAudit } from './auditScope';
import type { AuditButton } from './auditTabView';
import type { AuditView, SavedVerdict } from './auditView';
import { viewOfReport } from './viewOfReport';

/** The resources that must be encrypted, each with the permitted providers: `{ "secrets": ["kms v2"] }`. */
const isPolicy: Shape<WrittenPolicy> = (value): value is WrittenPolicy =>
  isRecord(value) &&
  Object.values(value).some(Array.isArray) &&
  Object.entries(value).every(([resource, rule]) => isPolicyRule(resource, rule));

const input = inputOf({
  policy: field.json(
    l10n.t(
      'The resources that must be encrypted, each with the permitted providers: {0}. Secrets are included unless it has {1} beside a different resource. What the EncryptionConfiguration encrypts is always included.',
      '{"secrets":["kms v2"]}',
      '"secrets":false',
    ),
    isPolicy,
  ),
  etcdPrefixes: field.texts(
    l10n.t('The --etcd-prefix of an API server, such as /registry. Without it, they are searched for.'),
  ),
  all: field.flag(l10n.t('Also lists the objects, the method, and what the audit does not prove.')),
});

/** What only a window can give. */
interface WindowInput {
  /** What the user has chosen, instead of what the connection and the policy name. */
  readonly request?: AuditRequest;
  /** The snapshot that was saved for `request.includesFiles`. It is read instead of the cluster. */
  readonly copy?: KeyspaceReader | undefined;
  /** Calls the KMS plugins that the user has allowed. Without them, values of KMS only have a label. */
  readonly plugins?: Pick<AuditOptions, 'kmsDecrypt' | 'kmsKeyId'>;
  /** The result of the last audit of this connection. */
  readonly previous?: SavedVerdict | undefined;
  /** The name and the version of the extension. */
  readonly tool?: string;
  /** Receives the objects while they are read, so that an audit that is stopped has some. */
  readonly rows?: AuditRows;
  readonly onProgress?: (progress: AuditProgress) => void;
}

export type AuditInput = ShapeType<typeof input> & WindowInput;

export type CheckedAudit = AuditedCluster & Pick<AuditedObjects, 'plaintextSecrets'>;

export const auditCapability: Capability<'keyspace', AuditInput, CheckedAudit, AuditButton> = {
  title: l10n.t('Audit Encryption at Rest'),
  description: l10n.t('Checks whether Secrets and the Kubernetes objects that a policy names are encrypted at rest.'),
  needs: 'keyspace',
  effect: 'reads',
  input,
  run: audit,
  report: auditDocument,
  fails: ({ outcome }) => outcome !== 'met',
  formats: [
    { ending: 'csv', description: l10n.t('one line per listed object'), write: csvOfExport },
    jsonFormat(l10n.t('the whole report with every listed object'), jsonOfExport),
  ],
};

async function audit(source: Source, given: AuditInput, context: RunContext): Promise<CheckedAudit> {
  const { signal, progress } = context;
  const { name, endpoints, file, encryptionPolicy } = source.configuration;
  const { copy, previous, tool = 'etcdscope', rows = new AuditRows() } = given;
  const startedAt = new Date();
  const reader = auditedReader(source);
  const written = given.policy ?? encryptionPolicy;
  const policy = resolvePolicy(written);
  const planned = given.request ?? (await planAudit(source, policy, given.etcdPrefixes));
  const { configurationFile: path, logFolder } = planned;
  const configuration = path === undefined ? undefined : await readConfiguration(path, reader);
  // The file can be chosen or edited after the audit was planned.
  const request = await includeRequiredResources(reader, planned, policy, configuration);
  const { prefixes, registries } = request;
  const audited = await auditObjects(copy ?? reader, rows, {
    prefixes,
    registries,
    configuration,
    policy,
    omitsSecrets: written?.secrets === false && !encryptsResource(configuration, 'secrets'),
    logFolder,
    verify: request.decryptsAll ? 'all' : 'sample',
    isFreshCopy: copy && true,
    ...given.plugins,
    signal,
    onProgress: next => {
      progress?.(next.audited / Math.max(1, next.total));
      given.onProgress?.(next);
    },
  });
  const endedAt = new Date();
  const { report, plaintextSecrets } = audited;
  const [view, clusterId] = await Promise.all([describeAudit(audited, source, signal), readClusterId(source, signal)]);
  return {
    record: {
      connection: name,
      source: file ? [file.path] : endpoints,
      isSnapshot: file !== undefined,
      isFreshCopy: copy && true,
      clusterId,
      prefixes,
      startedAt,
      endedAt,
      author: authorOfReport(),
      fileSize: source.kind === 'snapshot' ? source.file.fileSize : undefined,
      tool,
      configuration: path && configuration ? { path, digest: configurationDigest(configuration) } : undefined,
      previous,
    },
    view,
    report,
    rows: rows.all(),
    omitted: rows.omitted,
    outcome: judgePolicy(report, policy, configuration, isCorruptedSnapshot(source)),
    plaintextSecrets,
  };
}

/** Returns the verdict and the findings, with commands for this source. */
async function describeAudit(audited: AuditedObjects, source: Source, signal?: AbortSignal): Promise<AuditView> {
  const { report, isExpected, hasConfiguration, omitsSecrets } = audited;
  const { configuration } = source;
  // Only the commands of this finding name the members.
  const namesMembers = report.findings.some(({ code }) => code === 'earlierPlaintext');
  return viewOfReport(report, {
    isExpected,
    hasConfiguration,
    omitsSecrets,
    etcdctl: (args, member) => etcdctlCommand(args, configuration, member === undefined ? undefined : [member]),
    members: namesMembers ? await readMemberAddresses(source, signal) : [],
    isFile: configuration.file !== undefined,
    isKine: isOfKine(source),
  });
}

/**
 * Returns an address of each member that can be defragmented, the leader last. A learner refuses it. Empty if no member
 * answers, and for files.
 */
async function readMemberAddresses({ store }: Source, signal?: AbortSignal): Promise<readonly string[]> {
  if (!store || store.isKine) {
    return [];
  }
  const { members = [], leader } = (await settleAsFact(collectMembers(store, { isBrief: true, signal }))).value ?? {};
  return members
    .filter(member => !member.isLearner && !needsSshToItsNode(member))
    .toSorted((a, b) => Number(a.id === leader) - Number(b.id === leader))
    .flatMap(
      ({ endpoint, endpoints, clientUrls }) =>
        endpoint ?? endpoints.find(({ isConfigured }) => isConfigured)?.url ?? clientUrls[0] ?? [],
    );
}

async function readClusterId({ store }: Source, signal?: AbortSignal): Promise<string | undefined> {
  const status = store && (await settleAsFact(store.status({ signal }))).value;
  return status?.header.clusterId.toString(16);
}

function judgePolicy(
  { policy: result, earlier }: AuditReport,
  policy: EncryptionPolicy,
  configuration: EncryptionConfiguration | undefined,
  isCorrupted: boolean,
): AuditOutcome {
  if (result?.isViolated) {
    return 'violated';
  }
  const mustBeEncrypted = (resource: string) =>
    policyRuleFor(resource, policy) !== undefined || encryptsResource(configuration, resource);
  if (earlier?.resources.some(({ resource }) => mustBeEncrypted(resource))) {
    return 'violatedEarlier';
  }
  return result?.isMet && !earlier?.problem && !isCorrupted ? 'met' : 'unproven';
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
