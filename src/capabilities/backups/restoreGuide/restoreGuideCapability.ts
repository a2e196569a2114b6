import { stat } from 'node:fs/promises';
import { basename, dirname, resolve } from 'node:path';
import * as l10n from '@vscode/l10n';
import { EtcdscopeError, throwIfUnexpected } from '#core/base/errors';
import { fullPath } from '#core/base/regularFile';
import type { Shape, ShapeType } from '#core/base/shape';
import { hasBootstrapData } from '#core/encryption/bootstrapData';
import { collectMembers } from '#core/health/collectMembers';
import { settleAsFact } from '#core/health/fact';
import { hasAlarm, highestInStatuses } from '#core/health/quorum';
import { distributionOf, distributions } from '#core/nodes/distributions';
import { systems } from '#core/nodes/nodeSetup';
import { isRebuildCertain } from '#core/rebuild/rebuildAccount';
import { type RebuildSource, rebuildSnapshot } from '#core/rebuild/rebuildSnapshot';
import { findMemberFiles } from '#core/snapshot/findDatabase';
import type { JobOptions } from '#core/snapshot/runJob';
import { findDatabaseRelease } from '#core/snapshot/snapshotDescription';
import { readPackedFormat } from '#core/snapshot/unpacking';
import { type Capability, field, inputOf, required } from '../../capability';
import { readConfiguration } from '../../encryption/shared/readConfiguration';
import { namespaceKeys, storesKubernetes } from '../../knownRegistries';
import { refuseOptions } from '../../refuseOptions';
import { areDifferentClusters } from '../../sameCluster';
import type { ClusterSource, FileSource, Source } from '../../source';
import { judgeBackup } from '../check/judgeBackup';
import { filesOf } from '../shared/earlierMoment';
import { compareKeysWithCluster, describeUnproven } from './clusterKeys';
import type { ClusterRestoreGuide, DamagedCluster } from './clusterRestoreGuide';
import { restoreGuideView } from './restoreGuideView';
import { labelMember } from './restoreSections';
import { describePlaintextNeed, findMissingKeys, readSnapshotNeeds, type SnapshotNeeds } from './snapshotNeeds';

/** Accepts only simple absolute paths, because the path becomes a part of shell commands. */
export const isDataDirectory: Shape<string> = (value): value is string =>
  typeof value === 'string' && /^\/[\w./-]*\w$/.test(value);

const input = inputOf({
  system: required(field.choice(l10n.t('What runs etcd.'), ...systems)),
  dataDirectory: field.text(l10n.t('The data directory of the members, if it is not the usual one.'), isDataDirectory),
  gone: field.texts(l10n.t('The members whose machines are lost for good, with commas.')),
  cluster: field.source(
    l10n.t(
      'The cluster that is to be restored, if a member answers. Without it, the members in the snapshot are used.',
    ),
  ),
});

export const restoreGuideCapability: Capability<
  'file',
  ShapeType<typeof input>,
  { readonly plan: ClusterRestoreGuide; readonly name: string }
> = {
  title: l10n.t('Restore Plan'),
  description: l10n.t(
    'Lists the commands that restore a cluster from a snapshot or a data directory, and what would be lost. Restores nothing.',
  ),
  needs: 'file',
  effect: 'reads',
  isNeverShortened: true,
  requiresLocalFile: true,
  input,
  run: async (source, given, { signal, progress, openSource }) => {
    const { system, dataDirectory } = given;
    // talosctl restores without naming a directory.
    if (system === 'talos' && dataDirectory !== distributions.talos.dataDirectory) {
      refuseOptions(given, ['dataDirectory'], '--system talos');
    }
    const gone = given.gone?.flatMap(names => names.split(','));
    const live = given.cluster === undefined ? undefined : await openSource?.(given.cluster);
    if (given.cluster !== undefined && !live?.store) {
      throw new EtcdscopeError('operation.badInput', { reason: 'notCluster' });
    }
    // A data directory can have unreadable values, and can still be rebuilt.
    const needs = await readSnapshotNeeds(source.reader, signal).catch(error => void throwIfUnexpected(error));
    const cluster = live?.kind === 'cluster' ? await examineCluster(live, source, needs, signal) : undefined;
    const plan = await prepareRestoreGuide(
      source,
      needs,
      { system, dataDirectory, gone, cluster },
      { signal, onProgress: progress },
    );
    const names = (cluster?.members ?? plan.description.members).map(labelMember);
    const unknown = gone?.find(name => !names.includes(name));
    if (unknown !== undefined) {
      throw new EtcdscopeError('operation.badInput', {
        reason: 'noMember',
        member: unknown,
        members: names.join(', '),
      });
    }
    return { plan, name: source.configuration.name };
  },
  report: ({ plan, name }) => restoreGuideView(plan, name),
};

/**
 * Returns the plan for restoring a cluster, completed with the name, the format and the content of a snapshot or a data
 * directory.
 * @throws EtcdscopeError the errors of `judgeBackup` and `rebuildSnapshot`.
 */
