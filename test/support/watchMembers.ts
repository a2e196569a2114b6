import { ClusterWatch, type ClusterWatchOptions } from '#vscode/health/dashboard/clusterWatch';
import { MemberReadings } from '#vscode/shared/facts/memberReadings';

/** Returns the reader of the Members page, with readings of its own instead of those of a window. */
export function watchMembers(
  options: Pick<ClusterWatchOptions, 'collect' | 'intervalMilliseconds'>,
  readings = new MemberReadings(),
): ClusterWatch & { readonly readings: MemberReadings } {
  const watch = new ClusterWatch({
    ...options,
    latest: () => readings.latest,
    add: (reading, readingOptions) => readings.add(reading, readingOptions),
  });
  return Object.assign(watch, { readings });
}
