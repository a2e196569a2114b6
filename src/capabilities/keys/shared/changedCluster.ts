import * as l10n from '@vscode/l10n';
import { EtcdscopeError, throwIfAborted, throwIfUnanswered } from '#core/base/errors';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import type { ShownKeyspace } from '#core/writes/concurrentChanges';
import { errorSentence } from '#report/errors/errorSentences';
import type { KnownConnections } from '#report/errors/knownConnections';
import type { RunContext } from '../../capability';
import type { AtRest } from '../../encryption/shared/atRestValues';
import { valueCodec } from '../../encryption/shared/connectionCodec';
import { openAtRest } from '../../encryption/shared/openAtRest';
import { knownRegistries } from '../../knownRegistries';
import type { ClusterSource } from '../../source';

/** The maximum size of a file with a value. etcd accepts values of 1.5 MiB unless it is configured otherwise. */
export const maxValueFileBytes = 64 * 1024 * 1024;

/** The cluster that a change of keys is planned for. */
export interface ChangedCluster extends ClusterSource {
  readonly atRest: AtRest;
  /** The connections that error messages can name. */
  readonly connections: KnownConnections;
  /** True if the front end offers Undo, and checks afterwards whether Kubernetes keeps restored objects. */
  readonly isFollowed: boolean;
  /** True for a conditional write, to which a change of the status is a conflict too. */
  readonly isStrict?: boolean;
}

/** Returns the cluster for the run of a capability. @throws EtcdscopeError `store.readOnly`; `cancelled`. */
export async function writableCluster(source: ClusterSource, { atRest, signal }: RunContext): Promise<ChangedCluster> {
  const { configuration, store } = source;
  if (configuration.readOnly || store.isReadOnly) {
    throw new EtcdscopeError('store.readOnly', {
      connectionId: configuration.id,
      ...(store.isKine && { reason: 'kine' }),
    });
  }
  // The warnings about Kubernetes need the prefixes of its API servers. Only a refusal is accepted, as for a user who
  // may write keys but not read all of them.
  await knownRegistries(store).catch(throwIfUnanswered);
  throwIfAborted(signal);
  const { id, name, endpoints } = configuration;
  return {
    ...source,
    atRest: atRest ?? openAtRest({ ...source, configuration: { id, name, endpoints } }),
    connections: { all: [source] },
    isFollowed: false,
  };
}

/**
 * Returns what reads the objects of a cluster, also encrypted ones.
 * @param reader A change passes its writer, because the connection of its plan can be closed by then.
 */
export function objectReader(
  cluster: ChangedCluster,
  reader: KeyspaceReader = cluster.store,
): Omit<ShownKeyspace, 'revision'> {
  return { reader, codec: valueCodec(cluster, cluster.configuration.id), isStrict: cluster.isStrict };
}

/**
 * Returns the line of a question that says how the change can be undone.
 * @param from Where Undo finds the former values; false if they are too large to keep.
 */
export function undoLine(
  { isFollowed, store }: ChangedCluster,
  from: 'memory' | 'history' | false,
  isKubernetes = false,
): string {
  if (!isFollowed) {
    return l10n.t(
      'Until the cluster is compacted, former values can be restored from revision {0}.',
      String(store.history.known?.revision ?? 0n),
    );
  }
  if (from === 'history') {
    return isKubernetes
      ? l10n.t(
          'You can undo this until you close or reload the window, or the cluster is compacted. Kubernetes compacts it every 5 minutes by default.',
        )
      : l10n.t('You can undo this until you close or reload the window, or the cluster is compacted.');
  }
  return from
    ? l10n.t('You can undo this until you close or reload the window.')
    : l10n.t('This is too large to undo. Save a snapshot first if you are not sure.');
}

/** Returns the sentence of an outcome, followed by the error that has ended the change. */
export function withReason(
  { connections }: ChangedCluster,
  sentences: readonly (string | undefined | false)[],
  reason: EtcdscopeError | undefined,
): string {
  return [...sentences, reason && errorSentence(reason, connections)].filter(Boolean).join(' ');
}
