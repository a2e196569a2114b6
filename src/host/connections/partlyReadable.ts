import { emptyBytes } from '../../core/base/bytes';
import { prefixRange } from '../../core/base/keyValue';
import { isInRange, reaches } from '../../core/keyspace/partition';
import type { Services } from '../services';

/** Returns true if the user of the connection cannot read all keys with the prefix, as far as the last read has shown. */
export function isPartlyReadable(
  { connections }: Pick<Services, 'connections'>,
  connectionId: string,
  prefix: Uint8Array = emptyBytes,
): boolean {
  const state = connections.find(connectionId)?.state;
  const parts = state?.kind === 'connected' ? state.readable?.knownParts : undefined;
  const { key, rangeEnd } = prefixRange(prefix);
  return parts !== undefined && !parts.some(part => isInRange(key, part) && reaches(part.rangeEnd, rangeEnd));
}
