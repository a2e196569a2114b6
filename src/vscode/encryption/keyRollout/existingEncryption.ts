import { bytesFromText } from '#core/base/bytes';
import { hasCode } from '#core/base/errors';
import { findKubernetes } from '#core/health/kubernetesFacts';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { walkValues } from '#core/keyspace/walkValues';
import { isReadableAtRest } from '#core/values/atRestLabel';
import type { Connection } from '../../shared/connections/connection';

/** The names of connected clusters to which a new EncryptionConfiguration could do harm. */
export interface ExistingEncryption {
  readonly encrypted: readonly string[];
  /** Clusters that could not be read, or not completely. */
  readonly unknown: readonly string[];
}

/**
 * Finds the clusters among these that are connected and contain encrypted objects.
 * @throws {EtcdscopeError} `cancelled`.
 */
export async function findExistingEncryption(
  connections: readonly Connection[],
  signal: AbortSignal,
): Promise<ExistingEncryption> {
  const encrypted: string[] = [];
  const unknown: string[] = [];
  for (const { configuration, source } of connections) {
    if (source?.kind === 'cluster') {
      try {
        const found = await containsEncrypted(source.reader, signal);
        if (found !== false) {
          if (found) {
            encrypted.push(configuration.name);
          } else {
            unknown.push(configuration.name);
          }
        }
      } catch (error) {
        if (hasCode(error, 'cancelled')) {
          throw error;
        }
        unknown.push(configuration.name);
      }
    }
  }
  return { encrypted, unknown };
}

/**
 * Returns true if the API servers of a store have encrypted objects: reads a sample of every resource, and all Secrets
 * until one is encrypted.
 * @returns undefined if none was found, but there can be objects that were not checked.
 * @throws any error of the reader.
 */
export async function containsEncrypted(reader: KeyspaceReader, signal: AbortSignal): Promise<boolean | undefined> {
  const { kubernetes, isComplete } = await findKubernetes(reader, { signal });
  if (kubernetes?.hasEncrypted) {
    return true;
  }
  const secrets = (kubernetes?.prefixes ?? []).map(prefix => bytesFromText(`${prefix}secrets/`));
  for await (const { keyValues } of walkValues(reader, secrets, { sharesMemory: true, signal })) {
    if (keyValues.some(({ value }) => !isReadableAtRest(value))) {
      return true;
    }
  }
  return isComplete ? false : undefined;
}
