import { equalBytes, startsWithBytes } from '#core/base/bytes';
import type { HeldStates } from '#core/keyspace/heldStates';
import { mappedKey, type PrefixMapping, reversedMapping } from '#core/keyspace/prefixMapping';
import { isInNamespace, type StoredNamespace } from '#core/kubernetes/registryObjects';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';

/** One side of a comparison. */
export interface ComparedConnection {
  readonly connectionId: string;
  /** The revision to read; absent for the current revision. */
  readonly revision?: bigint;
}

/** A key, a directory, or a Kubernetes namespace: its own key, and the objects in it. */
export type ComparedPart = { readonly key: Uint8Array } | { readonly prefix: Uint8Array } | StoredNamespace;

function isInPart(key: Uint8Array, part: ComparedPart, etcdPrefixes: EtcdPrefixes): boolean {
  if ('key' in part) {
    return equalBytes(key, part.key);
  }
  return 'prefix' in part ? startsWithBytes(key, part.prefix) : isInNamespace(key, part, etcdPrefixes);
}

/** What to compare. Differences are reported as changes from the left side to the right side. */
export interface ComparisonRequest {
  readonly left: ComparedConnection;
  readonly right: ComparedConnection;
  /** Empty for the whole keyspace. */
  readonly prefix: Uint8Array;
  /**
   * The prefix on the left side, if it is a different one. Its keys are compared with those of the same name after the
   * prefix.
   */
  readonly leftPrefix?: Uint8Array;
  /** Compares only these parts of the prefix. */
  readonly parts?: readonly ComparedPart[];
  /** States of the left side that a compaction may have removed from it. */
  readonly held?: HeldStates | undefined;
}

export type Side = 'left' | 'right';

type Sides = Pick<ComparisonRequest, 'left' | 'right' | 'prefix' | 'leftPrefix'>;

/** Returns how the keys of a side are named on the other one. */
export function mappingFrom(side: Side, { prefix, leftPrefix = prefix }: Sides): PrefixMapping {
  const mapping = { from: leftPrefix, to: prefix };
  return side === 'left' ? mapping : reversedMapping(mapping);
}

/** Returns the request for the same comparison in the other direction. */
export function swapSides(request: ComparisonRequest): ComparisonRequest {
  const { left, right, prefix, leftPrefix } = request;
  const swapped = { ...request, left: right, right: left };
  return leftPrefix ? { ...swapped, prefix: leftPrefix, leftPrefix: prefix } : swapped;
}

export function hasTwoPrefixes({ prefix, leftPrefix }: Sides): boolean {
  return leftPrefix !== undefined && !equalBytes(leftPrefix, prefix);
}

/**
 * Returns true if a key of the right side is only there because one prefix contains the other: of `/shop/` and
 * `/shop/staging/` in one cluster, the keys of the second are no differences of the first.
 */
function isOfOtherSide(key: Uint8Array, request: Sides): boolean {
  const { left, right, prefix, leftPrefix } = request;
  if (!leftPrefix || left.connectionId !== right.connectionId) {
    return false;
  }
  const leftKey = mappedKey(key, mappingFrom('right', request));
  return startsWithBytes(prefix, leftPrefix)
    ? leftKey !== undefined && startsWithBytes(leftKey, prefix)
    : startsWithBytes(leftPrefix, prefix) && startsWithBytes(key, leftPrefix);
}

/** Returns true if a key, by its name on the right side, is among those that a request selects. */
export function isSelected(key: Uint8Array, request: ComparisonRequest, etcdPrefixes: EtcdPrefixes): boolean {
  const { prefix, parts } = request;
  return (
    startsWithBytes(key, prefix) &&
    !isOfOtherSide(key, request) &&
    (parts === undefined || parts.some(part => isInPart(key, part, etcdPrefixes)))
  );
}
