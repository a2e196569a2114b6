import { randomUUID } from 'node:crypto';
import { basename, dirname, resolve } from 'node:path';
import * as l10n from '@vscode/l10n';
import { EtcdscopeError } from '../../../core/base/errors';
import { fullPath } from '../../../core/base/regularFile';
import type { Shape, ShapeType } from '../../../core/base/shape';
import { collectMembers } from '../../../core/health/members/collectMembers';
import type { KeyspaceReader } from '../../../core/keyspace/keyspaceReader';
import { readFormat } from '../../../core/snapshot/archive/unpacking';
import { describeSnapshot, openSnapshot } from '../../../core/snapshot/openSnapshot';
import { type Capability, field, inputOf, required, type SnapshotFile } from '../../capability';
import { storesKubernetes } from '../../knownRegistries';
import { areDifferentClusters } from '../../sameCluster';
import { type ClusterSource, type Source, snapshotSource } from '../../source';
import { type ClusterRestoreGuide, type DamagedCluster, restoreGuideView } from './restoreGuideView';
import { restoreSystems, usualDataDirectory } from './restoreSteps';

/** Accepts only simple absolute paths, because the path becomes a part of shell commands. */
export const isDataDirectory: Shape<string> = (value): value is string =>
  typeof value === 'string' && /^\/[\w./-]*\w$/.test(value);

const input = inputOf({
  system: required(field.choice(l10n.t('What runs etcd.'), ...restoreSystems)),
  dataDirectory: field.text(
    l10n.t('The data directory of the members, if they are systemd services. Without it, {0}.', usualDataDirectory),
    isDataDirectory,
  ),
  cluster: field.source(
    l10n.t(
      'The cluster that is to be restored, if a member answers. Without it, the members in the snapshot are used.',
    ),
  ),
});

export const restoreGuideCapability: Capability<
  'snapshot',
  ShapeType<typeof input>,
  { readonly plan: ClusterRestoreGuide; readonly name: string }
> = {
  title: l10n.t('Restore Plan'),
  description: l10n.t(
    'Lists the commands that restore a cluster from a snapshot, and what would be lost. Restores nothing.',
  ),
  needs: 'snapshot',
  effect: 'reads',
  input,
  run: async (source, given, { signal, progress, openSource }) => {
    const { system } = given;
    const dataDirectory = (system === 'systemd' && given.dataDirectory) || usualDataDirectory;
    const live = given.cluster === undefined ? undefined : await openSource?.(given.cluster);
    if (given.cluster !== undefined && !live?.store) {
      throw new EtcdscopeError('operation.badInput', { reason: 'notCluster' });
    }
    const description = await describeSnapshot(source.databasePath, { signal, onProgress: progress });
    const reader = await openSnapshot(source.databasePath, { signal });
    try {
      const cluster =
        live?.kind === 'cluster'
          ? await examineCluster(live, snapshotSource(source.configuration, reader, {}), signal)
          : undefined;
      const plan = await restoreGuideOf(source, reader, { system, dataDirectory, description, cluster });
      return { plan, name: source.configuration.name };
    } finally {
      await reader.close();
    }
  },
  report: ({ plan, name }) => restoreGuideView(plan, name),
};

/** Returns the plan for restoring a cluster, completed with the name, the format and the content of the snapshot file. */
export async function restoreGuideOf(
  { configuration, databasePath }: SnapshotFile,
  reader: KeyspaceReader,
  known: Pick<ClusterRestoreGuide, 'system' | 'dataDirectory' | 'description' | 'cluster'>,
): Promise<ClusterRestoreGuide> {
  const path = resolve(fullPath(configuration.file?.path ?? databasePath));
  const { format, content } = await readFormat(path);
  const compression = content === 'tar' ? content : format === 'gzip' || format === 'zip' ? format : undefined;
  return {
    ...known,
    folder: dirname(path),
    fileName: basename(path),
    ...(compression && { compression, isOfMember: /snap[\\/]db$/.test(databasePath) }),
    hasKubernetes: (await storesKubernetes(reader)) === true,
    token: `restore-${randomUUID().slice(0, 8)}`,
  };
}

export async function examineCluster(
  cluster: ClusterSource,
  snapshot: Source,
  signal: AbortSignal | undefined,
): Promise<DamagedCluster> {
  const { configuration, store } = cluster;
  const facts = await collectMembers(store, { signal, isBrief: true });
  const revisions = facts.members.map(({ status }) => status.value?.header.revision ?? 0n);
  return {
    name: configuration.name,
    revision: revisions.reduce((highest, next) => (next > highest ? next : highest), 0n),
    hasQuorum: facts.quorum?.isProven ?? false,
    isOther: await areDifferentClusters(snapshot, cluster),
    members: facts.members
      .filter(({ isLearner }) => !isLearner)
      .map(({ name, id, peerUrls }) => ({ name: name || id.toString(16), peerUrls })),
  };
}
