import { isLoopbackUrl } from '#core/base/localAddresses';
import { nameRoute } from '#core/base/routeName';
import { type ConnectionConfiguration, sshHosts } from '#core/connections/connectionConfiguration';
import type { KeyRules } from '#core/folders/keyRules';
import type { Source } from '../../source';
import { type SourceFacts, sourceFacts } from '../../sourceFacts';
import type { ListedComparison } from './compareSources';
import { type ComparisonRequest, hasTwoPrefixes, type Side } from './comparisonRequest';

export interface SideFacts {
  readonly source: SourceFacts;
  /** True if its revision is an estimate of a write-ahead log. */
  readonly isEstimate: boolean;
  readonly isWritable: boolean;
  /** As in `Source`. */
  readonly generation: number | undefined;
}

/** All that a comparison has found, before any filter. */
export interface Comparison extends ListedComparison, Readonly<Record<Side, SideFacts>> {
  readonly request: ComparisonRequest;
  /** Set if only the objects of this Kubernetes namespace were compared. */
  readonly namespace: string | undefined;
  /** True if the sides are known to be of different clusters. */
  readonly isOtherCluster: boolean;
  /** See {@link areTwoPlaces}. */
  readonly arePlaces: boolean;
  /** What differs on purpose, and is not listed. */
  readonly rules?: KeyRules;
  /** What else was left out, as sentences. */
  readonly notes?: readonly string[];
  /** What separates the directories of the right side. */
  readonly delimiter: string;
  /** In milliseconds since 1970. */
  readonly takenAt: number;
}

/** Call it after reading, as `sourceFacts`. */
export function sideFacts(source: Source, revision: bigint): SideFacts {
  return {
    source: sourceFacts(source, revision),
    isEstimate: source.file?.hasEstimates(revision) ?? false,
    isWritable: source.store?.isKine === false && !source.configuration.readOnly,
    generation: source.generation,
  };
}

/**
 * Returns true if the sides exist beside each other, such as staging and production, and are not two states of the same
 * keys. A key that only one of them has was then not deleted, and is copied instead of restored.
 */
export function areTwoPlaces(
  request: ComparisonRequest,
  left: ConnectionConfiguration,
  right: ConnectionConfiguration,
): boolean {
  if (hasTwoPrefixes(request)) {
    return true;
  }
  if (left.id === right.id || left.file || right.file) {
    return false;
  }
  // Two users of one cluster have a common endpoint.
  const ofRight = listPlaces(right);
  return !listPlaces(left).some(place => ofRight.includes(place));
}

/** Behind ssh, a loopback address is a different place on each host. */
function listPlaces({ endpoints, ssh }: ConnectionConfiguration): readonly string[] {
  return endpoints.flatMap(url =>
    ssh !== undefined && isLoopbackUrl(url) ? sshHosts({ ssh }).map(host => nameRoute(url, host)) : url,
  );
}
