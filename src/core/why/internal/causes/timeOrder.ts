/** Stage 1: the interval in which a change was made. An order that is unknown stays unknown. */

import { canPredateChange } from '../../changeTimeline';
import type { Change } from '../change';
import { canPrecede, type Moment, measureDelay } from '../moment';

/** A bound without a time and a revision is unknown. */
export interface Interval {
  readonly earliest: Moment;
  readonly latest: Moment;
}

/** Milliseconds. Kubernetes renews a Lease at least every ten seconds. */
const maxRenewalPause = 15_000;
/**
 * Milliseconds. Kubernetes calls a node not ready 50 seconds after its last sign of life, and schedules Pods to it
 * until then.
 */
const maxNodeSilence = 90_000;

/** @param firstRenewal The first time in the history. A write before it has no time, but is not much older. */
export function findInterval({ moment, cause }: Change, firstRenewal: number | undefined): Interval {
  if (canPredateChange(cause)) {
    return { earliest: {}, latest: moment };
  }
  if (cause.action === 'failed' && moment.time !== undefined) {
    return { earliest: { time: moment.time - maxNodeSilence }, latest: moment };
  }
  if (moment.time === undefined && moment.revision !== undefined && firstRenewal !== undefined) {
    return { earliest: { ...moment, time: firstRenewal - maxRenewalPause }, latest: { ...moment, time: firstRenewal } };
  }
  return { earliest: moment, latest: moment };
}

/** `around` means that the interval contains the moment, and `unknown` that nothing compares the two. */
export function findOrder({ earliest, latest }: Interval, moment: Moment): 'before' | 'around' | 'after' | 'unknown' {
  if (!canPrecede(earliest, moment)) {
    return 'after';
  }
  if (!canPrecede(latest, moment)) {
    return 'around';
  }
  const hasRevisions = latest.revision !== undefined && moment.revision !== undefined;
  return hasRevisions || measureDelay(latest, moment) !== undefined ? 'before' : 'unknown';
}
