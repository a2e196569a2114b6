import { equalBytes, startsWithBytes } from '../../core/base/bytes';
import { mappedKey, type PrefixMapping, reversedMapping } from '../../core/keyspace/compare/prefixMapping';
import type { ComparisonRequest, Side } from './comparison';

type Sides = Pick<ComparisonRequest, 'left' | 'right' | 'prefix' | 'leftPrefix'>;

/** Returns how the keys of a side are named on the other one. */
export function mappingFrom(side: Side, { prefix, leftPrefix = prefix }: Sides): PrefixMapping {
  const mapping = { from: leftPrefix, to: prefix };
  return side === 'left' ? mapping : reversedMapping(mapping);
}

export function hasTwoPrefixes({ prefix, leftPrefix }: Sides): boolean {
  return leftPrefix !== undefined && !equalBytes(leftPrefix, prefix);
}

/**
 * Returns true if a key of the right side is only there because one prefix contains the other: of `/shop/` and `/shop/staging/` in one
 * cluster, the keys of the second are no differences of the first.
 */
export function isOfOtherSide(key: Uint8Array, request: Sides): boolean {
  const { left, right, prefix, leftPrefix } = request;
  if (!leftPrefix || left.connectionId !== right.connectionId) {
    return false;
  }
  const leftKey = mappedKey(key, mappingFrom('right', request));
  return startsWithBytes(prefix, leftPrefix)
    ? leftKey !== undefined && startsWithBytes(leftKey, prefix)
    : startsWithBytes(leftPrefix, prefix) && startsWithBytes(key, leftPrefix);
}
