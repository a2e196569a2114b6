/** The backups that a cluster knows of. Their locations are hostile text, which is shown, and never opened. */

import { bytesFromText } from '#core/base/bytes';
import { presentItems } from '#core/base/collections';
import { prefixRange } from '#core/base/keyRange';
import { type JsonValue, objectAt, objectsAt, textAt, timeAt } from '#core/formats/json';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { decodeValue } from '#core/values/decodeValue';

export interface BackupRecord {
  readonly name: string;
  /** Milliseconds since 1970. */
  readonly time: number;
  readonly hasFailed: boolean;
}

/** k3s keeps five for each server by default, and as many in S3. */
const maxRecords = 1000;

/**
 * Returns the records of k3s and RKE2, and that of the CronJob of Schedule Backups, the newest first.
 * @throws any error of the reader.
 */
export async function readBackupRecords(reader: KeyspaceReader, signal: AbortSignal): Promise<readonly BackupRecord[]> {
  const results = await reader.ranges(
    [
      { ...prefixRange(bytesFromText('/registry/k3s.cattle.io/etcdsnapshotfiles/')), limit: maxRecords },
      { key: bytesFromText('/registry/cronjobs/kube-system/etcd-backup') },
    ],
    { signal },
  );
  const [files = [], jobs = []] = results.map(({ keyValues }) =>
    keyValues.map(({ key, value }) => decodeValue(key, value).object),
  );
  return [...files.flatMap(readSnapshotFile), ...jobs.flatMap(readCronJob)].sort((a, b) => b.time - a.time);
}

/** Source: k3s-io/k3s, pkg/etcd/snapshot/types.go. */
function readSnapshotFile(object: JsonValue | undefined): readonly BackupRecord[] {
  const time = timeAt(object, 'status', 'creationTime');
  const name = textAt(object, 'spec', 'location') || textAt(object, 'spec', 'snapshotName') || '';
  return time === undefined ? [] : [{ name, time, hasFailed: objectAt(object, 'status').readyToUse !== true }];
}

function readCronJob(object: JsonValue | undefined): readonly BackupRecord[] {
  const name = 'CronJob kube-system/etcd-backup';
  const [succeeded, started] = ['lastSuccessfulTime', 'lastScheduleTime'].map(field => timeAt(object, 'status', field));
  const hasFailed =
    started !== undefined && started > (succeeded ?? 0) && objectsAt(object, 'status', 'active').length === 0;
  return presentItems([
    succeeded !== undefined && { name, time: succeeded, hasFailed: false },
    hasFailed && { name, time: started, hasFailed },
  ]);
}
