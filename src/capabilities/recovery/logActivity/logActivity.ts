import { emptyBytes } from '#core/base/bytes';
import type { CallOptions } from '#core/base/keyValue';
import type { Deletion } from '#core/keyspace/deletedKeys';
import { type Delimiters, parentByDelimiter } from '#core/keyspace/delimiters';
import { findLockName } from '#core/keyspace/locks';
import { isShortLived } from '#core/kubernetes/registryObjects';
import { describeRegistryKey, type EtcdPrefixes, resourceNameOf } from '#core/kubernetes/registryPath';
import type { SnapshotStore } from '#core/snapshot/snapshotStore';
import type { WriteAheadLog } from '#core/wal/writeAheadLog';
import type { FileSource } from '../../source';
import { type KnownTime, readKnownTimes } from './knownTimes';

/** A key that was deleted, and does not exist at the end of the file either. */
export interface LostKey {
  readonly key: Uint8Array;
  readonly revision: bigint;
  /** True if the revision is an estimate. */
  readonly isEstimate: boolean;
  /** Absent for keys outside of Kubernetes' namespaces. */
  readonly namespace?: string;
  /** The resource, such as `deployments.apps`, or the directory of a key that is not of Kubernetes. */
  readonly what: string | Uint8Array;
  readonly isNamespace: boolean;
}

export interface LogActivity {
  /** The oldest and the newest revision of the file. */
  readonly from: bigint;
  readonly to: bigint;
  readonly hasEstimates: boolean;
  readonly known: readonly KnownTime[];
  readonly lost: readonly LostKey[];
  /** The number of deleted Events, leases and other keys that expire. */
  readonly expired: number;
  /** True if Kubernetes objects are among the deleted keys, also among those that expire. */
  readonly hasObjects: boolean;
}

/** Returns what was deleted in a snapshot or a write-ahead log, and the times that it shows. Reads few values. */
export async function readLogActivity(
  file: SnapshotStore | WriteAheadLog,
  { delimiters, ...options }: CallOptions & { readonly delimiters: Delimiters },
): Promise<LogActivity> {
  const from = file.compactRevision > 0n ? file.compactRevision : 1n;
  const to = file.revision;
  const times = await readKnownTimes(file, options);
  // Of those from before the file begins, only the last one is of use.
  const lastBefore = times.findLastIndex(({ revision }) => revision < from);
  const known = times.slice(Math.max(0, lastBefore));
  const { deletions } = await file.deletions(emptyBytes, options);
  const lost = deletions.flatMap(deletion =>
    isRoutine(deletion, file) ? [] : lostKey(deletion, delimiters, file.etcdPrefixes),
  );
  return {
    from,
    to,
    hasEstimates: file.hasEstimates(from, to),
    known,
    lost,
    expired: deletions.length - lost.length,
    hasObjects: deletions.some(({ key }) => describeRegistryKey(key, file.etcdPrefixes) !== undefined),
  };
}

/** Returns true for keys that come and go by design. A client deletes the key of a lock each time it releases it. */
function isRoutine({ key, revision, lease = 0n }: Deletion, file: FileSource['file']): boolean {
  if (isShortLived(key, file.etcdPrefixes) || findLockName({ key, lease }) !== undefined) {
    return true;
  }
  const isDeleted = 'findRecordedEnd' in file && file.findRecordedEnd(key, revision) === 'deleted';
  return lease !== 0n && !isDeleted;
}

function lostKey(
  { key, revision, isLikely = false }: Deletion,
  delimiters: Delimiters,
  etcdPrefixes: EtcdPrefixes,
): LostKey {
  const described = describeRegistryKey(key, etcdPrefixes);
  const isNamespace = described?.what === 'namespace';
  const namespace = isNamespace ? described.name : described?.namespace;
  return {
    key,
    revision,
    isEstimate: isLikely,
    ...(namespace !== undefined && { namespace }),
    what: described ? resourceNameOf(described) : parentByDelimiter(key, delimiters),
    isNamespace,
  };
}
