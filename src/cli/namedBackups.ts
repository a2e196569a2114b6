import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import type { BackupSource } from '#capabilities/backups/check/backupAccess';
import type { ClusterSource } from '#capabilities/source';
import { throwIfUnexpected } from '#core/base/errors';
import { stdinPath } from '#core/base/remotePath';
import { readUser } from '#sources/etcdctl/givenSettings';
import { passwordFor, readGiven } from './etcdctlOptions';
import type { Session } from './session';
import { settingsConnection, usesDefaultEndpoint } from './sourceOptions';
import { UsageError } from './terminal';

/**
 * Returns the backups that a command line names, and the cluster to compare them with, if it names one. A cluster that
 * is down is no error: that is when backups are needed.
 * @throws UsageError; EtcdscopeError if nothing but a cluster is named, and that cannot be reached.
 */
export async function openNamedBackups(
  paths: readonly string[],
  { options, sources, programs }: Session,
): Promise<BackupSource> {
  const { connection: [name] = [], ssh: [host] = [], snapshot, wal, encryptionConfiguration } = options;
  if (snapshot || wal || paths.includes('')) {
    throw new UsageError(
      'Name the backups as arguments: etcdscope snapshot check FOLDER, HOST:/FOLDER, or - for a pipe.',
    );
  }
  const connection = name === undefined ? undefined : await settingsConnection(name, options);
  const given = paths.map(path => (host && path.startsWith('/') && !existsSync(path) ? `${host}:${path}` : path));
  const locations = given.length === 0 && connection?.backups ? [connection.backups] : given;
  const hasCluster = locations.length === 0 || connection !== undefined || !usesDefaultEndpoint(options);
  const explain = async (error: unknown) => {
    throwIfUnexpected(error, 'cancelled');
    const { plainSentence } = await import('#report/errors/plainSentence');
    return locations.length > 0 ? plainSentence(error, sources) : Promise.reject(error);
  };
  const { username = connection?.username } = readUser(readGiven(options));
  const { openBackupAccess } = await import('#sources/backups/index');
  return {
    locations,
    connection,
    access: openBackupAccess(programs, locations.includes(stdinPath) ? await sources.localPath(stdinPath) : undefined),
    cluster: hasCluster ? await sources.main(true).then(source => source as ClusterSource, explain) : undefined,
    keyFile: encryptionConfiguration && resolve(encryptionConfiguration),
    login: { username, password: username && passwordFor({ username }, options) },
  };
}
