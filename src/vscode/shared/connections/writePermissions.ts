import { EtcdscopeError } from '#core/base/errors';
import type { KeyRange } from '#core/base/keyRange';
import { keyText } from '#core/keyspace/keyText';
import type { Connection, Connections } from './connection';

/**
 * Reads the permissions once per connection if authentication is certainly enabled: the server accepted a password, or
 * denied a read. If they cannot be read, the user can try to write, and etcd decides.
 */
export async function readWritePermissions(connection: Connection | undefined): Promise<void> {
  const source = connection?.source;
  if (source?.configuration.username !== undefined || source?.readable?.knownParts) {
    await source.writable?.read().catch(() => undefined);
  }
}

/** Returns false if the user is known to have no permission to write the key. */
export function canWriteKey(connection: Connection | undefined, key: Uint8Array): boolean {
  return connection?.source?.writable?.canWrite(key) ?? true;
}

/**
 * Checks that a connection and its user can write these keys. Every command that writes calls it before its first
 * question.
 * @param extent `any` if it is enough to write one key of each range, because the command asks for the key.
 * @throws EtcdscopeError as `Connections.requireChangeable`; `auth.permissionDenied`.
 */
export async function requireWriteAccess(
  connections: Connections,
  connectionId: string,
  ranges: readonly KeyRange[],
  extent: 'all' | 'any' = 'all',
): Promise<void> {
  await connections.requireChangeable(connectionId);
  await requireWritable(connections, connectionId, ranges, extent);
}

/**
 * @throws EtcdscopeError `auth.permissionDenied` if the user is known to have no permission to write one of the ranges.
 */
export async function requireWritable(
  connections: Connections,
  connectionId: string,
  ranges: readonly KeyRange[],
  extent: 'all' | 'any' = 'all',
): Promise<void> {
  const connection = connections.find(connectionId);
  const writable = connection?.source?.writable;
  const findDenied = () =>
    ranges.find(range => !(extent === 'all' ? writable?.canWriteAll(range) : writable?.canWriteAny(range)));
  await readWritePermissions(connection);
  if (!writable || !findDenied()) {
    return;
  }
  // Somebody may have granted the permission since it was read.
  await writable.readAgain().catch(() => undefined);
  const denied = findDenied();
  if (denied) {
    const { key, rangeEnd } = denied;
    throw new EtcdscopeError('auth.permissionDenied', {
      connectionId,
      access: 'write',
      // Without a key, that of the command is named.
      ...(!rangeEnd && { key: keyText(key) }),
    });
  }
}
