import { createReadStream, createWriteStream } from 'node:fs';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { createGunzip } from 'node:zlib';
import { type RunningEtcd, restoreSnapshot, startEtcd } from '../etcd';
import type { StartEtcdOptions } from '../etcd/startEtcd';
import { repositoryRoot } from '../repositoryRoot';

/** The version that wrote the snapshot. */
const version = '3.5';

/** A real etcd with the bundled state of a Kubernetes cluster, fresh in a folder given to it. */
export async function startDemoEtcd(directory: string, options: StartEtcdOptions = {}): Promise<RunningEtcd> {
  const snapshot = await unpackDemoSnapshot(join(directory, 'snapshot.db'));
  const dataDirectory = await restoreSnapshot(snapshot, { version, into: join(directory, 'etcd') });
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
