/** What a health check learns from the EncryptionConfiguration of a connection. */

import { listPublishedKeyNames } from '#core/encryption/publishedKeys';
import { type Fact, settleAsFact } from '#core/health/fact';
import { readConfiguration } from '../../encryption/shared/readConfiguration';
import type { ClusterSource } from '../../source';

/**
 * Returns the names of its keys that are publicly known; undefined if the connection has no configuration.
 * @throws EtcdscopeError `cancelled`.
 */
export async function findPublishedKeyNames({
  configuration: { encryptionConfigurationFile: file },
  reader,
}: ClusterSource): Promise<Fact<readonly string[]> | undefined> {
  return file === undefined ? undefined : settleAsFact(readConfiguration(file, reader).then(listPublishedKeyNames));
}
