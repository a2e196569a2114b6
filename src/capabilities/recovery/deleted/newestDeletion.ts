/**
 * Finds the keys of the newest deletion. It can span many revisions: Kubernetes empties a namespace object by object,
 * and clients delete a large prefix in batches. etcd records neither a time nor a client, so the revisions decide.
 */

import { groupBy } from '#core/base/collections';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import { deletionGroups, type LinkedDeletion } from './deletionGroups';

/** The keys that one request has deleted, with those that Kubernetes has deleted because of it. */
interface Step {
  readonly keys: readonly LinkedDeletion[];
  /** The revision of the request, and that of its last consequence. */
  readonly first: number;
  readonly last: number;
  /** The number of keys that the request itself has deleted; at least 1. */
  readonly size: number;
}

/** The writes of other clients between two requests of a loop, in a quiet cluster and in a busy one. */
const quietGap = 3;
const maxGap = 200;
/** This many requests at similar distances are a loop, even in a busy cluster. */
const loopLength = 7;

export interface NewestDeletion {
  /** Also the keys that went in the meantime without anybody deleting them. The plan says why it omits these. */
  readonly newest: readonly LinkedDeletion[];
  /** Only those that somebody can miss. */
  readonly earlier: readonly LinkedDeletion[];
  /** The number of requests that are taken for one deletion. */
  readonly requests: number;
}

export function findNewestDeletion(keys: readonly LinkedDeletion[], etcdPrefixes: EtcdPrefixes): NewestDeletion {
  // The revision of a remnant is that of its value. It was deleted at some time before the last compaction.
  const groups = deletionGroups(
    keys.filter(({ isRemnant }) => !isRemnant),
    etcdPrefixes,
  ).filter(({ isRoutine }) => !isRoutine);
  const steps = joinOverlapping(groups.flatMap(({ cause, keys }) => stepsOf(keys, cause)));
  const requests = countSteps(steps);
  const start = steps[requests - 1]?.first ?? 0;
  const isNewest = (key: LinkedDeletion) => start === 0 || (!key.isRemnant && revisionOf(key) >= start);
  const missed = [...groups.flatMap(group => group.keys), ...keys.filter(key => key.isRemnant && !key.isTransient)];
  return {
    newest: keys.filter(key => isNewest(key) || key.isTransient),
    earlier: missed.filter(key => !isNewest(key)),
    requests,
  };
}

function revisionOf({ leftRevision }: LinkedDeletion): number {
  return Number(leftRevision) + 1;
}

/** For an object with finalizers, the request only marks it. */
function requestRevisionOf({ intactAt, leftRevision }: LinkedDeletion): number {
  return Number(intactAt ?? leftRevision) + 1;
}

/** The group of a namespace that was deleted directly in etcd also has the objects that were deleted before it. */
function stepsOf(keys: readonly LinkedDeletion[], cause: LinkedDeletion | undefined): readonly Step[] {
  const causedAt = cause ? requestRevisionOf(cause) : Number.POSITIVE_INFINITY;
  const byRequest = groupBy(keys, key => Math.min(causedAt, requestRevisionOf(key)));
  return Array.from(byRequest, ([first, own]) => stepOf(own, first));
}

function stepOf(keys: readonly LinkedDeletion[], first: number): Step {
  const last = keys.reduce((highest, key) => Math.max(highest, revisionOf(key)), first);
  return { keys, first, last, size: Math.max(1, keys.filter(key => revisionOf(key) === first).length) };
}

/** Returns the steps, newest first. Those that were in progress at the same time become one. */
function joinOverlapping(steps: readonly Step[]): readonly Step[] {
  const runs: { readonly steps: Step[]; readonly first: number; last: number }[] = [];
  for (const step of steps.toSorted((a, b) => a.first - b.first)) {
    const run = runs.at(-1);
    if (run && step.first <= run.last) {
      run.steps.push(step);
      run.last = Math.max(run.last, step.last);
    } else {
      runs.push({ steps: [step], first: step.first, last: step.last });
    }
  }
  return runs.reverse().map(run =>
    stepOf(
      run.steps.flatMap(({ keys }) => keys),
      run.first,
    ),
  );
}

/** Returns the number of steps that belong to the newest deletion. */
function countSteps(steps: readonly Step[]): number {
  const gaps = steps.slice(1).map((step, at) => (steps[at] as Step).first - step.last - 1);
  const firstGaps = gaps.slice(0, loopLength - 1).sort((a, b) => a - b);
  let usualGap = firstGaps.length === loopLength - 1 ? (firstGaps[firstGaps.length / 2 - 1] as number) : 0;
  for (const [at, gap] of gaps.entries()) {
    const later = steps[at] as Step;
    const earlier = steps[at + 1] as Step;
    // A large batch takes longer.
    const isNear = gap <= Math.min(maxGap, quietGap + 3 * usualGap + earlier.size / 8);
    // Only the last batch is smaller than the others, but it can overtake one that was sent before it.
    const isBatch = [earlier, steps[at + 2]].some(step => step !== undefined && 2 * step.size > later.size);
    if (!isNear || !isBatch || later.keys.every(({ writtenAt = 0n }) => writtenAt > earlier.last)) {
      return at + 1;
    }
    usualGap = Math.max(usualGap, gap);
  }
  return steps.length;
}
