import { createReadStream, createWriteStream } from 'node:fs';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { createGunzip } from 'node:zlib';
import { type RunningEtcd, restoreSnapshot, startEtcd } from '../etcd';
import { type EtcdBinaries, findEtcd, findEtcdOnPath } from '../etcd/findEtcd';
import type { StartEtcdOptions } from '../etcd/startEtcd';
import { repositoryRoot } from '../repositoryRoot';

/** The version that wrote the snapshot. */
const version = '3.5';

/**
 * Returns the etcd for `npm start`: that of `ETCD_BIN`, or else any installed one that can restore the snapshot, or
 * else the version of the tests.
 * @param onFallback Gets the reason why no installed etcd is used, before a download can begin.
 * @throws {Error} that lists what was tried.
 */
export async function findDemoEtcd(onFallback: (reason: string) => void): Promise<EtcdBinaries> {
  if (process.env.ETCD_BIN) {
    return findEtcd(version);
  }
  const installed = await findEtcdOnPath().catch(() => undefined);
  if (!installed) {
    onFallback('No working etcd with etcdctl is on the PATH.');
  } else if (installed.version.localeCompare(version, 'en', { numeric: true }) < 0) {
    onFallback(`The installed etcd is version ${installed.version}, and the demo requires ${version} or newer.`);
  } else if (!installed.etcdutl && !installed.version.startsWith('3.5.')) {
    onFallback(`The installed etcd ${installed.version} has no etcdutl beside it, which restores the demo's data.`);
  } else {
    return installed;
  }
  return findEtcd(version);
}

/** A real etcd with the bundled state of a Kubernetes cluster, fresh in a folder given to it. */
export async function startDemoEtcd(directory: string, options: StartEtcdOptions = {}): Promise<RunningEtcd> {
  const snapshot = await unpackDemoSnapshot(join(directory, 'snapshot.db'));
  const dataDirectory = await restoreSnapshot(snapshot, {
    version,
    binaries: options.binaries,
    into: join(directory, 'etcd'),
  });
  return await startEtcd({ ...options, version, dataDirectory });
}

/**
 * Writes the bundled state of a Kubernetes cluster as a snapshot file, and returns its path.
 * @param fixture `sample` also has the keys of an application.
 */
export async function unpackDemoSnapshot(
  file: string,
  fixture: 'kubernetes-a' | 'sample' = 'kubernetes-a',
): Promise<string> {
  const compressed = join(repositoryRoot, 'test/fixtures', fixture, 'snapshot.db.gz');
  await pipeline(createReadStream(compressed), createGunzip(), createWriteStream(file));
  return file;
}
