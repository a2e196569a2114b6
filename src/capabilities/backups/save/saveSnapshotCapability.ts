import * as l10n from '@vscode/l10n';
import { EtcdscopeError } from '#core/base/errors';
import type { ShapeType } from '#core/base/shape';
import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import { auditEncryption } from '#core/encryption/auditEncryption';
import type { AuditReport } from '#core/encryption/auditReport';
import type { EtcdReader } from '#core/etcd/etcdReader';
import { judgeClusterCondition } from '#core/health/clusterCondition';
import { collectMembers } from '#core/health/collectMembers';
import { findRegistries } from '#core/health/findRegistries';
import type { ClusterFacts, MemberFacts } from '#core/health/healthFacts';
import { hasSharedEndpoint, needsSshToItsNode } from '#core/health/quorum';
import { type SaveProgress, saveSnapshot } from '#core/operations/saveSnapshot';
import { type SnapshotSource, snapshotSources, sourceName } from '#core/operations/snapshotSources';
import { openSnapshot } from '#core/snapshot/openSnapshot';
import { bytesText, nameText } from '#report/messageText';
import { goodIfSeen } from '#report/verdict';
import { argument, type Capability, field, inputOf, jsonFormat, required } from '../../capability';
import { readConfiguration } from '../../encryption/shared/readConfiguration';
import { memberNamed } from '../../memberFacts';
import type { ClusterSource } from '../../source';
import { type SavedResult, savedText } from './savedSnapshotText';

const input = inputOf({
  file: argument(required(field.file(l10n.t('The file to write. It is compressed if its name ends with .gz.')))),
  member: field.text(
    l10n.t(
      'The name, ID or endpoint of the member to save from. Without it, the leader or the member with the newest data.',
    ),
  ),
  overwrite: field.flag(l10n.t('Replace an existing file, after the new one is verified.')),
  ignoreQuota: field.flag(l10n.t('Continue even if the database grows up to its quota while it is being sent.')),
});

/**
 * Its effect is not `reads`: it does not change the cluster, but it writes every Secret to a file of the caller's
 * choice.
 */
export const saveSnapshotCapability: Capability<'cluster', ShapeType<typeof input>, SavedResult> = {
  title: l10n.t('Save Snapshot'),
  description: l10n.t('Saves a snapshot to a file, verifies it, and says whether it contains Secrets in plaintext.'),
  needs: 'cluster',
  effect: 'writesFile',
  input,
  run: async (source, { file, member: named, overwrite, ignoreQuota }, { signal, progress }) => {
    const facts = await membersToSaveFrom(source.store, signal);
    const sources = snapshotSources(facts);
    const isOwn = (each: MemberFacts) => each.endpoint !== undefined && !each.isEndpointShared;
    if (named !== undefined && hasSharedEndpoint(facts) && !(facts.quorum && isOwn(memberNamed(facts, named)))) {
      throw new EtcdscopeError('operation.badInput', { reason: 'sharedEndpoint', member: nameText(named) });
    }
    const member = named === undefined ? sources[0] : sources.find(each => each === memberNamed(facts, named));
    if (!member) {
      const reason = needsSshToItsNode(memberNamed(facts, named ?? '')) ? 'memberOnOwnNode' : 'silentMember';
      throw new EtcdscopeError('operation.badInput', { reason, member: nameText(named ?? '') });
    }
    const onProgress = ({ share }: { readonly share: number }) => progress?.(share);
    return saveAndAudit(source, file, {
      facts,
      member,
      signal,
      onProgress,
      keepsExisting: !overwrite,
      ignoresQuota: ignoreQuota,
    });
  },
  report: result => {
    const { sentence, detail, isWarning } = savedText(result);
    return {
      title: l10n.t('Save Snapshot'),
      facts: [result.saved.path, `SHA-256: ${result.saved.checksum}`],
      verdict: goodIfSeen(
        !isWarning,
        { sentence, detail },
        {
          level: result.saved.disagreement || result.saved.quotaWarning === 'filled' ? 'bad' : 'warning',
          sentence,
          detail,
        },
      ),
      sections: [],
      actions: [],
    };
  },
  formats: [
    jsonFormat(l10n.t('the path, size, digest and status of the file'), ({ saved, audit, ...warnings }) => ({
      ...saved,
      ...warnings,
      plaintextSecrets: audit?.plaintext,
    })),
  ],
};

