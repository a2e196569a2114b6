/** What takes the space of a database, for the findings about its size. */
import type { HealthFacts } from './healthFacts';

/** Keys that use much space: those of a Kubernetes resource, or below a top-level prefix. */
export interface SpaceUse {
  /** `configmaps` or `/app/`; empty for keys without a prefix. Untrusted. */
  readonly name: string;
  readonly count: number;
  readonly estimatedBytes: number;
  /** See {@link ResourceFacts}. */
  readonly isAtLeast?: true;
}

/** Returns the Kubernetes resources and the other top-level prefixes, largest first. */
export function spaceUses({ kubernetes, otherPrefixes }: HealthFacts): readonly SpaceUse[] {
  return [...(kubernetes?.value?.resources ?? []), ...(otherPrefixes?.value ?? [])]
    .map(({ resource: name, count, estimatedBytes, isAtLeast }) => ({
      name,
      count,
      estimatedBytes,
      ...(isAtLeast && { isAtLeast }),
    }))
    .sort((a, b) => b.estimatedBytes - a.estimatedBytes);
}

/** A member whose quota is smaller than that of another one, with which every database would have space. In bytes. */
interface SmallQuota {
  readonly name: string;
  readonly quota: number;
  readonly largest: number;
}

/** Why there is too little space. Both are absent if the check is `ok`. */
export interface SpaceCauses {
  /** What uses the most space, largest first. */
  readonly largest?: readonly SpaceUse[];
  readonly smallQuota?: SmallQuota;
}
