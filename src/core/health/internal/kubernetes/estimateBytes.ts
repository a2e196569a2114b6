import type { KeyValue } from '../../../base/keyValue';
import type { ResourceFacts } from '../../healthFacts';

/** The largest error of an estimate, as a share of it. */
const maxError = 0.5;
/** Bytes. A smaller error changes no decision. */
const negligibleError = 4 * 1024 ** 2;

/**
 * Estimates the size of many keys from a sample. One large value among small ones would be multiplied by the number of
 * keys, although it may be the only one. Such a sample proves only that there is at least as much as was read.
 *
 * @param count The number of all keys.
 */
export function estimateBytes(
  keyValues: readonly KeyValue[],
  count: number,
): Pick<ResourceFacts, 'sampled' | 'sampledBytes' | 'estimatedBytes' | 'isAtLeast'> {
  const sizes = keyValues.map(({ key, value }) => key.length + value.length);
  const sampled = sizes.length;
  const sampledBytes = sizes.reduce((sum, size) => sum + size, 0);
  if (sampled >= count || sampled === 0) {
    return { sampled, sampledBytes, estimatedBytes: sampledBytes, ...(sampled < count && { isAtLeast: true }) };
  }
  const mean = sampledBytes / sampled;
  const variance = sizes.reduce((sum, size) => sum + (size - mean) ** 2, 0) / Math.max(1, sampled - 1);
  // Two standard errors: 19 of 20 estimates are closer.
  const error = 2 * Math.sqrt((variance / sampled) * (1 - sampled / count));
  return error > mean * maxError && error * count > negligibleError
    ? { sampled, sampledBytes, estimatedBytes: sampledBytes, isAtLeast: true }
    : { sampled, sampledBytes, estimatedBytes: Math.round(mean * count) };
}