async function prepareRestoreGuide(
  source: FileSource,
  needs: SnapshotNeeds | undefined,
  known: Pick<ClusterRestoreGuide, 'system' | 'dataDirectory' | 'gone' | 'cluster'>,
  options: JobOptions,
): Promise<ClusterRestoreGuide> {
  const { configuration, file, reader } = source;
  const path = resolve(fullPath(configuration.file?.path ?? file.path));
  const { encryptionConfigurationFile: keyFile } = configuration;
  const common = {
    ...known,
    // Beside a service, any object means that there are API servers to stop. The other systems require a whole cluster.
    hasKubernetes: distributionOf(known).isPlainEtcd
      ? (await storesKubernetes(reader)) === true
      : (await namespaceKeys(reader, 'kube-system', '')).length > 0,
    // A write-ahead log can lack any key.
    lacksBootstrapData:
      source.kind === 'snapshot' && distributionOf(known).storesEncryptionKeys && !(await hasBootstrapData(reader)),
    madeAt: Date.now(),
    keyNames: needs?.keyNames,
    plaintextNeed: needs && describePlaintextNeed(needs),
    missingKeys: keyFile && needs ? await findMissingKeys(needs, await readConfiguration(keyFile, reader)) : [],
  };
  const chain = source.kind === 'wal' ? source.file.report.chain : undefined;
  // The database of a member is older than its log, and the plan moves it aside.
  if (!chain && (source.kind === 'wal' || memberPart.test(path))) {
    return { ...common, ...(await planForMember(source, path, options)) };
  }
  const { format, content } = await readPackedFormat(path);
  const kine = source.kind === 'snapshot' ? source.file.kine : undefined;
  const { description, fault } = await judgeBackup({ path: file.path, kine, chain }, options);
  return {
    ...common,
    description,
    fault: fault?.sentence,
    chain,
    folder: dirname(path),
    fileName: basename(path),
    sources: [path],
    isPlainFile: format === content && content === 'database',
    ...(kine && { isOfKine: true }),
  };
}

/** The end of the path of a file or a folder in a data directory. */
const memberPart = /[\\/]member(?:[\\/](?:wal|snap|snap[\\/]db))?$/;

async function planForMember(
  source: FileSource,
  path: string,
  options: JobOptions,
): Promise<Pick<ClusterRestoreGuide, 'description' | 'folder' | 'fileName' | 'sources' | 'isPlainFile' | 'isCertain'>> {
  const files = await findMemberFiles(source.file.path.replace(memberPart, ''));
  const others = filesOf(source.configuration)
    .slice(1)
    .map(other => resolve(fullPath(other)));
  const more = await Promise.all(others.map(unpackedSources));
  const account = await rebuildSnapshot([{ name: path, ...files }, ...more.flat()], options);
  const { revision, members, isAuthEnabled, bytes, release } = account;
  const directory = path.replace(memberPart, '');
  // The log alone would lose the database beside it.
  const from = files.database === undefined ? directory : directory.replace(/[\\/]wal$/, '');
  const status = { revision: BigInt(revision), totalSize: bytes };
  return {
    description: { status, members, isAuthEnabled, digest: 'right', alarms: [], storageVersion: release },
    folder: dirname(from),
    fileName: basename(from),
    sources: [from, ...others],
    isPlainFile: false,
    isCertain: isRebuildCertain(account),
  };
}

/**
 * Returns nothing for an archive. The step that rebuilds the snapshot unpacks it, and can only be more certain than the
 * plan.
 */
async function unpackedSources(name: string): Promise<readonly RebuildSource[]> {
  if ((await stat(name)).isDirectory()) {
    return [{ name, ...(await findMemberFiles(name)) }];
  }
  const { format, content } = await readPackedFormat(name);
  return format === content && content === 'database' ? [{ name, database: name }] : [];
}

async function examineCluster(
  cluster: ClusterSource,
  snapshot: Source,
  needs: SnapshotNeeds | undefined,
  signal: AbortSignal | undefined,
): Promise<DamagedCluster> {
  const { configuration, store } = cluster;
  const facts = await collectMembers(store, { signal, isBrief: true });
  const isOther = await settleAsFact(areDifferentClusters(snapshot, cluster));
  const hasQuorum = facts.quorum?.isProven ?? false;
  // Its configuration says more than the cluster, and values cannot be read without a quorum.
  const comparesKeys = needs && hasQuorum && snapshot.configuration.encryptionConfigurationFile === undefined;
  const keys = comparesKeys
    ? await settleAsFact(compareKeysWithCluster(needs, cluster.wholeReader, signal))
    : undefined;
  return {
    name: configuration.name,
    revision: highestInStatuses(facts.members, ({ header }) => header.revision),
    hasQuorum,
    unprovenKeys: keys?.value?.unproven.length ? describeUnproven(keys.value) : undefined,
    areKeysUncompared: keys?.problem !== undefined,
    hasDifferentData: hasAlarm(facts, 'CORRUPT'),
    isOther: isOther.value === true,
    isUncompared: isOther.problem !== undefined,
    members: facts.memberList.value?.map(({ id, name, peerUrls, clientUrls, isLearner }) => ({
      id,
      name,
      peerUrls,
      clientUrls,
      isLearner,
    })),
    release: facts.members
      .flatMap(({ status }) => findDatabaseRelease({ clusterVersion: status.value?.version }) ?? [])
      .sort()[0],
  };
}
