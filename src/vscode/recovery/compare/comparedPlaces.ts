import { type ComparisonRequest, hasTwoPrefixes, type Side } from '../../../capabilities/recovery';
import { quoted } from '../../../report/keyInput';
import type { Connections } from '../../shared/connections/connection';
import { nameOf } from './openDifference';

type Sides = Pick<ComparisonRequest, 'left' | 'right' | 'prefix' | 'leftPrefix'>;

/**
 * Returns true if the sides exist beside each other, such as staging and production, and are not two states of the same keys. A key that
 * only one of them has was then not deleted, and is copied instead of restored.
 */
export function areTwoPlaces(connections: Pick<Connections, 'find'>, request: Sides): boolean {
  const { left, right } = request;
  if (hasTwoPrefixes(request)) {
    return true;
  }
  const [one, other] = [left, right].map(({ connectionId }) => connections.find(connectionId)?.configuration);
  return (
    one !== undefined &&
    other !== undefined &&
    one.id !== other.id &&
    !one.file &&
    !other.file &&
    // Two users of one cluster.
    !one.endpoints.some(endpoint => other.endpoints.includes(endpoint))
  );
}

/** Returns the shortest name that distinguishes a side from the other one: that of its connection, or its prefix. */
export function placeName(connections: Pick<Connections, 'find'>, request: Sides, side: Side): string {
  const { left, right, prefix, leftPrefix = prefix } = request;
  return left.connectionId === right.connectionId && hasTwoPrefixes(request)
    ? quoted(side === 'left' ? leftPrefix : prefix)
    : nameOf(connections, request[side].connectionId);
}
