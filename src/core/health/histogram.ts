/** Histograms of Prometheus, and their quantiles. */

/** Cumulative buckets as in Prometheus, in ascending order of their bounds. */
export interface Histogram {
  /** Upper bounds in seconds, without the last one, which is infinite. */
  readonly bounds: readonly number[];
  /** The number of observations up to each bound, and finally the number of all observations. */
  readonly counts: readonly number[];
  /** The sum of all observations in seconds. */
  readonly sum: number;
}

const maxBuckets = 200;

/** Adds up buckets, from one series or from several with the same bounds. */
export class HistogramBuilder {
  private readonly byBound = new Map<number, number>();
  private sum = 0;

  /** @param bound The label `le`. */
  addBucket(bound: number, count: number): void {
    if (!Number.isNaN(bound) && isCount(count) && (this.byBound.has(bound) || this.byBound.size < maxBuckets)) {
      this.byBound.set(bound, (this.byBound.get(bound) ?? 0) + count);
    }
  }

  addSum(seconds: number): void {
    if (Number.isFinite(seconds)) {
      this.sum += seconds;
    }
  }

  /**
   * Returns undefined if the buckets are not a valid histogram: without the infinite bucket, or if a count is lower
   * than that of a smaller bound.
   */
  build(): Histogram | undefined {
    const buckets = [...this.byBound].sort(([a], [b]) => a - b);
    const counts = buckets.map(([, count]) => count);
    const bounds = buckets.map(([bound]) => bound);
    const isCumulative = counts.every((count, index) => index === 0 || count >= (counts[index - 1] as number));
    if (bounds.pop() !== Number.POSITIVE_INFINITY || !isCumulative) {
      return undefined;
    }
    return { bounds, counts, sum: this.sum };
  }
}

export function countObservations({ counts }: Histogram): number {
  return counts.at(-1) ?? 0;
}

/**
 * Returns the number of seconds below which the given share of the observations lies. Estimated like Prometheus'
 * histogram_quantile, which assumes an even distribution within a bucket. If the result is beyond the last finite
 * bound, returns that bound as a minimum. Undefined without observations.
 */
export function histogramQuantile(histogram: Histogram, share: number): number | undefined {
  const { bounds, counts } = histogram;
  const all = countObservations(histogram);
  if (all === 0 || bounds.length === 0) {
    return undefined;
  }
  const rank = share * all;
  const index = counts.findIndex(count => count >= rank && count > 0);
  if (index < 0 || index >= bounds.length) {
    return bounds.at(-1);
  }
  const below = index === 0 ? 0 : (counts[index - 1] as number);
  const inside = (counts[index] as number) - below;
  const upper = bounds[index] as number;
  const lower = index === 0 ? Math.min(0, upper) : (bounds[index - 1] as number);
  return inside === 0 ? upper : lower + (upper - lower) * ((rank - below) / inside);
}

/**
 * Returns the observations between two readings; undefined if the process restarted in between or the buckets differ.
 */
export function subtractHistograms(later: Histogram, earlier: Histogram): Histogram | undefined {
  const isSame =
    later.bounds.length === earlier.bounds.length &&
    later.bounds.every((bound, index) => bound === earlier.bounds[index]);
  const counts = later.counts.map((count, index) => count - (earlier.counts[index] ?? 0));
  const isSound = counts.every((count, index) => count >= 0 && (index === 0 || count >= (counts[index - 1] as number)));
  return isSame && isSound ? { bounds: later.bounds, counts, sum: Math.max(0, later.sum - earlier.sum) } : undefined;
}

function isCount(count: number): boolean {
  return Number.isFinite(count) && count >= 0;
}