export async function membersToSaveFrom(store: EtcdReader, signal: AbortSignal | undefined): Promise<ClusterFacts> {
  return collectMembers(store, { isBrief: true, isCompared: true, signal });
}

interface SaveOptions {
  readonly facts: ClusterFacts;
  readonly member: SnapshotSource;
  readonly keepsExisting?: boolean;
  readonly ignoresQuota?: boolean | undefined;
  readonly signal: AbortSignal | undefined;
  readonly onProgress: (progress: ReturnType<typeof progressOf>) => void;
  /** Called if the Secrets cannot be checked. The snapshot is still saved. */
  readonly onProblem?: (error: unknown) => void;
}

/** Saves a snapshot, and audits its Secrets before the file gets its final name. */
export async function saveAndAudit(
  { configuration, store }: ClusterSource,
  path: string,
  options: SaveOptions,
): Promise<SavedResult> {
  const { facts, member, keepsExisting, ignoresQuota, signal, onProgress } = options;
  let audit: AuditReport | undefined;
  const saved = await saveSnapshot(store, path, {
    member: member.endpoint,
    memberId: member.id,
    keepsExisting,
    ignoresQuota,
    signal,
    onProgress: progress => onProgress(progressOf(progress, path.endsWith('.gz'))),
    inspect: async databasePath => {
      audit = await auditSecrets(configuration, databasePath, options);
    },
  });
  return {
    saved,
    audit,
    isQuorumLost: judgeClusterCondition(facts).outage !== undefined,
    differingSource: facts.revisionGap && sourceName(member),
  };
}

/** The shares of the progress bar at which a step ends, for an uncompressed and for a compressed file. */
const stepEnds = { receive: [0.75, 0.4], check: [1, 0.5], compress: [1, 1] } as const;

function progressOf({ step, done, total }: SaveProgress, isPacked: boolean) {
  const column = isPacked ? 1 : 0;
  const start = { receive: 0, check: stepEnds.receive[column], compress: stepEnds.check[column] }[step];
  const part = done / Math.max(1, total);
  // The amount is rounded to whole percent, so that the text does not change with each of thousands of chunks.
  const shown = (Math.floor(part * 100) / 100) * total;
  const amount = [shown, total].map(bytesText) as [string, string];
  const text = {
    receive: l10n.t('{0} of {1}', ...amount),
    check: l10n.t('Checking {0} of {1}', ...amount),
    compress: l10n.t('Compressing {0} of {1}', ...amount),
  }[step];
  return { share: start + part * (stepEnds[step][column] - start), step: text, hasAmount: true };
}

/** Returns how the Secrets in a database are encrypted; undefined if that cannot be determined. */
async function auditSecrets(
  configuration: ConnectionConfiguration,
  databasePath: string,
  { signal, onProblem }: SaveOptions,
): Promise<AuditReport | undefined> {
  const logProblem = (error: unknown) => void onProblem?.(error);
  try {
    const { encryptionConfigurationFile: file } = configuration;
    const database = await openSnapshot(databasePath, { signal });
    try {
      // The audit continues without the configuration, because it needs no keys to recognize plaintext.
      const keys = file === undefined ? undefined : await readConfiguration(file, database).catch(logProblem);
      const registries = await findRegistries(database, { signal });
      return await auditEncryption(database, {
        signal,
        registries,
        prefixes: registries.found.map(registry => `${registry}/secrets/`),
        configuration: keys,
      });
    } finally {
      await database.close();
    }
  } catch (error) {
    // A failed audit does not make the snapshot invalid. After a cancellation, `saveSnapshot` stops too.
    logProblem(error);
    return undefined;
  }
}
